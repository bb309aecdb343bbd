{{- $name := include "barnabas.name" . }}
{{- $values := .Values }}
{{- $pools := list (dict "name" $name "firstId" 0 "roles" (ternary "broker" "broker,controller" $values.controllers.dedicated) "values" $values) }}
{{- if $values.controllers.dedicated }}
{{- $pools = append $pools (dict "name" (printf "%s-controller" $name) "firstId" 1000 "roles" "controller" "values" $values.controllers) }}
{{- end }}
{{- range $pool := $pools }}
{{- $config := include "barnabas.config" (dict "root" $ "pool" $pool) | fromYaml }}
{{- range $key, $value := $values.config }}
{{- if hasKey $config $key }}{{ fail (printf "config.%s is set by the chart" $key) }}{{ end }}
{{- $_ := set $config $key $value }}
{{- end }}
{{- /* Fewer than three voters cannot restart safely, so scaling must not change their pods. */}}
{{- $brokers := ternary 0 $values.replicas (and (contains "controller" $pool.roles) (lt (int $pool.values.replicas) 3)) }}
{{- range $key, $value := merge (include "barnabas.replication" $brokers | fromYaml) (include "barnabas.defaults" $ | fromYaml) }}
{{- if not (hasKey $config $key) }}{{ $_ := set $config $key $value }}{{ end }}
{{- end }}
{{- $spec := dict "access" (include "barnabas.access" $ | fromYaml) "pool" $pool.name "layout" (include "barnabas.layout" $) "config" (include "barnabas.strings" $config | fromJson) }}
{{- if $values.configSecret }}{{ $_ := set $spec "secretConfig" "/etc/barnabas/config/server.properties" }}{{ end }}
{{- if contains "broker" $pool.roles }}
{{- range $key, $value := dict "rackLabel" $values.rackLabel "externalType" $values.external.type "externalHost" $values.external.host }}
{{- if $value }}{{ $_ := set $spec $key $value }}{{ end }}
{{- end }}
{{- end }}
{{- $restores := (($values.tiering).restore).from }}
{{- if $restores }}{{ $_ := set $spec "restore" $values.tiering.restore }}{{ end }}
{{- $remoteClaim := and (or (contains "broker" $pool.roles) $restores) ($values.tiering).claimName }}
{{- $scheme := ternary "HTTP" "HTTPS" (empty $values.tls.secretName) }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $pool.name }}
  labels:
    {{- include "barnabas.labels" $ | nindent 4 }}
    barnabas/cluster: {{ $name }}
  annotations:
    barnabas/replicas: {{ $pool.values.replicas | quote }}
    barnabas/first-id: {{ $pool.firstId | quote }}
    barnabas/roles: {{ $pool.roles }}
    barnabas/revision: {{ include "barnabas.revision" $ }}
spec:
  # The operator sets the replicas and replaces the pods, because only the cluster knows when that is safe.
  updateStrategy: {type: OnDelete}
  podManagementPolicy: Parallel
  serviceName: {{ $name }}-nodes
  selector:
    matchLabels: {barnabas/pool: {{ $pool.name }}}
  template:
    metadata:
      labels:
        {{- include "barnabas.labels" $ | nindent 8 }}
        barnabas/cluster: {{ $name }}
        barnabas/pool: {{ $pool.name }}
      annotations: {{ merge (dict "kubectl.kubernetes.io/default-container" "barnabas") $values.podAnnotations | toJson }}
    spec:
      {{- include "barnabas.pod" $ | nindent 6 }}
      serviceAccountName: {{ $name }}-node
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 300
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {barnabas/pool: {{ $pool.name }}}}
        {{- with $values.rackLabel }}
        - topologyKey: {{ quote . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {barnabas/pool: {{ $pool.name }}}}
        {{- end }}
      initContainers:
        - name: prepare
          {{- include "barnabas.container" $ | nindent 10 }}
          command: [barnabas, kubernetes, prepare]
          resources: {{ toJson $pool.values.resources }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - name: BARNABAS_NODE
              value: {{ toJson $spec | replace "$" "$$" | toJson }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: run, mountPath: /run/barnabas}
            - {name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
            {{- if and $remoteClaim $restores }}
            - {name: remote, mountPath: /var/lib/kafka/remote, readOnly: true}
            {{- end }}
            {{- range $volume, $secret := dict "tls" $values.tls.secretName "auth" $values.auth.secretName "config" $values.configSecret }}
            {{- if $secret }}
            - {name: {{ $volume }}, mountPath: /etc/barnabas/{{ $volume }}, readOnly: true}
            {{- end }}
            {{- end }}
      containers:
        - name: barnabas
          {{- include "barnabas.container" $ | nindent 10 }}
          command: [barnabas, server-start, /run/barnabas/server.properties]
          resources: {{ toJson $pool.values.resources }}
          ports:
            - {name: http, containerPort: 9404}
          startupProbe:
            httpGet: {path: /health, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /health, port: http, scheme: {{ $scheme }}}
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: run, mountPath: /run/barnabas, readOnly: true}
            {{- if and $remoteClaim (contains "broker" $pool.roles) }}
            - {name: remote, mountPath: /var/lib/kafka/remote}
            {{- end }}
        {{- if $values.tls.secretName }}
            - {name: tls, mountPath: /etc/barnabas/tls, readOnly: true}
        # A node reloads a key store, which is one file; the secret has two.
        - name: keystore
          {{- include "barnabas.container" $ | nindent 10 }}
          resources: {requests: {cpu: 1m, memory: 8Mi}, limits: {memory: 32Mi}}
          command:
            - bash
            - -c
            - |
              trap exit TERM
              umask 077
              cd /run/barnabas
              while true; do
                awk 1 /etc/barnabas/tls/tls.key /etc/barnabas/tls/tls.crt >next.pem &&
                  ! cmp -s next.pem node.pem && mv next.pem node.pem
                sleep 10 & wait
              done
          volumeMounts:
            - {name: run, mountPath: /run/barnabas}
            - {name: tls, mountPath: /etc/barnabas/tls, readOnly: true}
        {{- end }}
      volumes:
        - {name: run, emptyDir: {medium: Memory}}
        {{- with $remoteClaim }}
        - {name: remote, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
        - name: token
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
              - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
        {{- range $volume, $secret := dict "tls" $values.tls.secretName "auth" $values.auth.secretName "config" $values.configSecret }}
        {{- if $secret }}
        - {name: {{ $volume }}, secret: {secretName: {{ quote $secret }}}}
        {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          barnabas/cluster: {{ $name }}
          barnabas/layout: {{ include "barnabas.layout" $ }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $pool.values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ $pool.values.storage.size }}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $pool.name }}
  labels: {{- include "barnabas.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {barnabas/pool: {{ $pool.name }}}
{{- end }}
