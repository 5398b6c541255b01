leasehold:
  cluster: shop
  role: auto # an instance that is not in members is a remote client
  members: n1=127.0.0.1:7101, n2=127.0.0.1:7102, n3=127.0.0.1:7103
  connect: 127.0.0.1:7201, 127.0.0.1:7202, 127.0.0.1:7203 # the members' client ports
  dir: data/${leasehold.id}
spring.main.keep-alive: true # this service has no web server
