# Replacements for the manifests' volume "secrets", not a manifest to apply. See ../../security.md.
# The items omit each Secret's own ca.crt. No pod starts until every listed Secret exists.
# Before a running cluster changes to these volumes, its old Secrets and the ConfigMap must both hold the old and the new CA.
# Replace the CA through the ConfigMap. Never trust a Secret's own ca.crt, which changes at a different time for each member.
# If cert-manager renews the root, keep its key with privateKey.rotationPolicy: Never.
# For the whole HTTP API, also add a Secret with the key http-token to the members' volume.

# For members.yaml. Each further member needs a Certificate, and its Secret here.
        - name: secrets
          projected:
            sources:
              - configMap: {name: leasehold-ca}
              - secret:
                  name: leasehold-0-tls
                  items:
                    - {key: tls.key, path: leasehold-0.key}
                    - {key: tls.crt, path: leasehold-0.crt}
              - secret:
                  name: leasehold-1-tls
                  items:
                    - {key: tls.key, path: leasehold-1.key}
                    - {key: tls.crt, path: leasehold-1.crt}
              - secret:
                  name: leasehold-2-tls
                  items:
                    - {key: tls.key, path: leasehold-2.key}
                    - {key: tls.crt, path: leasehold-2.crt}
---
# For clients.yaml and, indented further, cronjob.yaml.
        - name: secrets
          projected:
            sources:
              - configMap: {name: leasehold-ca}
              - secret:
                  name: leasehold-worker-tls
                  items:
                    - {key: tls.key, path: worker.key}
                    - {key: tls.crt, path: worker.crt}
