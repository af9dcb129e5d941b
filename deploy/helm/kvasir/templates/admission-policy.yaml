{{- /* The API server's own check of the changes that bypass the chart's: `kubectl scale`, `kubectl rollout restart`, `helm rollback`. */}}
{{- if (.Values.admissionPolicy | default dict).enabled }}
{{- $part := dict "root" $ "part" "admission" }}
{{- $name := printf "%s.%s.kvasir.io" .Release.Name .Release.Namespace }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ .Release.Name }}-node, {{ .Release.Name }}-control-plane]
  variables:
    - {name: before, expression: "oldObject.spec.?replicas.orValue(0)"}
    - {name: after, expression: "object.spec.?replicas.orValue(0)"}
    - {name: ready, expression: "oldObject.status.?readyReplicas.orValue(0)"}
    - name: drained
      expression: >-
        object.metadata.?annotations[?'kvasir.io/drained'].orValue('').split(',').filter(pod, pod != '').map(pod, int(pod.find('[0-9]+$')))
  validations:
    # Zero stops the whole cluster, and keeps its volumes.
    - expression: >-
        variables.after == 0 ||
        variables.drained.filter(i, i >= variables.after && i < variables.before).size() >= variables.before - variables.after
      message: This would terminate servers that hold data. To remove nodes, run helm upgrade with nodes.replicas and nodes.drained.
    # If a rollout is stuck at its first pod, a new template replaces that pod first.
    - expression: >-
        !has(object.spec.template) || object.spec.template == oldObject.spec.template || object.spec.updateStrategy.type == 'OnDelete' ||
        variables.ready == 0 || variables.ready >= variables.before ||
        (variables.ready == variables.before - 1 && oldObject.status.?updatedReplicas.orValue(0) == 1)
      message: A pod is not ready, and this update would stop another. Wait, or run helm upgrade with updateStrategy=OnDelete for these pods.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
