#!/bin/sh
# Regenerates the test certificates of cluster "shop". Each PEM file has a key and its chain.
set -eu
cd "$(dirname "$0")"

issue() { # alias, keytool options
  alias=$1
  shift
  keytool -genkeypair -keystore keys.p12 -storepass changeit -keyalg EC -groupname secp256r1 \
    -startdate 2020/01/01 -validity 36500 -alias "$alias" -dname "CN=$alias" "$@"
}

issue ca -ext bc:c
keytool -exportcert -rfc -keystore keys.p12 -storepass changeit -alias ca > ca.pem
for uri in leasehold:shop/n1 leasehold:shop/n2 leasehold:shop/n3 leasehold-client:shop/ops leasehold-client:shop/app; do
  name=${uri#*/}
  issue "$name" -signer ca -ext "san=uri:$uri"
  keytool -importkeystore -srckeystore keys.p12 -srcstorepass changeit -srcalias "$name" \
    -destkeystore one.p12 -deststorepass changeit
  openssl pkcs12 -in one.p12 -passin pass:changeit -nodes | sed -n '/^-----BEGIN/,/^-----END/p' > "$name.pem"
  rm one.p12
done
rm keys.p12
