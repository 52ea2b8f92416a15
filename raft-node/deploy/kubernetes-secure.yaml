# What TLS, tokens and backups change in kubernetes.yaml. This is a patch, which kustomization.yaml applies.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft-lite
spec:
  template:
    spec:
      containers:
        - name: node
          env:
            # Repeated, because these variables come before the others, and refer to this one.
            - name: RAFT_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: RAFT_ADVERTISE
              value: https://$(RAFT_ID).raft-lite-nodes:5000
            - name: RAFT_PEERS
              value: >-
                raft-lite-0=https://raft-lite-0.raft-lite-nodes:5000,
                raft-lite-1=https://raft-lite-1.raft-lite-nodes:5000,
                raft-lite-2=https://raft-lite-2.raft-lite-nodes:5000
            - name: RAFT_TLS_CERT
              value: /etc/raft-lite/$(RAFT_ID).pem
            - name: RAFT_TLS_KEY
              value: /etc/raft-lite/$(RAFT_ID).key
            - name: RAFT_TLS_CA
              value: /etc/raft-lite/ca.pem
            - name: RAFT_TOKENS
              value: /etc/raft-lite/tokens.txt
            - name: RAFT_BACKUPS
              value: /backups
            # For raft-client in the pod. No certificate names localhost.
            - name: RAFT_ENDPOINTS
              value: $(RAFT_ADVERTISE)
            - name: RAFT_TOKEN_FILE
              value: /etc/raft-lite/ops.token
          volumeMounts:
            - name: secret
              mountPath: /etc/raft-lite
              readOnly: true
            - name: backups
              mountPath: /backups
      volumes:
        - name: secret
          secret:
            secretName: raft-lite
            # 0440: the group of the pod may read.
            defaultMode: 288
        - name: backups
          persistentVolumeClaim:
            claimName: raft-lite-backups
