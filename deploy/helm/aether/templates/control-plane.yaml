{{- if and (gt (int .Values.replicas) 1) (not (and .Values.etcd.endpoints .Values.keySecret)) }}
{{- fail "replicas: more than one needs etcd.endpoints and keySecret" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
data:
  aetherd.yaml: |
    {{- include "aether.configuration" . | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "aether.labels" . | nindent 4 }}
  ports:
    - {name: api, port: 7443, targetPort: api, protocol: TCP}
---
# Gives each control plane a name in the cluster's DNS.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  namespace: {{ .Release.Namespace }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "aether.labels" . | nindent 4 }}
  ports:
    - {name: nodes, port: 7444, targetPort: nodes, protocol: TCP}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ .Release.Name }}-nodes
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "aether.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "aether.labels" . | nindent 8 }}
      annotations:
        aether/configuration: {{ include "aether.configuration" . | sha256sum }}
    spec:
      serviceAccountName: {{ .Release.Name }}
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
                    {{- include "aether.labels" . | nindent 20 }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      {{- if .Values.keySecret }}
      # The files of a Secret belong to root and the group, and the daemon accepts only a key that is its own.
      initContainers:
        - name: key
          image: {{ include "aether.image" . }}
          command: [sh, -c, "umask 077; cat /shared/key >/etc/aether-key/key"]
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: shared-key, mountPath: /shared, readOnly: true}
            - {name: key, mountPath: /etc/aether-key}
      {{- end }}
      containers:
        - name: aetherd
          image: {{ include "aether.image" . }}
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
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: state, mountPath: /var/lib/aether}
            - {name: configuration, mountPath: /etc/aether, readOnly: true}
            - {name: temporary, mountPath: /tmp}
            {{- if .Values.keySecret }}
            - {name: key, mountPath: /etc/aether-key, readOnly: true}
            {{- end }}
            {{- if .Values.etcd.tlsSecret }}
            - {name: etcd, mountPath: /etc/aether-etcd, readOnly: true}
            {{- end }}
      volumes:
        - {name: configuration, configMap: {name: {{ .Release.Name }}}}
        - {name: temporary, emptyDir: {}}
        {{- with .Values.keySecret }}
        - {name: key, emptyDir: {medium: Memory}}
        - {name: shared-key, secret: {secretName: {{ . }}, defaultMode: 288}}  # 0440
        {{- end }}
        {{- with .Values.etcd.tlsSecret }}
        - {name: etcd, secret: {secretName: {{ . }}, defaultMode: 288}}  # 0440
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
