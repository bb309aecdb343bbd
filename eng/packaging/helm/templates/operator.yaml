{{- $name := include "barnabas.name" . }}
{{- $revision := include "barnabas.revision" . }}
{{- $topics := list }}
{{- range $topic, $settings := .Values.topics }}
{{- $topics = append $topics (merge (dict "name" $topic "config" (include "barnabas.strings" $settings.config | fromJson)) (omit $settings "config")) }}
{{- end }}
{{- $users := list }}
{{- $passwords := list }}
{{- range $user, $settings := .Values.users }}
{{- $users = append $users (dict "name" $user "passwordFile" (printf "/etc/barnabas/users/%s" $user) "acls" ($settings.acls | default list)) }}
{{- $passwords = append $passwords (dict "secret" (dict "name" $settings.secretName "optional" true "items" (list (dict "key" ($settings.secretKey | default "password") "path" $user)))) }}
{{- end }}
{{- $spec := omit .Values.operator "resources" }}
{{- range $key, $value := dict "access" (include "barnabas.access" . | fromYaml) "revision" $revision "replication" (include "barnabas.replicationGoal" . | fromYaml) "topics" $topics "users" $users "removedUsers" .Values.removedUsers }}
{{- $_ := set $spec $key $value }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-operator-{{ $revision }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
data:
  operator.json: {{ toJson $spec | toJson }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-operator
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  replicas: 1
  # Two operators could each stop a node.
  strategy: {type: Recreate}
  # The pod becomes ready when the cluster matches the values, which can take as long as a drain.
  progressDeadlineSeconds: 604800
  selector:
    matchLabels: {barnabas/operator: {{ $name }}}
  template:
    metadata:
      labels:
        {{- include "barnabas.labels" . | nindent 8 }}
        barnabas/operator: {{ $name }}
    spec:
      {{- include "barnabas.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}-operator
      terminationGracePeriodSeconds: 70
      containers:
        - name: operator
          {{- include "barnabas.container" . | nindent 10 }}
          command: [barnabas, kubernetes, operate]
          resources: {{ toJson .Values.operator.resources }}
          env:
            - {name: BARNABAS_OPERATOR_FILE, value: /etc/barnabas/operator/operator.json}
          readinessProbe:
            exec: {command: [test, -f, /run/barnabas/ready]}
            periodSeconds: 3
            timeoutSeconds: 5
          volumeMounts:
            - {name: run, mountPath: /run/barnabas}
            {{- range $volume, $wanted := dict "operator" true "tls" .Values.tls.secretName "auth" .Values.auth.secretName "users" $users }}
            {{- if $wanted }}
            - {name: {{ $volume }}, mountPath: /etc/barnabas/{{ $volume }}, readOnly: true}
            {{- end }}
            {{- end }}
      volumes:
        - {name: run, emptyDir: {medium: Memory}}
        - {name: operator, configMap: {name: {{ $name }}-operator-{{ $revision }}}}
        {{- with .Values.tls.secretName }}
        - {name: tls, secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}}
        {{- end }}
        {{- with .Values.auth.secretName }}
        - {name: auth, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- with $passwords }}
        - {name: users, projected: {sources: {{ toJson . }}}}
        {{- end }}
