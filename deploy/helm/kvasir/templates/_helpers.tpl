{{/* Labels shared by all objects of a component: (dict "root" $ "part" "node"). */}}
{{- define "kvasir.selector" -}}
app.kubernetes.io/name: kvasir
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .part }}
{{- end }}

{{- define "kvasir.labels" -}}
{{ include "kvasir.selector" . }}
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ .root.Chart.Name }}-{{ .root.Chart.Version }}
{{- end }}

{{- define "kvasir.name" -}}
{{ .root.Release.Name }}-{{ .part }}
{{- end }}

{{/* The DNS suffix of this release's services. */}}
{{- define "kvasir.domain" -}}
.{{ .root.Release.Namespace }}.svc.{{ .root.Values.clusterDomain }}
{{- end }}

{{/* All control planes: `host:port`, or `id@host:port/host:port` with "peers" true. */}}
{{- define "kvasir.controlPlanes" -}}
{{- $all := list }}
{{- range $i := until (int .root.Values.controlPlane.replicas) }}
{{- $id := printf "%s-%d" (include "kvasir.name" (dict "root" $.root "part" "control-plane")) $i }}
{{- $host := print $id (include "kvasir.domain" $) }}
{{- $all = append $all (ternary (printf "%s@%s:7500/%s:7501" $id $host $host) (printf "%s:7500" $host) (hasKey $ "peers")) }}
{{- end }}
{{- join "," $all }}
{{- end }}

{{/* Pod fields common to all components: (dict "root" $ "part" "node" "http" 7602). */}}
{{- define "kvasir.podMetadata" -}}
labels:
  {{- include "kvasir.selector" . | nindent 2 }}
annotations:
  prometheus.io/scrape: "true"
  prometheus.io/port: {{ .http | quote }}
  {{- if include "kvasir.https" . }}
  prometheus.io/scheme: https
  {{- end }}
{{- end }}

{{- define "kvasir.pod" -}}
{{- $regions := (.root.Values.stretched | default dict).regions }}
{{- $zoneLabel := include "kvasir.zoneLabel" .root -}}
affinity:
  {{- with $regions }}
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: {{ $zoneLabel }}, operator: In, values: {{ toJson . }}}]}]
  {{- end }}
  podAntiAffinity:
    {{- $others := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "kvasir.selector" . | fromYaml)) }}
    {{- if .values.oneToAMachine }}
    requiredDuringSchedulingIgnoredDuringExecution:
      - {{ toJson $others }}
    {{- else }}
    preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 100, podAffinityTerm: {{ toJson $others }}}
    {{- end }}
topologySpreadConstraints:
  {{- $zones := dict "maxSkew" 1 "topologyKey" $zoneLabel "whenUnsatisfiable" "ScheduleAnyway" }}
  {{- if and $regions (has .part (list "node" "control-plane")) }}
    {{- $zones = merge (dict "whenUnsatisfiable" "DoNotSchedule" "minDomains" (len $regions)) $zones }}
  {{- end }}
  {{- $selector := dict "matchLabels" (include "kvasir.selector" . | fromYaml) }}
  {{- range .values.topologySpreadConstraints | default (list $zones) }}
  - {{ hasKey . "labelSelector" | ternary . (merge (dict "labelSelector" $selector) .) | toJson }}
  {{- end }}
{{- with .values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{ include "kvasir.rights" . }}
{{- end }}

{{/* Security settings and image pull secrets of any pod. */}}
{{- define "kvasir.rights" -}}
enableServiceLinks: false
automountServiceAccountToken: {{ hasKey . "callsApi" }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .root.Values.image.pullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* Common container fields. "values" are the component's values, and "ready" is the readiness probe's path. */}}
{{- define "kvasir.container" -}}
{{- $scheme := include "kvasir.https" . | empty | ternary "" ", scheme: HTTPS" -}}
name: {{ .part }}
{{ include "kvasir.image" . }}
env:
  - name: POD_NAME
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  # Kubernetes 1.35 and later copy this label from the machine; earlier versions leave it empty.
  - name: ZONE
    valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ include "kvasir.zoneLabel" .root }}']"}}
  {{- with .values.heap }}
  - name: KVASIR_HEAP
    value: {{ . | quote }}
  {{- end }}
  # The image's directory is read-only here, and a pod does not start without its volume.
  - name: KVASIR_STATE
    value: ""
  {{- include "kvasir.secured" (list . "env") | indent 2 }}
resources:
  {{- toYaml .values.resources | nindent 2 }}
# The server responds once it has opened all data on its disk.
startupProbe:
  httpGet: {path: /healthz, port: http{{ $scheme }}}
  periodSeconds: 2
  failureThreshold: 1800
livenessProbe:
  httpGet: {path: /healthz, port: http{{ $scheme }}}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: {{ .ready | default "/readyz" }}, port: http{{ $scheme }}}
  periodSeconds: 2
  timeoutSeconds: 2
{{- end }}

{{- define "kvasir.image" -}}
image: {{ .root.Values.image.repository }}:{{ include "kvasir.text" (.root.Values.image.tag | default .root.Chart.AppVersion) }}
imagePullPolicy: {{ .root.Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* A value as it was written. Helm treats numbers as floating point and would render 1000000 as 1e+06. */}}
{{- define "kvasir.text" -}}
{{- kindIs "string" . | ternary . (toJson .) }}
{{- end }}

{{- define "kvasir.flags" -}}
{{- range $key, $value := . }}
- {{ printf "--%s=%s" $key (include "kvasir.text" $value) | quote }}
{{- end }}
{{- end }}

{{/* The specification of a pod that runs the "commands" in order, as a client of the routers. */}}
{{- define "kvasir.commandPod" -}}
restartPolicy: Never
{{ include "kvasir.rights" . }}
{{- with .root.Values.routers.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- range $i, $command := .commands }}
{{- if eq (add1 $i) (len $.commands) }}
containers:
{{- else if eq $i 0 }}
initContainers:
{{- end }}
  - name: {{ $.part }}{{ if $i }}-{{ $i }}{{ end }}
    {{- include "kvasir.image" $ | nindent 4 }}
    args: {{ concat $command (list (printf "--endpoint=%s:7400" $.root.Release.Name) "--timeout=60") | toJson }}
    {{- with include "kvasir.secured" (list $ "env") }}
    env:
      {{- indent 6 . }}
    {{- end }}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      {{- include "kvasir.secured" (list $ "mounts") | indent 6 }}
{{- end }}
volumes:
  - {name: tmp, emptyDir: {}}
  {{- include "kvasir.secured" (list . "volumes") | indent 2 }}
{{- end }}

{{/* A disruption budget that allows one voluntary eviction at a time. */}}
{{- define "kvasir.budget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "kvasir.name" . }}
  labels:
    {{- include "kvasir.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "kvasir.selector" . | nindent 6 }}
{{- end }}

{{/*
One Service per pod of a StatefulSet, named after the pod. Its address is stable when the pod's changes, so stale DNS
entries do no harm. The pods must be able to reach each other before they are ready.
*/}}
{{- define "kvasir.podServices" -}}
{{- range $i := until (int .values.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kvasir.name" $ }}-{{ $i }}
  labels:
    {{- include "kvasir.labels" $ | nindent 4 }}
spec:
  publishNotReadyAddresses: true
  selector:
    {{- include "kvasir.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ include "kvasir.name" $ }}-{{ $i }}
  ports:
    {{- range $name, $port := $.ports }}
    - {name: {{ $name }}, port: {{ $port }}}
    {{- end }}
{{- end }}
{{- end }}
