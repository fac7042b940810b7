#!/usr/bin/env bash
# Builds the image of one store. Usage: build.sh hashicorp|pysyncobj|seaweedfs
set -euo pipefail
name=${1:?name a store: hashicorp, pysyncobj or seaweedfs}
here=$(cd "$(dirname "$0")" && pwd)
example=$here/../../docs/examples/raft
context=$(mktemp -d)
trap 'rm -rf "$context"' EXIT
cd "$context"
export CGO_ENABLED=0 GOOS=linux

case $name in
  hashicorp)
    cp "$example"/{*.go,go.mod,go.sum,Dockerfile} .
    cp "$here"/hashicorp/* .
    go build -o server .
    ;;
  *)
    echo "there is no store '$name'; name hashicorp, pysyncobj or seaweedfs" >&2
    exit 2
    ;;
esac
docker build --quiet --tag "localhost/raft-store-$name:1" .
