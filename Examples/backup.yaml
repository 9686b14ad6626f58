# A nightly backup of the whole host: see docs/guides/https-app.md.
kind: Backup
metadata: {name: nightly}
spec:
  repository: /mnt/backup/aether
  secret: restic
  schedule: "0 2 * * *"
