apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorate.name" . }}-peers
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # A pod is ready only after an election, for which the pods must resolve each other.
  publishNotReadyAddresses: true
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 3000, targetPort: http}
    - {name: raft, port: 10008, targetPort: raft}
