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
    # Metrics need no key, and include the names of tables.
    - from:
        - podSelector: {}
        {{- with .Values.networkPolicy.monitoring }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports: [{port: http}]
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
