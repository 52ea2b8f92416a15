{{/* The name of the StatefulSet and of the service for clients. All other names begin with it. The alerts look for "raft-lite" in it. */}}
{{- define "raft-lite.name" -}}
{{- $name := .Values.name | default .Release.Name -}}
{{ ternary $name (print $name "-raft-lite") (contains "raft-lite" $name) }}
{{- end }}

{{- define "raft-lite.labels" -}}
app.kubernetes.io/name: raft-lite
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "raft-lite.podLabels" -}}
{{ include "raft-lite.labels" . }}
{{- with .Values.podLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Those of a job that calls no node. A sidecar of Istio would only keep it from ending. */}}
{{- define "raft-lite.labelsWithoutSidecar" -}}
{{ merge (dict "sidecar.istio.io/inject" "false") (include "raft-lite.podLabels" . | fromYaml) | toYaml }}
{{- end }}

{{/* The secret with the certificate; empty without TLS. */}}
{{- define "raft-lite.tlsSecret" -}}
{{ if .Values.tls.issuer.name }}{{ include "raft-lite.name" . }}-tls{{ else }}{{ .Values.tls.secret }}{{ end }}
{{- end }}

{{- define "raft-lite.caFile" -}}
{{ ternary "ca.pem" "ca.crt" .Values.tls.perPod }}
{{- end }}

{{- define "raft-lite.scheme" -}}
{{ if include "raft-lite.tlsSecret" . }}https{{ else }}http{{ end }}
{{- end }}

{{- define "raft-lite.url" -}}
{{ include "raft-lite.scheme" . }}://{{ include "raft-lite.name" . }}:5000
{{- end }}

{{/* Converts a size such as 768m or 2Gi. Decimal units count as binary ones, which is exact enough for a check. */}}
{{- define "raft-lite.megabytes" -}}
{{ mul (regexFind "[0-9]+" . | int) (ternary 1024 1 (regexMatch "[gG]" .)) }}
{{- end }}

