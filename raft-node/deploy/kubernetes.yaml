# Three nodes on three machines: kubectl apply -f kubernetes.yaml
# Programs in the same namespace reach them at http://raft-lite:5000
# These nodes have no TLS, tokens or backups: kustomization.yaml adds them.
# After a change of the image or a setting, apply the file again; with "apply -k" if you have used that, or TLS and tokens
# are gone. Then restart the pods, each only while all members are up:
#   for pod in $(kubectl get pods -l app=raft-lite -o name); do
#       kubectl exec "$pod" -- sh -c 'raft-client health --all --wait 10m && touch /tmp/restarts' && kubectl delete "$pod" || break
#   done
# For groups, add RAFT_GROUPS with the value "true" to env before the first start. Then run "raft-client groups rebalance --yes"
# after scaling up. docs/reference/kubernetes.md says how to scale down, and what to do if a machine or a majority is lost.
apiVersion: v1
kind: Service
metadata:
  name: raft-lite-nodes
  labels:
    app: raft-lite
spec:
  # The name of each node, for the other nodes. They must find each other before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: raft-lite
  ports:
    - name: http
      port: 5000
---
apiVersion: v1
kind: Service
metadata:
  name: raft-lite
  labels:
    app: raft-lite
spec:
  selector:
    app: raft-lite
  ports:
    - name: http
      port: 5000
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft-lite
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: raft-lite
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft-lite
  labels:
    app: raft-lite
spec:
  serviceName: raft-lite-nodes
  replicas: 3
  # A node is ready when there is a leader, and the first election takes all three nodes.
  podManagementPolicy: Parallel
  # With Parallel, a RollingUpdate may stop pod 2 while pod 0 is down, and it ignores the disruption budget.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app: raft-lite
  template:
    metadata:
      labels:
        app: raft-lite
    spec:
      # The time of RAFT_DRAIN, 30 seconds to stop, and 85 for the preStop hook.
      terminationGracePeriodSeconds: 120
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          # Two nodes on one machine would fail together, and be a majority.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: raft-lite
      # The spread is only preferred. If all machines have the zone label, enforce it with DoNotSchedule.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: raft-lite
      containers:
        - name: node
          image: raft-lite:latest
          imagePullPolicy: IfNotPresent
          command:
            - sh
            - -c
            - |
              # The first process of a container ignores SIGTERM unless it handles it.
              trap 'exit 0' TERM
              # Before Kubernetes 1.35, a pod has no label with its zone.
              if [ -z "$RAFT_ZONE" ] && [ -f /data/zone ]; then
                  RAFT_ZONE=$(cat /data/zone)
                  export RAFT_ZONE
              fi
              service=${RAFT_ADVERTISE%%:*}://raft-lite:5000
              # The first three nodes bootstrap the cluster. Later ones join it, and join it again if they have left.
              case $RAFT_ID in
                  *-[0-2])
                      # A cluster that serves has heard from all three, so a founder on an empty volume is not late: it joins.
                      # With groups, the catalog stands for the cluster, because another group may have lost its quorum.
                      # With TLS and a share of a processor, the client needs some seconds.
                      group=
                      [ "$RAFT_GROUPS" != true ] || group=_catalog
                      if [ ! -d "${RAFT_DATA:?}" ] &&
                          RAFT_ENDPOINTS=$service RAFT_GROUP=$group raft-client health --wait 8s --timeout 8s >/dev/null 2>&1; then
                          touch /data/joined
                      fi
                      [ -f /data/joined ] || exec raft-node
                      ;;
              esac
              unset RAFT_PEERS
              export RAFT_JOIN=$service
              rejoin() {
                  export RAFT_ENDPOINTS=$RAFT_JOIN RAFT_GROUP=$1
                  until raft-client members | grep "^$RAFT_ID " ||
                      raft-client members add "$RAFT_ID" --url "$RAFT_ADVERTISE"; do
                      sleep 1
                  done
                  rm -f /data/left
              }
              # Only a pod that has left by its own hook returns. One that an operator has removed stays out.
              if [ -f /data/left ] && [ -d "$RAFT_DATA/groups" ]; then
                  rejoin _catalog &
              elif [ -f /data/left ]; then
                  rejoin &
              fi
              exec raft-node
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - |
                    # This pod may never come back, so it gives up its vote.
                    case $RAFT_ID in
                        *-[0-2]) exit ;;
                    esac
                    # With groups, it stays: a removal would take it out of each of them, and delete its data.
                    # In a rolling restart too: a removed node fails the requests on its open connections.
                    if [ -d "${RAFT_DATA:?}/groups" ] || [ -n "$(find /tmp/restarts -mmin -1 2>/dev/null)" ]; then
                        exit 0
                    fi
                    touch /data/left
                    # Another node may leave at the same time, and changes are made one by one.
                    # With TLS and a share of a processor, the client needs many seconds.
                    end=$(($(date +%s) + 55))
                    for attempt in 1 2 3 4 5; do
                        timeout 25 raft-client members remove "$RAFT_ID" --yes --timeout 20s && exit
                        [ "$(date +%s)" -lt "$end" ] || break
                        sleep 1
                    done
                    # Kubernetes reports this as the event FailedPreStopHook.
                    echo "$RAFT_ID still has its vote; if it stays away, run: raft-client members remove $RAFT_ID" >&2
                    exit 1
          env:
            - name: RAFT_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: RAFT_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: RAFT_ADVERTISE
              value: http://$(RAFT_ID).raft-lite-nodes:5000
            - name: RAFT_PEERS
              value: >-
                raft-lite-0=http://raft-lite-0.raft-lite-nodes:5000,
                raft-lite-1=http://raft-lite-1.raft-lite-nodes:5000,
                raft-lite-2=http://raft-lite-2.raft-lite-nodes:5000
            # No cluster is bootstrapped while one of these three has data, or does not respond. The script relies on that.
            - name: RAFT_BOOTSTRAP
              value: all
            # The names of the second service, also for programs in other namespaces.
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: RAFT_HOSTS
              value: >-
                raft-lite,
                raft-lite.$(NAMESPACE),
                raft-lite.$(NAMESPACE).svc,
                raft-lite.$(NAMESPACE).svc.cluster.local
            - name: RAFT_DRAIN
              value: 5s
            - name: JAVA_OPTS
              value: -Xmx768m
          ports:
            - name: http
              containerPort: 5000
          # The disruption budget counts the pod as ready only after it has caught up in all groups with a leader. It may wait
          # a day for that, because a restart does not help a node that lacks a majority.
          startupProbe:
            httpGet:
              path: /readyz?all&skipLeaderless
              port: http
            periodSeconds: 2
            # The node may ask the others, and waits three seconds for one that is down.
            timeoutSeconds: 10
            failureThreshold: 43200
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
            limits:
              memory: 1280Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /data
            # For what raft-client writes when it runs here.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
