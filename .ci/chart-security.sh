# Sourced by .ci/try-chart: its parts `defaults`, `open` and `secured`, each with one server of each kind.

small=(--set 'controlPlane.replicas=1,controlPlane.settings.replication-factor=1,nodes.replicas=1,routers.replicas=1')

# secret NAME KEY
secret() {
  kubectl get secret "kvasir-generated-$1" --output json | jq --join-output --arg key "$2" '.data[$key] | @base64d'
}

# secret_versions NAME…
secret_versions() {
  kubectl get secrets "${@/#/kvasir-generated-}" --output 'jsonpath={range .items[*]}{.metadata.uid}/{.metadata.resourceVersion} {end}'
}

await_jobs() {
  kubectl wait --for=condition=Complete --timeout=10m jobs --all >/dev/null
}

# Runs the commands that the chart's notes print for clients.
follow_notes() {
  await_jobs
  eval "$(grep -E '^  (export |kubectl .* get secret )' notes.log)"
}

# call POD PORT PATH [CURL_OPTION…]: an HTTPS request that verifies the pod's certificate.
call() {
  local host=${1/kvasir-router-*/kvasir}.$namespace.svc.cluster.local
  curl --silent --show-error --max-time 60 --noproxy '*' --cacert ca.crt --resolve "$host:$2:$(pod "$1" .status.podIP)" \
    "${@:4}" "https://$host:$2$3"
}

list_tables() {
  call "$(any_router)" 8000 / --header 'X-Amz-Target: DynamoDB_20120810.ListTables' \
    --header 'Content-Type: application/x-amz-json-1.0' --data '{}' "$@"
}

check_signed() {
  expect "The response to a signed request" \
    "$(list_tables --aws-sigv4 aws:amz:us-east-1:dynamodb --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY")" '*"Orders"*'
}

# rejected PATTERN COMMAND…: the command must fail with such output.
rejected() {
  local output
  ! output=$("${@:2}" 2>&1) || { echo "This has succeeded: ${*:2}" >&2 && return 1; }
  expect "The output of ${*:2}" "$output" "$1"
}

# grpc_as KEY_ID SECRET
grpc_as() {
  kubectl exec deploy/kvasir-router -- env "KVASIR_ACCESS_KEY_ID=$1" "KVASIR_SECRET_ACCESS_KEY=$2" kvasir table list
}

