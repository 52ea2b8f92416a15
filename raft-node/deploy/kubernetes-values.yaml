# With these values and the image tag "latest", the chart renders kubernetes-secure.yaml and kubernetes-backups.yaml.
# For kubernetes.yaml, it needs only clusterName and insecure. To move such a cluster to Helm, see docs/earlier-releases.md.
clusterName: raft
tls:
  secret: raft-lite
  perPod: true
tokens:
  secret: raft-lite
backups:
  volume:
    size: 20Gi
