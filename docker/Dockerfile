# One Holdfast peer. Built from the root of the repository by docker/build-images.sh, after the jars.
ARG BASE=debian:bookworm-slim@sha256:99c0b25c46d0214d5a2091092e7908907dcaecd6a962cde0ac700acee222b6f3
FROM ${BASE} AS runtime

# The Java packages register manual pages, whose folder a slim base lacks.
RUN mkdir -p /usr/share/man/man1 \
 && apt-get update \
 && apt-get install -y --no-install-recommends openjdk-17-jdk-headless \
 && rm -rf /var/lib/apt/lists/*
COPY lock-service/dist/runtime /
RUN /runtime /opt/holdfast/runtime
COPY lock-service/cli/target/lib/ /opt/holdfast/lib/
COPY lock-service/cli/target/holdfast-cli.jar /opt/holdfast/
COPY lock-service/dist/licenses/ /opt/holdfast/licenses/
COPY LICENSE /opt/holdfast/

FROM ${BASE}

# What a test image adds, such as a library that moves the wall clock. Empty in a real peer.
ARG EXTRA_PACKAGES=""

# 'holdfast lock' and 'holdfast once' run under tini if they are process 1.
RUN apt-get update \
 && apt-get install -y --no-install-recommends tini ${EXTRA_PACKAGES} \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --system --gid 10001 holdfast \
 && useradd --system --uid 10001 --gid 10001 --home-dir /data --no-create-home --shell /usr/sbin/nologin holdfast \
 && install -d -o holdfast -g holdfast -m 0750 /data

COPY --from=runtime /opt/holdfast /opt/holdfast
COPY lock-service/dist/bin/holdfast docker/healthcheck /opt/holdfast/bin/
ENV PATH=/opt/holdfast/bin:/opt/holdfast/runtime/bin:$PATH
# Makes the class archives, with which a peer or a command starts on half the processor time.
# Java 17 sometimes crashes while it writes the archive, above all on a busy machine; then it is made again.
RUN for _ in 1 2 3 4 5 6 7 8; do \
      rm -f /opt/holdfast/*.jsa.*; holdfast prepare && exit 0; \
    done; exit 1

# Clients are listened to on every interface of the container; peers on the host of cluster.peers.
ENV HOLDFAST_DATA_DIR=/data \
    HOLDFAST_CLIENT_BIND_HOST=0.0.0.0
USER holdfast
WORKDIR /data
VOLUME /data
EXPOSE 7070 7800

# Healthy is who can serve: there is a leader and this peer is in touch with it.
HEALTHCHECK --interval=5s --timeout=3s --start-period=20s --retries=3 CMD ["/opt/holdfast/bin/healthcheck"]

# The script hands its process to Java, so that SIGTERM reaches the peer, which drains and stops.
STOPSIGNAL SIGTERM
ENTRYPOINT ["/opt/holdfast/bin/holdfast"]
# 'server --development' starts a single node that needs no setting.
CMD ["server"]
