# Three machines of `kvasir start` on one Docker host. In this directory:
#
#   (umask 077; echo "KVASIR_JOIN_SECRET=$(docker run --rm kvasir:0.7.0 machine secret)" >.env)
#   docker compose up -d
#   docker compose exec kvasir-1 kvasir cluster health --wait 120
#   docker compose exec kvasir-1 kvasir machine authority >ca.crt
#   docker compose exec kvasir-1 kvasir machine env
#
# Clients on the host use https://localhost:8001, 8002 or 8003, with that key and that ca.crt. The cluster survives the loss of a
# container or a volume, but not of the host. See docs/MACHINES.md#one-configuration-for-all-machines.
name: kvasir

x-machine: &machine
  image: ${KVASIR_IMAGE:-kvasir:0.7.0}
  command: [start]
  environment:
    KVASIR_JOIN_SECRET: ${KVASIR_JOIN_SECRET:?create it as the head of compose.yaml shows}
    KVASIR_MACHINES: kvasir-1,kvasir-2,kvasir-3
  mem_limit: 2g
  restart: unless-stopped
  stop_grace_period: 2m

services:
  kvasir-1:
    <<: *machine
    ports: ["127.0.0.1:8001:8000"]
    volumes: ["data-1:/var/lib/kvasir", "state-1:/var/lib/kvasir-state"]
  kvasir-2:
    <<: *machine
    ports: ["127.0.0.1:8002:8000"]
    volumes: ["data-2:/var/lib/kvasir", "state-2:/var/lib/kvasir-state"]
  kvasir-3:
    <<: *machine
    ports: ["127.0.0.1:8003:8000"]
    volumes: ["data-3:/var/lib/kvasir", "state-3:/var/lib/kvasir-state"]

volumes:
  data-1:
  data-2:
  data-3:
  # These record that the machines have been members, so that they create no second cluster if their data is not mounted. Keep them
  # here if you move the data to other disks. `docker compose down --volumes` deletes all, to begin again.
  state-1:
  state-2:
  state-3:
