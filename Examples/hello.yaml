# A web server and a worker that calls it, in one isolated cell.
apiVersion: aether/v1
kind: Cell
metadata:
  name: hello
  labels: {app: hello}
spec:
  limits: {cpu: 500m, memory: 128Mi, processes: 64}
  root: {path: /, mode: readOnly}
  mounts:
    - {tmpfs: 16Mi, target: /tmp}
  ports:
    - {port: 8080, hostPort: 8088}
---
apiVersion: aether/v1
kind: Process
metadata:
  name: hello/web
  labels: {app: hello}
spec:
  command:
    - /usr/bin/python3
    - -u
    - -c
    - |
      from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
      import os

      class Hello(BaseHTTPRequestHandler):
          def do_GET(self):
              body = f"hello from {os.uname().nodename}, process {os.getpid()}\n".encode()
              self.send_response(200)
              self.send_header("Content-Length", str(len(body)))
              self.end_headers()
              self.wfile.write(body)

      ThreadingHTTPServer(("", 8080), Hello).serve_forever()
  user: 65534
  group: 65534
  limits: {memory: 64Mi}
  # `aether apply --wait` returns once the server accepts connections.
  probes: {readiness: {tcp: 8080}}
  restart: {policy: always}
---
apiVersion: aether/v1
kind: Process
metadata:
  name: hello/worker
  labels: {app: hello}
spec:
  command: [/bin/sh, -c, "while :; do curl -s --retry 20 --retry-connrefused --retry-delay 1 http://127.0.0.1:8080/; sleep 2; done"]
  user: 65534
  group: 65534
  restart: {policy: always}
