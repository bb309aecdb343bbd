{{- /* What the schema cannot express. */}}
{{- if and (or .Values.users .Values.removedUsers .Values.auth.superUsers) (not .Values.auth.secretName) }}
{{- fail "users, removedUsers and auth.superUsers need auth.secretName" }}
{{- end }}
{{- if and .Values.tls.issuerRef (not .Values.tls.secretName) }}
{{- fail "tls.issuerRef needs tls.secretName" }}
{{- end }}
{{- if and .Values.external.type .Values.tls.secretName (not .Values.external.host) }}
{{- fail "with TLS, external.type needs external.host, because the certificate must name the brokers" }}
{{- end }}
{{- if and (eq .Values.external.type "LoadBalancer") .Values.external.host (not (contains "{id}" .Values.external.host)) }}
{{- fail "external.host must contain {id}, because each broker has its own load balancer" }}
{{- end }}
{{- if and ((.Values.tiering).s3).bucket (.Values.tiering).claimName }}
{{- fail "set either tiering.s3.bucket or tiering.claimName" }}
{{- end }}
{{- if and (.Values.tiering).backupName (not (or ((.Values.tiering).s3).bucket (.Values.tiering).claimName)) }}
{{- fail "tiering.backupName needs a bucket or a claim" }}
{{- end }}
{{- with ((.Values.tiering).restore).from }}
{{- if not (or ($.Values.tiering.s3).bucket $.Values.tiering.claimName) }}{{ fail "tiering.restore.from needs a bucket or a claim" }}{{ end }}
{{- if eq . ($.Values.tiering.backupName | default "") }}{{ fail "a restored cluster needs a new tiering.backupName" }}{{ end }}
{{- end }}
{{- range append .Values.removedUsers "barnabas-node" }}
{{- if hasKey $.Values.users . }}{{ fail (printf "users.%s is reserved, or in removedUsers" .) }}{{ end }}
{{- end }}
{{- range $key, $value := .Values.config }}
{{- if regexMatch "^(node\\.id|broker\\.id|log\\.dir|controller\\.quorum\\.(voters|bootstrap\\.servers))$" $key }}
{{- fail (printf "config.%s is set by the chart" $key) }}
{{- end }}
{{- if regexMatch "(password|secret|jaas\\.config|keystore\\.key|secret\\.key|master\\.key|secret\\.access\\.key|session\\.token)$" $key | or (regexMatch "://[^/]*:[^/]*@" (toString $value)) }}
{{- fail (printf "config.%s is a secret; put it into configSecret" $key) }}
{{- end }}
{{- end }}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- $labels := .metadata.labels | default dict }}
{{- if and (eq (get $labels "barnabas/cluster") (include "barnabas.name" $)) (ne (get $labels "barnabas/layout") (include "barnabas.layout" $)) }}
{{- fail (printf "controllers.dedicated cannot be changed: the claim %s belongs to a cluster with %s controllers" .metadata.name (get $labels "barnabas/layout")) }}
{{- end }}
{{- end }}
{{- if and .Values.schemaRegistry.enabled .Values.auth.secretName (not .Values.tls.secretName) (ne (toString (get .Values.config "barnabas.schema.registry.allow.plain.http")) "true") }}
{{- fail "with auth, schemaRegistry needs tls.secretName, or barnabas.schema.registry.allow.plain.http=true in config" }}
{{- end }}
