apiVersion: v1
kind: Namespace
metadata:
  name: {{ include "aether.work" . }}
  labels:
    pod-security.kubernetes.io/enforce: {{ .Values.work.podSecurity }}
---
apiVersion: v1
kind: ResourceQuota
metadata:
  name: aether
  namespace: {{ include "aether.work" . }}
spec:
  hard:
    {{- toYaml .Values.work.quota | nindent 4 }}
---
# The quota refuses a container without requests.
apiVersion: v1
kind: LimitRange
metadata:
  name: aether
  namespace: {{ include "aether.work" . }}
spec:
  limits:
    - type: Container
      defaultRequest: {{ toJson .Values.work.defaultRequest }}
---
# Aether adds policies for what its users declare.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: default-deny
  namespace: {{ include "aether.work" . }}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
