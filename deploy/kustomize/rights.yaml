apiVersion: v1
kind: ServiceAccount
metadata:
  name: aether
  namespace: aether
---
# The only right outside of that namespace: to see whether agents and machines can run.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: aether-work
rules:
  - apiGroups: [node.k8s.io]
    resources: [runtimeclasses]
    resourceNames: [kata-fc]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: aether-work
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: aether-work}
subjects:
  - {kind: ServiceAccount, name: aether, namespace: aether}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: aether
  namespace: aether-work
rules:
  - apiGroups: [""]
    resources: [configmaps, persistentvolumeclaims, pods, secrets, services]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch, create, patch, update, delete]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods/attach, pods/exec, pods/portforward]
    verbs: [get, create]
  - apiGroups: [""]
    resources: [events, resourcequotas]
    verbs: [list, watch]
  - apiGroups: [metrics.k8s.io]
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: aether
  namespace: aether-work
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: aether}
subjects:
  - {kind: ServiceAccount, name: aether, namespace: aether}
