#!/bin/bash
# Like the release's script, this runs a class with G1 and with every jar of libs, and creates a folder for logs beside them.
set -eu
base=$(dirname "$0")/..
mkdir -p "${LOG_DIR:-$base/logs}"
jars=$(printf '%s:' "$base"/libs/*)
# shellcheck disable=SC2086 # The options are lists of words.
exec java ${KAFKA_HEAP_OPTS:--Xmx256M} ${KAFKA_JVM_PERFORMANCE_OPTS:--XX:+UseG1GC} -cp "${jars%:}" "$@"
