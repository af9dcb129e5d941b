{{/* A Kubernetes quantity as a whole number of bytes. */}}
{{- define "kvasir.bytes" -}}
{{- $text := include "kvasir.text" . }}
{{- $unit := regexFind "[a-zA-Z]*$" $text }}
{{- $number := trimSuffix $unit $text | float64 }}
{{- range until (get (dict "k" 1 "K" 1 "M" 2 "G" 3 "T" 4 "P" 5 "E" 6) (trunc 1 $unit) | int) }}
  {{- $number = mulf $number (hasSuffix "i" $unit | ternary 1024 1000) }}
{{- end }}
{{- divf $number (eq $unit "m" | ternary 1000 1) | ceil | int64 }}
{{- end }}

{{/* A heap size (2g) or a size setting (1GB) in bytes. Both use powers of 1,024. */}}
{{- define "kvasir.binaryBytes" -}}
{{- include "kvasir.bytes" (regexReplaceAll "([KMGT])I?B?$" (include "kvasir.text" . | nospace | upper) "${1}i") }}
{{- end }}

{{/* Rejects a heap that cannot fit the memory limit, and returns a warning for each limit that is tight. */}}
{{- define "kvasir.checkMemory" -}}
{{- range $key := list "controlPlane" "nodes" "routers" }}
  {{- $values := get $.Values $key }}
  {{- $limit := dig "limits" "memory" "" ($values.resources | default dict) }}
  {{- if and $limit $values.heap }}
    {{- $heap := include "kvasir.binaryBytes" $values.heap | int64 }}
    {{- $cache := eq $key "nodes" | ternary (dig "block-cache" "256MB" ($values.settings | default dict)) 0 }}
    {{- $neededMi := add (div (add $heap (include "kvasir.binaryBytes" $cache)) 1048576) 300 }}
    {{- $limitBytes := include "kvasir.bytes" $limit | int64 }}
    {{- $message := printf "%[1]s.heap is %[2]s, but %[1]s.resources.limits.memory is %[3]s: Kubernetes kills a pod that exceeds its limit. Lower the heap, or raise the limit to %[4]dMi (the heap%[5]s and 300 MB)." $key $values.heap (include "kvasir.text" $limit) $neededMi (eq $key "nodes" | ternary ", the block cache" "") }}
    {{- if ge $heap $limitBytes }}
      {{- fail $message }}
    {{- else if gt (mul $neededMi 1048576) $limitBytes }}
      {{- print "\n\nWarning: " $message }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
