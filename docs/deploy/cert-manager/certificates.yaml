# Certificates for members.yaml and its clients. Replace each issuerRef. See ../../security.md.
# By default, cert-manager renews a certificate after two thirds of its lifetime.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: leasehold-0
spec:
  secretName: leasehold-0-tls
  uris: ["leasehold:shop/leasehold-0"]
  usages: [digital signature, server auth, client auth]
  issuerRef: {kind: ClusterIssuer, name: company-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: leasehold-1
spec:
  secretName: leasehold-1-tls
  uris: ["leasehold:shop/leasehold-1"]
  usages: [digital signature, server auth, client auth]
  issuerRef: {kind: ClusterIssuer, name: company-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: leasehold-2
spec:
  secretName: leasehold-2-tls
  uris: ["leasehold:shop/leasehold-2"]
  usages: [digital signature, server auth, client auth]
  issuerRef: {kind: ClusterIssuer, name: company-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: leasehold-worker
spec:
  secretName: leasehold-worker-tls
  uris: ["leasehold-client:shop/worker"]
  usages: [digital signature, client auth]
  issuerRef: {kind: ClusterIssuer, name: company-ca}
