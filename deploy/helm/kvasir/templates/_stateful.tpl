{{/*
The StatefulSet of nodes or control planes. Besides the usual entries, the argument has "key", the name of its values, and "pod",
the name of its pod template.
*/}}
{{- define "kvasir.statefulSet" -}}
{{- $name := include "kvasir.name" . }}
{{- $pod := include .pod . }}
{{- $checksum := fromYaml $pod | toJson | sha256sum }}
{{- $strategy := .values.updateStrategy | default "RollingUpdate" }}
{{- $claim := include "kvasir.claim" .values | fromYaml }}
{{- if .root.Release.IsUpgrade }}
  {{- with $deployed := lookup "apps/v1" "StatefulSet" .root.Release.Namespace $name }}
    {{- $changes := ne $checksum (dig "annotations" "kvasir.io/pod-checksum" "" .metadata) }}
    {{- $resumes := eq (dig "updateStrategy" "type" "" .spec) "OnDelete" }}
    {{- if and (eq $strategy "RollingUpdate") (or $changes $resumes) }}
      {{- include "kvasir.checkRollout" (list $ $deployed) }}
    {{- end }}
    {{- /* Claim templates are immutable. All revisions keep the first one, so that upgrades and rollbacks can be applied. */}}
    {{- $first := (first .spec.volumeClaimTemplates).spec }}
    {{- include "kvasir.enlargedClaims" (list $ $first) }}
    {{- $_ := set $claim "resources" $first.resources }}
  {{- end }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "kvasir.labels" . | nindent 4 }}
  annotations:
    kvasir.io/pod-checksum: {{ quote $checksum }}
    kvasir.io/drained: {{ .values.drained | default list | join "," | quote }}
spec:
  replicas: {{ .values.replicas }}
  # The pods become ready only once a quorum is running.
  podManagementPolicy: Parallel
  {{- if eq $strategy "OnDelete" }}
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  {{- end }}
  selector:
    {{- include "kvasir.workloadSelector" . | nindent 4 }}
  template:
    {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {{ toJson $claim }}}
{{- end }}

{{/* The specification of a pod's persistent volume claim. */}}
{{- define "kvasir.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .storageClass }}
storageClassName: {{ quote . }}
{{- end }}
resources: {requests: {storage: {{ quote .storage }}}}
{{- end }}

{{/*
Rejects a rolling update that would stop a ready pod while another is down: (list $part $statefulSet). Kubernetes replaces pods from
the highest number down, and ignores the state of those that it has not reached.
*/}}
{{- define "kvasir.checkRollout" -}}
{{- $part := first . }}
{{- $namespace := $part.root.Release.Namespace }}
{{- $ready := dict }}
{{- range $pod := (lookup "v1" "Pod" $namespace "").items }}
  {{- range dig "status" "conditions" list $pod }}
    {{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) }}
      {{- $_ := set $ready $pod.metadata.name true }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $down := list }}
{{- range $i := until (min (last .).spec.replicas $part.values.replicas | int) }}
  {{- $pod := printf "%s-%d" (include "kvasir.name" $part) $i }}
  {{- if not (hasKey $ready $pod) }}
    {{- $down = append $down $pod }}
  {{- else if $down }}
    {{- fail (printf "This upgrade would stop %[1]s while %[2]s is not ready, which can cost a quorum. Wait until all pods are ready. If the new values are the repair, add `--set %[3]s.updateStrategy=OnDelete`, run `kubectl -n %[4]s delete pod %[5]s`, and once all pods are ready upgrade with `--set %[3]s.updateStrategy=RollingUpdate`." $pod (first $down) $part.key $namespace (join " " $down)) }}
  {{- end }}
{{- end }}
{{- end }}

{{/*
Handles a `storage` that differs from the deployed claim template: (list $part $template). Existing claims must have been enlarged,
and those of new pods are created here. They are hooks, so that no rollback or uninstallation deletes them.
*/}}
{{- define "kvasir.enlargedClaims" -}}
{{- $part := first . }}
{{- $namespace := $part.root.Release.Namespace }}
{{- $size := $part.values.storage }}
{{- $bytes := include "kvasir.bytes" $size | int64 }}
{{- $firstSize := (last .).resources.requests.storage }}
{{- $firstBytes := include "kvasir.bytes" $firstSize | int64 }}
{{- $class := (last .).storageClassName | default "" }}
{{- if ne $class ($part.values.storageClass | default "") }}
  {{- fail (printf "%s.storageClass cannot change from %q to %q: Kubernetes does not move volumes. Keep it, or restore a backup into a second release." $part.key $class ($part.values.storageClass | default "")) }}
{{- else if lt $bytes $firstBytes }}
  {{- fail (printf "%[1]s.storage cannot go from %[2]s to %[3]s: Kubernetes does not shrink volumes. Keep %[1]s.storage=%[2]s." $part.key $firstSize $size) }}
{{- else if gt $bytes $firstBytes }}
  {{- $small := list }}
  {{- range $i := until (int $part.values.replicas) }}
    {{- $name := printf "data-%s-%d" (include "kvasir.name" $part) $i }}
    {{- with lookup "v1" "PersistentVolumeClaim" $namespace $name }}
      {{- if lt (include "kvasir.bytes" .spec.resources.requests.storage | int64) $bytes }}
        {{- $small = append $small $name }}
      {{- end }}
    {{- else }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  labels:
    {{- include "kvasir.selector" $part | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    # The default policy would delete an existing claim of this name.
    helm.sh/hook-delete-policy: hook-failed
spec:
  {{- include "kvasir.claim" $part.values | nindent 2 }}
    {{- end }}
  {{- end }}
  {{- with $small }}
    {{- fail (printf "%[1]s.storage is %[2]s, but the volume claims are smaller. Enlarge them with `kubectl -n %[3]s patch pvc %[4]s -p '{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"%[2]s\"}}}}'`, then repeat this upgrade. Their storage class must allow volume expansion." $part.key $size $namespace (join " " .)) }}
  {{- end }}
{{- end }}
{{- end }}
