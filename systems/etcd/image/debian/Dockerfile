# etcd as Debian packages it. BASE is the Debian release that has this very version, which the build checks.
ARG BASE
FROM ${BASE}
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends etcd-server etcd-client \
 && rm -rf /var/lib/apt/lists/* \
 && etcd --version | grep -qx 'etcd Version: 3.5.16'
