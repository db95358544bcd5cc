{{/* A StatefulSet's name must leave room for the revision hash in a 63-character label. */}}
{{- define "quorate.name" -}}
{{ ternary .Release.Name (printf "%s-quorate" .Release.Name) (contains "quorate" .Release.Name) | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "quorate.image" -}}
{{- $repository := required "Set image.repository to where you pushed the Quorate image" .Values.image.repository -}}
{{ printf "%s:%s" $repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
{{- end }}

{{- define "quorate.peerDomain" -}}
{{ include "quorate.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "quorate.selector" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "quorate.labels" -}}
{{ include "quorate.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "quorate.config" -}}
{{- $domain := include "quorate.peerDomain" . }}
{{- $nodes := list }}
{{- range until (int .Values.replicas) }}
{{- $nodes = append $nodes (printf "%s-%d.%s" (include "quorate.name" $) . $domain) }}
{{- end }}
{{- $config := dict
  "ListenAddress" ":3000"
  "BackendDB" "sqlite"
  "SQLite3DataFile" "/var/lib/quorate/quorate.db"
  "MySQLTopologyPassword" "${env:QUORATE_TOPOLOGY_PASSWORD}"
  "AuthenticationMethod" "basic"
  "HTTPAuthPassword" "${env:QUORATE_AUTH_PASSWORD}"
  "RaftEnabled" true
  "RaftDataDir" "/var/lib/quorate/raft"
  "RaftBind" "0.0.0.0"
  "RaftAdvertise" (printf "${env:POD_NAME}.%s" $domain)
  "RaftNodes" $nodes
  "RecoverIntermediateMasterClusterFilters" (default list .Values.config.RecoverMasterClusterFilters) }}
{{- if .Values.tlsSecret }}
{{- $config = merge $config (dict
  "UseSSL" true
  "RaftTLSEnabled" true
  "SSLCertFile" "/etc/quorate-tls/tls.crt"
  "SSLPrivateKeyFile" "/etc/quorate-tls/tls.key"
  "SSLCAFile" "/etc/quorate-tls/ca.crt") }}
{{- else if not (and (eq (toString .Values.config.UseSSL) "false") (eq (toString .Values.config.RaftTLSEnabled) "false")) }}
{{- fail "Set tlsSecret to a Secret with the keys tls.crt, tls.key and ca.crt. To send passwords and Raft messages unencrypted instead, set config.UseSSL and config.RaftTLSEnabled to false. Read docs/kubernetes.md before you turn on TLS for running pods" }}
{{- end }}
{{- mergeOverwrite $config .Values.config | toPrettyJson }}
{{- end }}
