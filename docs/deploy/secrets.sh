#!/bin/sh
# Creates a CA and the files of two Secrets in the current directory:
#   leasehold-members/  a key and a certificate for each member, and the HTTP token
#   leasehold-client/   a key and a certificate for the client identity "worker"
set -eu
[ $# -ge 2 ] || { echo "usage: secrets.sh CLUSTER MEMBER..." >&2; exit 2; }
[ ! -e ca.key ] || { echo "ca.key exists; use an empty directory" >&2; exit 1; }
cluster=$1
shift
umask 077
mkdir leasehold-members leasehold-client

request() {
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "$@"
}

issue() { # directory, name, URI scheme
  echo "subjectAltName=URI:$3:$cluster/$2" > name.ext
  request -subj "/CN=$2" -keyout "$1/$2.key" |
    openssl x509 -req -CA ca.crt -CAkey ca.key -CAcreateserial -days 365 -extfile name.ext -out "$1/$2.crt"
  rm name.ext
  cp ca.crt "$1"
}

request -x509 -days 3650 -subj "/CN=$cluster CA" -keyout ca.key -out ca.crt
for member in "$@"; do
  issue leasehold-members "$member" leasehold
done
issue leasehold-client worker leasehold-client
openssl rand -hex 32 > leasehold-members/http-token
