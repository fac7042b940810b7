# RabbitMQ as conda-forge packages it, on Debian's Erlang. BASE is the image of Debian's RabbitMQ, whose server this replaces.
# prepare.sh has got the package and checked it. With an empty SYS_PREFIX the server uses the same folders as Debian's.
ARG BASE
FROM ${BASE}
ARG VERSION
COPY rabbitmq /opt/rabbitmq
RUN dpkg --remove rabbitmq-server \
 && test -d "/opt/rabbitmq/plugins/rabbit-$VERSION" \
 && sed -i 's/^SYS_PREFIX=.*/SYS_PREFIX=/' /opt/rabbitmq/sbin/rabbitmq-defaults \
 && mkdir -p /usr/share/ordeal /var/lib/rabbitmq /var/log/rabbitmq \
 && echo "rabbitmq-server $VERSION" > /usr/share/ordeal/packages.txt
ENV PATH=/opt/rabbitmq/sbin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
