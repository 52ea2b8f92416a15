{{- $name := include "raft-lite.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels:
    app: {{ $name }}
    app.kubernetes.io/component: nodes
    {{- include "raft-lite.labels" . | nindent 4 }}
spec:
  # The name of each node, for the other nodes. They must find each other before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: {{ $name }}
  ports:
    # Nodes upgrade their connections to a protocol of their own, which a service mesh refuses on a port for HTTP.
    - name: tcp-raft
      appProtocol: tcp
      port: 5000
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    app: {{ $name }}
    {{- include "raft-lite.labels" . | nindent 4 }}
spec:
  selector:
    app: {{ $name }}
  ports:
    - name: tcp-raft
      appProtocol: tcp
      port: 5000
