#!/usr/bin/env bash
# Runs a scenario of `kvasir start` on machines that are network namespaces.
#
#   unshare --mount --net --pid --fork --kill-child --mount-proc machines.sh FOLDER KVASIR SCENARIO [ARGUMENT]
#
# FOLDER receives the machines' files. Nothing outside it is modified, and all processes end with this script.
set -euo pipefail

folder=$1 kvasir=$2 here=$(dirname "$0")
# shellcheck source=network.sh
. "$here/network.sh"
for number in 1 2 3 4 20; do add_host "$number"; done
printf '%s\n' '127.0.0.1 localhost' 10.0.0.{1,2,3}' db.example.net' >"$folder/hosts"
mount --bind "$folder/hosts" /etc/hosts
export XDG_CONFIG_HOME=$folder KVASIR_STATE=$folder/state KVASIR_REHEARSAL=off KVASIR_JAVA_OPTS=-XX:TieredStopAtLevel=1
export AWS_EC2_METADATA_DISABLED=true RESOLV_MULTI=on no_proxy='*'
trap '[ $? = 0 ] || tail -n 15 "$folder"/*.log' EXIT
pids=()
lifetime=40

step() { echo "== $SECONDS s: $*"; }
on() { KVASIR_DATA=$folder/m$1 ip netns exec "h$1" "$kvasir" "${@:2}"; }
healthy() { on "$1" cluster health --wait 240; }

await() {
  local end=$((SECONDS + 240))
  until "$@"; do
    ((SECONDS < end)) || { echo "timed out: $*"; exit 1; }
    sleep 1
  done
}

start() {
  ip -n "h$1" link set eth0 up
  rm -f "$folder/m$1/endpoint"
  KVASIR_DATA=$folder/m$1 ip netns exec "h$1" "$kvasir" start "${@:2}" >>"$folder/m$1.log" 2>&1 &
  pids[$1]=$!
}

has_started() {
  kill -0 "${pids[$1]}" || exit 1
  [ -f "$folder/m$1/endpoint" ]
}

started() { for each; do await has_started "$each"; done; }

power_off() {
  for each; do
    ip -n "h$each" link set eth0 down
    kill -9 "${pids[each]}"
    wait "${pids[each]}" 2>/dev/null || true
  done
}

# Gives the SDK its settings, from a machine.
connect() { eval "$(on "$1" machine env)"; }
sdk() { ip netns exec h20 python3 "$here/checked-load.py" "$folder" "$@"; }
has_written() { (($(wc -l <"$folder/acknowledged") >= $1)); }

start_load() {
  rm -f "$folder/stop"
  sdk load &
  load=$!
  progress
}

progress() {
  kill -0 "$load"
  await has_written $(($(wc -l <"$folder/acknowledged") + 10))
}

stop_load() {
  progress
  touch "$folder/stop"
  wait "$load"
}

found() {
  step "start one machine"
  start 1 "$@"
  healthy 1
  on 1 table create Load -p id
  on 1 machine names db.example.net
  on 1 machine token >"$folder/token"
  touch "$folder/acknowledged"
  connect 1
}

grow() {
  step "join two machines at once"
  start 2 --join "$(cat "$folder/token")"
  start 3 --join-file "$folder/token"
  started 2 3
  healthy 1
  (($(on 1 machine list | grep -c voter) == 3))
}

id_of() { on "$1" machine list | awk -v host="10.0.0.$2" '$2 == host { print $1 }'; }
has_expired() { ! openssl x509 -checkend 0 -noout -in "$1" >/dev/null; }
status() { ip netns exec h20 curl -s -o /dev/null -w '%{http_code}' --cacert "$AWS_CA_BUNDLE" "$@"; }

