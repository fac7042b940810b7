#!/bin/sh
# Prints stub-bytes.ts, made from stub-x86_64.S. Needs gcc and objcopy, and only to change the stub:
#   sh assemble.sh > stub-bytes.ts
set -e
cd "$(dirname "$0")"
T=$(mktemp -d)
trap 'rm -r "$T"' EXIT
gcc -c -o "$T/stub.o" stub-x86_64.S
objcopy -O binary -j .text "$T/stub.o" "$T/stub"
echo "/** The 768 bytes of the clock stub in base64. assemble.sh generates this file from stub-x86_64.S. Do not edit it. */"
echo "export const STUB_BASE64 ="
base64 -w 100 "$T/stub" | sed "s/.*/  '&' +/; \$s/ +\$//"
