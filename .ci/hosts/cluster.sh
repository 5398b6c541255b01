# Three hosts with systemd, and an operator's steps on them. A host is a number from 1 to 3, and its files are in $work/hostN.

settings=/etc/leasehold/leasehold.properties
overrides=/etc/systemd/system/leasehold.service.d

within() { # seconds, command
  local deadline=$((SECONDS + $1))
  shift
  until "$@" &> /dev/null; do
    [ $SECONDS -lt $deadline ] || { "$@" && return 0 || return 1; }
    sleep 1
  done
}

manual() { # page, pattern; prints the first code block that matches
  awk -v pattern="$2" '
    /^ *```/ { if (inside && block ~ pattern) { printf "%s", block; found = 1; exit }; inside = !inside; block = ""; next }
    { block = block $0 "\n" }
    END { if (!found) print "echo The manual lacks this command; false" }' "$checkout/docs/$1"
}

on() { # host, commands; runs them as root, with the admin's certificate
  local init admin=/root/leasehold-admin
  init=$(pgrep -x systemd -P "$(< "host$1.pid")") || return
  nsenter --all --target "$init" env -i HOME=/root PATH=/opt/leasehold:/usr/sbin:/usr/bin \
    LEASEHOLD_CLUSTER=shop LEASEHOLD_CONNECT=host1:7201,host2:7201,host3:7201 LEASEHOLD_TLS_KEY=$admin/admin.key \
    LEASEHOLD_TLS_CERTIFICATES=$admin/admin.crt LEASEHOLD_TLS_TRUSTED=$admin/ca.crt bash -ec "cd; ${*:2}"
}

each() { # function, its arguments after the host
  local host
  for host in 1 2 3; do "$1" $host "${@:2}" || return; done
}

create_hosts() {
  local host
  ip link add lan up type bridge
  for host in host{1,2,3}; do
    ip netns add $host
    ip link add name $host up master lan type veth peer eth0 netns $host
    ip -n $host address add "10.99.0.${host#host}/24" dev eth0
    ip -n $host link set eth0 up
    ip -n $host link set lo up
    mkdir $host{,.upper,.work}
    mount -t overlay -o "lowerdir=$debian,upperdir=$host.upper,workdir=$host.work" $host $host
    # Debian's installer maps a host's own name to 127.0.1.1.
    printf '%s\n' '127.0.0.1 localhost' '10.99.0.1 host1' '10.99.0.2 host2' '10.99.0.3 host3' |
      sed "s/.* $host/127.0.1.1 $host/" > $host/etc/hosts
    # The hosts share this machine's cores, so spare them the optimizing compiler.
    mkdir $host$overrides
    printf '[Service]\nEnvironment=JAVA_OPTS_LEASEHOLD=-XX:TieredStopAtLevel=1\n' > $host$overrides/compiler.conf
  done
}

boot() { # host
  (
    join_child_cgroups "host$1"
    # The root's own loader and libraries, because this machine's may be too old.
    libraries=$(echo "$debian"/usr/lib/*-linux-gnu)
    exec "$libraries"/ld-linux-*.so.? --library-path "$libraries:$libraries/systemd" "$debian/usr/bin/systemd-nspawn" --quiet --boot \
      --directory "$work/host$1" --machine "host$1" --network-namespace-path "/run/netns/host$1" \
      --register=no --keep-unit --resolv-conf=off --link-journal=no --console=read-only
  ) < /dev/null &> "host$1.log" &
  echo $! > "host$1.pid"
  within 60 on "$1" systemctl is-active basic.target || { tail "host$1.log" && false; }
}

issue_certificates() { # pattern of a block in security.md
  mkdir -p ca
  cp "$checkout/docs/deploy/secrets.sh" ca
  (cd ca && sh -ec "$(manual security.md "$1")") &> ca.log || { cat ca.log && return 1; }
  for home in host?/root; do cp -r ca/leasehold-{members,admin} "$home"; done
}

configure() { # host, key=value...
  local setting
  for setting in "${@:2}"; do
    sed -i -e "\$a leasehold.$setting" -e "/^leasehold.${setting%%=*}=/d" "host$1$settings"
  done
}

install_member() { # host; follows deployment.md up to the start
  local commands archive=opt/leasehold/leasehold-server.jsa
  commands=$(manual deployment.md useradd)
  cp "$checkout/cluster-harness/server/target/leasehold-server.tar.gz" "host$1/root"
  if [ "$1" = 1 ]; then
    on 1 "$commands" || return
  else # Creating the class data archive is slow.
    on "$1" "$(grep -v -e --create-archive <<< "$commands")" && cp {host1,"host$1"}/$archive || return
  fi
  # The page's numbered steps have their commands and settings inline.
  commands=$(grep -o 'install -o leasehold [^`]*' "$checkout/docs/deployment.md") ||
    commands='install -o leasehold -m 600 n1.key n1.crt ca.crt /etc/leasehold' # Older manuals describe it in words.
  on "$1" "cd leasehold-members; ${commands//n1/n$1}" || return
  sed -i "s/^#leasehold.tls/leasehold.tls/; s/n1/n$1/; s/^#\(leasehold.bootstrap\)=.*/\1=$(date +%F)/" "host$1$settings"
  configure "$1" members=n1=host1:7101,n2=host2:7101,n3=host3:7101 \
    $(grep -oE 'bind-host=[0-9.]+' "$checkout/docs/deployment.md")
}

get() { # host, path
  local url=http://localhost:8080
  [ ! -e "host$1$overrides/https.conf" ] || url='--cacert /etc/leasehold/https.crt https://localhost:8080'
  on "$1" curl --silent --show-error --fail --max-time 10 "$url$2"
}

cluster_serves() {
  within 90 each get /health && within 30 on 1 leasehold status --require-tolerance 1
}

restart() { # host; the member must serve as soon as systemctl returns
  on "$1" systemctl restart leasehold && get "$1" /health
}

logged() { # host, pattern, options of journalctl
  on "$1" journalctl --unit leasehold "${@:3}" | grep -E -e "$2"
}

renew() { # host
  on "$1" "$(manual security.md 'n1.crt.new' | sed "s/n1/n$1/g")" && within 15 logged "$1" 'reloaded its TLS files'
}

start_holder() {
  on 1 'leasehold run --lease held --wait 60s -- sh -c "touch holding; while [ -e holding ]; do sleep 1; done"' &> holder.log &
  holder=$!
  within 60 test -e host1/root/holding
}

stop_holder() { # fails if the lease was lost
  rm host1/root/holding
  wait $holder || { cat holder.log && false; }
}
