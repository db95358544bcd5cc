# shellcheck shell=sh
# Usage: service.sh await-start|reload
# Run by quorate.service, so that systemctl waits for the node and fails if the node does. The node writes the files.
set -eu
cd "$QUORATE_SERVICE_DIRECTORY"

fail() {
  echo "quorate: $*" >&2
  exit 1
}

pause() {
  [ -d "/proc/${MAINPID:-none}" ] || fail "the node has exited; see journalctl -u quorate"
  sleep 0.1
}

if [ "$1" = await-start ]; then
  until [ -e started ]; do pause; done
  exit
fi

rm -f reloaded rejected
kill -HUP "$MAINPID"
pauses=0
until [ -e reloaded ]; do
  [ ! -e rejected ] || fail "$(cat rejected)"
  [ $((pauses += 1)) -le 600 ] || fail "the node has not finished the reload within a minute; see journalctl -u quorate"
  pause
done
