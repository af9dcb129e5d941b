# The values of .ci/try-chart: a secured release whose pods all fit on one machine with two cores.
image: {pullPolicy: Never}
tls: {mode: require, memberSecret: kvasir-member, routerSecret: kvasir-router, authoritySecret: kvasir-authority}
users: {secret: kvasir-users, commandSecret: kvasir-admin}
archives: [{name: backups, claim: archive, keySecret: kvasir-archive-key}]
admissionPolicy: {enabled: true}
controlPlane:
  resources: {requests: {cpu: 100m}}
routers:
  resources: {requests: {cpu: 200m}}
# The smallest limit that the chart accepts without a warning.
nodes:
  heap: 512m
  settings: {block-cache: 128MB}
  resources: {requests: {cpu: 200m, memory: 940Mi}, limits: {memory: 940Mi}}
