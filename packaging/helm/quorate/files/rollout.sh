#!/bin/sh
# Replaces the outdated pods of the StatefulSet $NAME by evicting them. The API server refuses an eviction that would
# violate the disruption budget, so a ready pod is never stopped while another pod is not ready.
set -eu

# call PATH [CURL_OPTION...]
call() {
  url=$API/$1
  shift
  printf 'Authorization: Bearer %s' "$(cat "$ACCOUNT/token")" |
    curl --silent --show-error --fail --max-time 10 --cacert "$ACCOUNT/ca.crt" --header @- "$@" "$url"
}

# field NAME JSON prints the first number or simple string with that name.
field() {
  printf '%s' "$2" | grep -o "\"$1\": *\"\\?[a-z0-9.-]*" | sed -n '1s/.*[:" ]//p'
}

evict() {
  call "api/v1/namespaces/$NAMESPACE/pods/$1/eviction" --output /dev/null --header 'Content-Type: application/json' \
    --data "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}"
}

# Evicts at most one pod. Succeeds once all pods are current and available.
step() {
  set=$(call "apis/apps/v1/namespaces/$NAMESPACE/statefulsets/$NAME") || return 1
  [ "$(field observedGeneration "$set")" = "$(field generation "$set")" ] || return 1
  available=$(field availableReplicas "$set")
  ready=$(field readyReplicas "$set")
  # A pod that has just become ready must stay so for minReadySeconds.
  [ "${available:-0}" = "${ready:-0}" ] || return 1
  current=0
  for pod in $PODS; do
    json=$(call "api/v1/namespaces/$NAMESPACE/pods/$pod") || return 1
    if [ "$(field controller-revision-hash "$json")" = "$(field updateRevision "$set")" ]; then
      current=$((current + 1))
    elif [ -n "$(field deletionTimestamp "$json")" ]; then
      return 1
    elif evict "$pod"; then
      echo "Replacing $pod"
      return 1
    else
      echo "Not replacing $pod yet: the eviction was refused. Status 429 means that another pod is not ready."
    fi
  done
  [ "$current" = "$REPLICAS" ] && [ "${available:-0}" = "$REPLICAS" ]
}

until step; do
  sleep 2
done
echo "All pods are up to date."
