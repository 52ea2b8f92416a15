# The image of a node, made from the archive of `mvn package`:
#   docker build -t raft-lite -f raft-node/deploy/Dockerfile raft-node/target
# The chart asks for its own version as the tag, and the plain manifests for "latest".
# One node, for programs on this machine:
#   docker run --detach --name raft --stop-timeout 35 --publish 127.0.0.1:5000:5000 --volume raft:/data raft-lite --id A --insecure
# Three nodes: compose.yaml beside this file. An image needs one writable directory, /data, and no other.
# Behind a load balancer, add --env RAFT_DRAIN=5s. The image has no drain time, because an image cannot set a stop timeout,
# and without one, Docker kills a node after ten seconds.
FROM eclipse-temurin:25-jre-noble
# For raft-backup and raft-rollout. A node runs neither program.
COPY --from=docker.io/rclone/rclone:1.76.1 /usr/local/bin/rclone /usr/local/bin/
COPY --from=registry.k8s.io/kubectl:v1.38.0 /bin/kubectl /usr/local/bin/
# After an upgrade, the directory may also have the archives of earlier versions.
ARG VERSION=3.0.0-SNAPSHOT
ADD raft-lite-${VERSION}.tar.gz /tmp/raft-lite/
RUN mv /tmp/raft-lite/* /opt/raft-lite \
    && mkdir /data \
    && chown 10001:10001 /data
# The scripts cannot write their class archives here later, so let a node and a client run once. Each makes its archive in the background.
# The builds for several platforms share their ports.
# hadolint ignore=DL3001,SC2016
RUN port=$(shuf -i 20000-29999 -n 1) \
    && { /opt/raft-lite/bin/raft-node --id A --port "$port" --data /tmp/node & } \
    && /opt/raft-lite/bin/raft-client --endpoints "localhost:$port" health --wait 5m \
    && /opt/raft-lite/bin/raft-client --endpoints "localhost:$port" set x 1 \
    && kill $! \
    && timeout 10m sh -c 'cd /opt/raft-lite/lib; until [ "$(echo ./*.jsa*)" = "$(echo ./raft-client-*.jsa ./raft-node-*.jsa)" ]; do sleep 1; done' \
    && rm -rf /tmp/node
ENV PATH=/opt/raft-lite/bin:$PATH \
    RAFT_DATA=/data/node \
    RAFT_BIND=0.0.0.0
USER 10001:10001
WORKDIR /data
VOLUME /data
EXPOSE 5000
ENTRYPOINT ["raft-node"]
