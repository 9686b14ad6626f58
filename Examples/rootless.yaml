# The web server of hello.yaml for a rootless daemon: the cell gets its own user namespace, in which its processes are
# root; outside, they are the daemon's user. Limits are missing, since they need control groups, which need root.
apiVersion: aether/v1
kind: Cell
metadata:
  name: hello
  labels: {app: hello}
spec:
  namespaces: {user: true}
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
  # `aether apply --wait` returns once the server accepts connections.
  probes: {readiness: {tcp: 8080}}
  restart: {policy: always}
