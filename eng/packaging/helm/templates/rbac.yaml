{{- $name := include "barnabas.name" . }}
{{- range $account := list "node" "operator" }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-{{ $account }}
  labels: {{- include "barnabas.labels" $ | nindent 4 }}
  {{- with and (eq $account "node") ($.Values.tiering).serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-{{ $account }}
  labels: {{- include "barnabas.labels" $ | nindent 4 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [list]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, patch]}
  {{- if eq $account "node" }}
  - {apiGroups: [""], resources: [services], verbs: [get]}
  {{- else }}
  - {apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [{{ $name }}, {{ $name }}-controller], verbs: [patch]}
  - {apiGroups: [""], resources: [pods], verbs: [list, delete]}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-{{ $account }}
  labels: {{- include "barnabas.labels" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-{{ $account }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}-{{ $account }}, namespace: {{ quote $.Release.Namespace }}}]
{{- end }}
{{- if .Values.rackLabel }}
{{- $global := printf "%s.%s" $name .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $global }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
rules: [{apiGroups: [""], resources: [nodes], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $global }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $global }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}-node, namespace: {{ quote .Release.Namespace }}}]
{{- end }}
