# The build context is the unpacked tarball, which contains this file.
ARG BASE=debian:13-slim
FROM ${BASE}

# curl is for hooks. tini reaps the processes that hooks leave behind.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends openjdk-25-jre-headless curl procps tini \
    && rm -rf /var/lib/apt/lists/* \
    && groupadd --gid 10001 quorate \
    && useradd --uid 10001 --gid 10001 --home-dir /var/lib/quorate --shell /usr/sbin/nologin quorate \
    && install -d -o quorate -g quorate /var/lib/quorate /var/cache/quorate /var/log/quorate \
    && install -d -g quorate -m 750 /etc/quorate

# The paths are those of the Debian package. Through the first link, one mount supplies the configuration and the keys.
COPY bin /usr/share/quorate/bin
COPY lib /usr/share/quorate/lib
COPY conf /usr/share/quorate/conf
COPY docs /usr/share/quorate/docs
COPY *.md LICENSE NOTICE THIRD-PARTY-NOTICES /usr/share/quorate/
RUN ln -s quorate/quorate.conf.json /etc/quorate.conf.json \
    && ln -s ../usr/share/quorate /opt/quorate \
    && ln -s ../share/quorate/bin/quorate ../share/quorate/bin/quorate-client /usr/bin

ENV LANG=C.UTF-8 \
    QUORATE_CACHE=/var/cache/quorate \
    QUORATE_JAVA_OPTS=-XX:MaxRAMPercentage=50
USER 10001:10001
WORKDIR /var/lib/quorate

# Creates both CDS archives now, because the root file system may be read-only later.
RUN quorate-client help >/dev/null && quorate warm-up

VOLUME /var/lib/quorate
EXPOSE 3000 10008
ENTRYPOINT ["tini", "--", "quorate"]
CMD ["server", "--config", "/etc/quorate/quorate.conf.json"]
