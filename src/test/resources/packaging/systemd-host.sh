#!/usr/bin/env bash
# Usage: systemd-host.sh ROOT HOSTNAME NSPAWN_OPTION...
# Boots systemd in a root of private-root.sh, and in this process's network. Prints the process ID of systemd, and kills
# the container when standard input closes.
set -euo pipefail
root=$1 name=$2
shift 2
mountpoint -q "$root"

# systemd-nspawn mounts its own.
umount --recursive "$root"/{dev,proc,run,tmp}
# Its state then ends with this mount namespace.
mount -t tmpfs tmpfs /run
# None of the machine's own services, keys or shell profiles belong on the host.
chroot "$root" bash -ec '
  rm -rf /etc/systemd/system/*.wants /etc/machine-id /etc/hostname /usr/sbin/policy-rc.d /var/log/journal
  rm -rf /etc/ssh/ssh_host_* /root/.ssh /root/.bashrc /root/.profile /root/.my.cnf
  : >/etc/machine-id'

# Without a control group of its own, each systemd would manage the services of all the others.
groups=()
for hierarchy in /sys/fs/cgroup/{systemd,unified}; do
  [[ ! -e $hierarchy/cgroup.procs ]] || groups+=("$hierarchy/quorate-$$")
done
((${#groups[@]} > 0)) || groups=("/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)/quorate-$$")
mkdir "${groups[@]}"
trap 'find "${groups[@]}" -depth -type d -delete' EXIT

(
  for group in "${groups[@]}"; do echo "$BASHPID" >"$group/cgroup.procs"; done
  exec systemd-nspawn --quiet --boot --directory "$root" --machine "quorate-$$" --hostname "$name" --register=no \
    --keep-unit --console=passive --link-journal=no --resolv-conf=off --timezone=off "$@" \
    systemd.unit=basic.target systemd.show_status=false >&2
) &
nspawn=$!
until init=$(pgrep --parent "$nspawn" --exact systemd) && [[ -S /proc/$init/root/run/systemd/private ]]; do
  kill -0 "$nspawn"
  sleep 0.05
done
echo "$init"
cat >/dev/null
kill -KILL "$init"
wait "$nspawn" || true
