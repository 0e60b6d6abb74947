{{- define "holdfast.name" -}}
{{- if contains "holdfast" .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-holdfast{{ end }}
{{- end }}

{{- define "holdfast.selector" -}}
app.kubernetes.io/name: holdfast
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "holdfast.labels" -}}
{{ include "holdfast.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- define "holdfast.scheme" -}}
{{- if .Values.tls.secretName }}HTTPS{{ else }}HTTP{{ end }}
{{- end }}

{{/* Helm reads every number of a values file as a float, and would print 67108864 as 6.7108864e+07. */}}
{{- define "holdfast.text" -}}
{{- if and (kindIs "float64" .) (eq (float64 .) (floor .)) }}{{ int64 . }}{{ else }}{{ . }}{{ end }}
{{- end }}

{{/* Adds the leaves of the map "from" to the map "to", with their keys joined by dots behind "prefix". */}}
{{- define "holdfast.flatten" -}}
{{- range $key, $value := .from }}
  {{- $name := print $.prefix $key }}
  {{- if kindIs "map" $value }}
    {{- include "holdfast.flatten" (dict "from" $value "to" $.to "prefix" (print $name ".")) }}
  {{- else if kindIs "slice" $value }}
    {{- fail (printf "config.%s is a list; write its value as one string" $name) }}
  {{- else if not (kindIs "invalid" $value) }}
    {{- $text := include "holdfast.text" $value }}
    {{- if and (hasKey $.to $name) (ne (get $.to $name) $text) }}
      {{- fail (printf "config has %s twice, as %s and %s: nested, and as a key with dots. Remove one" $name (get $.to $name) $text) }}
    {{- end }}
    {{- $_ := set $.to $name $text }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The bytes of a quantity such as 512Mi, 0.5G or 6e8. */}}
{{- define "holdfast.bytes" -}}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) }}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60 }}
{{- mulf (trimSuffix $unit (toString .)) (get $units $unit) }}
{{- end }}

{{/* Kubernetes refuses a request above the limit, and a user may have set only the limit. */}}
{{- define "holdfast.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) }}
{{- $request := get ($resources.requests | default dict) "memory" }}
{{- $limit := get ($resources.limits | default dict) "memory" }}
{{- if and $request $limit }}
  {{- if gt (include "holdfast.bytes" $request | float64) (include "holdfast.bytes" $limit | float64) }}
    {{- $_ := set $resources.requests "memory" $limit }}
  {{- end }}
{{- end }}
{{- toYaml $resources }}
{{- end }}
