# A daemon of its own for a team, within the limits of one cell (docs/reference/cells.md).
# First: install -d -o 1000 -g 1000 /srv/team
apiVersion: aether/v1
kind: Cell
metadata: {name: team}
spec:
  daemon: true
  limits: {cpu: 2, memory: 1Gi}
  ports: [{port: 7443, hostPort: 7444}]
  # Without this mount its state is in memory.
  mounts: [{source: /srv/team, target: /run/tenant/state, mode: readWrite}]
---
apiVersion: aether/v1
kind: Process
metadata: {name: team/aetherd}
spec:
  # It creates namespaces.
  seccomp: unconfined
  stop: {gracePeriod: 30s}
