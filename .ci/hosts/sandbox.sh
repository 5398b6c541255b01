# Prepares a Debian root, and reruns the calling script in new mount, network and PID namespaces and new child cgroups.
# There it has no route out, and its mounts, links and processes end with it.

cache=/var/cache/leasehold-host-check
debian=$cache/trixie-java-25 # A change of its contents needs a new name.

skip() {
  echo "SKIPPED: the host check, which needs $*"
  exit 77
}

install_programs() {
  type debootstrap ip pgrep openssl podman runc &> /dev/null && return
  timeout 120 apt-get update -qq &&
    DEBIAN_FRONTEND=noninteractive timeout 240 apt-get install -qq -y --no-install-recommends --no-upgrade --no-remove \
      debootstrap debian-archive-keyring iproute2 procps openssl podman runc netavark
}

# The root also supplies systemd-nspawn, because installing that could upgrade this machine's systemd.
create_debian() {
  local mirror unit
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  rm -rf --one-file-system "$debian"
  timeout 600 unshare --mount debootstrap --variant=minbase --include=systemd,systemd-sysv,systemd-container,dbus,openssl,curl \
    trixie "$debian" ${mirror:+"$mirror"} || return
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$debian/usr/sbin/policy-rc.d" # Packages start no service.
  cp /etc/hosts "$debian/etc"
  timeout 600 unshare --mount --pid --kill-child --mount-proc="$debian/proc" chroot "$debian" \
    sh -c 'apt-get install -y --no-install-recommends openjdk-25-jre-headless && apt-get clean' || return
  truncate -s 0 "$debian"/etc/{machine-id,hosts}
  rm -f "$debian"/{etc/hostname,var/lib/dbus/machine-id}
  echo 'nameserver 127.0.0.1' > "$debian/etc/resolv.conf" # Without a resolver, Netty chooses a public one.
  # These would act on this machine's kernel, disks or console, or use the network.
  for unit in {apt-daily,apt-daily-upgrade,fstrim,e2scrub_all}.timer {e2scrub_reap,systemd-sysctl,systemd-binfmt,console-getty}.service; do
    ln -sf /dev/null "$debian/etc/systemd/system/$unit"
  done
  touch "$debian.done"
}

# Prints this script's cgroup directory in each hierarchy.
own_cgroups() {
  local name path hierarchy
  while IFS=: read -r _ name path; do
    name=${name#name=}
    hierarchy=/sys/fs/cgroup/${name:-unified}
    [ -d "$hierarchy" ] || hierarchy=/sys/fs/cgroup
    echo "$hierarchy$path"
  done < /proc/$$/cgroup
}

join_child_cgroups() { # name; moves the calling subshell
  local parent
  for parent in $(own_cgroups); do
    mkdir -p "$parent/$1" || return
    if [[ $parent == */cpuset/* ]]; then cp "$parent"/cpuset.{cpus,mems} "$parent/$1"; fi
    echo $BASHPID > "$parent/$1/cgroup.procs" || return
  done
}

remove_sandbox() {
  local parent
  for job in $(jobs -pr); do pkill -KILL -P "$job" || true; done
  sleep 2 # The kernel is still ending the namespace's processes.
  for parent in $(own_cgroups); do
    [ ! -d "$parent/${work##*/}" ] || find "$parent/${work##*/}" -type d -delete
  done
  rm -rf --one-file-system "$work"
}

# Returns only inside the sandbox, in the directory $work.
enter_sandbox() { # time limit in seconds, the script's arguments
  if [ -n "${HOST_CHECK_SANDBOX:-}" ] && [ $$ = 1 ]; then
    work=$HOST_CHECK_SANDBOX
    cd "$work"
    mount -t tmpfs run /run
    mount -t tmpfs shm /dev/shm
    ip link set lo up
    return
  fi
  local limit=$1 status=0
  shift
  umask 022
  [ "$(id -u)" = 0 ] || skip root
  unshare --mount --net --pid --fork --mount-proc true || skip "Linux namespaces"
  install_programs || skip "debootstrap, iproute2, openssl, podman and runc"
  mkdir -p "$cache"
  work=$(mktemp -d "$cache/host-check.XXXXXX")
  trap remove_sandbox EXIT
  chmod 755 "$work"
  (join_child_cgroups "${work##*/}") || skip "writable cgroups"
  unshare --net sh -c 'ip link add type bridge && ip link add type veth' || skip "bridge and veth devices"
  mkdir -p "$work"/probe/{lower,upper,work}
  (cd "$work/probe" && unshare --mount mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work probe lower) ||
    skip "overlay mounts in $cache"
  (flock 9 && { [ -e "$debian.done" ] || create_debian &> "$debian.log"; }) 9> "$cache/lock" || skip "a Debian root; see $debian.log"
  (
    join_child_cgroups "${work##*/}"
    exec timeout --foreground --signal KILL "$limit" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME="$work" HOST_CHECK_SANDBOX="$work" \
      unshare --mount --net --pid --mount-proc --kill-child bash "$0" "$@"
  ) &
  wait $! || status=$?
  [ $status != 137 ] || echo "Host check: FAILED: it did not finish in $limit s"
  exit $status
}
