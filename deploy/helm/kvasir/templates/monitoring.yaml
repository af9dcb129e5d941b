{{- with .Values.serviceMonitor }}
{{- if .enabled }}
{{- $part := dict "root" $ "part" "metrics" }}
{{- $security := include "kvasir.security" $ | fromJson }}
# Exposes the metrics of all pods, ready or not.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kvasir.name" $part }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: kvasir
    app.kubernetes.io/instance: {{ $.Release.Name }}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $.Release.Name }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "kvasir.selector" $part | nindent 6 }}
  podTargetLabels: [app.kubernetes.io/component]
  endpoints:
    {{- if eq $security.httpMode "require" }}
    {{- $triggers := "sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component], regex: trigger-.*" }}
    - port: http
      path: /metrics
      interval: {{ .interval }}
      scheme: https
      tlsConfig:
        ca: {secret: {name: {{ quote $security.authority }}, key: ca.crt}}
        # Pods are scraped by address. The certificates of members and routers both cover this name.
        serverName: {{ $.Release.Name }}{{ include "kvasir.domain" $part }}
      relabelings: [{action: drop, {{ $triggers }}}]
    - {port: http, path: /metrics, interval: {{ .interval }}, relabelings: [{action: keep, {{ $triggers }}}]}
    {{- else }}
    - {port: http, path: /metrics, interval: {{ .interval }}}
    {{- end }}
{{- if .alerts }}
{{- $own := printf "namespace=%q, service=%q" $.Release.Namespace (include "kvasir.name" $part) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $.Release.Name }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    {{- $text := $.Files.Get "monitoring/alerts.yaml" | replace `job=~".*kvasir.*"` $own }}
    {{- with .runbookUrl }}
      {{- $text = replace "docs/MONITORING.md" . $text }}
    {{- end }}
    {{- $disabled := .disabledAlerts | default list }}
    {{- range $disabled }}
      {{- if not (contains (printf "alert: %s\n" .) $text) }}
        {{- fail (printf "serviceMonitor.disabledAlerts names %s, which is not an alert of monitoring/alerts.yaml" .) }}
      {{- end }}
    {{- end }}
    {{- range (fromYaml $text).groups }}
      {{- $rules := list }}
      {{- range .rules }}
        {{- $rules = has .alert $disabled | ternary $rules (append $rules .) }}
      {{- end }}
      {{- list (dict "name" .name "rules" $rules) | toYaml | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if (.Values.dashboard | default dict).enabled }}
{{- $part := dict "root" $ "part" "dashboard" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "kvasir.name" $part }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
    {{- .Values.dashboard.labels | default (dict "grafana_dashboard" "1") | toYaml | nindent 4 }}
data:
  kvasir.json: |
    {{- .Files.Get "monitoring/dashboard.json" | nindent 4 }}
{{- end }}
