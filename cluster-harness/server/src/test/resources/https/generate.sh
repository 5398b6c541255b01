#!/bin/sh
# Regenerates the HTTPS fixtures with OpenSSL 3. These keys are public: for tests only.
set -eu
cd "$(dirname "$0")"
ca=$(mktemp -d)
trap 'rm -r "$ca"' EXIT

# Unlike "openssl x509", "openssl ca" takes fixed validity dates.
touch "$ca/index"
cat > "$ca/config" <<END
[ca]
default_ca = test
[test]
database = $ca/index
new_certs_dir = $ca
private_key = $ca/ca.key
certificate = ca.crt
serial = $ca/serial
copy_extensions = copy
default_md = sha256
default_startdate = 20200101000000Z
default_enddate = 21200101000000Z
policy = policy
[policy]
commonName = supplied
END

issue() { # name, extension, [options]
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$ca/$1.key" \
    -subj "/CN=$1" -addext "$2" -out "$ca/request"
  openssl ca -config "$ca/config" -batch -notext -create_serial -in "$ca/request" ${3:-}
  [ "$1" = ca ] || cat "$ca/$1.key"
}

issue ca basicConstraints=critical,CA:true -selfsign > ca.crt
issue first subjectAltName=IP:127.0.0.1 > first.pem
issue renewed subjectAltName=IP:127.0.0.1 "-startdate 20210101000000Z" > renewed.pem
issue expired subjectAltName=IP:127.0.0.1 "-enddate 20200201000000Z" > expired.pem
issue client extendedKeyUsage=clientAuth > client.pem
