{{- /* In a rolling update or a machine drain, the next node stops only once this one's replicas have caught up. */}}
{{- $part := dict "root" $ "part" "node" "http" 7602 "key" "nodes" "pod" "kvasir.nodePod" "values" .Values.nodes "ready" "/readyz/replicas" }}
{{- $_ := set $part "ports" (dict "storage" 7600 "raft" 7601 "http" 7602) }}
{{- /* No partition could ever be created. */}}
{{- $settings := .Values.controlPlane.settings }}
{{- $wanted := max (index $settings "replication-factor" | default 3 | int) (index $settings "initial-nodes" | default 0 | int) }}
{{- if and .Release.IsInstall (lt (int .Values.nodes.replicas) (int $wanted)) }}
{{- fail (printf "nodes.replicas is %d, but the cluster would wait for %d nodes; set controlPlane.settings.replication-factor lower, too" (int .Values.nodes.replicas) (int $wanted)) }}
{{- end }}
{{ include "kvasir.budget" $part }}
{{- include "kvasir.podServices" $part }}
{{ include "kvasir.statefulSet" $part }}

{{- define "kvasir.nodePod" -}}
metadata:
  {{- include "kvasir.podMetadata" . | nindent 2 }}
spec:
  {{- include "kvasir.pod" . | nindent 2 }}
  # Time to transfer leadership and flush.
  terminationGracePeriodSeconds: 60
  containers:
    - {{- include "kvasir.container" . | nindent 6 }}
      args:
        - node
        - --id=$(POD_NAME)
        - --host=$(POD_NAME){{ include "kvasir.domain" . }}
        - --bind=0.0.0.0
        - --data=/var/lib/kvasir/node
        - --control-planes={{ include "kvasir.controlPlanes" (dict "root" .root) }}
        - --zone=$(ZONE)
        {{- include "kvasir.secured" (list . "args") | indent 8 }}
        {{- include "kvasir.flags" .values.settings | nindent 8 }}
      ports:
        - {name: storage, containerPort: 7600}
        - {name: raft, containerPort: 7601}
        - {name: http, containerPort: 7602}
      volumeMounts:
        - {name: data, mountPath: /var/lib/kvasir}
        - {name: tmp, mountPath: /tmp}
        {{- include "kvasir.secured" (list . "mounts") | indent 8 }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- include "kvasir.secured" (list . "volumes") | indent 4 }}
{{- end }}
