{{- if .Values.networkPolicy.enabled }}
{{- $own := dict "app.kubernetes.io/name" "kvasir" "app.kubernetes.io/instance" .Release.Name }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "kvasir.labels" (dict "root" $ "part" "network") | nindent 4 }}
spec:
  podSelector: {matchLabels: {{ toJson $own }}}
  policyTypes: [Ingress]
  ingress:
    - from: [{podSelector: {matchLabels: {{ toJson $own }}}}]
    # The control planes' `http` port serves the console as well as metrics.
    - from:
        - podSelector: {}
        {{- with .Values.networkPolicy.monitoring }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports: [{port: http}]
---
# The other pods' `http` port has only metrics and health checks, and is open to all.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-metrics
  labels:
    {{- include "kvasir.labels" (dict "root" $ "part" "network") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{ toJson $own }}
    matchExpressions: [{key: app.kubernetes.io/component, operator: NotIn, values: [control-plane]}]
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: http}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-clients
  labels:
    {{- include "kvasir.labels" (dict "root" $ "part" "network") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "kvasir.selector" (dict "root" $ "part" "router") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
        {{- with .Values.networkPolicy.clients }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports: [{port: dynamodb}, {port: grpc}]
{{- end }}
