/*
 * For LD_PRELOAD in bindfs: imitates an NFS client's partition. See SharedVolumeIT.
 *
 * Once the empty file $PARTITION exists, a write of node.lock gives it a length, and stalls the mount
 * until it is deleted. The open file then fails with EIO until it is closed; see fcntl(2).
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int lost = -1;

static int is_lock_file(int file) {
  char link[32], path[4096] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/node.lock");
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) {
  const char *partition = getenv("PARTITION");
  if (is_lock_file(file) && truncate(partition, 1) == 0) {
    while (access(partition, F_OK) == 0) {
      usleep(10000);
    }
    lost = file;
  }
  if (file == lost) {
    errno = EIO;
    return -1;
  }
  return syscall(SYS_pwrite64, file, bytes, count, offset);
}

ssize_t pwrite64(int file, const void *bytes, size_t count, off64_t offset)
    __attribute__((alias("pwrite")));

int close(int file) {
  if (file == lost) {
    lost = -1;
  }
  return syscall(SYS_close, file);
}
