{{- define "barnabas.name" -}}
{{- $name := ternary .Release.Name (printf "%s-barnabas" .Release.Name) (contains "barnabas" .Release.Name) -}}
{{- if gt (len $name) 41 }}{{ fail (printf "the name %s is longer than 41 characters; use a shorter release name" $name) }}{{ end -}}
{{- $name -}}
{{- end -}}

{{- define "barnabas.labels" -}}
app.kubernetes.io/name: barnabas
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "barnabas.domain" -}}
{{ include "barnabas.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "barnabas.revision" -}}
{{ list .Values .Chart.Version | toJson | sha256sum | trunc 10 | printf "r%s" }}
{{- end -}}

{{- define "barnabas.layout" -}}
{{ ternary "dedicated" "combined" .Values.controllers.dedicated }}
{{- end -}}

{{/* A map with its values as text. toString would print large numbers with an exponent. */}}
{{- define "barnabas.strings" -}}
{{- $texts := dict -}}
{{- range $key, $value := . }}{{ $_ := set $texts $key (ternary $value (toJson $value) (kindIs "string" $value)) }}{{ end -}}
{{- toJson $texts -}}
{{- end -}}

{{- define "barnabas.access" -}}
name: {{ include "barnabas.name" . }}
domain: {{ include "barnabas.domain" . }}
{{- if .Values.tls.secretName }}
tlsFolder: /etc/barnabas/tls
{{- end }}
{{- if .Values.auth.secretName }}
passwordFile: /etc/barnabas/auth/password
{{- end }}
{{- end -}}

{{- define "barnabas.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}

{{- define "barnabas.pod" -}}
enableServiceLinks: false
securityContext: {{ merge (dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault")) .Values.podSecurityContext | toJson }}
imagePullSecrets: [{{ range .Values.image.pullSecrets }}{name: {{ quote . }}}, {{ end }}]
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end -}}

{{/* The keys of server.properties that the nodes of a pool share. */}}
{{- define "barnabas.config" -}}
{{- $values := .root.Values -}}
{{- $name := include "barnabas.name" .root -}}
{{- $ports := dict -}}
{{- if contains "controller" .pool.roles }}{{ $_ := set $ports "CONTROLLER" 9093 }}{{ end -}}
{{- if contains "broker" .pool.roles }}{{ $_ := merge $ports (dict "CLIENTS" 9092 "BROKERS" 9094) }}{{ end -}}
{{- $listeners := list }}{{ $advertised := list -}}
{{- range $listener, $port := $ports -}}
{{- $listeners = append $listeners (printf "%s://:%d" $listener $port) -}}
{{- $advertised = append $advertised (printf "%s://{pod}.%s:%d" $listener (include "barnabas.domain" $.root) $port) -}}
{{- end -}}
{{- if and $values.external.type $ports.CLIENTS }}{{ $listeners = append $listeners "EXTERNAL://:9095" }}{{ end -}}
{{- $protocol := print (ternary "" "SASL_" (empty $values.auth.secretName)) (ternary "PLAINTEXT" "SSL" (empty $values.tls.secretName)) -}}
process.roles: {{ .pool.roles }}
log.dirs: /var/lib/kafka/data/log
metadata.log.dir: /var/lib/kafka/data/log
listeners: {{ join "," $listeners | quote }}
advertised.listeners: {{ join "," $advertised | quote }}
listener.security.protocol.map: {{ replace "@" $protocol "CLIENTS:@,CONTROLLER:@,BROKERS:@,EXTERNAL:@" | quote }}
controller.listener.names: CONTROLLER
inter.broker.listener.name: BROKERS
barnabas.metrics.listener: 0.0.0.0:9404
{{- if $ports.CONTROLLER }}
controller.quorum.auto.join.enable: true
barnabas.balancer.enable: {{ $values.balancer.enabled }}
{{- end }}
{{- if $ports.CLIENTS }}
{{- if $values.schemaRegistry.enabled }}
barnabas.schema.registry.listener: 0.0.0.0:8081
barnabas.schema.registry.listener.name: CLIENTS
{{- end }}
barnabas.console.enable: {{ $values.console.enabled }}
{{- if $values.console.enabled }}
barnabas.console.listener.name: CLIENTS
{{- $short := printf "%s-console" $name }}
{{- $long := printf "%s.%s.svc" $short .root.Release.Namespace }}
barnabas.console.allowed.hosts: {{ concat (list $short $long (printf "%s.%s" $long $values.clusterDomain)) $values.console.hosts | join "," | quote }}
{{- end }}
{{- end }}
{{- if or (($values.tiering).s3).bucket ($values.tiering).claimName }}
remote.log.storage.system.enable: true
{{- with $values.tiering.backupName }}
barnabas.backup.name: {{ quote . }}
{{- end }}
{{- with $values.tiering.claimName }}
remote.log.storage.manager.class.name: directory
rsm.config.dir: /var/lib/kafka/remote
{{- else }}
remote.log.storage.manager.class.name: s3
rsm.config.storage.s3.bucket.name: {{ quote $values.tiering.s3.bucket }}
rsm.config.storage.s3.region: {{ required "tiering.s3.bucket needs tiering.s3.region" $values.tiering.s3.region | quote }}
rsm.config.key.prefix: {{ $values.tiering.s3.prefix | default "" | quote }}
{{- end }}
{{- end }}
{{- if $values.tls.secretName }}
ssl.keystore.type: PEM
ssl.keystore.location: /run/barnabas/node.pem
ssl.truststore.type: PEM
ssl.truststore.location: /etc/barnabas/tls/ca.crt
barnabas.metrics.ssl.enable: true
{{- end }}
{{- if $values.auth.secretName }}
sasl.mechanism.inter.broker.protocol: PLAIN
sasl.mechanism.controller.protocol: PLAIN
listener.name.brokers.sasl.enabled.mechanisms: PLAIN
listener.name.controller.sasl.enabled.mechanisms: PLAIN
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: {{ prepend $values.auth.superUsers "barnabas-node" | join ";User:" | printf "User:%s" | quote }}
{{- end }}
{{- end -}}

{{/* The defaults that depend on the number of brokers. Without that number, a pod fills them in when it starts. */}}
{{- define "barnabas.replication" -}}
{{- $factor := ternary "'{replication-factor}'" (min 3 .) (empty .) -}}
{{- $inSync := ternary "'{min-insync}'" (max 1 (sub (min 3 .) 1)) (empty .) -}}
default.replication.factor: {{ $factor }}
offsets.topic.replication.factor: {{ $factor }}
transaction.state.log.replication.factor: {{ $factor }}
share.coordinator.state.topic.replication.factor: {{ $factor }}
min.insync.replicas: {{ $inSync }}
transaction.state.log.min.isr: {{ $inSync }}
share.coordinator.state.topic.min.isr: {{ $inSync }}
{{- end -}}

{{/* What the operator raises existing topics to after a scale-up from one or two brokers. */}}
{{- define "barnabas.replicationGoal" -}}
{{- $keys := mergeOverwrite (include "barnabas.replication" .Values.replicas | fromYaml) .Values.config -}}
{{- $offsets := get $keys "offsets.topic.replication.factor" | int -}}
{{- $remote := get $keys "rlmm.config.remote.log.metadata.topic.replication.factor" | default (min 3 $offsets) | int -}}
{{- $schemas := get $keys "barnabas.schema.registry.topic" | default "_schemas" | quote -}}
factor: {{ get $keys "default.replication.factor" | int }}
minInSync: {{ get $keys "min.insync.replicas" | int }}
topicFactors:
  __consumer_offsets: {{ $offsets }}
  __transaction_state: {{ get $keys "transaction.state.log.replication.factor" | int }}
  __share_group_state: {{ get $keys "share.coordinator.state.topic.replication.factor" | int }}
  __remote_log_metadata: {{ $remote }}
  {{ $schemas }}: {{ $offsets }}
topicMinInSync:
  __transaction_state: {{ get $keys "transaction.state.log.min.isr" | int }}
  __share_group_state: {{ get $keys "share.coordinator.state.topic.min.isr" | int }}
  __remote_log_metadata: {{ get $keys "rlmm.config.remote.log.metadata.topic.min.isr" | default (div (add1 $remote) 2) | int }}
  {{ $schemas }}: {{ div (add1 $offsets) 2 }}
{{- end -}}

{{/* Further keys that the value config may override. */}}
{{- define "barnabas.defaults" -}}
{{- with ((.Values.tiering).s3).endpoint }}
rsm.config.storage.s3.endpoint.url: {{ quote . }}
rsm.config.storage.s3.path.style.access.enabled: true
{{- end }}
{{- if .Values.schemaRegistry.enabled }}
{{- $short := printf "%s.%s" (include "barnabas.name" .) .Release.Namespace }}
barnabas.schema.registry.allowed.hosts: {{ printf "%s,%s.svc.%s" $short $short .Values.clusterDomain | quote }}
{{- end }}
{{- if .Values.auth.secretName }}
sasl.enabled.mechanisms: SCRAM-SHA-512
connections.max.reauth.ms: 3600000
{{- end }}
{{- end -}}
