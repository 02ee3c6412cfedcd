// Preloaded into a node: once the file $SLOW_READS exists, every read of a file takes 2 ms longer,
// as on a network volume.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

typedef ssize_t Pread(int, void*, size_t, off_t);

ssize_t pread(int file, void* to, size_t bytes, off_t offset) {
  static Pread* next;
  if (next == NULL) next = (Pread*)dlsym(RTLD_NEXT, "pread");
  const char* const trigger = getenv("SLOW_READS");
  if (trigger != NULL && access(trigger, F_OK) == 0) {
    nanosleep(&(struct timespec){.tv_nsec = 2000000}, NULL);
  }
  return next(file, to, bytes, offset);
}

ssize_t pread64(int file, void* to, size_t bytes, off64_t offset) {
  return pread(file, to, bytes, offset);
}
