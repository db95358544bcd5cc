{{- $secret := required "Set credentialsSecret to a Secret with the keys topology-password and http-password" .Values.credentialsSecret -}}
{{- /* Server-side apply cannot remove the defaults of RollingUpdate, and the API server rejects them with OnDelete. */ -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "quorate.name" .) -}}
{{- if eq (dig "spec" "updateStrategy" "type" "" $installed) "RollingUpdate" -}}
{{- fail (printf `The installed StatefulSet uses RollingUpdate, which can stop two pods at once. Run this command, which restarts nothing, and upgrade again: kubectl --namespace %s patch statefulset %s --patch '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'` .Release.Namespace (include "quorate.name" .)) -}}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "quorate.name" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ include "quorate.name" . }}-peers
  # The first pod cannot become ready alone.
  podManagementPolicy: Parallel
  # With Parallel, RollingUpdate would stop a pod while a lower one is not ready. See rollout.yaml.
  updateStrategy: {type: OnDelete}
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "quorate.labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ include "quorate.config" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      priorityClassName: {{ quote .Values.priorityClassName }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zoneSpread }}
          labelSelector:
            matchLabels: {{- include "quorate.selector" . | nindent 14 }}
      {{- if .Values.onePodPerHost }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "quorate.selector" . | nindent 18 }}
      {{- end }}
      containers:
        - name: quorate
          image: {{ include "quorate.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [server, --config, /etc/quorate/quorate.conf.json]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: QUORATE_TOPOLOGY_PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ quote $secret }}, key: topology-password}
            - name: QUORATE_AUTH_PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ quote $secret }}, key: http-password}
            # For the readiness probe and for kubectl exec.
            - name: QUORATE_AUTH_USER
              value: {{ quote .Values.config.HTTPAuthUser }}
            - name: QUORATE_API
              value: "http{{ if ne (toString .Values.config.UseSSL) "false" }}s{{ end }}://$(POD_NAME).{{ include "quorate.peerDomain" . }}:3000{{ .Values.config.URLPrefix }}"
            {{- if .Values.tlsSecret }}
            - name: QUORATE_CA
              value: /etc/quorate-tls/ca.crt
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: http, containerPort: 3000}
            - {name: raft, containerPort: 10008}
          startupProbe:
            tcpSocket: {port: http}
            periodSeconds: 2
            failureThreshold: 150
          # Independent of the quorum, which a restart cannot restore. A node exits by itself when a component fails.
          livenessProbe:
            tcpSocket: {port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          # An httpGet probe cannot take its credentials from a Secret.
          readinessProbe:
            exec:
              command: [quorate-client, raft-health, --timeout, "3"]
            timeoutSeconds: 8
            failureThreshold: 2
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            - {name: config, mountPath: /etc/quorate, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tlsSecret }}
            - {name: tls, mountPath: /etc/quorate-tls, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: config
          configMap:
            name: {{ include "quorate.name" . }}
        - name: tmp
          emptyDir: {}
        {{- with .Values.tlsSecret }}
        - name: tls
          secret:
            secretName: {{ quote . }}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote .Values.storage.size }}
