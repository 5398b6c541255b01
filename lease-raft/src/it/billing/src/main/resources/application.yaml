# Each instance also needs leasehold.id, leasehold.members, spring.datasource.url and mail.url.
leasehold:
  cluster: shop
  dir: data/${leasehold.id}
spring.main.keep-alive: true
