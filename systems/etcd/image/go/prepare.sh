#!/bin/sh
# Builds the etcd server of one released version on the host with the ordinary go client:
#   sh prepare.sh VERSION OUTPUT_DIRECTORY     leaves there etcd, etcdctl and etcdutl, and packages.txt, the server's modules
# `go install MODULE@VERSION` is not possible: etcd's go.mod has replace directives, which it refuses. A module of our
# own that requires the server selects the very dependencies the release names, since nothing else asks for newer ones.
set -eu
version=$1
output=$(cd "$2" && pwd)
sums=$(pwd)/go.sum
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' INT TERM
cd "$work"

export GOFLAGS='-buildvcs=false -mod=mod' GOWORK=off GO111MODULE=on CGO_ENABLED=0
# The binary runs on the engine's processor, which may be of another kind or older than this machine's.
export GOOS=linux GOARCH="${ORDEAL_ARCHITECTURE:-$(go env GOHOSTARCH)}" GOAMD64=v1 GOARM64=v8.0
go mod init ordeal.invalid/etcd-image
# go refuses a module that differs from its line here, whatever GOSUMDB and GONOSUMDB say.
cp "$sums" go.sum
go get "go.etcd.io/etcd/server/v3@v$version"
# -v names each package, which shows that the build goes on.
go build -v -trimpath -ldflags '-s -w' -o etcd go.etcd.io/etcd/server/v3
# The operator's tools come afterwards, so that their requirements cannot change what the server is built from.
tools=$version
# go.sum has no checksums for the tools of 3.5.30, so that release gets those of a later patch.
[ "$version" != 3.5.30 ] || tools=3.5.35
go get "go.etcd.io/etcd/etcdctl/v3@v$tools" "go.etcd.io/etcd/etcdutl/v3@v$tools"
go build -v -trimpath -ldflags '-s -w' -o . go.etcd.io/etcd/etcdctl/v3 go.etcd.io/etcd/etcdutl/v3
if unknown=$(grep -vxFf "$sums" go.sum); then
  echo "go.sum of the recipe lacks the checksums of these modules. Compare them with a source you trust, then add the lines:"
  echo "$unknown"
  exit 1
fi
go version -m etcd | awk 'NR == 1 { print "go", substr($2, 3) } $1 == "dep" { print $2, $3 }' >"$output/packages.txt"
mv etcd etcdctl etcdutl "$output"
