{{- if .Values.tls.issuer.name }}
{{- $name := include "raft-lite.name" . -}}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels: {{- include "raft-lite.labels" . | nindent 4 }}
spec:
  secretName: {{ include "raft-lite.tlsSecret" . }}
  issuerRef:
    name: {{ .Values.tls.issuer.name | quote }}
    kind: {{ .Values.tls.issuer.kind }}
  commonName: {{ $name }}
  # The wildcard covers all pods, so scaling needs no new certificate.
  dnsNames:
    - "*.{{ $name }}-nodes.{{ .Release.Namespace }}.svc"
    - {{ $name }}
    - {{ $name }}.{{ .Release.Namespace }}
    - {{ $name }}.{{ .Release.Namespace }}.svc
    - {{ $name }}.{{ .Release.Namespace }}.svc.cluster.local
    {{- range .Values.hosts }}
    - {{ quote . }}
    {{- end }}
  # A node is a client of the other nodes too.
  usages: [digital signature, server auth, client auth]
  privateKey:
    algorithm: ECDSA
    encoding: PKCS8
{{- end }}
