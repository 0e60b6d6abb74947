#!/bin/sh
# Builds the images that are missing or older than what they are made of:
#   holdfast/peer     one peer, for users
#   holdfast/attacked the same, under the name that the chaos harness uses
#   holdfast/nemesis  the tools of the chaos harness
# Usage: docker/build-images.sh [peer|chaos|nemesis]   (default: all; chaos: the last two)
# Runs in a checkout, and in an installation from the archive or the Debian package.
set -eu

root=$(CDPATH= cd -P -- "$(dirname -- "$0")/.." && pwd)
which=${1:-all}
case $which in
  all | peer | chaos | nemesis) ;;
  *) echo "build-images: '$which' is unknown; expected peer, chaos or nemesis" >&2; exit 2 ;;
esac

digest() { # files and folders
  sha256=sha256sum
  command -v sha256sum >/dev/null || sha256='shasum -a 256'
  # shellcheck disable=SC2086
  find "$@" -type f -exec $sha256 {} + | LC_ALL=C sort | $sha256 | cut -c1-32
}

# The label tells what an image was made of; only then is it known to be current.
ensure() { # image, digest, options of docker build
  image=$1
  made_of=$2
  shift 2
  have=$(docker image inspect -f '{{index .Config.Labels "io.holdfast.made-of"}}' "$image" 2>/dev/null || true)
  [ "$have" = "$made_of" ] && return 0
  started=$(date +%s)
  # The classic builder is what every engine has; it also takes a base image that no registry knows.
  DOCKER_BUILDKIT=${DOCKER_BUILDKIT:-0} docker build --force-rm --build-arg "BASE=$base" --label "io.holdfast.made-of=$made_of" -t "$image" "$@" \
    >"$log" 2>&1 || {
    echo "build-images: $image could not be built:" >&2
    tail -30 "$log" >&2
    exit 1
  }
  echo "build-images: $image built in $(($(date +%s) - started)) s" >&2
}

work=$(mktemp -d)
log=$work/log
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

cd "$root"
if [ -f jars ]; then
  # An installation: its files are laid out as the Dockerfile finds them in a checkout.
  service=$work/context/lock-service
  mkdir -p "$service/cli/target/lib" "$service/dist/bin"
  while read -r _ _ jar; do cp "$jar" "$service/cli/target/$jar"; done <jars
  cp -R docker/runtime licenses "$service/dist/"
  cp bin/holdfast "$service/dist/bin/"
  cp -R docker LICENSE "$work/context/"
  chmod -R go=u-w "$work/context"
  cd "$work/context"
fi
jar=lock-service/cli/target/holdfast-cli.jar
base=$("$root/docker/base-image.sh")
case $which in
  all | chaos | nemesis) ensure holdfast/nemesis "$(digest docker/nemesis)" docker/nemesis ;;
esac
[ "$which" != nemesis ] || exit 0

[ -f "$jar" ] || {
  echo "build-images: $jar is missing; run 'mvn package' or './holdfast --version' first" >&2
  exit 1
}
peer=$(digest lock-service/cli/target/holdfast-cli.jar lock-service/cli/target/lib docker/Dockerfile docker/healthcheck \
  lock-service/dist/runtime lock-service/dist/bin/holdfast lock-service/dist/licenses)
case $which in
  all | peer) ensure holdfast/peer "$peer" -f docker/Dockerfile . ;;
esac
case $which in
  all | chaos) ensure holdfast/attacked "$peer" -f docker/Dockerfile . ;;
esac
