# Redis with its data on the node, and a copy of that each night. Included by shop.yaml.
kind: Deployment
metadata: {name: cache}
spec:
  rollout: {surge: 0}         # never two on the same files
  cell:
    root: {image: "redis:7"}
    mounts: [{source: /srv/shop/cache, target: /data, mode: readWrite}]
    network: {name: shop}
  process:
    command: [sh, -c, 'exec redis-server --appendonly yes --requirepass "$REDISCLI_AUTH"']
    user: 1000
    environment: {REDISCLI_AUTH: {secret: cache, key: password}}
    probes: {readiness: {exec: [sh, -c, "redis-cli ping | grep PONG"]}}
---
kind: Cell
metadata: {name: chores}
spec:
  root: {image: "redis:7"}
  mounts: [{source: /srv/shop/backup, target: /data, mode: readWrite}]
  network: {name: shop}
---
kind: Job
metadata: {name: chores/backup}
spec:
  schedule: "30 2 * * *"
  timeZone: Europe/Berlin
  retries: 2
  command: [redis-cli, -h, cache, --rdb, /data/shop.rdb]
  user: 1000
  environment: {REDISCLI_AUTH: {secret: cache, key: password}}
