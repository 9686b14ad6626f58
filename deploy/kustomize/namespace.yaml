apiVersion: v1
kind: Namespace
metadata:
  name: aether
  labels:
    pod-security.kubernetes.io/enforce: restricted
