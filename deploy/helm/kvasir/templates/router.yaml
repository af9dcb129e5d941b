{{- $part := dict "root" $ "part" "router" "http" 7480 "values" .Values.routers }}
{{- $links := include "kvasir.links" . | fromJson }}
{{- $security := include "kvasir.security" . | fromJson }}
{{- $keys := compact (list $security.localKey .Values.routers.credentialsSecret) }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
  {{- with .Values.routers.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- toYaml (omit .Values.routers.service "annotations") | nindent 2 }}
  selector:
    {{- include "kvasir.selector" $part | nindent 4 }}
  ports:
    - {name: dynamodb, port: 8000, targetPort: dynamodb}
    - {name: grpc, port: 7400, targetPort: grpc}
---
{{ include "kvasir.budget" $part }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "kvasir.name" $part }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
  {{- /* Removing `replicas` resets it to 1. Once a release has had the field, autoscaling keeps it, with the current number. */}}
  {{- $deployed := dict }}
  {{- if and .Release.IsUpgrade .Values.routers.autoscaling.enabled }}
    {{- $deployed = lookup "apps/v1" "Deployment" .Release.Namespace (include "kvasir.name" $part) }}
  {{- end }}
{{- if not .Values.routers.autoscaling.enabled }}
spec:
  replicas: {{ .Values.routers.replicas }}
{{- else if and $deployed (not (dig "metadata" "annotations" "kvasir.io/replicas" "" $deployed)) }}
spec:
  replicas: {{ $deployed.spec.replicas | default .Values.routers.autoscaling.minReplicas }}
{{- else }}
  annotations: {kvasir.io/replicas: unset}
spec:
{{- end }}
  selector:
    {{- include "kvasir.workloadSelector" $part | nindent 4 }}
  template:
    metadata:
      {{- include "kvasir.podMetadata" $part | nindent 6 }}
        {{- with $links.peers }}
        kvasir.io/regions: {{ toYaml . | quote }}
        {{- end }}
    spec:
      {{- include "kvasir.pod" $part | nindent 6 }}
      {{- if gt (len $keys) 1 }}
      # A router reads its local keys from one file.
      initContainers:
        - name: credentials
          {{- include "kvasir.image" $part | nindent 10 }}
          command: [sh, -c, "umask 077 && cat /run/kvasir/keys/generated /run/kvasir/keys/credentials >/tmp/credentials"]
          resources: {{ toJson $part.values.resources }}
          volumeMounts: [{name: tmp, mountPath: /tmp}, {name: keys, mountPath: /run/kvasir/keys, readOnly: true}]
      {{- end }}
      containers:
        - {{- include "kvasir.container" $part | nindent 10 }}
          # Commands such as `kvasir backup setup` write files there.
          workingDir: /tmp
          args:
            - router
            - --id=$(POD_NAME)
            - --host=0.0.0.0
            - --zone=$(ZONE)
            - --control-planes={{ include "kvasir.controlPlanes" (dict "root" $) }}
            # Lets a restarted container serve without a control plane.
            - --map-cache=/tmp/partition-map
            {{- with $keys }}
            - --dynamodb-credentials={{ gt (len .) 1 | ternary "/tmp" "/run/kvasir/keys" }}/credentials
            {{- end }}
            {{- include "kvasir.secured" (list $part "args") | indent 12 }}
            {{- include "kvasir.elements" $links.args | indent 12 }}
            {{- include "kvasir.flags" $part.values.settings | nindent 12 }}
          # Requests keep arriving until the endpoint's removal has propagated.
          lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
          ports:
            - {name: dynamodb, containerPort: 8000}
            - {name: grpc, containerPort: 7400}
            - {name: http, containerPort: 7480}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- include "kvasir.secured" (list $part "mounts") | indent 12 }}
            {{- include "kvasir.elements" $links.mounts | indent 12 }}
            {{- if $keys }}
            - {name: keys, mountPath: /run/kvasir/keys, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- include "kvasir.secured" (list $part "volumes") | indent 8 }}
        {{- include "kvasir.elements" $links.volumes | indent 8 }}
        {{- if $keys }}
        - name: keys
          projected:
            defaultMode: 0440
            sources:
              - secret: {name: {{ last $keys | quote }}, items: [{key: credentials, path: credentials}]}
              {{- range initial $keys }}
              - secret: {name: {{ quote . }}, items: [{key: credentials, path: generated}]}
              {{- end }}
        {{- end }}
{{- with .Values.routers.autoscaling }}
{{- if .enabled }}
{{- if gt (int .minReplicas) (int .maxReplicas) }}
{{- fail (printf "routers.autoscaling.minReplicas is %d, more than maxReplicas, which is %d" (int .minReplicas) (int .maxReplicas)) }}
{{- end }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ include "kvasir.name" $part }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ include "kvasir.name" $part }}}
  minReplicas: {{ .minReplicas }}
  maxReplicas: {{ .maxReplicas }}
  metrics:
    - type: Resource
      resource: {name: cpu, target: {type: Utilization, averageUtilization: {{ .cpuPercent }}}}
{{- end }}
{{- end }}
{{- with .Values.routers.ingress }}
{{- if .enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- /* If the API server rejects guarded workloads, the ingress of the running routers must stay as it is. */}}
  name: {{ $.Release.Name }}{{ if $security.guarded }}-https{{ end }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
  {{- $protocol := eq $security.clientMode "require" | ternary (dict "nginx.ingress.kubernetes.io/backend-protocol" "HTTPS") dict }}
  {{- with merge (dict) (.annotations | default dict) $protocol }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .tlsSecret }}
  tls:
    - {hosts: [{{ $.Values.routers.ingress.host | quote }}], secretName: {{ . }}}
  {{- end }}
  rules:
    - host: {{ required "routers.ingress.host is missing: the name by which clients call" .host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: {{ $.Release.Name }}, port: {name: dynamodb}}}
{{- end }}
{{- end }}
