{{/*
The `tls` and `users` values with their defaults resolved, as JSON. They are absent after `helm upgrade --reuse-values` of a release
that did not have them, and YAML reads an unquoted `off` as false.
*/}}
{{- define "kvasir.security" -}}
{{- $tls := .Values.tls | default dict }}
{{- $users := .Values.users | default dict }}
{{- $all := dict "mode" ($tls.mode | default "off") "users" $users.secret "command" $users.commandSecret }}
{{- $_ := set $all "authenticates" (or $all.users .Values.clusterConfig) }}
{{- range list "clientMode" "httpMode" }}
  {{- $_ := set $all . (get $tls . | toString | replace "false" "off" | default (replace "prefer" "accept" $all.mode)) }}
{{- end }}
{{- $managed := dig "certManager" "enabled" false $tls }}
{{- $members := or (ne $all.mode "off") (ne $all.httpMode "off") }}
{{- range $role, $needed := dict "member" $members "router" (or $members (ne $all.clientMode "off")) }}
  {{- $secret := get $tls (print $role "Secret") }}
  {{- if and $managed $secret }}
    {{- fail (printf "tls.%sSecret cannot be combined with tls.certManager.enabled" $role) }}
  {{- else if and $needed $managed }}
    {{- $_ := set $all $role (printf "%s-%s-tls" $.Release.Name $role) }}
  {{- else if $needed }}
    {{- $_ := set $all $role (required (printf "TLS needs certificates: set tls.%sSecret, or tls.certManager.enabled" $role) $secret) }}
  {{- end }}
{{- end }}
{{- $_ := set $all "authority" ($tls.authoritySecret | default $all.router) }}
{{- toJson $all }}
{{- end }}

{{/*
The security entries for one list of a pod: (list $part "args"), or "env", "mounts" or "volumes". Secrets are mounted as whole
directories, because Kubernetes does not update a `subPath`.
*/}}
{{- define "kvasir.secured" -}}
{{- $part := first . }}
{{- $security := include "kvasir.security" $part.root | fromJson }}
{{- $role := get (dict "control-plane" "member" "node" "member" "router" "router") $part.part }}
{{- $certificate := get $security $role }}
{{- $callsWithTls := and (ne $role "member") (ne $security.clientMode "off") }}
{{- $users := and (has $part.part (list "control-plane" "router")) $security.users }}
{{- $issuer := and (eq $part.part "router") $security.authenticates ($part.root.Values.users | default dict).kubernetesIssuer }}

{{- if eq (last .) "args" }}
  {{- if $certificate }}
- --tls={{ $security.mode }}
- --http-tls={{ $security.httpMode }}
    {{- if eq $role "router" }}
- --client-tls={{ $security.clientMode }}
    {{- end }}
- --tls-certificate=/run/kvasir/tls/tls.crt
- --tls-key=/run/kvasir/tls/tls.key
- --tls-authority=/run/kvasir/tls/ca.crt
  {{- end }}
  {{- if $users }}
- --users=/run/kvasir/users/users.json
  {{- end }}
  {{- if $part.root.Values.clusterConfig }}
    {{- if ne $security.mode "require" }}
      {{- fail "clusterConfig needs tls.mode=require, because servers exchange the users' secrets" }}
    {{- end }}
- --cluster-config=true
  {{- end }}

{{- else if eq (last .) "env" }}
  {{- if $callsWithTls }}
- {name: KVASIR_ENDPOINT_AUTHORITY, value: /run/kvasir/tls/ca.crt}
  {{- end }}
  {{- with $secret := has $part.part (list "router" "test" "drain") | ternary $security.command $part.credentials }}
    {{- if not $callsWithTls }}
      {{- fail (printf "the credentials in the secret %s are sent only over TLS: set tls.mode or tls.clientMode" $secret) }}
    {{- end }}
    {{- range list "ACCESS_KEY_ID" "SECRET_ACCESS_KEY" }}
- {name: KVASIR_{{ . }}, valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: AWS_{{ . }}}}}
    {{- end }}
  {{- end }}

{{- else if eq (last .) "mounts" }}
  {{- if or $certificate $callsWithTls }}
- {name: tls, mountPath: /run/kvasir/tls, readOnly: true}
  {{- end }}
  {{- if or $users $issuer }}
- {name: users, mountPath: /run/kvasir/users, readOnly: true}
  {{- end }}

{{- else }}
  {{- if or $certificate $callsWithTls }}
- name: tls
  projected:
    defaultMode: 0440
    sources:
      - secret: {name: {{ quote $security.authority }}, items: [{key: ca.crt, path: ca.crt}]}
    {{- with $certificate }}
      - secret: {name: {{ quote . }}, items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}]}
    {{- end }}
  {{- end }}
  {{- if or $users $issuer }}
- name: users
  projected:
    defaultMode: 0440
    sources:
    {{- with $users }}
      - secret: {name: {{ quote . }}, items: [{key: users.json, path: users.json}]}
    {{- end }}
    {{- if $issuer }}
      - serviceAccountToken: {path: token}
      - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Not empty if a pod's `http` port requires TLS. A trigger's never does. */}}
{{- define "kvasir.https" -}}
{{- if and (eq (include "kvasir.security" .root | fromJson).httpMode "require") (not (hasPrefix "trigger-" .part)) }}true{{ end }}
{{- end }}
