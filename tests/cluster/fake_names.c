// Preloaded in place of DNS. Names below .test are this machine: two.test has the addresses
// 127.0.0.2 and 127.0.0.1, and $SLOW_NAME gets no answer.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int getaddrinfo(const char* name, const char* service, const struct addrinfo* hints,
                struct addrinfo** found) {
  __typeof__(&getaddrinfo) real = dlsym(RTLD_NEXT, "getaddrinfo");
  if (name == NULL || strstr(name, ".test") == NULL) return real(name, service, hints, found);
  const char* const slow = getenv("SLOW_NAME");
  if (slow != NULL && strcmp(name, slow) == 0) {
    sleep(600);
    return EAI_AGAIN;
  }
  if (strcmp(name, "two.test") == 0) {
    const int error = real("127.0.0.2", service, hints, found);
    if (error != 0) return error;
    while (*found != NULL) found = &(*found)->ai_next;
  }
  return real("127.0.0.1", service, hints, found);
}
