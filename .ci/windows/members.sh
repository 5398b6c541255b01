# Three servers on Windows must keep every acknowledged lease. Sourced by .ci/windows-check.

declare -A pids
three=n1=127.0.0.1:24611,n2=127.0.0.1:24612,n3=127.0.0.1:24613
server=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar leasehold-server.jar)

windows() { # arguments of the server's command line
  timeout 300 "$wine" java "${server[@]}" "$@" < /dev/null 2>&1 | tee -a commands.log
}

start() { # windows or linux, number, optional cluster, members and directory
  local java=(java)
  [ "$1" = linux ] || java=("$wine" java)
  "${java[@]}" "${server[@]}" node --id "n$2" --cluster "${3:-shop}" --members "${4:-$three}" --dir "${5:-n$2}" \
    --http "127.0.0.1:2462$2" --snapshot-log-bytes 4096 < /dev/null > >(cat >> "n$2.log") 2>&1 &
  pids[$2]=$!
}

crash() { # numbers
  local n
  for n in "$@"; do
    kill -9 "${pids[$n]}"
    wait "${pids[$n]}" 2> /dev/null || true
  done
}

http() { # number, path, options of curl
  curl --silent --fail --noproxy '*' --max-time 30 "${@:3}" "http://127.0.0.1:2462$1$2"
}

serves() { # number
  http "$1" /leases > /dev/null
}

# The same owner gets the same grant, so this can be repeated.
acquire() { # lease
  local response
  response=$(http 1 "/leases/$1/acquire" -H 'Content-Type: application/json' -d '{"owner":"a","ttl":"1h","renewal":"node"}') &&
    [[ $response =~ \"fencingToken\":([0-9]+) ]] && echo "$1 ${BASH_REMATCH[1]}" >> acknowledged
}

has_every_lease() { # number
  eventually serves "$1"
  http "$1" /leases | sed 's/"name":/\n/g' | sed -nE 's/^"([^"]+)".*"fencingToken":([0-9]+).*/\1 \2/p' | sort > held
  [ -s held ]
  sort acknowledged | diff - held
}

# The index at which a member's log begins.
log_start() { # number
  find "n$1" -name 'log_*' | sed -E 's/.*log_(inprogress_)?([0-9]+).*/\2/' | sort -n | sed -n 1p
}

acquire_until_purged() { # index
  local i
  for i in {1..20}; do eventually acquire "lease-$((++leases))"; done
  [ "$(log_start 1)" -gt "$1" ] && [ "$(log_start 2)" -gt "$1" ]
}

installations() {
  grep -c 'snapshot of the leader installed' n3/node.log || true
}

has_installed_more_than() { # count
  [ "$(installations)" -gt "$1" ]
}

form_cluster() {
  start windows 1
  start windows 2
  start windows 3
  eventually serves 3
  eventually acquire "lease-$((++leases))"
}

reject_second_process() {
  local output
  output=$(windows node --id n1 --cluster shop --members "${three/24611/24614}" --dir n1 --http 127.0.0.1:24624) && return 1
  grep -q 'is in use by another' <<< "$output"
}

install_snapshot() { # windows or linux
  local before last
  before=$(installations)
  crash 3
  eventually acquire "lease-$((++leases))"
  last=$(http 1 /status | sed -nE 's/.*"appliedIndex":([0-9]+).*/\1/p')
  eventually acquire_until_purged "$((last + 10))"
  start "$1" 3
  eventually has_installed_more_than "$before"
  has_every_lease 3
  windows compare --http 127.0.0.1:24621,127.0.0.1:24622,127.0.0.1:24623
}

crash_all() {
  crash 1 2 3
  start windows 1
  start windows 2
  start windows 3
  has_every_lease 1
}

start_alone_from() { # cluster, command that fills its data directory
  local one=n1=127.0.0.1:24611
  windows "${@:2}" --cluster "$1" --id n1 --members $one --dir "$1" --wait 0
  start windows 1 "$1" $one "$1"
  has_every_lease 1
  crash 1
}

back_up_and_restore() {
  windows snapshot save backup.zip --http 127.0.0.1:24621
  crash 1 2 3
  start_alone_from restored snapshot restore backup.zip
}

members() {
  leases=0
  cp "$built/cluster-harness/server/target/leasehold-server.jar" .
  check "three members form a cluster" form_cluster
  check "a second process on one data directory is rejected" reject_second_process
  check "a killed member installs a snapshot after a purge" install_snapshot windows
  check "its data directory moves to Linux, where it installs a snapshot from Windows" install_snapshot linux
  check "it moves back to Windows" install_snapshot windows
  check "every lease survives a kill of all members" crash_all
  check "a backup restores every lease" back_up_and_restore
  check "recover keeps all $leases leases" start_alone_from recovered recover n1
}
