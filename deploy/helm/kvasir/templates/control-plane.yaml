{{- $part := dict "root" $ "part" "control-plane" "http" 7502 "key" "controlPlane" "pod" "kvasir.controlPlanePod" "values" .Values.controlPlane }}
{{- $_ := set $part "ports" (dict "grpc" 7500 "raft" 7501 "http" 7502) }}
{{- with (.Values.stretched | default dict).regions }}
  {{- $settings := $.Values.controlPlane.settings }}
  {{- if lt (min $.Values.controlPlane.replicas (get $settings "replication-factor" | default 3)) 3 }}
    {{- fail "stretched.regions needs controlPlane.replicas and a replication-factor of at least 3, to survive the loss of a region" }}
  {{- else if not (has (get $settings "leader-zone" | default (first .)) .) }}
    {{- fail (printf "controlPlane.settings.leader-zone is %s; it must be one of stretched.regions: %s" (get $settings "leader-zone") (join ", " .)) }}
  {{- end }}
{{- end }}
{{- include "kvasir.podServices" $part }}
---
{{ include "kvasir.budget" $part }}
{{ include "kvasir.statefulSet" $part }}

{{- define "kvasir.controlPlanePod" -}}
metadata:
  {{- include "kvasir.podMetadata" . | nindent 2 }}
spec:
  {{- include "kvasir.pod" . | nindent 2 }}
  containers:
    - {{- include "kvasir.container" . | nindent 6 }}
      args:
        - control-plane
        - --id=$(POD_NAME)
        # Listen on all addresses, including loopback for `kubectl port-forward` to the console. Others use `peers`.
        - --host=0.0.0.0
        - --peers={{ include "kvasir.controlPlanes" (dict "root" .root "peers" true) }}
        - --data=/var/lib/kvasir/control-plane
        {{- with (.root.Values.stretched | default dict).regions }}
        - --regions={{ join "," . }}
        {{- end }}
        {{- include "kvasir.secured" (list . "args") | indent 8 }}
        {{- include "kvasir.flags" .values.settings | nindent 8 }}
      ports:
        - {name: grpc, containerPort: 7500}
        - {name: raft, containerPort: 7501}
        - {name: http, containerPort: 7502}
      volumeMounts:
        - {name: data, mountPath: /var/lib/kvasir}
        - {name: tmp, mountPath: /tmp}
        {{- include "kvasir.secured" (list . "mounts") | indent 8 }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- include "kvasir.secured" (list . "volumes") | indent 4 }}
{{- end }}
