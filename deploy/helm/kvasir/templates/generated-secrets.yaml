{{- /*
The jobs that create the release's certificates and keys, unless they exist. Helm's own functions would generate new ones in each
`helm template`, and an uninstallation would delete them. The jobs are no hooks, which not every tool runs: pods wait for the secrets.
*/}}
{{- $security := include "kvasir.security" . | fromJson }}
{{- $jobs := list }}
{{- $names := list }}
{{- $args := list "kubernetes" "secrets" .Release.Name }}
{{- if $security.generates }}
  {{- $names = list "ca-key" "ca" "member" "router" }}
  {{- range $role, $hosts := include "kvasir.hosts" . | fromJson }}
    {{- $args = append $args (printf "--%s-hosts=%s,127.0.0.1" $role (join "," $hosts)) }}
  {{- end }}
  {{- $part := dict "root" $ "part" "secrets" "args" (append $args "--renew") }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "kvasir.name" $part | trunc 52 | trimSuffix "-" }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
spec:
  schedule: "17 3 * * *"
  concurrencyPolicy: Replace
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      template:
        {{- include "kvasir.jobPod" $part | nindent 8 }}
{{- end }}
{{- if $security.localKey }}
  {{- $names = concat $names (list "local-key" "admin") }}
  {{- $args = append $args "--keys" }}
  {{- $admin := list "kubernetes" "admin" .Release.Name (printf "--endpoint=%s:7400" .Release.Name) "--timeout=10" }}
  {{- $jobs = list (dict "root" $ "part" "admin" "args" $admin "secrets" (list "admin") "credentials" $security.localKey) }}
{{- end }}
{{- if $names }}
  {{- $jobs = append $jobs (dict "root" $ "part" "secrets" "args" $args "secrets" $names) }}
{{- end }}

{{- range $jobs }}
{{- $name := include "kvasir.name" . }}
{{- $pod := include "kvasir.jobPod" . }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels:
    {{- include "kvasir.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels:
    {{- include "kvasir.labels" . | nindent 4 }}
rules:
  # Kubernetes cannot limit a creation by name.
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, patch]
    resourceNames:
      {{- range .secrets }}
      - {{ $.Release.Name }}-generated-{{ . }}
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "kvasir.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote $.Release.Namespace }}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* A job's pod is immutable, so another pod needs another job. */}}
  name: {{ trunc 54 $name | trimSuffix "-" }}-{{ sha256sum $pod | trunc 8 }}
  labels:
    {{- include "kvasir.labels" . | nindent 4 }}
spec:
  # A job that has failed would not run again.
  backoffLimit: 1000
  template:
    {{- $pod | nindent 4 }}
{{- end }}

{{- define "kvasir.jobPod" -}}
metadata:
  labels:
    {{- include "kvasir.selector" . | nindent 4 }}
spec:
  restartPolicy: OnFailure
  serviceAccountName: {{ include "kvasir.name" . }}
  {{- include "kvasir.rights" (set (omit . "args") "callsApi" true) | nindent 2 }}
  {{- with pick .root.Values.routers "nodeSelector" "tolerations" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  {{- $isClient := eq .part "admin" }}
  containers:
    - name: {{ .part }}
      {{- include "kvasir.image" . | nindent 6 }}
      args: {{ toJson .args }}
      {{- if $isClient }}
      env:
        {{- include "kvasir.secured" (list . "env") | indent 8 }}
      {{- end }}
      resources: {requests: {cpu: 50m, memory: 256Mi}, limits: {memory: 512Mi}}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if $isClient }}{{ include "kvasir.secured" (list . "mounts") | indent 8 }}{{ end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- if $isClient }}{{ include "kvasir.secured" (list . "volumes") | indent 4 }}{{ end }}
{{- end }}
