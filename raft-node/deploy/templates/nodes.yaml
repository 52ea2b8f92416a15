{{- include "raft-lite.check" . }}
{{- $name := include "raft-lite.name" . }}
{{- $scheme := include "raft-lite.scheme" . }}
{{- $domain := print $name "-nodes.$(NAMESPACE).svc" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    app: {{ $name }}
    {{- include "raft-lite.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  # A node is ready when there is a leader, and the first election takes all three nodes.
  podManagementPolicy: Parallel
  # With Parallel, a RollingUpdate may stop pod 2 while pod 0 is down. So raft-rollout restarts the pods instead.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      labels:
        app: {{ $name }}
        {{- include "raft-lite.podLabels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      # The time of RAFT_DRAIN, 30 seconds to stop, and 85 for the preStop hook.
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      {{- include "raft-lite.pod" . | nindent 6 }}
      {{- $affinity := .Values.affinity | default dict }}
      {{- if or $affinity .Values.separateMachines }}
      affinity:
        {{- with $affinity }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if and .Values.separateMachines (not $affinity.podAntiAffinity) }}
        podAntiAffinity:
          # Two nodes on one machine would fail together, and be a majority.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: {{ $name }}
        {{- end }}
      {{- end }}
      # The spread over zones is only preferred, because not every machine has the label.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: {{ $name }}
      containers:
        - name: node
          {{- include "raft-lite.container" . | nindent 10 }}
          command:
            {{- with .Values.settings }}
            # The settings are here, because an upgrade replaces the command as a whole. Helm 3 keeps the variables of one that has failed.
            - env
            {{- end }}
            {{- range $key, $value := .Values.settings }}
            {{- /* Helm would print a large number as 1e+06. */}}
            - {{ print "RAFT_" ($key | upper | replace "-" "_") "=" (ternary $value (toJson $value) (kindIs "string" $value)) | quote }}
            {{- end }}
            - raft-pod
            - start
            - {{ include "raft-lite.url" . | quote }}
          lifecycle:
            preStop:
              exec:
                command: [raft-pod, stop]
          env:
            - name: RAFT_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: RAFT_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: RAFT_CLUSTER
              value: {{ .Values.clusterName | default (print $name "." .Release.Namespace) | quote }}
            # The pods of a cluster that began with release 1.9 leave the namespace out of these names; see raft-pod.
            - name: RAFT_ADVERTISE
              value: {{ $scheme }}://$(RAFT_ID).{{ $domain }}:5000
            - name: RAFT_PEERS
              value: >-
                {{ $name }}-0={{ $scheme }}://{{ $name }}-0.{{ $domain }}:5000,
                {{ $name }}-1={{ $scheme }}://{{ $name }}-1.{{ $domain }}:5000,
                {{ $name }}-2={{ $scheme }}://{{ $name }}-2.{{ $domain }}:5000
            {{- if .Values.insecure }}
            # Every pod that reaches these nodes may be able to read and change everything.
            - name: RAFT_INSECURE
              value: "true"
            {{- end }}
            - name: RAFT_HOSTS
              value: >-
                {{- range .Values.hosts }}
                {{ . }},
                {{- end }}
                {{ $name }},
                {{ $name }}.$(NAMESPACE),
                {{ $name }}.$(NAMESPACE).svc,
                {{ $name }}.$(NAMESPACE).svc.cluster.local,
                $(RAFT_ID).{{ $name }}-nodes,
                $(RAFT_ID).{{ $domain }}
            - name: RAFT_NODE_JAVA_OPTS
              value: {{ print "-Xmx" .Values.heap " " .Values.javaOptions | trim | quote }}
            {{- if .Values.groups }}
            - name: RAFT_GROUPS
              value: "true"
            {{- end }}
            {{- include "raft-lite.credentials" (list . "$(RAFT_ID)") | replace "\n" "\n            " }}
            {{- if eq $scheme "https" }}
            # For raft-client in the pod. No certificate names localhost.
            - name: RAFT_ENDPOINTS
              value: https://$(RAFT_ID).{{ ternary (print $name "-nodes") $domain .Values.tls.perPod }}:5000
            {{- end }}
            {{- if and (eq $scheme "https") (not .Values.tls.perPod) (not (hasKey .Values.settings "tls-members")) }}
            # The CA may also sign for other servers, which must not act as members.
            - name: RAFT_TLS_MEMBERS
              value: "*.{{ $domain }}"
            {{- end }}
            {{- if .Values.tokens.secret }}
            - name: RAFT_TOKENS
              value: /etc/raft-lite/tokens.txt
            {{- end }}
            {{- if .Values.backups.volume.size }}
            - name: RAFT_BACKUPS
              value: /backups
            {{- end }}
            # After SIGTERM, a node serves for this long, until the service has dropped it.
            - name: RAFT_DRAIN
              value: "5s"
            {{- with get .Values.settings "tls-key-password-file" }}
            # For raft-client in the pod too.
            - name: RAFT_TLS_KEY_PASSWORD_FILE
              value: {{ quote . }}
            {{- end }}
          ports:
            - name: tcp-raft
              containerPort: 5000
          # The disruption budget counts the pod as ready only after it has caught up in all groups with a leader. It may wait
          # a day for that, because a restart does not help a node that lacks a majority.
          startupProbe:
            httpGet:
              path: /readyz?all&skipLeaderless
              port: tcp-raft
            periodSeconds: 2
            # The node may ask the others, and waits three seconds for one that is down.
            timeoutSeconds: 10
            failureThreshold: 43200
          livenessProbe:
            httpGet:
              path: /livez
              port: tcp-raft
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: tcp-raft
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 2
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /data
            {{- include "raft-lite.clientMounts" . | nindent 12 }}
            {{- if .Values.backups.volume.size }}
            - name: backups
              mountPath: /backups
            {{- end }}
      volumes:
        {{- include "raft-lite.nodeVolumes" . | nindent 8 }}
        {{- if .Values.backups.volume.size }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ $name }}-backups
        {{- end }}
  # Kubernetes keeps these claims when the StatefulSet is scaled down or deleted.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "raft-lite.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: {{ $name }}
