/*
 * delay-line CONTROL
 *
 * Creates the TUN device delay0, and returns each packet that is routed to it after a delay.
 * Prints "ready", and runs until its standard input is closed. CONTROL holds a struct control, and
 * may be overwritten at any time.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <poll.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL
#define CAPACITY 4096 /* Packets. Further ones wait in the kernel. */
#define ROUTES 1024

/* One direction between two IPv4 addresses. Times are in nanoseconds. */
struct route { uint32_t from, to; int64_t delay, jitter; double loss; };
/* The first route applies to the packets that match no other. DelayLine.java writes this layout. */
struct control { int64_t seed, count; struct route routes[ROUTES]; };

struct item { struct item *next; int64_t due; size_t size; char data[]; };
/* An item never overtakes an earlier one, even if it is due first. */
struct queue { struct item *head, *tail; };

static long check(long result, const char *action) {
  if (result < 0) err(1, "cannot %s", action);
  return result;
}

static int64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

static int64_t next_due(const struct queue *queue) { return queue->head ? queue->head->due : INT64_MAX; }

static void push(struct queue *queue, int64_t delay, const void *data, size_t size) {
  struct item *item = malloc(sizeof *item + size);
  if (!item) err(1, "cannot allocate %zu bytes", size);
  *item = (struct item){NULL, now() + delay, size};
  memcpy(item->data, data, size);
  *(queue->head ? &queue->tail->next : &queue->head) = item;
  queue->tail = item;
}

static struct item *pop(struct queue *queue) {
  struct item *item = queue->head;
  queue->head = item->next;
  return item;
}

/* The route's next number in [0, 1), by SplitMix64. Traffic on other routes does not affect it. */
static double draw(int64_t seed, int route) {
  static uint64_t draws[ROUTES];
  uint64_t z = seed + (((uint64_t)route << 48) + ++draws[route]) * 0x9e3779b97f4a7c15;
  z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
  z = (z ^ z >> 27) * 0x94d049bb133111eb;
  return ((z ^ z >> 31) >> 11) * 0x1p-53;
}

static int route_of(const volatile struct control *control, const char *packet, size_t size) {
  struct iphdr header;
  if (size < sizeof header) return 0;
  memcpy(&header, packet, sizeof header);
  for (int i = 1; header.version == 4 && i < control->count; i++)
    if (control->routes[i].from == header.saddr && control->routes[i].to == header.daddr) return i;
  return 0;
}

static int open_tun(void) {
  struct ifreq request = {.ifr_name = "delay0", .ifr_flags = IFF_TUN | IFF_NO_PI};
  int tun = check(open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC), "open /dev/net/tun");
  check(ioctl(tun, TUNSETIFF, &request), "create a TUN device");
  return tun;
}

/* Returns when standard input is readable. */
static void relay(const volatile struct control *control, int tun) {
  static struct queue packets[ROUTES];
  static char packet[65536];
  int held_packets = 0;
  prctl(PR_SET_TIMERSLACK, 1);
  if (sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 1}) < 0)
    warn("delays may grow under load without real-time priority");
  for (;;) {
    int64_t due = INT64_MAX, time = now();
    for (struct queue *queue = packets; queue < packets + control->count; queue++) {
      for (; next_due(queue) <= time; held_packets--) {
        struct item *item = pop(queue);
        check(write(tun, item->data, item->size), "deliver a packet");
        free(item);
      }
      if (next_due(queue) < due) due = next_due(queue);
    }
    int64_t left = due - now();
    if (left < 0) left = 0;
    struct timespec timeout = {left / SECOND, left % SECOND};
    struct pollfd ready[] = {
        {.fd = held_packets < CAPACITY ? tun : -1, .events = POLLIN},
        {.fd = STDIN_FILENO, .events = POLLIN},
    };
    check(ppoll(ready, 2, due == INT64_MAX ? NULL : &timeout, NULL), "poll");
    ssize_t size = ready[0].revents & POLLIN ? read(tun, packet, sizeof packet) : 0;
    if (size > 0) {
      int index = route_of(control, packet, size);
      struct route route = control->routes[index];
      if (draw(control->seed, index) >= route.loss) {
        int64_t jitter = (2 * draw(control->seed, index) - 1) * route.jitter;
        push(&packets[index], route.delay + jitter, packet, size);
        held_packets++;
      }
    }
    if (ready[1].revents) return;
  }
}

int main(int argc, char **argv) {
  if (argc != 2) errx(2, "usage: delay-line CONTROL");
  int file = check(open(argv[1], O_RDONLY | O_CLOEXEC), "open the control file");
  struct control *control = mmap(NULL, sizeof *control, PROT_READ, MAP_SHARED, file, 0);
  if (control == MAP_FAILED) err(1, "cannot map %s", argv[1]);
  int tun = open_tun();
  check(dprintf(STDOUT_FILENO, "ready\n"), "report the start");
  relay(control, tun);
  return 0;
}
