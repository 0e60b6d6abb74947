#!/bin/sh
# Prints the image that the others are built on: the one that the Dockerfile names by its digest. On a
# machine that cannot pull it, makes a like one by debootstrap, from packages that Debian has signed.
# Installs debootstrap on this machine if it is missing, unless --no-install is given.
set -eu

here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
pinned=$(sed -n 's/^ARG BASE=//p' "$here/Dockerfile")
image=holdfast/base

for present in "$pinned" "$image"; do
  docker image inspect "$present" >/dev/null 2>&1 && echo "$present" && exit 0
done
limited=
! command -v timeout >/dev/null || limited='timeout 60' # macOS has none
why=$($limited docker pull -q "$pinned" 2>&1) && echo "$pinned" && exit 0

echo "base-image: $pinned could not be pulled: ${why:-no answer in 60 s}" >&2
if [ "$(id -u)" -eq 0 ] && [ "${1:-}" != --no-install ] && ! command -v debootstrap >/dev/null && command -v apt-get >/dev/null; then
  echo "base-image: installing the package debootstrap" >&2
  apt-get update -qq >&2
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends debootstrap >&2
fi
if [ "$(id -u)" -ne 0 ] || ! command -v debootstrap >/dev/null; then
  echo "base-image: to make a replacement instead, run as root: apt-get install debootstrap && '$here/base-image.sh'" >&2
  exit 1
fi
echo "base-image: making the replacement $image, which is used until you run: docker rmi $image" >&2

root=$(mktemp -d)
trap 'rm -rf "$root" "$root.log"' EXIT
trap 'exit 130' INT TERM

debootstrap --variant=minbase bookworm "$root" >"$root.log" 2>&1 || {
  echo "base-image: debootstrap failed; the end of its output:" >&2
  tail -20 "$root.log" >&2
  exit 1
}

# A bookworm machine knows where its security updates come from; the image takes them from there too.
sources=/etc/apt/sources.list.d/debian.sources
if grep -qs bookworm-security "$sources"; then
  cp "$sources" "$root$sources"
  : >"$root/etc/apt/sources.list"
fi

# Slim as the public image is: no package cache, lists, translations or manual pages. The folders stay,
# because the installation scripts of some packages expect them.
rm -rf "$root"/var/cache/apt/archives/*.deb "$root"/var/cache/apt/*.bin "$root"/var/lib/apt/lists/*
rm -rf "$root"/usr/share/locale/* "$root"/usr/share/info/*
find "$root/usr/share/doc" "$root/usr/share/man" -type f ! -name copyright -delete
printf '%s\n' 'path-exclude /usr/share/doc/*' 'path-include /usr/share/doc/*/copyright' \
  'path-exclude /usr/share/man/*' 'path-exclude /usr/share/locale/*' force-unsafe-io \
  >"$root/etc/dpkg/dpkg.cfg.d/slim"
printf '%s\n' 'DPkg::Post-Invoke { "rm -f /var/cache/apt/archives/*.deb /var/cache/apt/*.bin || true"; };' \
  >"$root/etc/apt/apt.conf.d/slim"

tar -C "$root" --numeric-owner --exclude='./dev/*' -c . |
  docker import -c 'CMD ["bash"]' - "$image" >/dev/null
echo "$image"
