{{/*
Refuses values that leave everyone an administrator without saying so. Takes the chart's context as "chart" and the
flattened 'config' as "config". Earlier charts know all these values, so they can be set before an upgrade.
*/}}
{{- define "holdfast.checkAccess" }}
{{- $values := .chart.Values }}
{{- $enabled := get .config "auth.enabled" | lower }}
{{- if $values.auth.secretName }}
  {{- if eq $enabled "false" }}
    {{- fail "config has auth.enabled=false, which would turn off the authentication of auth.secretName. Set that key to true" }}
  {{- end }}
{{- else if not (or $enabled (and $values.networkPolicy.enabled $values.networkPolicy.clients)) }}
  {{- fail "Every program that reaches the client port would be an administrator. Set auth.secretName, or list the clients in networkPolicy.clients (with networkPolicy.enabled), or accept it with --set config.auth.enabled=false" }}
{{- end }}
{{- $authenticates := or $values.auth.secretName (eq $enabled "true") (eq (get .config "tls.client-certificates") "required") }}
{{- $peersAreKnown := or $values.peerTls.secretName (eq (get .config "peer-tls.enabled") "true") (eq (get .config "peer.trust-network") "true") }}
{{- if and $authenticates (not $peersAreKnown) }}
  {{- fail "Every program that reaches the peer port could bypass authentication. Set peerTls.secretName, or add --set config.peer.trust-network=true if your network enforces the network policy or is trusted" }}
{{- end }}
{{- end }}

{{- define "holdfast.monitoringToken" }}
{{- $secret := .Values.monitoring.tokenSecretName }}
{{- if or (not $secret) (eq $secret .Values.auth.secretName) }}
  {{- fail "Prometheus needs a token of its own, not the administrator's in auth.secretName. Add a principal for it, and name a secret with its 'token' in monitoring.tokenSecretName" }}
{{- end }}
{{- $secret }}
{{- end }}
