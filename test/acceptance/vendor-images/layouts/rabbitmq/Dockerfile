# The layout of the official image (docker-library/rabbitmq, ubuntu/Dockerfile), made by moving the files of ordeal's own
# image (BASE). It is the plain variant, in which the management plugin and its metrics are switched off.
ARG BASE
FROM ${BASE}
RUN mkdir -p /opt/erlang/bin /opt/erlang/lib \
 && mv /usr/lib/erlang /opt/erlang/lib/ \
 && sed -i 's,/usr/lib/erlang,/opt/erlang/lib/erlang,' /opt/erlang/lib/erlang/bin/erl /opt/erlang/lib/erlang/erts-*/bin/erl \
 && for program in erl epmd escript; do ln -s ../lib/erlang/bin/$program /opt/erlang/bin/ && rm -f /usr/bin/$program; done \
 && { test -d /opt/rabbitmq || mv /usr/lib/rabbitmq/lib/rabbitmq_server-* /opt/rabbitmq; } \
 && rm -rf /usr/lib/rabbitmq /usr/sbin/rabbitmq* /etc/rabbitmq /var/lib/rabbitmq /var/log/rabbitmq /usr/share/ordeal \
 && groupmod --gid 999 rabbitmq \
 && usermod --uid 999 rabbitmq \
 && install -d -o rabbitmq -g rabbitmq -m 1777 /var/lib/rabbitmq /var/log/rabbitmq /etc/rabbitmq /etc/rabbitmq/conf.d /tmp/rabbitmq-ssl \
 && printf 'loopback_users.guest = false\nlog.console = true\n' >/etc/rabbitmq/conf.d/10-defaults.conf \
 && echo 'management_agent.disable_metrics_collector = true' >/etc/rabbitmq/conf.d/20-management_agent.disable_metrics_collector.conf \
 && echo '[rabbitmq_prometheus].' >/etc/rabbitmq/enabled_plugins \
 && chown -R rabbitmq:rabbitmq /opt/rabbitmq /etc/rabbitmq \
 && ln -s /var/lib/rabbitmq/.erlang.cookie /root/.erlang.cookie \
 && ln -s /opt/rabbitmq/plugins /plugins
COPY docker-entrypoint.sh /usr/local/bin/
ARG VERSION
ENV RABBITMQ_VERSION=${VERSION} RABBITMQ_HOME=/opt/rabbitmq RABBITMQ_DATA_DIR=/var/lib/rabbitmq HOME=/var/lib/rabbitmq \
    PATH=/opt/rabbitmq/sbin:/opt/erlang/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    LANG=C.UTF-8 LANGUAGE=C.UTF-8 LC_ALL=C.UTF-8
VOLUME /var/lib/rabbitmq
EXPOSE 4369 5671 5672 15691 15692 25672
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["rabbitmq-server"]
