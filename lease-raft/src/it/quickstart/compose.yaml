x-shop: &shop
  image: eclipse-temurin:25-jre-noble
  command: [java, -jar, /shop.jar]
  restart: unless-stopped
  stop_grace_period: 60s # longer than the job's grace
x-cluster: &cluster
  LEASEHOLD_MEMBERS: n1=n1:7101, n2=n2:7101, n3=n3:7101
  LEASEHOLD_CLIENT_PORT: "7201"
  LEASEHOLD_CONNECT: n1:7201, n2:7201, n3:7201
  LEASEHOLD_DIR: /data
  LEASEHOLD_BOOTSTRAP: "2026-03-31" # the date of the first start
  LEASEHOLD_INSECURE_NETWORK: "true" # no port is published
services:
  n1:
    <<: *shop
    environment: {<<: *cluster, LEASEHOLD_ID: n1}
    volumes: ["./target/shop.jar:/shop.jar:ro", "n1:/data"]
  n2:
    <<: *shop
    environment: {<<: *cluster, LEASEHOLD_ID: n2}
    volumes: ["./target/shop.jar:/shop.jar:ro", "n2:/data"]
  n3:
    <<: *shop
    environment: {<<: *cluster, LEASEHOLD_ID: n3}
    volumes: ["./target/shop.jar:/shop.jar:ro", "n3:/data"]
volumes: {n1: {}, n2: {}, n3: {}}
