# The same as the Helm chart with its defaults. control-plane.yaml names the image twice, also in the configuration.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - work.yaml
  - rights.yaml
  - control-plane.yaml
