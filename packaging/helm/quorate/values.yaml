image:
  # Required: where you pushed the image. No public image exists.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Required: an existing Secret with the keys topology-password and http-password.
credentialsSecret: ""

# Required: an existing Secret with tls.crt, tls.key and ca.crt, for HTTP and Raft.
tlsSecret: ""

# 3 or 5.
replicas: 3

# Any Quorate configuration keys. They override those that the chart sets.
config:
  MySQLTopologyUser: quorate
  HTTPAuthUser: admin
  # Also applies to failed intermediate sources, unless you set RecoverIntermediateMasterClusterFilters.
  RecoverMasterClusterFilters: ["*"]
  Durability: lossless

storage:
  size: 5Gi
  # Default: the cluster's default class.
  className: ""

# There is no CPU limit, because throttling delays Raft heartbeats.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# DoNotSchedule needs Kubernetes nodes with a zone label. ScheduleAnyway makes the spread a preference.
zoneSpread: DoNotSchedule
onePodPerHost: true

# Admits only this release's pods to the Raft port.
networkPolicy: true

# After an upgrade or rollback, a Job replaces the pods one at a time. Without it, you must replace them yourself.
rolloutJob: true

clusterDomain: cluster.local
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}

# For hook scripts and their credentials.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
