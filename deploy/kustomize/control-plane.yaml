apiVersion: v1
kind: ConfigMap
metadata:
  name: aether
  namespace: aether
data:
  aetherd.yaml: |
    cluster:
      kinds:
      - App
      - Automaton
      - Wire
      listen: 0.0.0.0:7444
    kubernetes:
      image: registry.example.com/aether:0.3.0
      namespace: aether-work
      podSecurity: restricted
      runtimeClass: kata-fc
    listen: 0.0.0.0:7443
    log:
      format: json
    serverNames:
    - aether.aether.svc
---
apiVersion: v1
kind: Service
metadata:
  name: aether
  namespace: aether
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: aether
    app.kubernetes.io/instance: aether
  ports:
    - {name: api, port: 7443, targetPort: api, protocol: TCP}
---
# Gives each control plane a name in the cluster's DNS.
apiVersion: v1
kind: Service
metadata:
  name: aether-nodes
  namespace: aether
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: aether
    app.kubernetes.io/instance: aether
  ports:
    - {name: nodes, port: 7444, targetPort: nodes, protocol: TCP}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: aether
  namespace: aether
spec:
  replicas: 1
  serviceName: aether-nodes
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: aether
      app.kubernetes.io/instance: aether
  template:
    metadata:
      labels:
        app.kubernetes.io/name: aether
        app.kubernetes.io/instance: aether
    spec:
      serviceAccountName: aether
      # Otherwise the service would set variables that start with AETHER_.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Otherwise each start would make the keys in the state readable by the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: aether
                    app.kubernetes.io/instance: aether
      containers:
        - name: aetherd
          image: registry.example.com/aether:0.3.0
          command: [aetherd, run, --root, /var/lib/aether/state, --config, /etc/aether/aetherd.yaml]
          env:
            - {name: AETHER_SERVER, value: "unix:///var/lib/aether/state/run/aetherd.sock"}
          ports:
            - {name: api, containerPort: 7443, protocol: TCP}
            - {name: nodes, containerPort: 7444, protocol: TCP}
          startupProbe:
            httpGet: {scheme: HTTPS, port: api, path: /healthz}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {scheme: HTTPS, port: api, path: /healthz}
            timeoutSeconds: 10
          readinessProbe:
            httpGet: {scheme: HTTPS, port: api, path: "/readyz?ignoreDisk=true"}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {limits: {memory: 2Gi}, requests: {cpu: 250m, memory: 256Mi}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: state, mountPath: /var/lib/aether}
            - {name: configuration, mountPath: /etc/aether, readOnly: true}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - {name: configuration, configMap: {name: aether}}
        - {name: temporary, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
