{{- define "aether.labels" -}}
app.kubernetes.io/name: aether
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "aether.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "aether.work" -}}
{{- $name := .Values.work.namespace | default (printf "%s-work" .Release.Name) }}
{{- if eq $name .Release.Namespace }}
{{- fail "work.namespace: must differ from the release's, whose pods and secrets the work must not share" }}
{{- end }}
{{- $name }}
{{- end }}

{{- define "aether.settings" -}}
listen: 0.0.0.0:7443
serverNames: {{ prepend .Values.service.names (printf "%s.%s.svc" .Release.Name .Release.Namespace) | toJson }}
log: {format: json}
cluster:
  listen: 0.0.0.0:7444
  kinds: [App, Automaton, Wire]
  {{- if .Values.keySecret }}
  keyFile: /etc/aether-key/key
  {{- end }}
kubernetes:
  namespace: {{ include "aether.work" . | quote }}
  image: {{ include "aether.image" . }}
  podSecurity: {{ .Values.work.podSecurity }}
  runtimeClass: {{ .Values.work.runtimeClass }}
{{- with .Values.etcd }}
{{- if .endpoints }}
store:
  etcd:
    endpoints: {{ toJson .endpoints }}
    prefix: {{ .prefix }}
    {{- if .tlsSecret }}
    ca: /etc/aether-etcd/ca.crt
    certificate: /etc/aether-etcd/tls.crt
    key: /etc/aether-etcd/tls.key
    {{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "aether.configuration" -}}
{{ mergeOverwrite (include "aether.settings" . | fromYaml) .Values.configuration | toYaml }}
{{- end }}
