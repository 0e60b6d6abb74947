// Preloaded into every process by .ci/mac/imitate. Hides what macOS lacks from the callers of the C library.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>

static bool is_under(const char *path, const char *folder) {
  size_t length = strlen(folder);
  return path && !strncmp(path, folder, length) && (path[length] == '/' || !path[length]);
}

static bool is_program(const char *name) { return !strcmp(program_invocation_short_name, name); }

// Libraries that would ask the kernel of macOS directly, such as the JVM's and that of ps, still see these files.
// Java code reaches them through libnio.
static bool is_hidden(const char *path, void *caller) {
  if (!is_under(path, "/proc") && !is_under(path, "/sys") && !is_under(path, "/dev/shm") && !is_under(path, "/dev/full")) {
    return false;
  }
  Dl_info from;
  if (dladdr(caller, &from) && strstr(from.dli_fname, ".so")) return strstr(from.dli_fname, "/libnio.so");
  return !is_program("ps") && !is_program("pgrep");
}

static bool is_other_loopback(const struct sockaddr *address) {
  const struct in6_addr *six = &((const struct sockaddr_in6 *)address)->sin6_addr;
  in_addr_t four = 0;
  if (address->sa_family == AF_INET) four = ntohl(((const struct sockaddr_in *)address)->sin_addr.s_addr);
  if (address->sa_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(six)) four = ntohl(six->s6_addr32[3]);
  return four >> 24 == IN_LOOPBACKNET && four != INADDR_LOOPBACK;
}

// All arguments of these functions fit into a register each, so one signature passes them on.
#define REFUSE(name, condition, error, result)                              \
  long own_##name(void *, void *, void *, void *, void *) __asm__(#name);   \
  long own_##name(void *a, void *b, void *c, void *d, void *e) {            \
    static long (*next)(void *, void *, void *, void *, void *);            \
    if (!next) next = dlsym(RTLD_NEXT, #name);                              \
    return (condition) ? (errno = error, result) : next(a, b, c, d, e);     \
  }
#define HIDE(name, path, result) REFUSE(name, is_hidden(path, __builtin_return_address(0)), ENOENT, result)

HIDE(access, a, -1)
HIDE(chdir, a, -1)
HIDE(faccessat, b, -1)
HIDE(fopen, a, 0)
HIDE(lstat64, a, -1)
HIDE(open, a, -1)
HIDE(open64, a, -1)
HIDE(openat, b, -1)
HIDE(opendir, a, 0)
HIDE(readlink, a, -1)
HIDE(stat64, a, -1)
HIDE(statx, b, -1)
REFUSE(bind, is_other_loopback(b), EADDRNOTAVAIL, -1)
REFUSE(connect, is_other_loopback(b), ETIMEDOUT, -1)

// The -nt and -ot of bash 3.2 compare whole seconds.
int stat(const char *path, struct stat *status) {
  if (is_hidden(path, __builtin_return_address(0))) return errno = ENOENT, -1;
  int (*next)(const char *, struct stat *) = dlsym(RTLD_NEXT, "stat");
  int result = next(path, status);
  if (is_program("sh") || is_program("bash")) status->st_mtim.tv_nsec = 0;
  return result;
}
