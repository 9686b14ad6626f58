# Everything that is wrong goes to a chat; failed jobs of the cell `reports` go to a mailbox as well. Before:
#   aether secret create notices url=- password=-
apiVersion: aether/v1
kind: Alert
metadata: {name: everything}
spec:
  webhook: {url: {secret: notices, key: url}}
---
apiVersion: aether/v1
kind: Alert
metadata: {name: reports}
spec:
  watch: {kinds: [Job], names: [reports/*]}
  when: {failed: true}
  repeat: 24h
  mail:
    server: smtp.example.org
    from: aether@example.org
    to: [ada@example.org]
    password: {secret: notices, key: password}
