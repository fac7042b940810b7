#!/bin/sh
# Starts three members of etcd on loopback, removes the third, and prints how it ended (docs/findings/etcd-removed-member.md).
#   sh remove-etcd-member.sh PATH_OF_ETCD status|read|compaction|logical-compaction
set -u
etcd=$1 request=$2 pids=
work=$(mktemp -d)
trap 'kill -9 $pids 2>/dev/null; wait; rm -rf "$work"' EXIT
trap 'exit 1' INT TERM
post() { curl -sf --noproxy '*' -m 10 "http://127.0.0.1:2479$1/v3/$2" -d "$3"; }
flood() { curl -s --noproxy '*' --parallel --fail-early "http://127.0.0.1:24793/v3/$1?[1-20000]" -d "$2" >/dev/null 2>&1; }

for n in 1 2 3; do
  "$etcd" --name "n$n" --data-dir "$work/n$n" --strict-reconfig-check=false \
    --listen-client-urls "http://127.0.0.1:2479$n" --advertise-client-urls "http://127.0.0.1:2479$n" \
    --listen-peer-urls "http://127.0.0.1:2480$n" --initial-advertise-peer-urls "http://127.0.0.1:2480$n" \
    --initial-cluster n1=http://127.0.0.1:24801,n2=http://127.0.0.1:24802,n3=http://127.0.0.1:24803 \
    --compaction-batch-limit 1 --compaction-sleep-interval 1s >"$work/n$n.log" 2>&1 &
  third=$! pids="$pids $!"
done
# A compaction of these ten revisions takes ten seconds.
for _ in $(seq 10); do
  curl -sf --noproxy '*' --retry 20 --retry-all-errors --retry-delay 1 http://127.0.0.1:24793/v3/kv/put -d '{"key":"aw=="}' >/dev/null || exit 1
done
id=$(post 3 maintenance/status '{}' | sed 's/.*"member_id":"\([0-9]*\)".*/\1/')

case $request in
  compaction) post 3 kv/compaction '{"revision":10,"physical":true}' >/dev/null & ;;
  logical-compaction) post 3 kv/compaction '{"revision":10}' >/dev/null & ;;
esac
# The windows are short, so the member is kept busy.
if [ "$request" = status ]; then flood maintenance/status '{}'; else flood kv/range '{"key":"aw==","serializable":true}'; fi &
sleep 0.3
post 1 cluster/member/remove "{\"ID\":\"$id\"}" >/dev/null || exit 1
wait "$third"
echo "n3 exited with $?"
sed -n '/^panic:/,$p' "$work/n3.log" | grep -m2 -oE '^panic:.*|EtcdServer\)\.[A-Za-z]+'
