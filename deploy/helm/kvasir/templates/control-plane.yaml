{{- $part := dict "root" $ "part" "control-plane" "http" 7502 "key" "controlPlane" "pod" "kvasir.controlPlanePod" "values" .Values.controlPlane }}
{{- $_ := set $part "ports" (dict "grpc" 7500 "raft" 7501 "http" 7502) }}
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
