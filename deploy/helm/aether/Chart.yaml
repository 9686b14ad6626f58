apiVersion: v2
name: aether
description: A control plane of Aether that runs its users' work as pods of this cluster
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.20.0-0"
