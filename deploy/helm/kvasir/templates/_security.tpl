{{/*
The security values with their defaults resolved, as JSON. Values are absent after `helm upgrade --reuse-values` of a release that did
not have them, and YAML reads an unquoted `off` as false. The result is cached, because it queries the cluster.

  mode, clientMode, httpMode   the TLS modes
  member, router, authority    the names of the certificates' secrets; `generates` if the chart's job issues them
  users, clusterConfig         where the users are; `authenticates` if there are any
  localKey, command            the secrets with the routers' generated key, and with the key of commands
  guarded                      see "kvasir.workloadSelector"
*/}}
{{- define "kvasir.security" -}}
{{- if not (hasKey . "security") }}
  {{- $_ := set . "security" (include "kvasir.resolveSecurity" .) }}
{{- end }}
{{- .security }}
{{- end }}

{{- define "kvasir.resolveSecurity" -}}
{{- $tls := .Values.tls | default dict }}
{{- $users := .Values.users | default dict }}
{{- $generated := print .Release.Name "-generated-" }}
{{- $managed := dig "certManager" "enabled" false $tls }}
{{- $own := or $managed $tls.memberSecret $tls.routerSecret }}
{{- $mode := get $tls "mode" | toString | replace "false" "off" | replace "<nil>" "" }}
{{- $isConfigSet := kindIs "bool" .Values.clusterConfig }}

{{- $guarded := not (or .Values.insecure (and $own $mode (or $users.secret $isConfigSet))) }}
{{- if kindIs "bool" .Values.upgradeGuard }}
  {{- $guarded = .Values.upgradeGuard }}
  {{- if not (or $guarded .Values.insecure $mode) }}
    {{- fail "upgradeGuard=false needs tls.mode. An open release needs insecure=true instead, or its servers and clients are locked out." }}
  {{- end }}
{{- end }}
{{- if .Release.IsUpgrade }}
  {{- range $part, $kind := dict "control-plane" "StatefulSet" "node" "StatefulSet" "router" "Deployment" }}
    {{- with lookup "apps/v1" $kind $.Release.Namespace (include "kvasir.name" (dict "root" $ "part" $part)) }}
      {{- $guarded = hasKey .spec.selector "matchExpressions" }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* `insecure` does not change the defaults of a release that was installed with them. */}}
{{- $secures := or $guarded (not .Values.insecure) }}
{{- $all := dict "guarded" $guarded "mode" ($mode | default (ternary "require" "off" $secures)) "users" $users.secret }}
{{- $_ := set $all "clusterConfig" (ternary .Values.clusterConfig (and $secures (not $users.secret)) $isConfigSet) }}
{{- $_ := set $all "authenticates" (or $all.users $all.clusterConfig) }}
{{- range list "clientMode" "httpMode" }}
  {{- $_ := set $all . (get $tls . | toString | replace "false" "off" | default (replace "prefer" "accept" $all.mode)) }}
{{- end }}
{{- if not .Values.insecure }}
  {{- include "kvasir.requireSecurity" (list $ $all) }}
{{- end }}

{{- $members := or (ne $all.mode "off") (ne $all.httpMode "off") }}
{{- range $role, $needed := dict "member" $members "router" (or $members (ne $all.clientMode "off")) }}
  {{- $secret := get $tls (print $role "Secret") }}
  {{- if and $managed $secret }}
    {{- fail (printf "tls.%sSecret cannot be combined with tls.certManager.enabled" $role) }}
  {{- else if and $needed $managed }}
    {{- $_ := set $all $role (printf "%s-%s-tls" $.Release.Name $role) }}
  {{- else if and $needed $own }}
    {{- $_ := set $all $role (required (printf "TLS with your own certificates needs tls.%sSecret too" $role) $secret) }}
  {{- else if $needed }}
    {{- $_ := merge $all (dict $role (print $generated $role) "generates" true) }}
  {{- end }}
{{- end }}
{{- $_ := set $all "authority" ($tls.authoritySecret | default (ternary (print $generated "ca") $all.router (hasKey $all "generates"))) }}

