#!/bin/sh
# Gets conda-forge's build of one Consul release for the engine's processor, which need not be this machine's:
#   sh prepare.sh VERSION OUTPUT_DIRECTORY     leaves OUTPUT_DIRECTORY/consul
# A line of conda.txt has the version, the processor, conda's name for the platform, the build and its SHA-256.
set -eu
version=$1
output=$(cd "$2" && pwd)
architecture=${ORDEAL_ARCHITECTURE:-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')}

if ! pinned=$(grep "^$version $architecture " "$(dirname "$0")/conda.txt"); then
  echo "ordeal knows no build of Consul $version for $architecture on conda-forge."
  echo "Let ordeal pull HashiCorp's image (--get-images pull), or name an image with --image."
  exit 1
fi
set -- $pinned
platform=$3 build=$4 checksum=$5

echo "getting consul $version $build from conda-forge"
# micromamba lists every environment in the user's home, until it removes that environment itself.
trap 'micromamba env remove --yes --quiet --prefix "$output/env" >/dev/null 2>&1 || rm -rf "$output/env"' EXIT
micromamba create --yes --quiet --always-copy --no-deps --override-channels --channel conda-forge \
  --platform "$platform" --prefix "$output/env" "consul=$version=$build"
# micromamba has compared the download with the checksum that it recorded.
grep -q "$checksum" "$output/env/conda-meta/consul-$version-$build.json" || { echo "consul has another checksum"; exit 1; }
mv "$output/env/bin/consul" "$output/"
