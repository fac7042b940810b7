# The layout of etcd's release image (etcd-io/etcd, Dockerfile), around the server from ordeal's own image (BASE).
# The real base is distroless/static, which has no shell and no C library, and runs as user 0.
ARG BASE
FROM ${BASE} AS own
FROM scratch
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
USER 0
COPY --from=own /usr/local/bin/etcd /usr/local/bin/
WORKDIR /var/etcd/
WORKDIR /var/lib/etcd/
EXPOSE 2379 2380
CMD ["/usr/local/bin/etcd"]
