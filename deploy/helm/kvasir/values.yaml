# All values of the chart; see README.md. Unknown names are rejected.
#
# Each `settings` map takes the settings in docs/SETTINGS.md, except those that the chart sets: names, addresses, ports, paths
# and TLS modes. `topologySpreadConstraints` replace the default even spread across zones, and need no `labelSelector`.

image:
  repository: kvasir
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Part of every Raft address: it cannot change after the installation.
clusterDomain: cluster.local

# Allows less than TLS and users on all ports. Both are then off unless you set them, or the release was installed with them.
insecure: false

tls:
  # Between servers: off, accept, prefer or require, which is the default. A running release moves one step per upgrade.
  mode: ""
  # For the routers' client ports, and for metrics, probes and the console: off, accept or require. Both follow `mode` by default.
  clientMode: ""
  httpMode: ""
  # Additional DNS names by which clients reach the routers.
  routerHosts: []
  # By default, the chart generates and renews the certificates. They can come from cert-manager instead.
  certManager:
    enabled: false
    # An issuer that serves only this release: {name: vault, kind: Issuer}. By default the chart creates an authority.
    issuerRef: {}
    # Added to `tls.routerHosts`.
    routerHosts: []
  # Or from secrets with `tls.crt` and `tls.key`, for nodes and control planes, and for routers.
  memberSecret: ""
  routerSecret: ""
  # A secret whose `ca.crt` has the authorities that all pods trust. Defaults to the generated one, or to the routers' secret.
  authoritySecret: ""

# Lets the cluster hold users, roles and shared settings; see docs/CLUSTER-CONFIG.md. Defaults to true, unless `users.secret` is set.
# The chart generates a local key and an administrator, unless you set this together with `tls.mode` and your own certificates.
clusterConfig: null

users:
  # A secret whose key `users.json` is a users file, instead of the users that the cluster holds.
  secret: ""
  # Lets routers read the API server's signing keys, for roles that trust service accounts: mounts `token` and `ca.crt` in /run/kvasir/users.
  kubernetesIssuer: false
  # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY: the user of `helm test` and of commands in a router's pod. Defaults
  # to the generated local key.
  commandSecret: ""

controlPlane:
  # 3, or 1 for trials. It cannot change after the installation.
  replicas: 3
  # With OnDelete, an upgrade restarts no pod: each gets the new values when you delete it.
  updateStrategy: RollingUpdate
  heap: 512m
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi}
  storage: 4Gi
  # Defaults to the cluster's default storage class.
  storageClass: ""
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  topologySpreadConstraints: []
  # `hold-level: true` keeps an upgrade reversible until you finalize it. Recommended: README.md.
  settings: {}

nodes:
  # To lower it, name the nodes with the highest numbers in `drained`: README.md.
  replicas: 3
  # Pods that an upgrade drains, one at a time, and then removes: [kvasir-node-3].
  drained: []
  updateStrategy: RollingUpdate
  # Makes one node per machine a requirement instead of a preference.
  oneToAMachine: false
  # The memory limit must cover the heap, the block cache and 300 MB.
  heap: 2g
  resources:
    requests: {cpu: "1", memory: 4Gi}
    limits: {memory: 4Gi}
  storage: 100Gi
  storageClass: ""
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  topologySpreadConstraints: []
  settings:
    block-cache: 1GB

routers:
  replicas: 2
  # Replaces `replicas`: scales the routers to this CPU utilization. Requires the metrics server.
  autoscaling:
    enabled: false
    minReplicas: 2
    maxReplicas: 10
    cpuPercent: 70
  heap: 1g
  resources:
    requests: {cpu: 500m, memory: 2Gi}
    limits: {memory: 2Gi}
  # Any `spec` fields of the client Service, which has the ports 8000 (DynamoDB) and 7400 (gRPC).
  service:
    type: ClusterIP
    annotations: {}
  # For the DynamoDB endpoint. `tlsSecret` names a secret with the certificate of `host`, and is required.
  ingress:
    enabled: false
    className: ""
    host: ""
    tlsSecret: ""
    annotations: {}
  # A secret whose key `credentials` has an access key id and its secret key on each line. These keys may do everything.
  credentialsSecret: ""
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  topologySpreadConstraints: []
  # For example {audit: writes, encrypted-volumes: true}. The audit log is part of the pod's log.
  settings: {}

# Stores for backups, exports and imports. The first is the default.
#
#   archives:
#     - name: backups
#       location: s3://bucket/prefix?region=eu-west-1
#       credentialsSecret: s3     # its key `credentials` is an AWS credentials file
#       keySecret: archive-key    # optional; its key `key` encrypts backups
#     - name: shared
#       claim: nfs                # a ReadWriteMany volume claim, instead of a location
archives: []

# The clusters that global tables can have replicas in. This cluster's region is `routers.settings.dynamodb-region`, and an entry
# for it is ignored.
#
#   regions:
#     eu-west-1:
#       routers: ["kvasir.eu.example.net:7400"]
#       authoritySecret: eu-ca    # its key `ca.crt` verifies those routers; by default, the public authorities do
#       credentialsSecret: eu     # its key `credentials` is one line with an access key id and its secret
#       plaintext: false          # true, without the secrets, for trials
regions: {}

# One cluster over three regions, for strongly consistent global tables. Requires Kubernetes 1.35.
stretched:
  # The three values of the machines' label. `controlPlane.settings.leader-zone` prefers one for leaders.
  regions: []
  topologyKey: topology.kubernetes.io/region

# Named URLs that receive table changes. Each runs `kvasir stream run TABLE --group GROUP --url URL`.
#
#   triggers:
#     mails:
#       table: Orders
#       url: http://mails.shop.svc/changes
#       group: mails            # defaults to the trigger's name
#       replicas: 2             # defaults to 1; replicas share the changes
#       options: {batch: 500}   # additional command options
#       credentialsSecret: key  # its user, like users.commandSecret; required by default
#
# `resources`, `nodeSelector`, `tolerations`, `priorityClassName` and `topologySpreadConstraints` are as above.
triggers: {}

# For the Prometheus operator, which selects its monitors and alert rules by `labels`.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
  # Also creates a PrometheusRule with the alert rules. Recommended.
  alerts: false
  # The address of a copy of docs/MONITORING.md, for the alerts' runbook links.
  runbookUrl: ""
  # The names of alerts to omit.
  disabledAlerts: []

# A ConfigMap with the dashboard, for Grafana's sidecar. `labels` default to {grafana_dashboard: "1"}.
dashboard:
  enabled: false
  labels: {}

# Only this release's pods can reach the internal ports, and only pods in this namespace can reach the routers and the console.
# `clients` lists additional NetworkPolicy peers that may use the routers. `monitoring` lists those that may reach the console and
# the metrics: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
networkPolicy:
  enabled: true
  clients: []
  monitoring: []

# With `insecure`, permits an upgrade that drops `users.secret`, `clusterConfig` or `routers.credentialsSecret`.
allowRemovingAuthentication: false

# Only for tools that apply `helm template`: whether the release's workloads have the selector that keeps an open release from being
# secured at once. An open release needs `insecure` instead. README.md says when to set it.
upgradeGuard: null

# Makes the API server reject a `kubectl scale`, `kubectl rollout restart` or `helm rollback` that could cost a quorum. Requires
# Kubernetes 1.30, and permission to create a ValidatingAdmissionPolicy, which is cluster-wide.
admissionPolicy:
  enabled: false
