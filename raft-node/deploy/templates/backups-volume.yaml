{{- if .Values.backups.volume.size }}
{{- $name := include "raft-lite.name" . -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backups
  labels: {{- include "raft-lite.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  # The storage class must be one that can be shared, and that would not be lost with the volumes of the nodes.
  {{- with .Values.backups.volume.className }}
  storageClassName: {{ quote . }}
  {{- end }}
  accessModes:
    - ReadWriteMany
  resources:
    requests:
      # Each node keeps seven backups.
      storage: {{ .Values.backups.volume.size }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- /* The name of a CronJob has at most 52 characters. */}}
  name: {{ print $name "-verify-backups" | trunc 52 | trimSuffix "-" }}
  labels: {{- include "raft-lite.labels" . | nindent 4 }}
spec:
  schedule: "17 6 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      # A check that hangs on the share must fail. Else it would keep all later ones from starting.
      activeDeadlineSeconds: 7200
      template:
        metadata:
          labels: {{- include "raft-lite.labelsWithoutSidecar" . | nindent 12 }}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          {{- include "raft-lite.pod" . | nindent 10 }}
          containers:
            - name: verify
              {{- include "raft-lite.jobContainer" . | nindent 14 }}
              command: [raft-client, backup, --verify, --max-age, 2d, /backups]
              volumeMounts:
                - name: tmp
                  mountPath: /tmp
                - name: backups
                  mountPath: /backups
                  readOnly: true
          volumes:
            - name: tmp
              emptyDir: {}
            - name: backups
              persistentVolumeClaim:
                claimName: {{ $name }}-backups
{{- end }}
