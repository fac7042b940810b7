#!/bin/sh
# Builds the guest's initrd in the working folder, and unpacks two arm64 kernels into boot/: the oldest of Debian 12, and the newest
# of Debian 13, whose vDSO musl 1.2.5 cannot read.
set -eu
here=$(dirname "$0")
helpers=$here/../../../../harness/runtime/docker/helpers/links
mkdir -p root/proc lists/partial
for source in "$here/init.c" "$here/witness.c" "$helpers/ordeal-clock.c" "$helpers/ordeal-gate.c"; do
  aarch64-linux-gnu-gcc -O2 -static -s "$source" -o "root/$(basename "$source" .c)"
done
GOARCH=arm64 CGO_ENABLED=0 GOTOOLCHAIN=local go build -o root/witness-go "$here/witness.go"

# The lists of packages stay in this folder, so that the machine gets no foreign architecture.
set -- -o APT::Architecture=arm64 -o APT::Architectures::=arm64 -o "Dir::State::Lists=$PWD/lists" -o Dir::State::status=/dev/null -o "Dir::Cache=$PWD"
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -1)
printf 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] %s %s main\n' "$mirror" bookworm "$mirror" trixie >sources.list
set -- "$@" -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=-
apt-get -qq "$@" update
apt-get -qq "$@" download musl musl-dev
for package in musl*.deb; do dpkg-deb -x "$package" musl; done
lib=musl/usr/lib/aarch64-linux-musl
install -D "$(find musl -type f -name libc.so)" root/lib/ld-musl-aarch64.so.1
with_musl="aarch64-linux-gnu-gcc -O2 -s -nostdinc -nostdlib -isystem musl/usr/include/aarch64-linux-musl $here/witness.c $lib/crti.o"
$with_musl $lib/Scrt1.o -Lroot/lib -l:ld-musl-aarch64.so.1 $lib/crtn.o -Wl,-dynamic-linker,/lib/ld-musl-aarch64.so.1 -o root/witness-musl
$with_musl -static $lib/crt1.o $lib/libc.a -lgcc $lib/crtn.o -o root/witness-musl-static
(cd root && find . | cpio --quiet -o -H newc) >initrd

for kernel in $(apt-cache "$@" search '^linux-image-[0-9].*-cloud-arm64-unsigned$' | cut -d' ' -f1 | grep -v +deb12 | sort -V | sed -n '1p;$p'); do
  apt-get -qq "$@" download "$kernel"
  dpkg-deb --fsys-tarfile "$kernel"_*.deb | tar -x --wildcards './boot/vmlinuz-*'
done
