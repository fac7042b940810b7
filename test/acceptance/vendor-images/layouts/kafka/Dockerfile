# The layout of apache/kafka (docker/jvm/Dockerfile), on ordeal's Java runtime (BASE), with the jars that pom.xml names.
# The real base is Alpine, so sh and the usual tools are BusyBox's here too.
ARG BASE
FROM ${BASE}
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends busybox \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --uid 1000 --create-home --shell /bin/bash appuser \
 && for tool in ls mkdir head tr sed sh; do busybox ln -sf busybox /usr/bin/$tool; done
COPY --chown=appuser:appuser libs /opt/kafka/libs
COPY --chown=appuser:appuser kafka-run-class.sh /opt/kafka/bin/
COPY --chown=appuser:root run server.properties /etc/kafka/docker/
COPY archive.sh /tmp/
RUN install -d -o appuser -g appuser /opt/kafka /opt/kafka/config /usr/logs /mnt/shared/config \
 && install -d -o appuser -g root -m 775 /var/lib/kafka /var/lib/kafka/data /etc/kafka/secrets \
 && sh /tmp/archive.sh \
 && rm -rf /tmp/*
USER appuser
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
EXPOSE 9092
CMD ["/etc/kafka/docker/run"]
