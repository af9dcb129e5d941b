{{- /*
Rejects values that would cost a running release its data, its quorum or its authentication, and drains the nodes that an upgrade removes.
Only upgrades query the cluster. In a client-side dry run `lookup` finds no objects, and these checks pass.
*/}}
{{- if .Release.IsUpgrade }}
{{- $namespace := .Release.Namespace }}
{{- $nodeName := include "kvasir.name" (dict "root" $ "part" "node") }}
{{- $controlPlaneName := include "kvasir.name" (dict "root" $ "part" "control-plane") }}
{{- $security := include "kvasir.security" . | fromJson }}
{{- include "kvasir.checkSecurity" . }}

{{- /* What is deployed. The services of pods count too: a StatefulSet may be scaled to 0, or deleted to enlarge its disks. */}}
{{- $pods := dict $nodeName 0 $controlPlaneName 0 }}
{{- range (lookup "v1" "Service" $namespace "").items }}
  {{- $set := regexReplaceAll "-[0-9]+$" .metadata.name "" }}
  {{- if and (hasKey $pods $set) (ne $set .metadata.name) }}
    {{- $_ := set $pods $set (max (get $pods $set) (add1 (trimPrefix (print $set "-") .metadata.name | atoi))) }}
  {{- end }}
{{- end }}
{{- $nodes := get $pods $nodeName | int }}
{{- $controlPlanes := get $pods $controlPlaneName | int }}
{{- $domain := .Values.clusterDomain }}
{{- $tlsModes := dict }}
{{- range $name := list $nodeName $controlPlaneName }}
  {{- with lookup "apps/v1" "StatefulSet" $namespace $name }}
    {{- if eq $name $nodeName }}
      {{- $nodes = max $nodes .spec.replicas | int }}
    {{- end }}
    {{- $_ := set $tlsModes $name "off" }}
    {{- range .spec.template.spec.containers }}
      {{- range .args }}
        {{- if hasPrefix "--tls=" . }}
          {{- $_ := set $tlsModes $name (trimPrefix "--tls=" .) }}
        {{- end }}
        {{- if hasPrefix "--peers=" . }}
          {{- $controlPlanes = splitList "," . | len }}
        {{- end }}
        {{- if or (hasPrefix "--peers=" .) (hasPrefix "--control-planes=" .) }}
          {{- $domain = regexReplaceAll "^[^.]*\\.[^.]*\\.svc\\.([^:]*):.*$" . "${1}" }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Raft logs record the members and their addresses. */}}
{{- $migrate := "install a second release with it, restore a backup into it, and switch the clients over. If this release has no data yet, uninstall it, delete its volume claims and install it again" }}
{{- if and $controlPlanes (ne $controlPlanes (int .Values.controlPlane.replicas)) }}
  {{- fail (printf "controlPlane.replicas cannot change from %d to %d: that rewrites the peers of the control plane's Raft group, which can lose its quorum or split in two. Keep controlPlane.replicas=%d. To use another value, %s." $controlPlanes (int .Values.controlPlane.replicas) $controlPlanes $migrate) }}
{{- end }}
{{- if ne $domain .Values.clusterDomain }}
  {{- fail (printf "clusterDomain cannot change from %s to %s: that changes the Raft address of every server, and servers do not start at another address. Keep clusterDomain=%s. To use another value, %s." $domain .Values.clusterDomain $domain $migrate) }}
{{- end }}

{{- $rank := dict "off" 0 "accept" 1 "prefer" 2 "require" 3 }}
{{- $tlsMode := $security.mode }}
{{- range $tlsModes }}
  {{- $distance := sub (get $rank $tlsMode) (get $rank .) }}
  {{- if or (gt $distance 1) (lt $distance -1) }}
    {{- fail (printf "tls.mode cannot go from %s to %s: restarted servers could not communicate with the others. Move one step along off, accept, prefer, require with each upgrade, and wait until all pods are replaced." . $tlsMode) }}
  {{- end }}
{{- end }}

{{- $replicas := int .Values.nodes.replicas }}
{{- $drained := .Values.nodes.drained | default list }}
{{- /* A leftover entry would approve the next removal of that node, drained or not. */}}
{{- range $i := until $replicas }}
  {{- $node := printf "%s-%d" $nodeName $i }}
  {{- if has $node $drained }}
    {{- fail (printf "nodes.drained names %s, which nodes.replicas=%d keeps. Remove it from nodes.drained, or lower nodes.replicas to %d." $node $replicas $i) }}
  {{- end }}
{{- end }}
{{- if lt $replicas $nodes }}
  {{- $removed := list }}
  {{- $undrained := list }}
  {{- range $i := untilStep $replicas $nodes 1 }}
    {{- $node := printf "%s-%d" $nodeName $i }}
    {{- $removed = append $removed $node }}
    {{- if not (has $node $drained) }}
      {{- $undrained = append $undrained $node }}
    {{- end }}
  {{- end }}
  {{- $factor := index .Values.controlPlane.settings "replication-factor" | default 3 | int }}
  {{- $kvasir := printf "kubectl -n %s exec deploy/%s-router -- kvasir" $namespace .Release.Name }}
  {{- $steps := "Upgrade with `--set nodes.replicas=%[2]d --set 'nodes.drained={%[3]s}' --timeout 2h`, which first drains these nodes, one at a time. Then run `%[1]s node remove NODE` for each" }}
  {{- if lt $replicas $factor }}
    {{- $possible := printf "Keep nodes.replicas=%d" $nodes }}
    {{- if lt $factor $nodes }}
      {{- $possible = printf $steps $kvasir $factor (slice $removed (sub $factor $replicas) | join ",") }}
    {{- end }}
    {{- fail (printf "nodes.replicas cannot go from %d to %d: that terminates %s, which hold data and cannot all be drained, because each partition needs %d nodes (controlPlane.settings.replication-factor). %s." $nodes $replicas (join ", " $removed) $factor $possible) }}
  {{- end }}
  {{- if $undrained }}
    {{- fail (printf "nodes.replicas cannot go from %d to %d yet: that terminates %s, which may hold data. %s." $nodes $replicas (join ", " $undrained) (printf $steps $kvasir $replicas (join "," $removed))) }}
  {{- end }}
  {{- if and $security.authenticates (not $security.command) }}
    {{- fail "Draining nodes needs an administrator's credentials: set users.commandSecret." }}
  {{- end }}
  {{- $commands := list }}
  {{- range reverse $removed }}
    {{- $commands = append $commands (list "node" "drain" . "--wait") }}
  {{- end }}
  {{- $part := dict "root" $ "part" "drain" "commands" $commands }}
# Helm changes nothing else until this pod has succeeded.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "kvasir.name" $part }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "kvasir.commandPod" $part | nindent 2 }}
{{- end }}
{{- end }}
