# A cluster of three peers: docker/build-images.sh && docker compose -f docker/compose.yaml up -d
# A new cluster then waits for: docker compose -f docker/compose.yaml exec peer-1 holdfast init
# Clients of this machine reach the peers at localhost:7071, 7072 and 7073. Read by compose v2 and by v1 (docker-compose).
x-peer: &peer
  image: holdfast/peer
  # That name on Docker Hub is not ours. Compose v1 ignores the policy, but builds the image for peer-1 first.
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 15s
  # A peer writes to /data alone, and needs no more than this.
  read_only: true
  tmpfs: ["/tmp:size=16m,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 640m
  pids_limit: 256
  ulimits:
    nofile: 16384
x-environment: &environment
  # A restore sets RESTORED_CLUSTER in docker/.env (docs/operations.md#restore-with-compose).
  HOLDFAST_CLUSTER_ID: ${RESTORED_CLUSTER:-compose}
  HOLDFAST_DATA_DIR: /data/${RESTORED_CLUSTER:-}
  HOLDFAST_CLUSTER_PEERS: 1=peer-1:7800:7070,2=peer-2:7800:7070,3=peer-3:7800:7070
  # These three are passed on from the shell or docker/.env, if they are set there.
  HOLDFAST_CLUSTER_JOIN:
  HOLDFAST_DATA_HEAL:
  HOLDFAST_SESSION_TTL_MAX_MILLIS:
  # An existing cluster keeps its maximum TTL. An image that does not know these variables ignores them.
  DEFAULT_HOLDFAST_SESSION_TTL_MAX_INHERIT: "true"
  DEFAULT_HOLDFAST_DATA_HEAL: "true"
  HOLDFAST_JAVA_OPTS: -Xmx256m
  HOLDFAST_PEER_TRUST_NETWORK: "true" # Only these containers are on the network of this file.
  # The client ports are published on loopback only. As a default, this cannot turn off authentication that you set up.
  DEFAULT_HOLDFAST_AUTH_ENABLED: "false"
services:
  peer-1:
    <<: *peer
    # Only one service builds the image, because parallel builds of one name can fail.
    build: {context: .., dockerfile: docker/Dockerfile}
    hostname: peer-1
    environment:
      <<: *environment
      HOLDFAST_PEER_ID: "1"
    ports: ["127.0.0.1:7071:7070"]
    volumes: ["data-1:/data"]
  peer-2:
    <<: *peer
    hostname: peer-2
    environment:
      <<: *environment
      HOLDFAST_PEER_ID: "2"
    ports: ["127.0.0.1:7072:7070"]
    volumes: ["data-2:/data"]
  peer-3:
    <<: *peer
    hostname: peer-3
    environment:
      <<: *environment
      HOLDFAST_PEER_ID: "3"
    ports: ["127.0.0.1:7073:7070"]
    volumes: ["data-3:/data"]
volumes:
  data-1: {}
  data-2: {}
  data-3: {}
