# Tells an administrator's chat about lost nodes, a lost quorum, every owner's failures, and tokens and certificates that
# expire. A monitor such as healthchecks.io reports when the heartbeats stop. First store both URLs:
#   aether secret create on-call chat=https://hooks.slack.com/services/... monitor=https://hc-ping.com/...
apiVersion: aether/v1
kind: Alert
metadata: {name: on-call}
spec:
  watch: {owners: ["*"]}
  when: {notReady: 2m, failed: true, restarts: {}, outOfMemory: true, rolledBack: true, expiring: 14d}
  webhook: {url: {secret: on-call, key: chat}}
  heartbeat: {url: {secret: on-call, key: monitor}}
