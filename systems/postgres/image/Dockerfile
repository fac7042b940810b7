# PostgreSQL as prepare.sh got it, and the seed: an empty database that every node copies at its first start.
# A replica exits if its limits are below those of the last server on its data, so the seed is last opened with low ones.
ARG BASE
FROM ${BASE}
ARG VERSION
COPY postgres /opt/postgres
ENV PATH=$PATH:/opt/postgres/bin
RUN test "$(postgres --version)" = "postgres (PostgreSQL) $VERSION" \
 && install -D /opt/postgres/packages.txt /usr/share/ordeal/packages.txt \
 && install -d -o nobody /seed \
 && runuser -u nobody -- initdb --pgdata=/seed --username=postgres --locale=C --auth=reject --no-sync \
 && runuser -u nobody -- postgres --single -D /seed -c max_connections=10 -c max_wal_senders=0 -c max_worker_processes=0 postgres </dev/null
USER nobody
