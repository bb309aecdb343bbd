# The image on a base of your choice, for those who build with an engine. ./package builds its own without one.
#
#   docker build --tag barnabas:@VERSION@ out/packages
ARG BASE=debian:12-slim

FROM ${BASE} AS unpacked
ARG RUNTIME=linux-x64
COPY barnabas-*-${RUNTIME}.tar.gz /barnabas.tar.gz
RUN mkdir /opt/kafka && tar --extract --file /barnabas.tar.gz --directory /opt/kafka --strip-components 1

FROM ${BASE}
COPY --from=unpacked /opt/kafka /opt/kafka
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates libgssapi-krb5-2 libssl3 netcat-openbsd \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 1000 --create-home --shell /bin/bash appuser \
    && install -d -o appuser -g root -m 775 /opt/kafka/config /var/lib/kafka /var/lib/kafka/data /etc/kafka/secrets \
        /mnt/shared/config \
    && mkdir /etc/kafka/docker \
    && printf '#!/bin/sh\nexec /opt/kafka/bin/barnabas container-start "$@"\n' >/etc/kafka/docker/run \
    && chmod 755 /etc/kafka/docker/run
ENV PATH=/opt/kafka/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
USER 1000:1000
EXPOSE 9092
VOLUME ["/var/lib/kafka/data", "/etc/kafka/secrets", "/mnt/shared/config"]
CMD ["/etc/kafka/docker/run"]
