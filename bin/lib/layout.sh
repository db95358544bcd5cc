# shellcheck shell=bash disable=SC2034,SC2154 # the launchers set home and read the variables below
# Locates the jars in a source checkout or an installed package. Starts no process, to keep the client fast.
#
#   jars        Quorate's own jars
#   libraries   third-party jars
#   build_id    a checksum of an installed package's jars; empty in a checkout
#   cache       a per-user directory for CDS archives, which may be missing or read-only

if [ -f "$home/lib/build-id" ]; then
  jars=$home/lib libraries=$home/lib/third-party
  # Packaged files have a fixed modification time, so only the checksum tells a CDS archive of another build apart.
  read -r build_id <"$home/lib/build-id"
else
  jars=$home/target libraries=$home/target/lib build_id=''
fi
cache=${QUORATE_CACHE:-${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/quorate}
