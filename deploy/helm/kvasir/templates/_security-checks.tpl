{{/*
Rejects an upgrade that would lock a running release's servers or clients out, or take its users away. An upgrade without the previous
values resets them, so a missing value is not taken as a request.
*/}}
{{- define "kvasir.checkSecurity" -}}
{{- $security := include "kvasir.security" . | fromJson }}
{{- with lookup "apps/v1" "Deployment" .Release.Namespace (include "kvasir.name" (dict "root" $ "part" "router")) }}
  {{- $router := first .spec.template.spec.containers }}
  {{- $hadFile := has "--users=/run/kvasir/users/users.json" $router.args }}
  {{- $hadConfig := has "--cluster-config=true" $router.args }}
  {{- $keep := "Keep the previous values, for example with --reuse-values" }}

  {{- $wasSecured := or $hadFile $hadConfig }}
  {{- range list "--tls=require" "--client-tls=require" "--http-tls=require" }}
    {{- $wasSecured = and $wasSecured (has . $router.args) }}
  {{- end }}
  {{- /* The last of the steps that secure a release follows those for TLS, and names its users. */}}
  {{- $isConfigSet := kindIs "bool" $.Values.clusterConfig }}
  {{- $hadTls := toJson $router.args | regexMatch "--tls=(prefer|require).*--client-tls=(accept|require)" }}
  {{- $isLastStep := and (toJson $router.env | contains "KVASIR_INSECURE") $hadTls (or $isConfigSet $security.users) }}
  {{- if not (or $wasSecured $isLastStep $.Values.insecure) }}
    {{- fail "The running release does not require TLS and users on all ports, and requiring them at once would lock its servers and clients out. Upgrade it with insecure=true. Then secure it in the steps that the chart's README lists." }}
  {{- end }}

  {{- $generated := print $.Release.Name "-generated-" }}
  {{- range .spec.template.spec.volumes }}
    {{- if and (eq .name "keys") $security.localKey (not (or $isConfigSet $.Values.routers.credentialsSecret)) }}
      {{- if ne (first .projected.sources).secret.name $security.localKey }}
        {{- fail (printf "The routers would reject the keys of routers.credentialsSecret. %s, or set clusterConfig=true to drop those keys." $keep) }}
      {{- end }}
    {{- else if and (eq .name "tls") $security.router }}
      {{- $authority := (first .projected.sources).secret.name }}
      {{- if and $security.generates (ne (last .projected.sources).secret.name $security.router) }}
        {{- fail (printf "The release would get generated certificates, which neither its servers nor its clients trust. %s: tls.certManager, or tls.memberSecret and tls.routerSecret." $keep) }}
      {{- else if and (not $security.generates) (eq $authority (print $generated "ca")) }}
        {{- fail "The running servers trust only the generated authority. First upgrade with a tls.authoritySecret that has both authorities, and then name your own certificates." }}
      {{- end }}
    {{- end }}
  {{- end }}

  {{- $dropped := "" }}
  {{- if $hadFile }}
    {{- $dropped = "users.secret" }}
  {{- else if $hadConfig }}
    {{- $dropped = "clusterConfig" }}
  {{- else if and (toJson $router.args | contains "--dynamodb-credentials=") (not $.Values.routers.credentialsSecret) }}
    {{- $dropped = "routers.credentialsSecret" }}
  {{- end }}
  {{- if not (or $security.authenticates $.Values.allowRemovingAuthentication (empty $dropped)) }}
    {{- fail (printf "%s cannot be dropped: that lets every caller read and change all data. %s, or set allowRemovingAuthentication=true." $dropped $keep) }}
  {{- end }}

  {{- if and $hadFile $security.clusterConfig (not $security.users) (not (and $hadConfig $isConfigSet)) }}
    {{- fail (printf "The cluster would lose the users of users.secret. %s. To move them into the cluster, upgrade with clusterConfig=true, run `kvasir user import`, and drop users.secret afterwards." $keep) }}
  {{- else if and $security.clusterConfig (not (or $hadConfig $security.users $security.localKey $.Values.routers.credentialsSecret)) }}
    {{- fail "Nobody could add the cluster's first user. Set users.secret, or name a local key in routers.credentialsSecret and users.commandSecret." }}
  {{- else if and $hadConfig $security.users (not $isConfigSet) }}
    {{- fail "The cluster holds users and settings, and users.secret replaces those users. Set clusterConfig=true to keep the settings and the backup setup, or false to drop them." }}
  {{- end }}
{{- end }}
{{- end }}
