# Start Redis, and then the member with --leasehold.id=app-0. Any other id is a client.
leasehold:
  role: auto
  cluster: mail
  id: build-host
  members: app-0=127.0.0.1:7101
  client-port: 7201
  dir: data

spring.data.redis.repositories.enabled: false
