# Three nodes on this machine, until `docker compose down`; their data stay in volumes (`down --volumes`).
# Clients connect to 127.0.0.1:2379, 22379 and 32379, and HTTP clients to 2381, 22381 and 32381.
x-node: &node
  image: kelvin/node:0.7.0-SNAPSHOT
  build: .
  restart: unless-stopped
  healthcheck:
    test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:2381/readyz"]
    interval: 5s
x-options: &options
  KELVIN_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380
  KELVIN_LISTEN_CLIENT: 0.0.0.0:2379
  KELVIN_LISTEN_PEER: 0.0.0.0:2380
  KELVIN_LISTEN_HTTP: 0.0.0.0:2381
  # Only this machine reaches the ports. KELVIN_ROOT_PASSWORD instead closes the cluster.
  KELVIN_OPEN: "true"

services:
  n1:
    <<: *node
    command: server --name=n1 --advertise-client=http://127.0.0.1:2379
    environment: *options
    ports: ["127.0.0.1:2379:2379", "127.0.0.1:2381:2381"]
    volumes: ["n1:/var/lib/kelvin"]
  n2:
    <<: *node
    command: server --name=n2 --advertise-client=http://127.0.0.1:22379
    environment: *options
    ports: ["127.0.0.1:22379:2379", "127.0.0.1:22381:2381"]
    volumes: ["n2:/var/lib/kelvin"]
  n3:
    <<: *node
    command: server --name=n3 --advertise-client=http://127.0.0.1:32379
    environment: *options
    ports: ["127.0.0.1:32379:2379", "127.0.0.1:32381:2381"]
    volumes: ["n3:/var/lib/kelvin"]

volumes:
  n1:
  n2:
  n3:
