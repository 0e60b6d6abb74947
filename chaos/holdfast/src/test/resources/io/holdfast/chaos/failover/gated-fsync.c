/*
 * Preloaded into a peer. Its fsyncs block while another process holds a write lock on the file $FSYNC_GATE.
 * Each one that blocks first appends a byte to that file, as evidence.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static void pass_gate(void) {
  const char *path = getenv("FSYNC_GATE");
  int gate = path ? open(path, O_RDWR | O_APPEND | O_CLOEXEC) : -1;
  if (gate < 0) return;
  struct flock shared = {.l_type = F_RDLCK, .l_whence = SEEK_SET};
  if (fcntl(gate, F_SETLK, &shared) < 0 && write(gate, ".", 1) == 1) {
    while (fcntl(gate, F_SETLKW, &shared) < 0 && errno == EINTR) continue;
  }
  close(gate);
}

int fsync(int file) {
  pass_gate();
  return syscall(SYS_fsync, file);
}

int fdatasync(int file) {
  pass_gate();
  return syscall(SYS_fdatasync, file);
}
