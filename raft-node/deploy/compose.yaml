# Three nodes on one machine, for trials and tests. Build the image as the Dockerfile says, then:
#   docker compose -f raft-node/deploy/compose.yaml up --detach
#   docker compose -f raft-node/deploy/compose.yaml exec a raft-client status
# Programs on this machine reach the nodes at http://localhost:5000 to 5002.
name: raft-lite

x-node: &node
  image: raft-lite
  pull_policy: never
  restart: unless-stopped
  # 30 seconds to stop, and five for a RAFT_DRAIN.
  stop_grace_period: 35s

x-settings: &settings
  RAFT_PEERS: a=http://a:5000,b=http://b:5000,c=http://c:5000
  # No TLS and no tokens: the ports are published only on loopback.
  RAFT_INSECURE: "true"
  # For raft-client in the containers.
  RAFT_ENDPOINTS: http://a:5000,http://b:5000,http://c:5000
  RAFT_NODE_JAVA_OPTS: -Xmx256m

services:
  a:
    <<: *node
    environment:
      <<: *settings
      RAFT_ID: a
      RAFT_ADVERTISE: http://a:5000
    ports:
      - 127.0.0.1:5000:5000
    volumes:
      - a:/data
  b:
    <<: *node
    environment:
      <<: *settings
      RAFT_ID: b
      RAFT_ADVERTISE: http://b:5000
    ports:
      - 127.0.0.1:5001:5000
    volumes:
      - b:/data
  c:
    <<: *node
    environment:
      <<: *settings
      RAFT_ID: c
      RAFT_ADVERTISE: http://c:5000
    ports:
      - 127.0.0.1:5002:5000
    volumes:
      - c:/data

volumes:
  a:
  b:
  c:
