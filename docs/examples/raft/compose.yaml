# Three nodes of the store. Build it first: CGO_ENABLED=0 GOOS=linux go build -o server .
x-shared: &shared
  PEERS: kv1,kv2,kv3
  SNAPSHOTS: often

services:
  kv1: { build: ., volumes: [/data], environment: { <<: *shared, NAME: kv1 } }
  kv2: { build: ., volumes: [/data], environment: { <<: *shared, NAME: kv2 } }
  kv3: { build: ., volumes: [/data], environment: { <<: *shared, NAME: kv3 } }
