# The values of .ci/try-chart: a release whose pods all fit on one machine with two cores.
image: {pullPolicy: Never}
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
