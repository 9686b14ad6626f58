# A web application with a cache, a nightly job and an alert: docs/guides/compose.md.
variables:
  GREETING: hello
  PASSWORD:
include: [cache.yaml]
---
kind: Secret
metadata: {name: cache}
spec:
  data: {password: "${PASSWORD:?put it into shop.env}"}
---
kind: Config
metadata: {name: web}
spec:
  data:
    greeting: ${GREETING}
    app.py: |
      import os, socket
      from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

      GREETING = os.environ["GREETING"]
      assert GREETING, "the greeting is empty"

      class Shop(BaseHTTPRequestHandler):
          def do_GET(self):
              text = "ok\n"
              if self.path != "/healthz":
                  with socket.create_connection(("cache", 6379)) as cache, cache.makefile() as answers:
                      cache.sendall(f"AUTH {os.environ['PASSWORD']}\r\nINCR visits\r\n".encode())
                      answers.readline()
                      text = f"{GREETING}, visitor {answers.readline()[1:].strip()}\n"
              self.send_response(200)
              self.end_headers()
              self.wfile.write(text.encode())

      ThreadingHTTPServer(("", 8000), Shop).serve_forever()
---
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  rollout: {timeout: 10s}
  cell:
    limits: {memory: 128Mi}
    mounts: [{config: web, target: /app}]
    network: {name: shop}
    ports: [{port: 8000, hostPort: 8080, protocol: http, clientAddress: keep}]
  process:
    command: [python3, /app/app.py]
    user: 65534
    environment:
      GREETING: {config: web, key: greeting}
      PASSWORD: {secret: cache, key: password}
    probes:
      readiness: {http: /healthz, port: 8000}
      liveness: {http: /healthz, port: 8000, interval: 10s}
---
kind: Alert
metadata: {name: shop}
spec:
  webhook: {url: "https://chat.example.org/hooks/shop"}
