# Consul as conda-forge builds it, under the MPL 2.0. prepare.sh has got the program and checked its package.
ARG BASE
FROM ${BASE}
ARG VERSION
COPY consul /usr/local/bin/
RUN consul version | grep -qF "Consul v$VERSION" \
 && mkdir -p /usr/share/ordeal \
 && echo "consul $VERSION" > /usr/share/ordeal/packages.txt
