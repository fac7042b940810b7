#!/bin/sh
# Makes the two class archives as the vendor's jsa_launch does: it formats a storage, runs a server and stops it.
set -eu
export LOG_DIR=/tmp/logs
config=/etc/kafka/docker/server.properties
KAFKA_JVM_PERFORMANCE_OPTS=-XX:ArchiveClassesAtExit=/opt/kafka/storage.jsa \
  /opt/kafka/bin/kafka-run-class.sh kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAAAQ -c $config >/tmp/log 2>&1 ||
  { tail /tmp/log; exit 1; }
KAFKA_JVM_PERFORMANCE_OPTS=-XX:ArchiveClassesAtExit=/opt/kafka/kafka.jsa \
  /opt/kafka/bin/kafka-run-class.sh kafka.Kafka $config >/tmp/log 2>&1 &
server=$!
timeout 240 sh -c "until busybox nc 127.0.0.1 9092 </dev/null 2>/dev/null; do kill -0 $server || exit; sleep 1; done" ||
  { tail /tmp/log; exit 1; }
kill $server
wait $server || test -s /opt/kafka/kafka.jsa
