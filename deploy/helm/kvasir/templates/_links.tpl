{{/* The routers' entries for archives and other regions, as JSON with the lists "args", "mounts" and "volumes". */}}
{{- define "kvasir.links" -}}
{{- $args := list }}
{{- $mounts := list }}
{{- $volumes := list }}
{{- $sources := list }}

{{- $archives := list }}
{{- $names := list }}
{{- range $i, $archive := .Values.archives }}
  {{- if has .name $names }}
    {{- fail (printf "archives has the name %s twice" .name) }}
  {{- else if eq (empty .claim) (empty .location) }}
    {{- fail (printf "archives[%d] needs either location (s3://BUCKET/PREFIX) or claim" $i) }}
  {{- else if eq (empty .credentialsSecret) (and (empty .claim) (not (regexMatch "[?&]credentials=" (toString .location)))) }}
    {{- fail (printf "archives[%d]: a location needs either credentialsSecret or the option credentials=instance, and a claim takes neither" $i) }}
  {{- end }}
  {{- $names = append $names .name }}
  {{- $location := .location }}
  {{- if .claim }}
    {{- $volume := printf "archive-%d" $i }}
    {{- $location = print "file:/mnt/archives/" .name }}
    {{- $mounts = append $mounts (dict "name" $volume "mountPath" (trimPrefix "file:" $location)) }}
    {{- $volumes = append $volumes (dict "name" $volume "persistentVolumeClaim" (dict "claimName" .claim)) }}
  {{- end }}
  {{- range $option, $key := dict "credentials" "credentials" "key-file" "key" }}
    {{- with get $archive (print $key "Secret") }}
      {{- $path := printf "archives/%s/%s" $archive.name $key }}
      {{- $sources = append $sources (dict "secret" (dict "name" . "items" (list (dict "key" $key "path" $path)))) }}
      {{- $location = printf "%s%s%s=/run/kvasir/links/%s" $location (contains "?" $location | ternary "&" "?") $option $path }}
    {{- end }}
  {{- end }}
  {{- $archives = append $archives (print .name "=" $location) }}
{{- end }}
{{- with $archives }}
  {{- $args = append $args (print "--archives=" (join "," .)) }}
{{- end }}

{{- $peers := dict }}
{{- if .Values.regions }}
  {{- $own := required "regions needs this cluster's own region: set routers.settings.dynamodb-region" (get .Values.routers.settings "dynamodb-region") }}
  {{- range $name, $region := omit .Values.regions $own }}
    {{- if and .plaintext (or .authoritySecret .credentialsSecret) }}
      {{- fail (printf "regions.%s.plaintext cannot be combined with authoritySecret or credentialsSecret" $name) }}
    {{- end }}
    {{- $peer := pick . "routers" "plaintext" }}
    {{- range $field, $key := dict "tls-authority" "ca.crt" "credentials" "credentials" }}
      {{- with get $region (print (trimPrefix "tls-" $field) "Secret") }}
        {{- $path := printf "regions/%s/%s" $name $key }}
        {{- $sources = append $sources (dict "secret" (dict "name" . "items" (list (dict "key" $key "path" $path)))) }}
        {{- $_ := set $peer $field $path }}
      {{- end }}
    {{- end }}
    {{- $_ := set $peers $name $peer }}
  {{- end }}
{{- end }}
{{- if $peers }}
  {{- /* The file is an annotation of the pod, so that a change restarts the routers. */}}
  {{- $file := dict "path" "regions.yaml" "fieldRef" (dict "fieldPath" "metadata.annotations['kvasir.io/regions']") }}
  {{- $sources = append $sources (dict "downwardAPI" (dict "items" (list $file))) }}
  {{- $args = append $args "--regions=/run/kvasir/links/regions.yaml" }}
{{- end }}

{{- with $sources }}
  {{- $mounts = append $mounts (dict "name" "links" "mountPath" "/run/kvasir/links" "readOnly" true) }}
  {{- $volumes = append $volumes (dict "name" "links" "projected" (dict "defaultMode" 0440 "sources" .)) }}
{{- end }}
{{- toJson (dict "args" $args "mounts" $mounts "volumes" $volumes "peers" $peers) }}
{{- end }}

{{/* The elements of a list, to continue a YAML sequence. */}}
{{- define "kvasir.elements" -}}
{{- range . }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{/* The machine label whose value is a server's zone. */}}
{{- define "kvasir.zoneLabel" -}}
{{- $stretched := .Values.stretched | default dict }}
{{- empty $stretched.regions | ternary "topology.kubernetes.io/zone" ($stretched.topologyKey | default "topology.kubernetes.io/region") }}
{{- end }}
