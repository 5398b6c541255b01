leasehold:
  cluster: shop
  members: n1=127.0.0.1:7101, n2=127.0.0.1:7102, n3=127.0.0.1:7103
  dir: data/${leasehold.id}
