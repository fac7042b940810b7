#!/bin/sh
# Runs a suite as a plain Job, which needs no connection to your machine in the meantime.
#   sh kubernetes.sh start IMAGE FOLDER [PATCH]   starts FOLDER/suite.yaml, and sends all files that lie directly in FOLDER
#   sh kubernetes.sh collect OUT                  waits for the Job, copies its shards to the new folder OUT, and deletes the Job
set -eu
here=$(dirname "$0")
job() { kubectl get job/ordeal --output "jsonpath={$1}"; }

case ${1:-} in
start)
  manifest=$(kubectl set image --local -f "$here/kubernetes.yaml" "shard=$2" -o json)
  [ $# -lt 4 ] || manifest=$(printf %s "$manifest" | kubectl patch --local -f - --patch-file "$4" -o json)
  # This fails if an earlier Job was not collected, or if Pod Security would refuse the pods.
  printf %s "$manifest" | kubectl create -f - --dry-run=server --warnings-as-errors
  kubectl create configmap ordeal-suite --from-file "$3"
  printf %s "$manifest" | kubectl create -f -
  ;;
collect)
  [ ! -e "$2" ] || { echo "$2 exists already. Name a new folder." >&2; exit 2; }
  id=$(job .metadata.uid)
  # `kubectl wait` waits for one condition, and so would not notice that the Job has failed.
  while :; do
    conditions=$(job '.status.conditions[*].type')
    case $conditions in *Success* | *Complete* | *Fail*) break ;; esac
    kubectl get job/ordeal --no-headers
    sleep 5
  done
  kubectl delete pod/ordeal-results --ignore-not-found
  kubectl set image --local -f "$here/kubernetes-results.yaml" "results=$(job '.spec.template.spec.containers[0].image')" -o json | kubectl create -f -
  kubectl wait pod/ordeal-results --for condition=Ready --timeout 5m
  kubectl cp --retries 3 "ordeal-results:/shards/$id" "$2"
  [ -d "$2" ] || { echo 'The shards wrote nothing. To see why: kubectl logs job/ordeal' >&2; exit 3; }
  kubectl delete job/ordeal configmap/ordeal-suite pod/ordeal-results
  ;;
*)
  echo 'Usage: sh kubernetes.sh start IMAGE FOLDER [PATCH], or sh kubernetes.sh collect OUT' >&2
  exit 2
  ;;
esac
