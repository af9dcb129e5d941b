{{- $managed := dig "certManager" dict (.Values.tls | default dict) }}
{{- if $managed.enabled }}
{{- $part := dict "root" $ "part" "tls" }}
{{- $name := .Release.Name }}
{{- $authority := print $name "-ca" }}
{{- if not $managed.issuerRef }}
{{- /* An authority for this release alone, because its certificates grant access to all data. */}}
{{- range $issuer, $spec := dict (print $name "-self-signed") (dict "selfSigned" dict) $authority (dict "ca" (dict "secretName" $authority)) }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $issuer }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
spec: {{ toJson $spec }}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $authority }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
spec:
  isCA: true
  commonName: {{ $authority }}
  secretName: {{ $authority }}
  duration: 87600h
  # A renewal keeps the key, so that issued certificates stay valid.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-self-signed}
{{- end }}
{{- range $role, $hosts := include "kvasir.hosts" . | fromJson }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-{{ $role }}
  labels:
    {{- include "kvasir.labels" $part | nindent 4 }}
spec:
  commonName: {{ $name }}-{{ $role }}
  subject: {organizationalUnits: [{{ $role }}]}
  secretName: {{ $name }}-{{ $role }}-tls
  dnsNames: {{ toJson $hosts }}
  ipAddresses: [127.0.0.1]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  issuerRef: {{ $managed.issuerRef | default (dict "name" $authority) | toJson }}
{{- end }}
{{- end }}
