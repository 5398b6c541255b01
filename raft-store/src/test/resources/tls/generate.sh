#!/bin/sh
# Regenerates the TLS fixtures with OpenSSL 3 and keytool. These keys are public: for tests only.
set -eu
cd "$(dirname "$0")"
ca=$(mktemp -d)
trap 'rm -r "$ca"' EXIT
rm -f ec.jks trust.p12

# Unlike "openssl x509", "openssl ca" takes fixed validity dates.
touch "$ca/index"
cat > "$ca/config" <<END
[ca]
default_ca = test
[test]
database = $ca/index
new_certs_dir = $ca
private_key = $ca/key
certificate = ca.crt
serial = $ca/serial
unique_subject = no
copy_extensions = copy
default_md = sha256
default_startdate = 20200101000000Z
default_enddate = 21200101000000Z
policy = policy
[policy]
commonName = supplied
END

sign() { # file, key, common name, extension, [option]
  openssl req -new -key "$2" -subj "/CN=$3" -addext "$4" -out "$ca/request"
  openssl ca -config "$ca/config" -batch -notext -create_serial -in "$ca/request" -out "$1" ${5:-}
}

openssl ecparam -genkey -name prime256v1 -out "$ca/key"
openssl genrsa -traditional -out rsa-pkcs1.key 2048
openssl ecparam -genkey -name prime256v1 -out ec-sec1.key
openssl genpkey -algorithm ed25519 -out ed25519.key

sign ca.crt "$ca/key" ca basicConstraints=critical,CA:true -selfsign
sign rsa.crt rsa-pkcs1.key n1 subjectAltName=URI:leasehold:test/n1
sign ec.crt ec-sec1.key n2 subjectAltName=URI:leasehold:test/n2
sign ed25519.crt ed25519.key n3 subjectAltName=URI:leasehold:test/n3
sign mapped-n1.crt ec-sec1.key app subjectAltName=DNS:n1.shop.example,DNS:alpha.example
sign mapped-n2.crt ec-sec1.key app subjectAltName=URI:spiffe://example.org/shop/n2
sign mapped-n3.crt ec-sec1.key app subjectAltName=DNS:gamma.example
sign shared.crt ec-sec1.key app subjectAltName=DNS:n1.shop.example,DNS:n2.shop.example
sign wildcard.crt ec-sec1.key app 'subjectAltName=DNS:*.shop.example'

pkcs8() { openssl pkcs8 -topk8 -in ec-sec1.key -passout pass:changeit "$@"; }
pkcs8 -v2 aes256 -out ec-pkcs8-aes.key
pkcs8 -v2 des3 -out ec-pkcs8-des3.key
pkcs8 -v1 PBE-SHA1-3DES -out ec-pbes1.key
pkcs8 -scrypt -out ec-scrypt.key
pkcs8 -nocrypt -outform DER -out ec-key.der
openssl ec -in ec-sec1.key -aes256 -passout pass:changeit -out ec-sec1-aes.key
openssl x509 -in ec.crt -outform DER -out ec-crt.der
openssl crl2pkcs7 -nocrl -certfile ec.crt -out ec.p7b

pkcs12() { openssl pkcs12 -export -inkey ec-sec1.key -in ec.crt -certfile ca.crt "$@"; }
pkcs12 -passout pass:changeit -out ec.p12
pkcs12 -passout pass:changeit -legacy -out ec-legacy.p12
pkcs12 -passout pass: -out ec-open.p12
openssl pkcs12 -in ec.p12 -passin pass:changeit -nodes -out ec-combined.pem
keytool -importkeystore -srckeystore ec.p12 -srcstorepass changeit \
  -destkeystore ec.jks -deststoretype JKS -deststorepass changeit
keytool -importcert -noprompt -file ca.crt -keystore trust.p12 -storepass trustme
