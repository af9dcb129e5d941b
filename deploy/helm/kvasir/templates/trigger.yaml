{{- range $name, $trigger := .Values.triggers }}
{{- if and (include "kvasir.security" $ | fromJson).localKey (not $trigger.credentialsSecret) }}
  {{- fail (printf "triggers.%[1]s.credentialsSecret is missing: name a secret with the output of `kvasir user add %[1]s --allow stream-consumer --table %[2]s`. The trigger waits until that secret exists." $name $trigger.table) }}
{{- end }}
{{- $resources := dict "requests" (dict "cpu" "100m" "memory" "512Mi") "limits" (dict "memory" "512Mi") }}
{{- $values := set (merge (dict) $trigger) "resources" ($trigger.resources | default $resources) }}
{{- $part := dict "root" $ "part" (print "trigger-" $name) "http" 7490 "values" $values "ready" "/healthz" "credentials" $trigger.credentialsSecret }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "kvasir.name" $part }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
spec:
  replicas: {{ hasKey $trigger "replicas" | ternary $trigger.replicas 1 }}
  selector:
    {{- include "kvasir.workloadSelector" $part | nindent 4 }}
  template:
    metadata:
      {{- include "kvasir.podMetadata" $part | nindent 6 }}
    spec:
      {{- include "kvasir.pod" $part | nindent 6 }}
      containers:
        - {{- include "kvasir.container" $part | nindent 10 }}
          args:
            - stream
            - run
            - {{ $trigger.table | quote }}
            - {{ printf "--group=%s" ($trigger.group | default $name) | quote }}
            - {{ printf "--url=%s" $trigger.url | quote }}
            - --endpoint={{ $.Release.Name }}:7400
            - --metrics-host=0.0.0.0
            - --metrics-port=7490
            {{- include "kvasir.flags" $trigger.options | nindent 12 }}
          ports:
            - {name: http, containerPort: 7490}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- include "kvasir.secured" (list $part "mounts") | indent 12 }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- include "kvasir.secured" (list $part "volumes") | indent 8 }}
{{- end }}
