#!/usr/bin/env bash
# Sets up backups to SeaweedFS, destroys all machines, and rebuilds the cluster from the recovery file alone.
#
#   unshare --mount --net --pid --fork --kill-child --mount-proc lost-cluster.sh FOLDER KVASIR WEED
#
# FOLDER receives the machines' files. Nothing outside it is modified, and all processes end with this script.
set -euo pipefail

folder=$1 kvasir=$2 weed=$3 here=$(realpath "$(dirname "$0")")
# shellcheck source=network.sh
. "$here/network.sh"
for number in 1 2 3 20; do add_host "$number"; done
cd "$folder"
resolve() { printf '%s\n' '127.0.0.1 localhost' "10.0.0.$1 db.example.net" >hosts; }
resolve 1
mount --bind hosts /etc/hosts
export XDG_CONFIG_HOME=$folder KVASIR_STATE=$folder/state KVASIR_REHEARSAL=off KVASIR_JAVA_OPTS=-XX:TieredStopAtLevel=1
export AWS_EC2_METADATA_DISABLED=true AWS_DEFAULT_REGION=us-east-1 no_proxy='*'
unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN
trap '[ $? = 0 ] || tail -n 15 m*.log' EXIT
location='s3://bucket/kvasir?endpoint=http://10.0.0.20:8333'
pids=()

step() { echo "== $SECONDS s: $*"; }
on() { KVASIR_DATA=$folder/m$1 ip netns exec "h$1" "$kvasir" "${@:2}"; }
with_secret() { AWS_ACCESS_KEY_ID=backups AWS_SECRET_ACCESS_KEY=$1 "${@:2}"; }

await() {
  local end=$((SECONDS + 240))
  until "$@"; do
    ((SECONDS < end)) || { echo "timed out: $*"; exit 1; }
    sleep 1
  done
}

# Expects a command to fail with a message.
rejected() {
  local said
  if said=$("${@:2}" 2>&1); then echo "not rejected: ${*:2}: $said"; exit 1; fi
  echo "$said"
  [[ $said = *"$1"* ]]
}

has_started() {
  kill -0 "${pids[$1]}" || exit 1
  [ -f "m$1/endpoint" ]
}

start() {
  KVASIR_DATA=$folder/m$1 ip netns exec "h$1" "$kvasir" start "${@:2}" >>"m$1.log" 2>&1 &
  pids[$1]=$!
  await has_started "$1"
}

# Runs Python with `db`, a client of the shared name that has the key of the user shop.
sdk() {
  # shellcheck disable=SC2046
  ip netns exec h20 env $(grep ^AWS_ shop.key) python3 -c "
import boto3, time
db = boto3.client('dynamodb', endpoint_url='https://db.example.net:8000', verify='ca.crt')
items = [{'id': {'S': f'{n:03}'}, 'n': {'N': str(n)}} for n in range(100)]
def recovery(table):
    return db.describe_continuous_backups(TableName=table)['ContinuousBackupsDescription']['PointInTimeRecoveryDescription']
def wait_until(condition):
    end = time.monotonic() + 240
    while not condition():
        assert time.monotonic() < end, 'timed out'
        time.sleep(1)
$1"
}

# Copies the objects that the prefix moved/ lacks.
copy_archive() {
  with_secret store-secret ip netns exec h20 python3 -c "
import boto3
bucket = boto3.resource('s3', endpoint_url='http://10.0.0.20:8333').Bucket('bucket')
present = {each.key for each in bucket.objects.filter(Prefix='moved/')}
for each in bucket.objects.filter(Prefix='kvasir/'):
    key = each.key.replace('kvasir/', 'moved/', 1)
    try:
        if key not in present:
            bucket.put_object(Key=key, Body=each.get()['Body'].read())
    except bucket.meta.client.exceptions.NoSuchKey:
        pass"
}

step "start the store and two machines"
mkdir s3
echo '{"identities": [{"name": "backups", "actions": ["Admin"],
  "credentials": [{"accessKey": "backups", "secretKey": "store-secret"}]}]}' >s3/s3.json
(cd s3 && exec ip netns exec h20 "$weed" -logtostderr server -dir=. -ip=10.0.0.20 -master.peers=none -master.telemetry=false \
  -master.volumeSizeLimitMB=16 -volume.max=32 -volume.minFreeSpace=0 -filer.localSocket=filer.sock \
  -s3 -s3.config=s3.json -s3.localSocket=s3.sock -s3.port.iceberg=0 >log 2>&1) &
start 1
start 2 --join "$(on 1 machine token)"
on 1 cluster health --wait 240
on 1 table create Before -p id
on 1 machine names db.example.net
on 1 setting set slow-request=7s
on 1 user add shop --allow admin >shop.key
on 1 machine authority >ca.crt
# An administrator's first write creates the bucket.
await with_secret store-secret ip netns exec h20 python3 -c "
import boto3
boto3.client('s3', endpoint_url='http://10.0.0.20:8333').put_object(Bucket='bucket', Key='other', Body=b'x')" 2>/dev/null

