{{- if .Values.monitoring.enabled }}
{{- $name := include "raft-lite.name" . }}
{{- $labels := merge (dict) .Values.monitoring.labels (include "raft-lite.labels" . | fromYaml) -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  # Both services lead to the same pods, and each pod must be scraped once.
  selector:
    matchLabels:
      app: {{ $name }}
      app.kubernetes.io/component: nodes
  endpoints:
    - port: tcp-raft
      scheme: {{ include "raft-lite.scheme" . }}
      # The alerts need our labels "cluster" and "node".
      honorLabels: true
      {{- with include "raft-lite.tlsSecret" . }}
      tlsConfig:
        # Prometheus connects to the IP address of a pod, which no certificate names.
        serverName: {{ $name }}
        ca:
          secret:
            name: {{ quote . }}
            key: {{ include "raft-lite.caFile" $ }}
      {{- end }}
      {{- with .Values.tokens.secret }}
      authorization:
        credentials:
          name: {{ quote . }}
          key: metrics.token
      {{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec: {{- .Files.Get "prometheus-rules.yml" | nindent 2 }}
{{- end }}
{{- end }}
