# A job that runs once, one that runs every night, and one that runs only with `aether job run reports/cleanup`.
apiVersion: aether/v1
kind: Cell
metadata: {name: reports}
---
apiVersion: aether/v1
kind: Job
metadata: {name: reports/prepare}
spec:
  command: [sh, -c, "echo prepared"]
  retries: 3
---
apiVersion: aether/v1
kind: Job
metadata: {name: reports/nightly}
spec:
  command: [sh, -c, "echo report for $AETHER_JOB_DUE_AT"]
  schedule: "30 2 * * mon-fri"
  timeZone: Europe/Berlin
  catchUp: 6h
  retries: 2
  deadline: 1h
  limits: {memory: 64Mi}
---
apiVersion: aether/v1
kind: Job
metadata: {name: reports/cleanup}
spec:
  command: [sh, -c, "echo cleaned"]
  suspend: true
