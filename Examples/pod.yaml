# A pod without images: an init container writes a page into a directory that the containers share, a web server
# serves it, and a second container fetches it over localhost.
#   aether apply -f Examples/pod.yaml --wait
#   curl http://127.0.0.1:8089/
#   aether logs shop/visitor
#   aether cp report.csv shop/api:/data/
# Without root, /data must exist on the machine.
apiVersion: aether/v1
kind: Volume
metadata:
  name: shop-data
---
apiVersion: aether/v1
kind: Pod
metadata:
  name: shop
spec:
  ports:
    - {port: 8080, hostPort: 8089, protocol: http}
  emptyDirs:
    - {name: site, medium: memory, size: 16Mi}
  initContainers:
    - name: prepare
      command: [/bin/sh, -c, 'echo "hello from $(uname -n)" >/tmp/site/index.html']
      mounts: [{emptyDir: site, target: /tmp/site}]
  containers:
    - name: api
      command: [/usr/bin/python3, -u, -m, http.server, --directory, /tmp/site, "8080"]
      mounts:
        - {emptyDir: site, target: /tmp/site, mode: readOnly}
        - {volume: shop-data, target: /data}
      probes:
        startup: {tcp: 8080}
    # It starts when the startup probe of api has passed, and ends before api does.
    - name: visitor
      command:
        - /usr/bin/python3
        - -u
        - -c
        - |
          import time, urllib.request

          while True:
              print(urllib.request.urlopen("http://127.0.0.1:8080/").read().decode().strip())
              time.sleep(5)
