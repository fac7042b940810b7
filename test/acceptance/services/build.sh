#!/usr/bin/env bash
# Builds the programs into the given folder. It needs Python 3, Go, Node, a JDK 17 and Maven.
set -euo pipefail
built=${1:?Give the folder to build into.}
mkdir -p "$built"
cp -R "$(dirname "$0")/programs/." "$built"
cd "$built"

echo 'Building python'
python3 -m venv python/env
python/env/bin/pip install --quiet --requirement python/requirements.txt
echo 'Building go'
(cd go && CGO_ENABLED=0 go build -buildvcs=false -o bin/ ./...)
echo 'Building node'
(cd node && npm install --no-audit --no-fund)
for program in spring-kafka spring-amqp; do
  echo "Building $program"
  (cd $program && mvn --quiet --batch-mode dependency:copy-dependencies -DoutputDirectory=lib && javac -parameters -cp 'lib/*' -d . Billing.java)
done
