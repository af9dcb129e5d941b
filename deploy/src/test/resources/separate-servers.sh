#!/usr/bin/env bash
# Follows docs/SEPARATE-SERVERS.md on machines that are network namespaces.
#
#   unshare --mount --net --pid --fork --kill-child --mount-proc separate-servers.sh FOLDER
#
# FOLDER contains the page's commands (prepare.sh, each.sh, session.sh, failover.sh) and `kvasir`, and receives the machines' files.
# Nothing outside it is modified, and all processes end with this script.
set -euo pipefail

folder=$1

# shellcheck source=network.sh
. "$(dirname "$0")/network.sh"
for number in 10 11 12 13 20; do add_host "$number"; done

# Emulates systemd for the package's units.
mkdir -p "$folder/bin"
cat >"$folder/bin/systemctl" <<'END'
#!/usr/bin/env bash
set -euo pipefail
[ "$1 $2" = "enable --now" ]
for unit in "${@:3}"; do
  server=${unit#kvasir-}
  kvasir "$server" --config "$MACHINE/etc/$server.yaml" >"$MACHINE/$server.log" 2>&1 </dev/null &
  echo $! >>"$MACHINE/pids"
done
END
# The machines are directories, and have no user `kvasir`.
cat >"$folder/bin/scp" <<'END'
#!/usr/bin/env bash
[[ ${!#} =~ ^root@10\.0\.0\.([0-9]+): ]] && install -D -m 600 -t "$MACHINE/../m${BASH_REMATCH[1]}/etc" "${@:1:$#-1}"
END
cat >"$folder/bin/chown" <<'END'
#!/usr/bin/env bash
ls "${@:2}" >/dev/null
END
chmod +x "$folder"/bin/*
ln -s "$folder/kvasir" "$folder/bin/kvasir"

# Runs a block's commands on a machine, with that machine's directories and the variables that its last block exported.
on() {
  local machine=$folder/m$1
  mkdir -p "$machine/etc" "$machine/data"
  sed "s,/etc/kvasir,$machine/etc,g; s,/var/lib/kvasir,$machine/data,g" "$folder/$2.sh" >"$machine/$2.sh"
  echo "== $2: machine $1"
  MACHINE=$machine PATH=$folder/bin:$PATH ip netns exec "h$1" env -C "$machine" bash -euo pipefail -c \
    "[ ! -f exported ] || . ./exported; . ./$2.sh; export -p | sed -n '/^declare -x KVASIR_/p' >exported"
}

# Whether a machine reaches a port: the one in the third argument, or else a client's.
reaches() { ip netns exec "h${3:-20}" timeout 10 bash -c ": </dev/tcp/10.0.0.$1/$2" 2>/dev/null; }

on 20 prepare
for number in 11 12 13; do on "$number" each; done
on 20 session

! grep INSECURE "$folder"/m*/*.log || exit 1
echo '! KVASIR_ACCESS_KEY_ID= KVASIR_SECRET_ACCESS_KEY= kvasir table list' >"$folder/anonymous.sh"
on 20 anonymous

reaches 12 8000 || { echo "clients do not reach the DynamoDB endpoint"; exit 1; }
reaches 12 7480 10 || { echo "the load balancer does not reach the health check"; exit 1; }
for port in 7480 7500 7501 7502 7600 7601 7602; do
  ! reaches 12 "$port" || { echo "clients reach port $port"; exit 1; }
done

ip -n h11 link set eth0 down
xargs kill -9 <"$folder/m11/pids"
on 20 failover
