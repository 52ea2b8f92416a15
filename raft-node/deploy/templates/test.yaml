apiVersion: v1
kind: Pod
metadata:
  name: {{ include "raft-lite.name" . }}-test
  labels: {{- include "raft-lite.podLabels" . | nindent 4 }}
  annotations:
    {{- include "raft-lite.clientAnnotations" . | nindent 4 }}
    helm.sh/hook: test
    # The pod stays until the next test, so that "helm test --logs" can read it.
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "raft-lite.pod" . | nindent 2 }}
  containers:
    - name: test
      {{- include "raft-lite.jobContainer" . | nindent 6 }}
      command:
        - sh
        - -ec
        - |
          name=helm-test-$(date +%s)
          raft-client health --all --wait 3m
          {{- if .Values.groups }}
          raft-client groups create "$name"
          trap 'raft-client groups delete "$name" --yes' EXIT
          client="raft-client --group $name"
          {{- else }}
          client=raft-client
          {{- end }}
          $client set "$name" "value of $name" --ttl 1m
          [ "$($client get "$name")" = "value of $name" ]
          echo "wrote and read the key $name"
      env: {{- include "raft-lite.clientEnv" . | nindent 8 }}
      volumeMounts: {{- include "raft-lite.clientMounts" . | nindent 8 }}
  volumes: {{- include "raft-lite.clientVolumes" . | nindent 4 }}