{{/* Refuses the combinations of values that the schema cannot explain. */}}
{{- define "raft-lite.check" -}}
{{- /* A default from the alias would give an existing release new, empty volumes. */}}
{{- if and (ne .Chart.Name "raft-lite") (not .Values.name) }}
{{- fail (printf "two aliases of this chart would have the same objects: set %s.name to a name of its own, or to %s if that cluster exists" .Chart.Name (include "raft-lite.name" .)) }}
{{- end }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" (include "raft-lite.name" .)) }}
{{- fail (printf "%s must begin with a letter, and have no dot and at most 45 characters: choose another name for the release, or set name" (include "raft-lite.name" .)) }}
{{- end }}
{{- $limit := dig "limits" "memory" "" .Values.resources | toString }}
{{- if regexMatch "^[0-9]+[MG]i?$" $limit }}
{{- if ge (include "raft-lite.megabytes" .Values.heap | int) (include "raft-lite.megabytes" $limit | int) }}
{{- fail (printf "a heap of %s does not fit into %s: raise resources.limits.memory to 512Mi above the heap, and the request with it" .Values.heap $limit) }}
{{- end }}
{{- end }}
{{- $context := .Values.podSecurityContext | default dict }}
{{- if and (hasKey $context "runAsUser") (not (hasKey $context "fsGroup")) }}
{{- fail "podSecurityContext replaces all defaults: set its fsGroup too, or the nodes can read neither their volumes nor their secrets" }}
{{- end }}
{{- if and .Values.tls.secret .Values.tls.issuer.name }}
{{- fail "set tls.secret or tls.issuer.name, not both" }}
{{- end }}
{{- if and .Values.tls.perPod (not .Values.tls.secret) }}
{{- fail "tls.perPod describes the files of tls.secret: set that too, or turn tls.perPod off" }}
{{- end }}
{{- if and .Values.tokens.secret (not (include "raft-lite.tlsSecret" .)) }}
{{- fail "tokens need TLS: set tls.secret or tls.issuer.name" }}
{{- end }}
{{- $isEncrypted := and (include "raft-lite.tlsSecret" .) (ne (toString (get .Values.settings "tls-transition")) "true") }}
{{- $isAuthenticated := or .Values.tokens.secret (include "raft-lite.clientPod" .) }}
{{- if not (or .Values.insecure (and $isEncrypted $isAuthenticated)) }}
{{- fail "every pod could read and change everything: set tokens.secret, and tls.secret or tls.issuer.name. For a trial, and for a cluster that already runs without them, set insecure=true" }}
{{- end }}
{{- $owners := dict "insecure" "insecure" "id" "" "advertise" "" "peers" "" "join" "" "bootstrap" "" "port" "" "bind" "" "data" "" "zone" "" "cluster" "clusterName" "groups" "groups" "hosts" "hosts" "tls-cert" "tls" "tls-key" "tls" "tls-ca" "tls" "tokens" "tokens" "backups" "backups" }}
{{- range $key, $_ := .Values.settings }}
{{- if hasKey $owners $key }}
{{- fail (printf "the chart sets settings.%s itself: %s" $key (get $owners $key | empty | ternary "remove it" (print "use the value " (get $owners $key)))) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The fields that all pods have. Their defaults are here, because "helm upgrade --reuse-values" ignores those of a new values.yaml. */}}
{{- define "raft-lite.pod" -}}
enableServiceLinks: false
securityContext:
  {{- with .Values.podSecurityContext }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
  {{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The fields that all containers have. */}}
{{- define "raft-lite.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  {{- with .Values.containerSecurityContext }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
      - ALL
  {{- end }}
{{- end }}

{{/*
A quota refuses a pod without requests and limits, and a LimitRange one with too small requests. But a job reserves less than a node,
because it must also run when the nodes have taken most of their machines.
*/}}
{{- define "raft-lite.jobContainer" -}}
{{ include "raft-lite.container" . }}
resources:
  {{- with .Values.jobResources }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  requests:
    cpu: 100m
    memory: 256Mi
  {{- with .Values.resources.limits }}
  limits: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
{{- end }}

{{/* The variables for TLS and tokens that raft-client reads. Takes the root, and the pod whose certificate to use, if any. */}}
{{- define "raft-lite.credentials" -}}
{{- $root := index . 0 }}
{{- $pod := index . 1 }}
{{- if include "raft-lite.tlsSecret" $root }}
{{- if $pod }}
- name: RAFT_TLS_CERT
  value: /etc/raft-lite/{{ ternary (print $pod ".pem") "tls.crt" $root.Values.tls.perPod }}
- name: RAFT_TLS_KEY
  value: /etc/raft-lite/{{ ternary (print $pod ".key") "tls.key" $root.Values.tls.perPod }}
{{- end }}
- name: RAFT_TLS_CA
  value: /etc/raft-lite/{{ include "raft-lite.caFile" $root }}
{{- end }}
{{- if $root.Values.tokens.secret }}
- name: RAFT_TOKEN_FILE
  value: /etc/raft-lite/ops.token
{{- end }}
{{- end }}

{{/* The pod whose certificate a job uses; empty if clients need none, because with that key a job could act as a member. */}}
{{- define "raft-lite.clientPod" -}}
{{ if eq (lower (toString (get .Values.settings "tls-clients"))) "required" }}{{ include "raft-lite.name" . }}-0{{ end }}
{{- end }}

{{/* The variables of a pod that runs only raft-client. */}}
{{- define "raft-lite.clientEnv" -}}
- name: RAFT_ENDPOINTS
  value: {{ include "raft-lite.url" . }}
{{- include "raft-lite.credentials" (list . (include "raft-lite.clientPod" .)) }}
{{- end }}

{{/* A classic sidecar of Istio would keep a job from ending. A native one ends with it. */}}
{{- define "raft-lite.clientAnnotations" -}}
sidecar.istio.io/nativeSidecar: "true"
{{- end }}

{{/* The mounts and the volumes that raft-client needs. */}}
{{- define "raft-lite.clientMounts" -}}
- name: tmp
  mountPath: /tmp
{{- if include "raft-lite.tlsSecret" . }}
- name: secrets
  mountPath: /etc/raft-lite
  readOnly: true
{{- end }}
{{- end }}

{{- define "raft-lite.clientVolumes" -}}
{{- $tls := include "raft-lite.tlsSecret" . }}
{{- if or (not $tls) (include "raft-lite.clientPod" .) -}}
{{ include "raft-lite.nodeVolumes" . }}
{{- else -}}
- name: tmp
  emptyDir: {}
- name: secrets
  projected:
    defaultMode: 288
    sources:
      - secret:
          name: {{ quote $tls }}
          items: [{key: {{ include "raft-lite.caFile" . }}, path: {{ include "raft-lite.caFile" . }}}]
      {{- with .Values.tokens.secret }}
      - secret:
          name: {{ quote . }}
          items: [{key: ops.token, path: ops.token}]
      {{- end }}
{{- end }}
{{- end }}

{{- define "raft-lite.nodeVolumes" -}}
- name: tmp
  emptyDir: {}
{{- with list (include "raft-lite.tlsSecret" .) .Values.tokens.secret | compact | uniq }}
- name: secrets
  projected:
    # 0440: the group of the pod may read.
    defaultMode: 288
    sources:
      {{- range . }}
      - secret:
          name: {{ quote . }}
      {{- end }}
{{- end }}
{{- end }}
