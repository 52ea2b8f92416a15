# The volume for the daily backups of all nodes, and a job that verifies them. kustomization.yaml applies this file.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: raft-lite-backups
spec:
  # Add a storageClassName if the default class cannot be shared, or would be lost with the volumes of the nodes.
  accessModes:
    - ReadWriteMany
  resources:
    requests:
      # Each node keeps seven backups.
      storage: 20Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: raft-lite-verify-backups
spec:
  schedule: "17 6 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      # A check that hangs on the share must fail. Else it would keep all later ones from starting.
      activeDeadlineSeconds: 7200
      template:
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: verify
              image: raft-lite:latest
              imagePullPolicy: IfNotPresent
              command: [raft-client, backup, --verify, --max-age, 2d, /backups]
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                    - ALL
              volumeMounts:
                - name: backups
                  mountPath: /backups
                  readOnly: true
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: raft-lite-backups