check_ports() {
  local target name port member=(--cert member.crt --key member.key) code=(--output /dev/null --write-out '%{http_code}')
  check_signed
  expect "The response to an unsigned request" "$(list_tables)" '*MissingAuthenticationToken*'
  expect "The tables over gRPC" "$(grpc_as "$AWS_ACCESS_KEY_ID" "$AWS_SECRET_ACCESS_KEY")" '*Orders*'
  rejected '*set KVASIR_ACCESS_KEY_ID*' grpc_as '' ''
  expect "The console's status with a key" \
    "$(call kvasir-control-plane-0 7502 /console/api/cluster "${code[@]}" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY")" 200
  expect "The console's status without a key" "$(call kvasir-control-plane-0 7502 /console/api/cluster "${code[@]}")" 401

  secret member tls.crt >member.crt
  secret member tls.key >member.key
  for target in kvasir-control-plane-0:{7500,7501} kvasir-node-0:{7600,7601}; do
    # gRPC responds to a request of another content type with 415.
    expect "The status of $target with a certificate" "$(call "${target%:*}" "${target#*:}" / "${code[@]}" "${member[@]}")" '4??'
    rejected '*000*' call "${target%:*}" "${target#*:}" / "${code[@]}"
  done
  for target in kvasir-control-plane-0:{7500,7501} kvasir-node-0:{7600,7601} "$(any_router)":7400; do
    rejected '*000*' curl --silent --max-time 60 --noproxy '*' --http2-prior-knowledge "${code[@]}" \
      "http://$(pod "${target%:*}" .status.podIP):${target#*:}/"
  done
  for target in kvasir-control-plane-0:7502/healthz kvasir-node-0:7602/healthz "$(any_router)":{7480/healthz,8000/}; do
    name=${target%:*} port=${target#*:}
    call "$name" "${port%/*}" "/${port#*/}" --fail --output /dev/null
    rejected '*' curl --silent --max-time 60 --noproxy '*' --fail "http://$(pod "$name" .status.podIP):$port"
  done
}

# serves POD PORT ROLE: whether a server presents the certificate that is in its secret now.
serves() {
  local served
  served=$(openssl s_client -connect "$(pod "$1" .status.podIP):$2" </dev/null 2>/dev/null | openssl x509 -noout -serial)
  [ "$served" = "$(secret "$3" tls.crt | openssl x509 -noout -serial)" ]
}

# Puts certificates that expire in a month into the secrets, and runs the daily job.
check_renewal() {
  local role hosts
  mkdir generated
  secret ca-key tls.crt >generated/ca.crt
  secret ca-key tls.key >generated/ca.key
  for role in member router; do
    hosts=$(kubectl get cronjob kvasir-secrets --output json | jq --raw-output '.spec.jobTemplate.spec.template.spec.containers[0].args[]' |
      sed -n "s/^--$role-hosts=//p")
    "$distribution/kvasir" certificates issue $role --dir generated --role $role --host "$hosts" --days 30 >/dev/null
    kubectl patch secret kvasir-generated-$role >/dev/null \
      --patch "data: {tls.crt: $(base64 --wrap 0 generated/$role.crt), tls.key: $(base64 --wrap 0 generated/$role.key)}"
  done
  kubectl create job renewal --from=cronjob/kvasir-secrets >/dev/null
  await_jobs
  for role in member router; do
    secret $role tls.crt | openssl x509 -noout -checkend $((360 * 86400)) >/dev/null
  done
  await 180 serves kvasir-control-plane-0 7502 member
  await 180 serves kvasir-node-0 7602 member
  await 180 serves "$(any_router)" 8000 router
  kubectl delete job renewal >/dev/null
}

# render CHART TAG [OPTION…]
render() {
  helm template kvasir "$1" --skip-tests --kube-version 1.34.0 --values "$resources/one-machine.yaml" --set "image.tag=$2" "${@:3}"
}

apply() {
  render "$@" | kubectl apply --filename - >apply.log
}

delete_applied() {
  render "$@" | kubectl delete --cascade=foreground --ignore-not-found --filename - >/dev/null
}

part_defaults() {
  local lasting=(ca-key ca local-key admin) before pods router
  # The volume stands in for a bucket.
  local values=("${small[@]}" --set 'archives[0].name=shared,archives[0].claim=shared')

  step "Installing with generated secrets"
  add_disks 2
  create_archive shared >/dev/null
  install "$chart" current "${values[@]}"
  follow_notes
  before=$(secret_versions "${lasting[@]}")
  kvasir table create Orders -p id

  step "Calling every port with and without credentials"
  check_ports
  kubectl auth can-i get secret/kvasir-generated-admin --as system:serviceaccount:$namespace:kvasir-admin >/dev/null
  rejected 'no' kubectl auth can-i get secret/kvasir-generated-ca-key --as system:serviceaccount:$namespace:kvasir-admin

  step "Adding a user, a setting and backups"
  kvasir user add shop --allow read-write --table Orders >shop.env
  kvasir setting set audit=writes
  router=$(any_router)
  kubectl exec "$router" -- kvasir backup setup /mnt/archives/shared/defaults
  kubectl exec "$router" -- cat kvasir-recovery.txt | grep -q /mnt/archives/shared/defaults
  kvasir backup create Orders --name first

  step "Upgrading to another host name, and rolling back"
  helm upgrade kvasir "$chart" --reuse-values --set 'tls.routerHosts={db.example.net}' >/dev/null
  await_jobs
  expect "The routers' names" "$(secret router tls.crt | openssl x509 -noout -ext subjectAltName)" '*db.example.net*'
  helm rollback kvasir 1 >/dev/null
  await_jobs

  step "Renewing the certificates"
  check_renewal
  check_signed
  await_healthy
  expect "The list of secrets" "$(secret_versions "${lasting[@]}")" "$before"

  step "Applying the output of helm template to the old volumes, twice"
  before=$(secret_versions "${lasting[@]}" member router)
  uninstall
  apply "$chart" current "${values[@]}"
  await_healthy
  pods=$(server_pods)
  apply "$chart" current "${values[@]}"
  await_jobs
  await_healthy
  expect "The list of pods" "$(server_pods)" "$pods"
  check_signed
  expect "The list of secrets" "$(secret_versions "${lasting[@]}" member router)" "$before"

  step "Installing on the old volumes without the old secrets"
  delete_applied "$chart" current "${values[@]}"
  kubectl delete secrets --selector kvasir.io/generated-for=kvasir >/dev/null
  install "$chart" current "${values[@]}"
  follow_notes
  check_signed
  expect "The list of users" "$(kvasir user list)" '*admin*shop*'
  uninstall
}

server_pods() {
  kubectl get pods --selector "$servers" --output 'jsonpath={.items[*].metadata.uid}'
}

# Changes if a server's pod has been replaced, or is about to be.
deployed() {
  kubectl get statefulsets,deployments --output 'jsonpath={.items[*].metadata.generation} '
  server_pods
}

part_open() {
  local before values upgraded=(--set 'insecure=true,controlPlane.settings.hold-level=true')

  step "Installing $released without TLS and users"
  add_disks 2
  install $released_chart $released "${small[@]}"
  kvasir table create Orders -p id
  before=$(deployed)

  step "Upgrading it without insecure=true"
  for values in --reuse-values --reset-then-reuse-values; do
    rejected '*insecure=true*' helm upgrade kvasir "$chart" $values --set image.tag=current
  done
  rejected '*see-values-insecure*' apply "$chart" current "${small[@]}"
  expect "The tables" "$(kvasir table list)" '*Orders*'
  expect "The list of workloads and pods" "$(deployed)" "$before"
  # Helm does not take over what kubectl has created.
  kubectl delete jobs,cronjobs,rolebindings,roles,serviceaccounts --cascade=foreground --selector app.kubernetes.io/instance=kvasir >/dev/null
  kubectl delete secrets --selector kvasir.io/generated-for=kvasir >/dev/null

  step "Upgrading it with insecure=true"
  render "$chart" current "${small[@]}" "${upgraded[@]}" | kubectl apply --dry-run=server --filename - >apply.log 2>&1
  helm upgrade kvasir "$chart" --reuse-values --set image.tag=current "${upgraded[@]}" >/dev/null
  await_healthy
  expect "The image" "$(pod kvasir-node-0 '.spec.containers[0].image')" '*:current'
  await 300 kvasir cluster finalize-upgrade

  for values in tls.mode={accept,prefer,require} clusterConfig=true,insecure=false; do
    step "Securing it with $values"
    helm upgrade kvasir "$chart" --reuse-values --set "$values" >notes.log
    await_healthy
  done
  follow_notes
  check_ports
  uninstall
}

part_secured() {
  step "Installing $released with its own certificates and users"
  add_disks 2
  install $released_chart $released "${small[@]}" "${own_secrets[@]}"
  old_level=$(status .level)
  kvasir table create Orders -p id

  step "Upgrading it with its previous values"
  upgrade
  await 300 kvasir cluster finalize-upgrade
  expect "The tables" "$(kvasir table list)" '*Orders*'
  rejected '*set KVASIR_ACCESS_KEY_ID*' grpc_as '' ''
  cp pki/ca.crt ca.crt
  # shellcheck source=/dev/null
  . ./admin.env
  check_signed
  expect "The response to an unsigned request" "$(list_tables)" '*MissingAuthenticationToken*'
  expect "The list of generated secrets" "$(kubectl get secrets --selector kvasir.io/generated-for --output name)" ''
  uninstall
}
