# Values of the chart. `helm install steno deploy/chart --set image=... --set tls.nodeSecret=...`

# Machines that hold data, one pod each: at least 3, or 1 for trials. Lowering it decommissions the
# highest pods first.
nodes: 3
# Built from the Dockerfile, and pushed to where the cluster finds it.
image: steno:0.5.0
# While this equals `image`, a Job finalizes the upgrade once all nodes run it. That cannot be undone.
finalize: ""
# For a new cluster. "postgres": READ COMMITTED and version 18. Choose it if your applications do not
# retry after SQLSTATE 40001, because they can lose data at SERIALIZABLE, which "steno" gives.
defaults: steno
# For a new cluster: how its databases sort text, such as en_US.UTF-8 or de-DE. Empty: C.UTF-8.
locale: ""

# Secrets with the files that `steno cert` makes, or with ca.crt, tls.crt and tls.key as cert-manager
# writes them (docs/kubernetes.md).
tls:
  # ca.crt, node.crt and node.key: all nodes show the same certificate, to clients and each other.
  nodeSecret: ""
  # ca.crt, client.root.crt and client.root.key, for the Jobs.
  rootSecret: ""
# A Secret whose key `password` becomes that of root when the cluster is made; a later change there
# changes nothing. "": root has no password, and a certificate alone.
rootPasswordSecret: ""
# A ConfigMap with the keys pg_hba.conf and pg_ident.conf, which may be empty (docs/login_rules.md).
# Nodes apply its changes without a restart. "": any role logs in by certificate or password.
loginRules:
  configMap: ""
# In place of certificates: nothing is encrypted, and nobody is asked for a password. Whoever reaches a
# port can read and change all data; networkPolicy below says who does.
insecure: false

# Of each pod. The node adapts its threads and its memory to the limits.
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}
# Of each pod; block storage that one machine mounts. className "" is the cluster's default.
storage:
  size: 10Gi
  className: ""

# How clients reach the nodes: the Service RELEASE-sql, port 5432. NodePort and LoadBalancer keep the
# client's address, so only machines that run a node accept connections.
service:
  type: ClusterIP
  annotations: {}

# machine: never two pods on one. preferred: only if there is another way, for trials.
spread: machine
# The region of all nodes, for the options of tablespaces. "": each pod's label
# topology.kubernetes.io/region, unless settings.locality is set.
region: ""

# Seconds: how long a pod that ends goes on to take clients, until the Services have noticed; then
# how long clients may finish what they run.
drain:
  wait: 10
  timeout: 30
  # Before both: how long a deleted pod keeps running while another node is down or catching up, so
  # that an update does not cost the quorum. It also bounds the time in which a pod above `nodes`
  # hands over its data after `kubectl apply`. After that it stops regardless. 0 turns the wait off.
  replicaWait: 3600

# Copies of all data in an S3 store: no backups unless `to` says s3://BUCKET/PREFIX.
backup:
  to: ""
  # Who takes them. nodes: the cluster itself, which also resumes after failures and reports when it
  # falls behind. cronjobs: Jobs, so that the nodes have neither the store's keys nor backup.key.
  by: cronjobs
  # A Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and, for stores that are not
  # Amazon's, AWS_ENDPOINT_URL.
  secret: ""
  # Instead of keys: an existing ServiceAccount that is bound to a role by web identity (IRSA) or by
  # EKS Pod Identity.
  serviceAccount: ""
  # A Secret whose entry backup.key encrypts the backups. "": they are not encrypted. A location keeps
  # the key of its first backup, so change `to` along with it.
  encryptionSecret: ""
  # How far back restore points are kept, such as 30d. Older ones are deleted after a full backup,
  # so `full` needs a schedule. "": for ever.
  keep: ""
  # The rest is for CronJobs alone.
  # When: all data, and what has changed since. Any time between two can be restored as long as the
  # latter come more often than each steno.gc_ttl. "": never.
  # Half an hour without a backup raises an alert; with another schedule, set settings.backup-max-age.
  full: "17 3 * * *"
  incremental: "*/5 * * * *"
  # Seconds after which a Job is ended, so that one that cannot start blocks no later one. 0: never.
  deadline: {full: 82800, incremental: 3600}

# Only for `helm template --show-only templates/restore.yaml`, which prints a Job that runs
# `steno restore` with the Secrets of `backup`: of one table or database, or else of everything into a
# new cluster (docs/kubernetes.md). Never put these into the values of a release.
restore:
  from: ""
  at: ""
  table: ""
  database: ""
  as: ""

# Only pods of this release reach the port between nodes. Needs a network that knows policies.
networkPolicy: true

# Objects of the Prometheus operator, with alert rules, and a dashboard for Grafana.
monitoring: false
# By which Prometheus selects the PodMonitor and the rules: {release: kube-prometheus-stack}
monitoringLabels: {}

# Further flags of `steno start`: {cache: 512, log-level: debug}. `steno help start` lists them.
# {etcd: ":2379"} also creates the Service RELEASE-etcd and opens the port in the NetworkPolicy.
# {log-format: json, audit-file: /var/lib/steno/audit.log} keeps the audit log on the data volume.
# Nothing rotates it there; a container in `pod` can mount the volume `data` and ship it.
settings: {}
# Added to the nodes' pods.
podLabels: {}
podAnnotations: {}
# Merged into the pods' specification: {nodeSelector: {disk: fast}, priorityClassName: database}
# Its containers and volumes are added to the chart's; one with the same name replaces the chart's.
# Its imagePullSecrets, nodeSelector, securityContext and tolerations also apply to the Jobs.
pod: {}
