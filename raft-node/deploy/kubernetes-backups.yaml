# The volume for the daily backups of all nodes, and a job that verifies them. kustomization.yaml applies this file.
# The chart in this directory renders the rest of this file, from kubernetes-values.yaml.
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: raft-lite-backups
  labels:
    app.kubernetes.io/name: raft-lite
    app.kubernetes.io/instance: "raft-lite"
  annotations:
    helm.sh/resource-policy: keep
spec:
  # The storage class must be one that can be shared, and that would not be lost with the volumes of the nodes.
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
  labels:
    app.kubernetes.io/name: raft-lite
    app.kubernetes.io/instance: "raft-lite"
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
          labels:
            app.kubernetes.io/instance: raft-lite
            app.kubernetes.io/name: raft-lite
            sidecar.istio.io/inject: "false"
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: verify
              image: "raft-lite:latest"
              imagePullPolicy: IfNotPresent
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop:
                    - ALL
              resources:
                requests:
                  cpu: 100m
                  memory: 256Mi
                limits:
                  memory: 1280Mi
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
                claimName: raft-lite-backups
