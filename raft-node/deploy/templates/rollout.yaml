{{- /*
Before an upgrade, one job removes the members that it will scale away. After it, another restarts the pods, and waits until all
are ready. That one also follows an installation, because Helm itself does not wait for a StatefulSet with OnDelete.
Their permissions are hooks too, so that they exist only meanwhile.

Argo CD would run the second job only once the pods are healthy, which a broken pod is not until that job has replaced it.
*/}}
{{- if .Values.rollout.enabled }}
{{- $name := include "raft-lite.name" . }}
{{- $before := "pre-upgrade,pre-rollback" }}
{{- $after := "post-install,post-upgrade,post-rollback" }}

{{- /* Shrinking also visits pods beyond the new number, and a rollback renders nothing again. So allow the largest number of the schema. */}}
{{- $pods := list }}
{{- range until 15 }}
{{- $pods = append $pods (printf "%s-%d" $name .) }}
{{- end }}

{{- range $kind := list "ServiceAccount" "Role" "RoleBinding" }}
---
apiVersion: {{ eq $kind "ServiceAccount" | ternary "v1" "rbac.authorization.k8s.io/v1" }}
kind: {{ $kind }}
metadata:
  name: {{ $name }}-rollout
  labels: {{- include "raft-lite.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $before }},{{ $after }}
    helm.sh/hook-weight: "-1"
    argocd.argoproj.io/hook: PreSync,Sync
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- if eq $kind "Role" }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ $name }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods]
    resourceNames: {{ toJson $pods }}
    verbs: [get, delete]
  - apiGroups: [""]
    resources: [pods/exec, pods/eviction]
    resourceNames: {{ toJson $pods }}
    verbs: [get, create]
{{- else if eq $kind "RoleBinding" }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-rollout
subjects:
  - kind: ServiceAccount
    name: {{ $name }}-rollout
    namespace: {{ $.Release.Namespace | quote }}
{{- end }}
{{- end }}

{{- range $command, $events := dict "shrink" $before "restart" $after }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ $command }}
  labels: {{- include "raft-lite.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $events }}
    argocd.argoproj.io/hook: {{ eq $command "shrink" | ternary "PreSync" "Sync" }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # The script limits each of its waits; this also ends a job whose kubectl hangs.
  activeDeadlineSeconds: {{ mul $.Values.rollout.timeout 16 }}
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{- include "raft-lite.labelsWithoutSidecar" $ | nindent 8 }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}-rollout
      # The next upgrade deletes this job, which must not restart a pod after that.
      terminationGracePeriodSeconds: 1
      {{- include "raft-lite.pod" $ | nindent 6 }}
      containers:
        - name: {{ $command }}
          {{- include "raft-lite.jobContainer" $ | nindent 10 }}
          command: [raft-rollout, {{ $command }}, {{ $name }}{{ if eq $command "shrink" }}, {{ quote $.Values.replicas }}{{ end }}]
          env:
            - name: ROLLOUT_TIMEOUT
              value: {{ quote $.Values.rollout.timeout }}
            # For the cache of kubectl.
            - name: HOME
              value: /tmp
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
{{- end }}
{{- end }}
