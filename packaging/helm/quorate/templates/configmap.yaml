apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "quorate.name" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
data:
  quorate.conf.json: | {{- include "quorate.config" . | nindent 4 }}
