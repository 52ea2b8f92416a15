apiVersion: v1
kind: Service
metadata: {name: reports-nodes}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # the members must find each other before they are ready
  selector: {app: reports}
  ports: [{name: tcp-raft, port: 5000}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: reports}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: reports}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: reports}
spec:
  serviceName: reports-nodes
  replicas: 3
  podManagementPolicy: Parallel # no instance is ready before the others run
  selector: {matchLabels: {app: reports}}
  template:
    metadata: {labels: {app: reports}}
    spec:
      securityContext: {fsGroup: 10001}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: reports}}}
      containers:
        - name: service
          image: reports:latest
          imagePullPolicy: IfNotPresent
          env:
            - {name: RAFT_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: RAFT_ADVERTISE, value: "http://$(RAFT_ID).reports-nodes.$(NAMESPACE).svc:5000"}
            - name: RAFT_PEERS
              value: >-
                reports-0=http://reports-0.reports-nodes.$(NAMESPACE).svc:5000,
                reports-1=http://reports-1.reports-nodes.$(NAMESPACE).svc:5000,
                reports-2=http://reports-2.reports-nodes.$(NAMESPACE).svc:5000
            - {name: RAFT_INSECURE, value: "true"} # or RAFT_TLS_CERT, RAFT_TLS_KEY, RAFT_TLS_CA and RAFT_TOKENS
            - {name: RAFT_DATA, value: /data/raft}
          readinessProbe: # Spring opens this port after the node has caught up
            httpGet: {path: /topic, port: 8080}
            periodSeconds: 2
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
