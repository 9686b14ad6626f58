apiVersion: v1
kind: Namespace
metadata:
  name: aether-work
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
# Aether adds policies for what its users declare.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: default-deny
  namespace: aether-work
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
apiVersion: v1
kind: ResourceQuota
metadata:
  name: aether
  namespace: aether-work
spec:
  hard:
    pods: "1000"
    requests.cpu: "64"
    requests.memory: 128Gi
    requests.storage: 1Ti
    services.loadbalancers: "4"
---
# The quota refuses a container without requests.
apiVersion: v1
kind: LimitRange
metadata:
  name: aether
  namespace: aether-work
spec:
  limits:
    - type: Container
      defaultRequest: {cpu: 10m, memory: 32Mi}
