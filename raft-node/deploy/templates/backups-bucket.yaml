{{- $bucket := .Values.backups.bucket }}
{{- if $bucket.destination -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  # The alert RaftBucketBackupOld finds the job by this name.
  name: {{ include "raft-lite.name" . }}-backup
  labels: {{- include "raft-lite.labels" . | nindent 4 }}
spec:
  schedule: {{ quote $bucket.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A backup that hangs must fail. Else it would keep all later ones from starting.
      activeDeadlineSeconds: 7200
      template:
        metadata:
          labels: {{- include "raft-lite.podLabels" . | nindent 12 }}
          annotations: {{- include "raft-lite.clientAnnotations" . | nindent 12 }}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          {{- with $bucket.serviceAccount }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          {{- include "raft-lite.pod" . | nindent 10 }}
          containers:
            - name: backup
              {{- include "raft-lite.jobContainer" . | nindent 14 }}
              command: [raft-backup, {{ quote $bucket.destination }}]
              env:
                {{- include "raft-lite.clientEnv" . | nindent 16 }}
                {{- if $bucket.secret }}
                - name: RCLONE_CONFIG
                  value: /etc/rclone/rclone.conf
                {{- end }}
              volumeMounts:
                {{- include "raft-lite.clientMounts" . | nindent 16 }}
                {{- if $bucket.secret }}
                - name: rclone
                  mountPath: /etc/rclone
                  readOnly: true
                {{- end }}
          volumes:
            {{- include "raft-lite.clientVolumes" . | nindent 12 }}
            {{- with $bucket.secret }}
            - name: rclone
              secret:
                secretName: {{ quote . }}
                defaultMode: 288
            {{- end }}
{{- end }}
