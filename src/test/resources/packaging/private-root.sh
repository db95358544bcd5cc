#!/usr/bin/env bash
# Usage: private-root.sh EMPTY_DIRECTORY HIDDEN...
# Mounts a copy-on-write view of this machine at EMPTY_DIRECTORY/root in a new mount namespace, prints "ready", and keeps
# the namespace until standard input closes. Writes go to memory.
set -euo pipefail
[[ $1 == --unshared ]] || exec unshare --mount --propagation private bash "$0" --unshared "$@"
base=$2 root=$2/root
shift 2

mount -t tmpfs -o mode=755 tmpfs "$base"
mkdir -m 755 "$base"/{upper,work,root}
mount -t overlay -o "lowerdir=/,upperdir=$base/upper,workdir=$base/work" overlay "$root"
mount --rbind /dev "$root/dev"
mount --rbind /proc "$root/proc"
# An empty /run keeps maintainer scripts away from the machine's systemd.
for directory in /run /tmp "$@"; do
  [[ ! -d $root$directory || -L $root$directory ]] || mount -t tmpfs tmpfs "$root$directory"
done
chroot "$root" sh -c 'rm -f /usr/bin/mvn /usr/bin/javac /usr/lib/jvm/*/bin/javac /etc/hosts'
printf '127.0.0.1 localhost %s\n' "$HOSTNAME" >"$root/etc/hosts"
# The machine's JDK need not come from a package, but Quorate's package depends on one.
if [[ -d $root/var/lib/dpkg/info ]]; then
  printf '%s\n' '' 'Package: java-stub' 'Status: install ok installed' 'Version: 1' 'Architecture: all' 'Maintainer: none' \
    'Description: stub' 'Provides: java-runtime-headless (= 25)' >>"$root/var/lib/dpkg/status"
  : >"$root/var/lib/dpkg/info/java-stub.list"
fi
echo ready
exec cat
