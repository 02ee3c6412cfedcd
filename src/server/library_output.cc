#include "server/library_output.h"

#include <cstdio>

#include "sql/types/openpgp/messages.h"

namespace steno::server {

void DiscardLibraryOutput() {
  cookie_io_functions_t functions = {};
  functions.write = [](void* original, const char* bytes, size_t size) {
    if (!sql::openpgp::IsCallingLibrary())
      size = std::fwrite(bytes, 1, size, static_cast<FILE*>(original));
    return static_cast<ssize_t>(size);
  };
  FILE* const filter = fopencookie(stderr, "w", functions);
  if (filter == nullptr) return;
  // Without a buffer, the thread that prints is the one that calls the function.
  std::setvbuf(filter, nullptr, _IONBF, 0);
  stderr = filter;  // glibc lets programs assign the standard streams
}

}  // namespace steno::server
