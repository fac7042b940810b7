#!/bin/sh
# Gets conda-forge's package of one RabbitMQ release:
#   sh prepare.sh VERSION OUTPUT_DIRECTORY     leaves OUTPUT_DIRECTORY/rabbitmq
# A line of conda.txt has the version, the build and its SHA-256. The package has only scripts and Erlang's bytecode, so the
# one for x86-64 serves every processor.
set -eu
umask 022
version=$1
output=$(cd "$2" && pwd)
pinned=$(grep "^$version " "$(dirname "$0")/conda.txt") || { echo "conda.txt has no line for RabbitMQ $version"; exit 1; }
set -- $pinned
build=$2 checksum=$3

echo "getting rabbitmq-server $version $build from conda-forge"
# micromamba lists every environment in the user's home, until it removes that environment itself.
trap 'micromamba env remove --yes --quiet --prefix "$output/env" >/dev/null 2>&1 || rm -rf "$output/env"' EXIT
micromamba create --yes --quiet --always-copy --no-deps --override-channels --channel conda-forge \
  --platform linux-64 --prefix "$output/env" "rabbitmq-server=$version=$build"
# micromamba has compared the download with the checksum that it recorded.
grep -q "$checksum" "$output/env/conda-meta/rabbitmq-server-$version-$build.json" ||
  { echo "rabbitmq-server has another checksum"; exit 1; }
mv "$output/env/lib/rabbitmq" "$output/"
# A node looks at every plugin when it boots, so those that are never enabled are left out.
cd "$output/rabbitmq/plugins"
ls | grep '^rabbitmq_' | grep -vE '^rabbitmq_(prelaunch|management|management_agent|web_dispatch|peer_discovery_common)-' | xargs rm -r
