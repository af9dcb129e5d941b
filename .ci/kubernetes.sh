# Sourced by .ci/try-chart, under `.ci/isolated --net` and in an empty directory: a Kubernetes cluster of one machine, with containerd,
# kube-proxy and CoreDNS. Nothing enforces network policies.

machine=10.244.0.1
namespace=data

# Repeats a command until it succeeds: await SECONDS COMMAND…
await() {
  local deadline=$((SECONDS + $1))
  until "${@:2}" >await.log 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "Still failing after $1 s: ${*:2}" && cat await.log && return 1; } >&2
    sleep 1
  done
}

daemon() {
  "$@" >"logs/$1.log" 2>&1 &
}

# Gives the daemons private directories and a bridge.
isolate_machine() {
  mkdir -p logs var/{lib,log} kernel
  mount --bind var/lib /var/lib
  mount --bind var/log /var/log
  mount -t tmpfs run /run
  mount --make-rshared /
  hostname machine
  # The kubelet insists on these global settings. It gets files that have them.
  local setting
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    echo "${setting#*=}" >"kernel/$(basename "${setting%=*}")"
    mount --bind "kernel/$(basename "${setting%=*}")" "/proc/sys/${setting%=*}"
  done
  ip link set lo up
  ip link add cni0 type bridge
  ip address add $machine/24 dev cni0
  ip link set cni0 up
  echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >tokens
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=api -addext "subjectAltName=IP:$machine,IP:10.96.0.1" -keyout api.key -out api.crt 2>/dev/null
  export KUBECONFIG=$PWD/kubeconfig
  cat >kubeconfig <<END
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://$machine:6443", certificate-authority: "$PWD/api.crt"}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: admin, namespace: $namespace}}]
current-context: test
END
  daemon etcd --data-dir=/run/etcd --listen-client-urls=http://127.0.0.1:2379 --advertise-client-urls=http://127.0.0.1:2379
  daemon kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$machine --cert-dir=/run/kubernetes \
    --tls-cert-file=api.crt --tls-private-key-file=api.key --token-auth-file=tokens --service-cluster-ip-range=10.96.0.0/24 \
    --service-account-key-file=api.crt --service-account-signing-key-file=api.key --service-account-issuer=https://$machine:6443 \
    --kubelet-preferred-address-types=InternalIP --authorization-mode=RBAC
  await 120 kubectl get --raw /readyz
  daemon kube-controller-manager --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false --flex-volume-plugin-dir=/run/plugins \
    --root-ca-file=api.crt
  daemon kube-scheduler --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false
  kubectl create namespace $namespace
  kubectl label namespace $namespace pod-security.kubernetes.io/enforce=restricted
}

# start_runtime IMAGES: an archive of all images that pods use, including pause:local.
start_runtime() {
  mkdir cni
  cat >cni/bridge.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "${machine%.*}.0/24"}}]}
END
  cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:local"
restrict_oom_score_adj = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$PWD/cni"}
END
  daemon containerd --config containerd.toml
  await 60 ctr version
  ctr --namespace k8s.io images import "$1" >/dev/null
}

start_machine() {
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$machine]
clusterDomain: cluster.local
resolvConf: ""
protectKernelDefaults: true
# Updates the secrets in pods sooner.
syncFrequency: 15s
failSwapOn: false
failCgroupV1: false
volumePluginDir: /run/plugins
# The disk is shared with other programs, and no deleted image could be pulled again.
evictionHard: {memory.available: 100Mi}
imageGCHighThresholdPercent: 100
END
  daemon kubelet --config=kubelet.yaml --kubeconfig=kubeconfig --node-ip=$machine
  daemon kube-proxy --kubeconfig=kubeconfig --proxy-mode=iptables --conntrack-max-per-core=0 --cluster-cidr="${machine%.*}.0/24"
  printf '%s\n' '. {' "bind $machine" 'kubernetes cluster.local {' "kubeconfig $PWD/kubeconfig test" '}' '}' >Corefile
  daemon coredns
  await 120 kubectl wait --for=condition=Ready node/machine
  await 60 kubectl get serviceaccount default
  kubectl create -f - <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
END
}

# Offers an empty directory, owned by root, to a volume claim: add_volume NAME ACCESS_MODE
add_volume() {
  mkdir -p "volumes/$1"
  kubectl create -f - >/dev/null <<END
apiVersion: v1
kind: PersistentVolume
metadata: {name: $1}
spec:
  storageClassName: local
  capacity: {storage: 100Gi}
  accessModes: [$2]
  local: {path: "$PWD/volumes/$1"}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
END
}

# start_kubernetes IMAGES
start_kubernetes() {
  isolate_machine
  start_control_plane
  start_runtime "$1"
  start_machine
}
