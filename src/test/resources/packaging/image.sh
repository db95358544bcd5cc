#!/usr/bin/env bash
# Builds and runs the container image without a container engine or a registry. Needs root.
#
#   image.sh build FOLDER TARBALL           writes the image's files to FOLDER/root, and its metadata to FOLDER/image.json
#   image.sh run FOLDER USER COMMAND...     runs a command in a chroot there, with the mounts of docs/kubernetes.md:
#                                           FOLDER/config is /etc/quorate, and FOLDER/data is /var/lib/quorate
set -euo pipefail
# The mounts and the processes end with the namespaces.
[[ $1 == --unshared ]] || exec unshare --mount --pid --kill-child --mount-proc bash "$0" --unshared "$@"
action=$2 folder=$3 root=$3/root
shift 3

buildah() { command buildah --root "$folder/storage" --runroot "$folder/state" "$@"; }

build() {
  local mirror container
  # shellcheck disable=SC2016 # APT expands the format.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | sed -n 1p)
  debootstrap --variant=minbase trixie "$folder/base" "$mirror"
  container=$(buildah from scratch)
  buildah add "$container" "$folder/base" /
  buildah commit --rm "$container" base

  mkdir "$folder/context"
  tar -xzf "$1" -C "$folder/context" --strip-components=1
  buildah build --isolation chroot --pull-never --build-arg BASE=localhost/base --tag quorate "$folder/context"

  buildah inspect --type image quorate >"$folder/image.json"
  container=$(buildah from --pull-never quorate)
  cp -a "$(buildah mount "$container")" "$root"
  # An engine fills a new volume from the image.
  cp -a "$root/var/lib/quorate" "$folder/data"
}

run() {
  mount --bind -o ro "$root" "$root"
  mount -t proc proc "$root/proc"
  mount --rbind /dev "$root/dev"
  mount -t tmpfs tmpfs "$root/tmp"
  mount --bind -o ro "$folder/config" "$root/etc/quorate"
  mount --bind "$folder/data" "$root/var/lib/quorate"
  exec chroot --userspec="$1" "$root" "${@:2}"
}

case $action in
  build) build "$@" ;;
  run) run "$@" ;;
esac
