# Sourced by .ci/run and .ci/soak in the root of the repository: installs what the tests need and sets up Maven for a full run.

install() {
  if [ "$(id -u)" -eq 0 ] && command -v apt-get >/dev/null; then
    apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$@"
  else
    echo "Missing: $*. Install it, or run this as root on Debian." >&2
    return 1
  fi
}

missing=()
command -v git >/dev/null || missing+=(git)
command -v curl >/dev/null || command -v wget >/dev/null || missing+=(curl)
command -v unzip >/dev/null || missing+=(unzip)
[ "${#missing[@]}" -eq 0 ] || install "${missing[@]}" || exit 1
if ! (. .mvn/find-jdk.sh) 2>/dev/null; then
  install temurin-25-jdk || install openjdk-25-jdk-headless
fi
# Sets JAVA_HOME, or prints what to install and exits.
. .mvn/find-jdk.sh

# Tests skip themselves without these programs, and .ci/report rejects such skips.
missing=()
command -v xz >/dev/null || missing+=(xz-utils)
command -v node >/dev/null || missing+=(nodejs)
command -v npm >/dev/null || missing+=(npm)
command -v prometheus >/dev/null && command -v promtool >/dev/null || missing+=(prometheus)
command -v aws >/dev/null || missing+=(awscli)
if ! command -v protoc >/dev/null || ! /usr/bin/python3 -c 'import grpc, google.protobuf' 2>/dev/null; then
  missing+=(python3-grpcio python3-protobuf protobuf-compiler)
fi
command -v chromium >/dev/null || command -v chromium-browser >/dev/null || command -v google-chrome >/dev/null || missing+=(chromium)
ls /usr/lib/*/faketime/libfaketime.so.1 >/dev/null 2>&1 || missing+=(libfaketime)
[ "${#missing[@]}" -eq 0 ] || install "${missing[@]}" || echo "The tests that need these programs will be skipped." >&2

# Installs conda-forge packages into a directory of the user's cache, and adds it to the PATH: from_conda DIRECTORY NAME=VERSION...
from_conda() {
  local directory=${XDG_CACHE_HOME:-$HOME/.cache}/kvasir/$1 package
  shift
  for package; do
    compgen -G "$directory/conda-meta/${package/=/-}-*.json" >/dev/null || rm -f "$directory/.installed"
  done
  if [ ! -e "$directory/.installed" ] && command -v micromamba >/dev/null; then
    rm -rf "$directory"
    micromamba create -y -q -p "$directory" -c conda-forge "$@" && touch "$directory/.installed"
  fi
  if [ -e "$directory/.installed" ]; then
    # Pinned programs precede the machine's. A package's own Python does not, because it lacks the modules that tests import.
    if [ -e "$directory/bin/python3" ]; then
      export PATH="$PATH:$directory/bin"
    else
      export PATH="$directory/bin:$PATH"
    fi
  else
    echo "micromamba could not install $*. Their tests will be skipped, unless the PATH has these programs." >&2
  fi
}
from_conda seaweedfs seaweedfs=4.18
from_conda kubernetes kubernetes-server=1.34.3 kubernetes-client=1.34.3 kubernetes-helm=3.19.0 etcd=3.4.16

# The OpenID Connect provider of SingleSignOnBrowserIT.
provider=${XDG_CACHE_HOME:-$HOME/.cache}/kvasir/oidc-provider
if mkdir -p "$provider" && cp cli/src/test/resources/io/kvasir/cli/console/provider/package*.json "$provider" &&
  (cd "$provider" && npm ci --prefer-offline --ignore-scripts --no-audit --no-fund --loglevel=error); then
  export KVASIR_TEST_OIDC_MODULES=$provider/node_modules
else
  echo "npm could not install oidc-provider. Its test will be skipped." >&2
fi

# Network and disk faults need root.
if [ "$(id -u)" -eq 0 ]; then
  missing=()
  command -v ip >/dev/null || missing+=(iproute2)
  command -v iptables >/dev/null || missing+=(iptables)
  command -v nsenter >/dev/null || missing+=(util-linux)
  command -v mount >/dev/null || missing+=(mount)
  command -v mkfs.ext4 >/dev/null || missing+=(e2fsprogs)
  [ "${#missing[@]}" -eq 0 ] || install "${missing[@]}" || echo "Some faults are left out." >&2
fi

# .ci/report must see only this run.
find . -path '*/target/*-reports/*' -type f -delete
# A failed test does not stop Maven, so one run finds every failure; .ci/report then fails the run.
export MAVEN_ARGS="${MAVEN_ARGS:-} --fail-at-end --batch-mode --no-transfer-progress -Dmaven.test.failure.ignore=true"

status=0
stages=()

# Runs a command, and records its exit status and duration.
stage() {
  local started=$SECONDS result=0
  echo "Running: $*"
  "$@" || result=$?
  stages+=("$((SECONDS - started)) s, exit status $result: $*")
  [ "$result" -eq 0 ] || status=1
  return "$result"
}

# Prints the stages and the test report, and exits with 0 only if all passed.
finish() {
  printf '%s\n' "${stages[@]}"
  .ci/report || status=1
  exit "$status"
}
