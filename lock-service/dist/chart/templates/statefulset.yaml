{{- $name := include "holdfast.name" . }}
{{- $pod := include "holdfast.pod" . }}
{{- include "holdfast.checkUpgrade" (dict "chart" . "digest" (sha256sum $pod)) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    # The next upgrade compares this to learn whether it replaces the pods.
    holdfast.io/pod-template: {{ sha256sum $pod | quote }}
    {{- with include "holdfast.defaults" . }}
    holdfast.io/defaults: {{ quote . }}
    {{- end }}
    {{- with include "holdfast.restore" . }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  # No peer is ready before a majority runs.
  podManagementPolicy: Parallel
  {{- /* --reuse-values brings no default for a value that an earlier chart lacked. */}}
  minReadySeconds: {{ hasKey .Values "minReadySeconds" | ternary .Values.minReadySeconds 15 | int }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
  template:
    {{- $pod }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          {{- include "holdfast.selector" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ include "holdfast.text" .Values.storage.size }}

{{- define "holdfast.pod" }}
    {{- $name := include "holdfast.name" . }}
    {{- $defaults := include "holdfast.defaults" . }}
    {{- $config := dict }}
    {{- include "holdfast.flatten" (dict "from" .Values.config "to" $config "prefix" "") }}
    {{- include "holdfast.checkAccess" (dict "chart" . "config" $config) }}
    metadata:
      labels:
        {{- include "holdfast.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      # Otherwise Kubernetes sets variables such as HOLDFAST_PORT for each service.
      enableServiceLinks: false
      # A peer that goes for good leaves the cluster first, one after the other.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      {{- if ne .Values.antiAffinity "none" }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "hard" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "holdfast.selector" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "holdfast.selector" . | nindent 20 }}
          {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: peer
          image: "{{ .Values.image.repository }}:{{ include "holdfast.text" (.Values.image.tag | default .Chart.AppVersion) }}"
          imagePullPolicy: {{ .Values.image.pullPolicy | default (eq .Values.image.repository "holdfast/peer" | ternary "Never" "IfNotPresent") }}
          args:
            - pod
            - --name=$(POD_NAME)
            - --namespace=$(POD_NAMESPACE)
            - --service={{ $name }}-peers
            - --set=cluster.id={{ printf "%s.%s" .Release.Namespace $name | trunc 64 }}
            # DNS learns the name of a pod later than the pod starts, and may know its former address till then.
            - --set=peer.bind-host=0.0.0.0
            {{- if .Values.tls.secretName }}
            - --tls-ca=/etc/holdfast/tls/ca.crt
            - --set=tls.enabled=true
            - --set=tls.certificate-file=/etc/holdfast/tls/tls.crt
            - --set=tls.key-file=/etc/holdfast/tls/tls.key
            {{- end }}
            {{- if .Values.peerTls.secretName }}
            - --set=peer-tls.enabled=true
            - --set=peer-tls.key-store-file=/etc/holdfast/peer-tls/peer.p12
            - --set=peer-tls.trust-store-file=/etc/holdfast/peer-tls/peers-ca.p12
            {{- else if not (hasKey $config "peer.trust-network") }}
            - --set=peer.trust-network=true
            {{- end }}
            {{- if .Values.auth.secretName }}
            - --set=auth.enabled=true
            - --set=auth.principals-file=/etc/holdfast/auth/principals.json
            {{- else if not (hasKey $config "auth.enabled") }}
            - --set=auth.enabled=false
            {{- end }}
            {{- if eq $defaults "1" }}
            {{- range $key, $value := dict "data.heal" "true" "session.ttl-max-millis" "600000" }}
            {{- if not (hasKey $config $key) }}
            - --set={{ $key }}={{ $value }}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- range $key, $value := $config }}
            - {{ printf "--set=%s=%s" $key $value | quote }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            {{- if eq $defaults "inherit" }}
            # An image that does not know these variables ignores them.
            - name: DEFAULT_HOLDFAST_DATA_HEAL
              value: "true"
            - name: DEFAULT_HOLDFAST_SESSION_TTL_MAX_INHERIT
              value: "true"
            {{- end }}
            {{- if .Values.peerTls.secretName }}
            - name: HOLDFAST_PEER_TLS_STORE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: {{ .Values.peerTls.secretName }}
                  key: password
            {{- end }}
            {{- if .Values.auth.secretName }}
            - name: HOLDFAST_BEARER_TOKEN
              valueFrom:
                secretKeyRef:
                  name: {{ .Values.auth.secretName }}
                  key: token
            # The file follows a rotation. An image that does not know this variable ignores it.
            - name: DEFAULT_HOLDFAST_BEARER_TOKEN_FILE
              value: /etc/holdfast/auth/token
            {{- end }}
            {{- with .Values.javaOptions }}
            - name: HOLDFAST_JAVA_OPTS
              value: {{ . | quote }}
            {{- end }}
          ports:
            - name: client
              containerPort: 7070
            - name: peer
              containerPort: 7800
          # The Service sends new connections to a deleted pod until every node has updated its rules.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "2"]
          startupProbe:
            httpGet:
              path: /health/live
              port: client
              scheme: {{ include "holdfast.scheme" . }}
            periodSeconds: 2
            # A peer that finds no cluster to join waits for one, and says so in its log.
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /health/live
              port: client
              scheme: {{ include "holdfast.scheme" . }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A ready pod lets a rollout or a drain stop the next one. Earlier releases ignore the query.
          readinessProbe:
            httpGet:
              path: /health/ready?rollout=true
              port: client
              scheme: {{ include "holdfast.scheme" . }}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            {{- include "holdfast.resources" . | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            {{- if .Values.tls.secretName }}
            - name: tls
              mountPath: /etc/holdfast/tls
              readOnly: true
            {{- end }}
            {{- if .Values.peerTls.secretName }}
            - name: peer-tls
              mountPath: /etc/holdfast/peer-tls
              readOnly: true
            {{- end }}
            {{- if .Values.auth.secretName }}
            - name: auth
              mountPath: /etc/holdfast/auth
              readOnly: true
            {{- end }}
      volumes:
        - name: tmp
          emptyDir:
            medium: Memory
            sizeLimit: 16Mi
        {{- if .Values.tls.secretName }}
        - name: tls
          secret:
            secretName: {{ .Values.tls.secretName }}
        {{- end }}
        {{- if .Values.peerTls.secretName }}
        - name: peer-tls
          secret:
            secretName: {{ .Values.peerTls.secretName }}
        {{- end }}
        {{- if .Values.auth.secretName }}
        - name: auth
          secret:
            secretName: {{ .Values.auth.secretName }}
        {{- end }}
{{- end }}