lifecycle() {
  found --certificate-lifetime=${lifetime}s
  [[ $(healthy 1) = *'one copy'* ]]
  [ "$(status https://10.0.0.1:7480/readyz) $(status https://10.0.0.1:7480/metrics)" = '200 401' ]
  [ "$(status -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" https://10.0.0.1:7480/metrics)" = 200 ]
  start_load
  local began=$SECONDS
  grow
  step "join a fourth"
  KVASIR_JOIN=$(cat "$folder/token") start 4
  started 4
  healthy 4

  step "lose the first, and remove it"
  power_off 1
  progress
  # A read finds the control plane's new leader. A change that is sent to the dead one has an unknown outcome.
  on 2 machine list >/dev/null
  on 2 machine remove machine-1
  healthy 2
  (($(on 2 machine list | grep -c voter) == 3))
  stop_load

  step "rotate a key"
  on 3 user rotate admin --replace >/dev/null
  [[ $(sdk check 2>&1) = *UnrecognizedClient* ]]
  connect 4
  start_load
  while ((SECONDS - began < 2 * lifetime)); do progress; done
  stop_load

  step "restart everything, after the certificates have expired"
  power_off 2 3 4
  for each in 2 3 4; do await has_expired "$folder/m$each/machine.crt"; done
  for each in 2 3 4; do start "$each"; done
  started 2 3 4
  for each in 2 3 4; do await openssl x509 -checkend 0 -noout -in "$folder/m$each/machine.crt" >/dev/null; done
  healthy 3
  ip -n h1 link set eth0 up
  [[ $(on 1 start 2>&1) = *'was removed'* ]]
}

replacement() {
  found
  grow
  start_load
  step "replace a dead machine at the same address"
  power_off 3
  on 1 machine remove --now "$(id_of 1 3)"
  rm -r "$folder/m3"
  start 3 --join "$(on 1 machine token)"
  started 3
  healthy 1

  step "replace a running machine"
  [[ $(on 2 machine remove machine-1 2>&1) = *'join one first'* ]]
  start 4 --join "$(on 2 machine token)"
  started 4
  on 2 machine remove machine-1
  wait "${pids[1]}"
  healthy 2
  stop_load
}

recovery() {
  found
  start_load
  stop_load
  grow
  start 4 --join-file "$folder/token"
  started 4
  step "lose two of the voters, and recover"
  local lost survivor
  lost=$(id_of 1 3) survivor=$(id_of 1 2)
  power_off 1 2 3 4
  on 2 machine recover
  start 2
  started 2
  ip -n h4 link set eth0 up
  [[ $(on 4 start 2>&1) = *"--follow $survivor"* ]]
  on 4 machine recover --follow "$survivor"
  start 4
  started 4
  on 2 cluster recover --map "$folder"/m2/control-plane-*.old --apply --force
  await on 2 partition recover --all --accept-data-loss
  await on 2 machine remove machine-1
  on 2 machine remove "$lost"
  rm -r "$folder/m3"
  start 3 --join "$(on 2 machine token)"
  started 3
  healthy 2
}

is_ready() { [ "$(status "https://10.0.0.$1:7480/readyz")" = "$2" ]; }

take-over() {
  found
  grow
  start_load
  local survivor members command
  survivor=$(id_of 1 2)
  step "lose one machine, which needs no take-over"
  power_off 3
  [[ $(on 2 machine take-over --apply 2>&1 | tee "$folder/rejected.log") = *'nothing to take over'* ]]
  # From here on, each acknowledged write has reached the survivor.
  progress
  is_ready 2 200

  step "lose a second, and preview"
  power_off 1
  touch "$folder/stop"
  await is_ready 2 503
  members=$(cksum <"$folder/m2/members")
  on 2 machine take-over | tee "$folder/preview"
  grep -q "rebuilt on $survivor" "$folder/preview"
  grep -q 'tables: .*Load' "$folder/preview"
  [ "$(cksum <"$folder/m2/members")" = "$members" ]

  step "interrupt the take-over, and repeat it"
  KVASIR_DATA=$folder/m2 ip netns exec h2 "$kvasir" machine take-over --apply --accept-old-users &
  command=$!
  await test -e "$folder/m2/take-over"
  [[ $(on 2 machine take-over --apply 2>&1) = *'is running on this machine'* ]]
  await compgen -G "$folder/m2/control-plane-*.old"
  # A command that is killed after a long wait must leave a fresh file.
  touch -c -d '2 days ago' "$folder/m2/take-over"
  await test "$folder/m2/take-over" -nt "$folder/preview"
  kill -9 "$command"
  wait "$command" || true
  on 2 machine take-over --apply --accept-old-users --time-limit 240
  on 2 item put Load id=recovered --timeout 10
  await is_ready 2 200
  # The first load may have failed during the outage.
  wait "$load" || true
  start_load
  on 2 machine take-over --apply

  step "turn a lost machine away, and join two new ones"
  ip -n h1 link set eth0 up
  [[ $(on 1 start 2>&1) = *'was removed'* ]]
  rm -r "$folder/m3"
  on 2 machine token >"$folder/token"
  start 3 --join-file "$folder/token"
  start 4 --join-file "$folder/token"
  started 3 4
  healthy 2
  (($(on 2 machine list | grep -c voter) == 3))
  stop_load
}

# Replaces a host's addresses. All have both kinds, so that they can reach a machine with either.
renumber() {
  ip -n "h$1" addr flush dev eth0 scope global
  ip -n "h$1" link set eth0 up
  ip -n "h$1" addr add "10.0.0.$2/24" dev eth0
  ip -n "h$1" addr add "fd00::$2/64" dev eth0 nodad
  for host in 1 2 3 4 20; do ip -n "h$host" neigh flush all; done
}

is_listed() { [[ $(on "$1" machine list) = *" $2 "* ]]; }
is_certified() { [ "$(status "https://$1:7480/healthz")" = 200 ]; }

renumbering() {
  for each in 1 2 3 4 20; do renumber "$each" "$each"; done
  found
  step "join two machines, one by IPv6"
  start 2 --join-file "$folder/token"
  start 3 --join-file "$folder/token" --host fd00::3
  started 2 3
  healthy 1
  # The SDK must outlast a restart of all machines.
  LOAD_ATTEMPTS=30 start_load

  step "move one machine"
  power_off 2
  renumber 2 12
  [[ $(on 2 start 2>&1) = *'the new one as --host'* ]]
  start 2 --host 10.0.0.12
  started 2
  await is_listed 1 10.0.0.12
  healthy 1
  progress

  step "move all machines; two of them swap their addresses"
  power_off 1 2 3
  renumber 1 12
  renumber 2 1
  renumber 3 13
  printf '%s\n' '127.0.0.1 localhost' 10.0.0.{1,12,13}' db.example.net' >"$folder/hosts"
  start 1 --host 10.0.0.12 --seeds=fd00::13
  start 2 --host 10.0.0.1 --seeds=fd00::13
  start 3 --host fd00::13 --seeds=fd00::13
  started 1 2 3
  healthy 3
  progress
  for each in 10.0.0.1 10.0.0.12 '[fd00::13]'; do await is_certified "$each"; done
  [[ $(on 1 cluster status) = *'[fd00::13]:7500'* ]]

  step "join a machine at an address that another has left, and move the data there"
  renumber 4 3
  on 3 machine token >"$folder/token"
  start 4 --join-file "$folder/token" --host fd00::3
  started 4
  on 3 machine remove machine-1
  wait "${pids[1]}"
  healthy 4
  stop_load
}

is_waiting() { [ "$(ip netns exec h20 curl -sk -o /dev/null -o /dev/null -w '%{http_code} ' "https://10.0.0.$1:7480"/{healthz,readyz})" = '200 503 ' ]; }
has_logged() { grep -qF "$2" "$folder/m$1.log"; }
has_three_voters() { (($(on "$1" machine list | grep -c voter) == 3)); }
start_from_file() { KVASIR_JOIN_SECRET=$(cat "$folder/token") KVASIR_MACHINES=$machines start "$1"; }

one-file() {
  ip netns exec h20 "$kvasir" machine secret >"$folder/token"
  machines=10.0.0.3,10.0.0.1,10.0.0.2
  step "wait for health before any machine runs"
  healthy 2 >"$folder/early.log" 2>&1 &
  local early=$!
  await grep -q 'nothing listens' "$folder/early.log"

  step "start three machines at once"
  local began=$SECONDS
  for each in 3 2 1; do start_from_file "$each"; done
  started 1 2 3
  wait "$early"
  await has_three_voters 1
  [[ $(healthy 1) != *'one copy'* ]]
  step "three copies after $((SECONDS - began)) s"
  on 1 table create Load -p id
  on 1 machine names db.example.net
  touch "$folder/acknowledged"
  connect 2
  start_load

  step "wipe the first, and start it from the same file"
  power_off 1
  rm -r "$folder/m1"
  start_from_file 1
  started 1
  healthy 1
  has_three_voters 1
  [ "$(id_of 2 1)" = machine-4 ]

  step "remove the third, which revokes the secret"
  power_off 3
  [[ $(on 1 machine remove --now "$(id_of 1 3)") = *'machine accept-secret'* ]]
  rm -r "$folder/m3"
  machines=10.0.0.1,10.0.0.2,late.example.net
  start_from_file 3
  await has_logged 3 'resolves to this machine'
  await is_waiting 3
  echo 10.0.0.3 late.example.net >>"$folder/hosts"
  await has_logged 3 'does not accept this one'
  await is_waiting 3

  step "accept the secret again, with a name for the third"
  local accept=(machine accept-secret --join-secret-file "$folder/token" --machines "$machines")
  [[ $(on 2 "${accept[@]}" 2>&1) = *'was revoked'* ]]
  on 2 "${accept[@]}" --reuse
  started 3
  healthy 3
  has_three_voters 3
  stop_load
}

has_ballast() { (($(stat -c %s "$folder/m1/node/ballast") == 32 << 20)); }

full-disk() {
  mkdir "$folder/m1"
  mount -t tmpfs -o size=1G disk "$folder/m1"
  found
  start_load
  stop_load
  await has_ballast
  step "restart on a full disk"
  on 1 table create Last -p id
  power_off 1
  [[ $(cat /dev/zero 2>&1 >"$folder/m1/filler") = *'No space left'* ]]
  start 1
  started 1
  sdk check

  step "free the disk"
  rm "$folder/m1/filler"
  healthy 1
  start_load
  stop_load
}

# The archive's path is part of the data, so it must be the same wherever that is unpacked.
mount_archive() {
  mkdir -p "$folder/archive"
  mount --bind "$folder/archive" /mnt
}

# What every later release must show too. Machine 4 is the other region.
shown() {
  on 1 user export | grep -v '^#'
  on 1 setting list | grep -oE '^(slow-request|backup-schedule) +[^ ]+' | tr -s ' '
  for each in 1 4; do
    on "$each" machine authority
    on "$each" export Load - | sort
  done
}

has_scheduled_backup() { on 1 backup list --json | jq -e '[.. | objects | select(.scheduled and .state == "AVAILABLE")] != []' >/dev/null; }
has_replica() { [ "$(on 4 export Load - | wc -l)" = "$(wc -l <"$folder/acknowledged")" ]; }

# Writes FOLDER/machines.tar.xz: three killed machines with users, backups on a schedule, and a table that a linked region shares.
fixture() {
  mount_archive
  found
  grow
  start 4 --dynamodb-region=eu-west-1
  started 4
  healthy 4
  on 4 region token | on 1 region link
  on 1 table replica add Load eu-west-1
  on 1 setting set slow-request=7s
  on 1 user add shop --allow read-write --table Load | grep ^AWS_ >"$folder/shop.key"
  start_load
  on 1 backup setup file:/mnt --recovery-file "$folder/recovery-file"
  await has_scheduled_backup
  stop_load
  await has_replica
  shown >"$folder/shown"
  power_off 1 2 3 4
  tar -C "$folder" --sort=name --exclude=ballast --exclude='LOG*' -cJf "$folder/machines.tar.xz" \
    m{1,2,3,4} archive acknowledged token shop.key recovery-file shown
  umount /mnt
  rm -r "$folder"/{m1,m2,m3,m4,archive}
  released "$folder/machines.tar.xz"
}

# Opens an archive of the scenario `fixture`.
released() {
  step "open $(basename "$1")"
  tar -C "$folder" -xJf "$1"
  mount_archive
  for each in 1 2 3 4; do start "$each"; done
  started 1 2 3 4
  healthy 1
  healthy 4
  shown | diff - "$folder/shown"
  on 1 backup verify --recovery-file "$folder/recovery-file"
  has_scheduled_backup

  step "write with the user's key, and read in the other region"
  connect 1
  # shellcheck disable=SC2046
  export $(cat "$folder/shop.key")
  start_load
  stop_load
  await has_replica
}

"${@:3}"
step "check all acknowledged writes"
sdk check
# Until a recovery ends, routers report the empty control plane as an error.
! grep -F -e INSECURE -e level=ERROR -e "$AWS_SECRET_ACCESS_KEY" -e "$(cat "$folder/token")" "$folder"/m*.log | grep -v 'has the map of cluster'
