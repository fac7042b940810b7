# etcd as built by prepare.sh: static binaries, the list of the server's modules, and nothing else, not even a shell.
FROM scratch
COPY etcd etcdctl etcdutl /usr/local/bin/
COPY packages.txt /usr/share/ordeal/packages.txt
ENV PATH=/usr/local/bin