step "reject wrong credentials, and a store that one router cannot reach"
rejected 'cannot use the archive' with_secret wrong on 1 backup setup "$location"
ip -n h2 route add unreachable 10.0.0.20
rejected 'router machine-2' with_secret store-secret on 1 backup setup "$location"
ip -n h2 route del unreachable 10.0.0.20
[ -z "$(find . -maxdepth 1 -name 'kvasir-recovery*')" ]

step "set up backups, rotate the key without the first file, and move the archive"
with_secret store-secret on 1 backup setup "$location"
[ "$(stat -c %a kvasir-recovery.txt)" = 600 ]
sdk "
for table in 'Load', 'Scratch':
    db.create_table(TableName=table, BillingMode='PAY_PER_REQUEST', KeySchema=[{'AttributeName': 'id', 'KeyType': 'HASH'}],
                    AttributeDefinitions=[{'AttributeName': 'id', 'AttributeType': 'S'}], DeletionProtectionEnabled=True,
                    StreamSpecification={'StreamEnabled': True, 'StreamViewType': 'KEYS_ONLY'})
    db.get_waiter('table_exists').wait(TableName=table, WaiterConfig={'Delay': 1})
db.update_continuous_backups(TableName='Scratch', PointInTimeRecoverySpecification={'PointInTimeRecoveryEnabled': False})
db.update_time_to_live(TableName='Load', TimeToLiveSpecification={'Enabled': True, 'AttributeName': 'expires'})
for item in items[:50]:
    db.put_item(TableName='Load', Item=item)
wait_until(lambda: all('LatestRestorableDateTime' in recovery(table) for table in ['Before', 'Load']))"
mv kvasir-recovery.txt outdated.txt
with_secret store-secret on 2 backup setup --rotate-key
cp kvasir-recovery.txt moved.txt
copy_archive
with_secret store-secret on 2 backup setup "${location/kvasir/moved}"
copy_archive
sdk "
for item in items[50:]:
    db.put_item(TableName='Load', Item=item)
written = time.time()
wait_until(lambda: recovery('Load')['LatestRestorableDateTime'].timestamp() > written)
assert recovery('Load')['RecoveryPeriodInDays'] == 7
assert recovery('Scratch')['PointInTimeRecoveryStatus'] == 'DISABLED'"
on 2 cluster health --wait 240
on 1 setting list >settings.log

step "reject a rebuild while the old cluster runs"
start 3
rejected 'is still running' on 3 backup rebuild kvasir-recovery.txt

step "destroy all machines, and try wrong files"
kill -9 "${pids[1]}" "${pids[2]}"
wait "${pids[1]}" "${pids[2]}" 2>/dev/null || true
rm -r m1 m2
rejected 'file not found' on 3 backup rebuild missing.txt
rejected 'not a valid recovery file' on 3 backup rebuild shop.key
sed -i 's,bucket/kvasir,bucket/moved,' outdated.txt
rejected 'outdated' on 3 backup rebuild outdated.txt
rejected 'has moved its archive' on 3 backup rebuild moved.txt
sed 's/^cluster = .*/cluster = 0123456789abcdef/' kvasir-recovery.txt >other.txt
rejected 'holds no backups of cluster' on 3 backup rebuild other.txt
sed 's/store-secret/revoked/' kvasir-recovery.txt >revoked.txt
rejected '--new-credentials' on 3 backup rebuild revoked.txt
rejected 'backups are not set up' on 3 backup setup --recovery-file none.txt

step "interrupt the rebuild, and repeat it"
KVASIR_DATA=$folder/m3 ip netns exec h3 "$kvasir" backup rebuild kvasir-recovery.txt >interrupted.log 2>&1 &
await grep -q 'up to date' interrupted.log
kill -9 $!
on 3 backup rebuild kvasir-recovery.txt
[[ $(on 3 backup rebuild kvasir-recovery.txt) = *'already rebuilt'* ]]
on 3 setting list | grep 'slow-request.*7s'
on 3 machine authority >ca.crt
resolve 3
sdk "
assert sorted(db.scan(TableName='Load', ConsistentRead=True)['Items'], key=lambda item: item['id']['S']) == items
assert 'Before' in db.list_tables()['TableNames']
table = db.describe_table(TableName='Load')['Table']
assert table['DeletionProtectionEnabled'] and table['StreamSpecification']['StreamViewType'] == 'KEYS_ONLY'
assert db.describe_time_to_live(TableName='Load')['TimeToLiveDescription']['AttributeName'] == 'expires'
wait_until(lambda: 'LatestRestorableDateTime' in recovery('Load'))"
on 3 cluster health --wait 240
on 3 backup verify --recovery-file kvasir-recovery.txt
sed -n 's/^key = //p' outdated.txt kvasir-recovery.txt >secrets
echo store-secret >>secrets
if grep -F -f secrets ./*.log; then exit 1; fi
echo "the cluster is rebuilt"
