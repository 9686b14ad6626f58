# A web site behind HTTPS: see docs/guides/https-app.md.
kind: Volume
metadata: {name: site-data}
---
kind: Pod
metadata: {name: site}
spec:
  limits: {memory: 128Mi}
  containers:
    - name: web
      image: busybox:1.36
      command: [sh, -c, 'echo "/:admin:$PASSWORD" >/etc/httpd.conf; exec httpd -f -v -p 8000 -h /data']
      environment:
        PASSWORD: {secret: site, key: password}
      mounts: [{volume: site-data, target: /data}]
      probes: {readiness: {tcp: 8000}}
---
kind: Route
metadata: {name: site}
spec:
  host: www.example.com
  paths: [{pod: site, port: 8000}]
  tls: {issuer: acme}
