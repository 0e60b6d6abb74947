# How many peers: 3 survive the loss of one, 5 of two. You may change this at any time, also by 'kubectl scale':
# peers that are new join the cluster, and peers that go leave it first (docs/kubernetes.md).
replicas: 3

image:
  # The name that docker/build-images.sh gives. Push that image to your registry, and name it here.
  repository: holdfast/peer
  # Default: the version of the application.
  tag: ""
  # Default: IfNotPresent, but Never for holdfast/peer, which on Docker Hub is not ours.
  pullPolicy: ""
  pullSecrets: []

# Further keys of docs/generated/configuration.md, such as 'session.ttl-min-millis: 2000'. The chart sets cluster.*,
# peer.*, data.dir and the files of the secrets below by itself. Nested maps are joined with dots. 'data.heal' is on,
# and a cluster keeps its 'session.ttl-max-millis' (at first 24 h), unless you set them here.
config: {}

# Replaces a cluster that has lost the disks of a majority (docs/kubernetes.md#restore). Each number is restored once,
# so these values may stay or go afterwards.
restore:
  # Higher than that of any earlier restore.
  number: 0
  # 'backup': the file /data/restore-NUMBER.backup in the pod. 'volume': the data that the pod still has.
  # 'nothing': an empty state. Tokens are higher than before in each case.
  from: backup
  # The ordinal of the pod that restores.
  pod: 0

# Options of the Java virtual machine. Without -Xmx a peer takes half of its memory limit, and 512 MB at most.
javaOptions: ""

# The pause of a rollout after each pod, for clients that connect to the pods' names: with 15, the first of three names
# has left a 30 s DNS cache before the last pod stops. Peers, and clients of the Service, need no pause.
# Kubernetes before 1.34 ignores it.
minReadySeconds: 15

# An upgrade that would take the majority away, or restore over a working cluster, is refused.
# This revision of the release is exempt; the refusal names it.
uncheckedRevision: 0

resources:
  requests:
    cpu: 250m
    # For the default heap, once free locks have filled the state. A lower limit lowers the request too.
    memory: 768Mi
  limits:
    memory: 1Gi

# The disk of each peer. It has to keep what was forced to it.
storage:
  # To change it later, see docs/kubernetes.md#grow-the-volumes.
  size: 4Gi
  # Default: the storage class of the cluster.
  className: ""

# TLS for clients: a secret of the type kubernetes.io/tls, with ca.crt. Its certificate has to name
# '*.RELEASE-holdfast-peers.NAMESPACE.svc' too, because the peers ask each other.
tls:
  secretName: ""

# TLS between the peers: a secret with peer.p12, peers-ca.p12 and password (docs/security.md). Without one no stranger
# may reach the pods; the network policy below sees to that where the network enforces it. With authentication, the
# chart needs this secret or 'peer.trust-network: true' in config.
peerTls:
  secretName: ""

# Who may do what: a secret with principals.json, and in 'token' the bearer token of a principal that may 'admin' the
# empty prefix. The peers need it to change the members.
# Without it every client is an administrator, so the chart needs networkPolicy.clients or 'auth.enabled: false' in config.
auth:
  secretName: ""

service:
  type: ClusterIP
  port: 7070
  annotations: {}

networkPolicy:
  enabled: true
  # Who may reach the client port, as a list of NetworkPolicyPeer. Empty: every source, also outside the cluster.
  clients: []

# Needs the Prometheus operator.
monitoring:
  serviceMonitor: false
  # A secret with, in 'token', the bearer token of a principal for Prometheus. Required with auth.secretName.
  tokenSecretName: ""
  # The job of this cluster; it must begin with 'holdfast' and differ from that of every other release.
  # Default: holdfast-NAMESPACE.RELEASE
  job: ""
  rules: false
  # With 'rules', and 'serviceMonitor' or 'job': alert if all peers are gone. Turn it off if you scale to zero.
  absentAlert: true
  # A config map that Grafana's sidecar finds by its label.
  dashboard: false
  # Where the pages of docs/ are served; the links of the alerts begin with it.
  documents: ""
  # Where the manual's site is served, such as https://example.org/manual/; the links lead there instead.
  manual: ""
  labels: {}

# Peers on one node fail together. 'hard' keeps a pod waiting for a node of its own, 'soft' prefers one.
antiAffinity: hard
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
