# Three nodes with TLS, tokens and backups: kubectl apply -k raft-node/deploy
# First create the secret raft-lite, as docs/reference/kubernetes.md shows.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - kubernetes-secure.yaml
  - kubernetes-backups.yaml
