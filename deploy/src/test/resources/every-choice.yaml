# Chart values that enable every optional part of the rendered output.
image: {tag: "1.2.3", pullSecrets: [{name: registry}]}
tls: {mode: require, certManager: {enabled: true, routerHosts: [kvasir.example.net]}}
users: {secret: users, commandSecret: admin}
controlPlane: {storageClass: fast, settings: {repair-after: 10m, split-read-units: 20000000, automatic-merge: false}}
nodes:
  oneToAMachine: true
  storageClass: fast
  nodeSelector: {disk: nvme}
  tolerations: [{key: dedicated, operator: Equal, value: kvasir, effect: NoSchedule}]
  priorityClassName: storage
  topologySpreadConstraints: [{maxSkew: 2, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]
routers:
  autoscaling: {enabled: true, minReplicas: 3}
  credentialsSecret: keys
  service: {annotations: {internal: "true"}, externalTrafficPolicy: Local, type: LoadBalancer}
  ingress: {enabled: true, className: nginx, host: kvasir.example.net, tlsSecret: certificate, annotations: {size: 16m}}
  settings: {requests-max: "4096", audit: writes, encrypted-volumes: true, dynamodb-region: us}
archives:
  - {name: main, location: "s3://bucket/kv?region=eu-west-1", credentialsSecret: s3}
  - {name: near, claim: nfs, keySecret: sealed}
regions:
  us: {routers: ["us.example.net:7400"], plaintext: true}
  eu: {routers: ["eu.example.net:7400"], authoritySecret: eu-ca, credentialsSecret: eu}
triggers:
  mails: {table: Orders, url: "http://mails/changes", credentialsSecret: mailer}
  search:
    table: Orders
    group: index
    url: http://search/changes?all=true#here
    replicas: 2
    options: {batch: 1000, pause: 0.5, from-now: true}
    resources: {limits: {memory: 1Gi}}
    nodeSelector: {disk: none}
serviceMonitor: {enabled: true, alerts: true, labels: {release: prometheus}, runbookUrl: "https://example.net/runbook", disabledAlerts: [KvasirRequestsSlow]}
dashboard: {enabled: true}
networkPolicy: {clients: [{namespaceSelector: {}}]}
