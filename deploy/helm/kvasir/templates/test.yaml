{{- /* `helm test` requests the cluster status over the same path that clients use. */}}
{{- $part := dict "root" $ "part" "test" "commands" (list (list "cluster" "status")) }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "kvasir.name" $part }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "kvasir.commandPod" $part | nindent 2 }}