{{- /* These values secured 0.6.0, and an upgrade must not add an administrator. */}}
{{- $isSelfManaged := and $own $mode $isConfigSet (not $guarded) }}
{{- if and $all.clusterConfig (not $all.users) (ne $all.clientMode "off") (not $isSelfManaged) }}
  {{- $_ := set $all "localKey" (print $generated "local-key") }}
{{- end }}
{{- $_ := set $all "command" ($users.commandSecret | default $all.localKey) }}
{{- toJson $all }}
{{- end }}

{{/* Rejects anything less than TLS and users on all ports: (list $ $security). */}}
{{- define "kvasir.requireSecurity" -}}
{{- $security := last . }}
{{- $gaps := list }}
{{- range list "mode" "clientMode" "httpMode" }}
  {{- if ne (get $security .) "require" }}
    {{- $gaps = append $gaps (printf "tls.%s is %s instead of require" . (get $security .)) }}
  {{- end }}
{{- end }}
{{- if not $security.authenticates }}
  {{- $gaps = append $gaps "clusterConfig is false without users.secret" }}
{{- end }}
{{- with (first .).Values.routers.ingress }}
  {{- if and .enabled .host (not .tlsSecret) }}
    {{- $gaps = append $gaps "routers.ingress has no tlsSecret" }}
  {{- end }}
{{- end }}
{{- with $gaps }}
  {{- fail (printf "This release would not require TLS and users on all ports: %s. To allow that, set insecure=true. A running release needs that value until you have secured it in the steps that the chart's README lists." (join ", " .)) }}
{{- end }}
{{- end }}

{{/*
The selector of a StatefulSet or Deployment.

Values that gave an open release in 0.6.0 now give a secured one. Applied to that release, they would cut its servers off from each
other and from their clients, and `helm template` cannot see what is running. So a release that is installed with the generated
certificates or other new defaults has an expression that every pod satisfies. Selectors are immutable, so the API server rejects
such a workload in place of one without it, before any pod is replaced. `helm upgrade` keeps the deployed selector.
*/}}
{{- define "kvasir.workloadSelector" -}}
matchLabels:
  {{- include "kvasir.selector" . | nindent 2 }}
{{- if (include "kvasir.security" .root | fromJson).guarded }}
matchExpressions: [{key: kvasir.io/see-values-insecure-and-upgradeGuard, operator: DoesNotExist}]
{{- end }}
{{- end }}

{{/* The DNS names for the certificates of each role, as JSON. */}}
{{- define "kvasir.hosts" -}}
{{- $tls := .Values.tls | default dict }}
{{- $domain := include "kvasir.domain" (dict "root" .) }}
{{- $service := print .Release.Name "." .Release.Namespace }}
{{- $given := concat ($tls.routerHosts | default list) (dig "certManager" "routerHosts" list $tls | default list) }}
{{- $routers := concat (list .Release.Name $service (print $service ".svc") (print .Release.Name $domain)) $given }}
{{- /* The wildcard covers nodes that are added later. Loopback is for `kubectl exec` and `kubectl port-forward`. */}}
{{- toJson (dict "member" (list (print "*" $domain) "localhost") "router" (append $routers "localhost")) }}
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
  {{- if $security.clusterConfig }}
    {{- if ne $security.mode "require" }}
      {{- fail "clusterConfig needs tls.mode=require, because servers exchange the users' secrets" }}
    {{- end }}
- --cluster-config=true
  {{- end }}

{{- else if eq (last .) "env" }}
  {{- if $callsWithTls }}
- {name: KVASIR_ENDPOINT_AUTHORITY, value: /run/kvasir/tls/ca.crt}
  {{- end }}
  {{- if and $role $part.root.Values.insecure }}
- {name: KVASIR_INSECURE, value: "true"}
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
