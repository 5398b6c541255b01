/*
 * delay-line CONTROL COMMAND...
 *
 * Runs a command in a new network namespace and delays, for it and all its descendants,
 *   - each packet that is routed to the TUN device delay0, and
 *   - each fsync, fdatasync and msync, which then runs normally (seccomp user notification).
 * Both happen below libc, so Go and Java programs are affected alike. CONTROL holds the two delays
 * as native 64-bit nanoseconds and may be overwritten at any time. Needs Linux 5.5.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/if_tun.h>
#include <linux/seccomp.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#ifndef SECCOMP_IOCTL_NOTIF_SET_FLAGS
#define SECCOMP_IOCTL_NOTIF_SET_FLAGS SECCOMP_IOW(4, __u64)
#define SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP 1UL
#endif

#define SECOND 1000000000LL
#define CAPACITY 4096 /* While a queue is full, further items wait in the kernel. */

struct delays { int64_t packet, sync; };
struct item { int64_t due; size_t size; void *data; };
struct queue { struct item items[CAPACITY]; size_t head, tail; };

static long check(long result, const char *action) {
  if (result < 0) err(1, "cannot %s", action);
  return result;
}

static int64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

static int has_room(const struct queue *queue) { return queue->tail - queue->head < CAPACITY; }

static int64_t next_due(const struct queue *queue) {
  return queue->head == queue->tail ? INT64_MAX : queue->items[queue->head % CAPACITY].due;
}

static void push(struct queue *queue, int64_t delay, const void *data, size_t size) {
  void *copy = malloc(size);
  if (!copy) err(1, "cannot allocate %zu bytes", size);
  queue->items[queue->tail++ % CAPACITY] = (struct item){now() + delay, size, memcpy(copy, data, size)};
}

static struct item pop(struct queue *queue) { return queue->items[queue->head++ % CAPACITY]; }

/* Without CAP_SYS_ADMIN, a user namespace is needed to own the network namespace. */
static void enter_namespace(void) {
  if (unshare(CLONE_NEWNET) == 0) return;
  uid_t user = geteuid();
  check(unshare(CLONE_NEWUSER | CLONE_NEWNET), "create a network namespace");
  int map = check(open("/proc/self/uid_map", O_WRONLY), "open uid_map");
  check(dprintf(map, "0 %u 1", user), "write uid_map");
  close(map);
}

static int open_tun(void) {
  struct ifreq request = {.ifr_name = "delay0", .ifr_flags = IFF_TUN | IFF_NO_PI};
  int tun = check(open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC), "open /dev/net/tun");
  check(ioctl(tun, TUNSETIFF, &request), "create a TUN device");
  return tun;
}

/* Children inherit the filter. This process never syncs, so it cannot block on itself. */
static int intercept_syncs(void) {
  struct sock_filter filter[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 3, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_msync, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  struct sock_fprog program = {sizeof filter / sizeof *filter, filter};
  check(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "set no_new_privs");
  int listener = check(
      syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program),
      "install a seccomp filter");
  /* Optional: Linux 6.6 and later can switch to this process without waking another CPU. */
  ioctl(listener, SECCOMP_IOCTL_NOTIF_SET_FLAGS, SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP);
  return listener;
}

/* Returns when the child has exited. */
static void relay(const volatile struct delays *delays, int tun, int listener, int child) {
  static struct queue packets, syncs;
  static char packet[65536];
  for (;;) {
    while (next_due(&packets) <= now()) {
      struct item item = pop(&packets);
      check(write(tun, item.data, item.size), "deliver a packet");
      free(item.data);
    }
    while (next_due(&syncs) <= now()) {
      struct item item = pop(&syncs);
      /* ENOENT means that the caller was interrupted or killed. */
      if (ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, item.data) < 0 && errno != ENOENT)
        err(1, "cannot resume a sync");
      free(item.data);
    }
    int64_t due = next_due(&packets) < next_due(&syncs) ? next_due(&packets) : next_due(&syncs);
    int64_t left = due - now();
    if (left < 0) left = 0;
    struct timespec timeout = {left / SECOND, left % SECOND};
    struct pollfd ready[] = {
        {.fd = has_room(&packets) ? tun : -1, .events = POLLIN},
        {.fd = has_room(&syncs) ? listener : -1, .events = POLLIN},
        {.fd = child, .events = POLLIN},
    };
    check(ppoll(ready, 3, due == INT64_MAX ? NULL : &timeout, NULL), "poll");
    if (ready[0].revents & POLLIN) {
      ssize_t size = read(tun, packet, sizeof packet);
      if (size > 0) push(&packets, delays->packet, packet, size);
    }
    struct seccomp_notif call = {0};
    if ((ready[1].revents & POLLIN) && ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
      struct seccomp_notif_resp resume = {.id = call.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
      push(&syncs, delays->sync, &resume, sizeof resume);
    }
    if (ready[2].revents) return;
  }
}

int main(int argc, char **argv) {
  if (argc < 3) errx(2, "usage: delay-line CONTROL COMMAND...");
  int control = check(open(argv[1], O_RDONLY | O_CLOEXEC), "open the control file");
  struct delays *delays = mmap(NULL, sizeof *delays, PROT_READ, MAP_SHARED, control, 0);
  if (delays == MAP_FAILED) err(1, "cannot map %s", argv[1]);
  enter_namespace();
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  int tun = open_tun();
  int listener = intercept_syncs();
  pid_t child = check(fork(), "fork");
  if (child == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    execvp(argv[2], argv + 2);
    err(127, "cannot run %s", argv[2]);
  }
  /* After the fork, so that the stores keep the default timer slack and priority. */
  prctl(PR_SET_TIMERSLACK, 1);
  if (sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 1}) < 0)
    warn("delays may grow under load without real-time priority");
  relay(delays, tun, listener, check(syscall(SYS_pidfd_open, child, 0), "watch the command"));
  int status;
  check(waitpid(child, &status, 0), "wait for the command");
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}
