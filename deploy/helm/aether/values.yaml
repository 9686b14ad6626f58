image:
  # Build it from deploy/Containerfile, and push it to a registry of yours.
  repository: registry.example.com/aether
  # Empty: the chart's appVersion.
  tag: ""
  pullSecrets: []

# More than one needs etcd and keySecret.
replicas: 1
etcd:
  # Such as [https://etcd-0.example.com:2379]. Empty: the store is in the pod's volume.
  endpoints: []
  prefix: /aether/
  # A Secret with ca.crt, tls.crt and tls.key.
  tlsSecret: ""
# A Secret whose entry `key` is the key that the control planes share: openssl rand -base64 32.
keySecret: ""

storage:
  size: 10Gi
  # Empty: the cluster's default.
  className: ""
resources:
  requests: {cpu: 250m, memory: 256Mi}
  limits: {memory: 2Gi}
nodeSelector: {}
tolerations: []

service:
  type: ClusterIP
  # Further names under which users reach the API, for its certificate.
  names: []

work:
  # It is created, and deleted with the release. Empty: the release's name and "-work".
  namespace: ""
  # restricted or baseline.
  podSecurity: restricted
  # For agents and machines.
  runtimeClass: kata-fc
  quota:
    pods: "1000"
    requests.cpu: "64"
    requests.memory: 128Gi
    requests.storage: 1Ti
    services.loadbalancers: "4"
  # The quota refuses a container without requests; these are for one that declares no limits.
  defaultRequest: {cpu: 10m, memory: 32Mi}

# Merged into aetherd.yaml: docs/reference/configuration.md.
configuration: {}
