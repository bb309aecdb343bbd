# The number of brokers. Unless the controllers are dedicated, each is a controller too.
replicas: 3

image:
  repository: barnabas
  # By default the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Of each broker. Kubernetes does not let an upgrade change these.
storage: {size: 20Gi, className: ""}
resources:
  requests: {cpu: 250m, memory: 512Mi}

controllers:
  # Runs the controllers in pods of their own. It cannot be changed later.
  dedicated: false
  replicas: 3
  storage: {size: 5Gi, className: ""}
  resources:
    requests: {cpu: 100m, memory: 256Mi}

# Keys of server.properties.
config: {}
# A secret with further keys in its entry server.properties, for those that must not be in the values.
configSecret: ""

# Pods are spread over the values of this node label, which become the racks. Empty: no racks, and no ClusterRole.
rackLabel: topology.kubernetes.io/zone
nodeSelector: {}
tolerations: []
podAnnotations: {}
podSecurityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
clusterDomain: cluster.local

tls:
  # A secret with tls.key, tls.crt and ca.crt. It turns on TLS for all listeners.
  secretName: ""
  # With a name, cert-manager is asked to fill that secret.
  issuerRef: {}

auth:
  # A secret whose entry password the nodes use among themselves. It turns on SASL and ACLs for all listeners.
  secretName: ""
  superUsers: []

external:
  # LoadBalancer or NodePort gives each broker a service of its own.
  type: ""
  # The name that a broker advertises, such as kafka-{id}.example.com. Empty: the address that Kubernetes assigns.
  host: ""
  # Of those services; {id} is replaced here too.
  annotations: {}

console:
  # Without auth, everybody who reaches the console can administer the cluster.
  enabled: false
  # Further host names under which browsers reach it.
  hosts: []

schemaRegistry:
  # Every broker serves it on port 8081, with the certificate, users and ACLs of the cluster.
  enabled: false

tiering:
  # A bucket turns tiered storage on. Access keys belong in configSecret. An endpoint is for stores other than Amazon's.
  s3: {bucket: "", region: "", prefix: "", endpoint: ""}
  # Instead of a bucket: an existing ReadWriteMany claim.
  claimName: ""
  # Backs the cluster up to that store. barnabas.backup.secret.key belongs in configSecret.
  backupName: ""
  restore:
    # The backupName of a lost cluster. It is restored if all volumes are empty, and has no effect later.
    from: ""
    # The options of barnabas restore with these names.
    withoutSecrets: false
    allowWiderAccess: false
    allowShorterRetention: false
    allowMissingRecords: false
  # Of the nodes' service account, such as eks.amazonaws.com/role-arn for a web identity.
  serviceAccountAnnotations: {}

monitoring:
  # A PodMonitor, and a PrometheusRule with the alerts. It needs the Prometheus Operator.
  prometheusOperator: false
  # A ConfigMap with the dashboard, for Grafana's sidecar.
  dashboard: false
  # Of these three; whatever Prometheus and Grafana select them by.
  labels: {}
  # Where the folder docs of the manual is served; alerts link to their remedies there.
  docsUrl: docs

# By name: partitions, replicationFactor, config.
topics: {}
# By name: secretName, secretKey, acls.
users: {}
# Users whose passwords and ACLs are deleted.
removedUsers: []

balancer:
  # The active controller evens out the brokers, and replaces lost ones. Tune it with barnabas.balancer.* in config.
  enabled: true

operator:
  # The highest rate at which a broker copies replicas during a drain or balance.
  throttle: 30M
  # Gives new brokers their share of the existing replicas.
  balance: true
  # Lets a scale-down leave a partition in fewer racks.
  ignoreRacks: false
  # Restarts all outdated pods together, without any check.
  allowDowntime: false
  resources:
    requests: {cpu: 10m, memory: 64Mi}
