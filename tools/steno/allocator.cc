// The program's allocator: the options of jemalloc, and operators new and delete that report to the
// thread's AllocationMeter.
#include <malloc.h>

#include <cstdlib>
#include <new>

#include "base/allocation_meter.h"

// MALLOC_CONF in the environment overrides these options.
//
// A node looks up keys all over tables, caches and lists of hundreds of MiB. With pages of 4 KiB
// the processor spends a part of that time on finding the page, in a virtual machine twice.

// jemalloc looks for this name.
extern "C" {
extern const char* const malloc_conf;
const char* const malloc_conf = "thp:always";
}

// The thread sanitizer's operators cannot be replaced.
#if !__has_feature(thread_sanitizer)

// jemalloc's free for a known size, which saves a lookup. Null with another allocator.
extern "C" [[gnu::weak]] void sdallocx(void* memory, size_t bytes, int flags);

void* operator new(size_t bytes) {
  if (auto* const meter = steno::AllocationMeter::Current()) meter->Allocate(bytes);
  void* const memory = std::malloc(bytes);
  if (memory == nullptr) throw std::bad_alloc();
  return memory;
}

void* operator new(size_t bytes, const std::nothrow_t&) noexcept {
  try {
    return operator new(bytes);
  } catch (const std::bad_alloc&) {
    return nullptr;
  }
}

void operator delete(void* memory) noexcept {
  if (auto* const meter = steno::AllocationMeter::Current()) {
    meter->Free(malloc_usable_size(memory));
  }
  std::free(memory);
}

void operator delete(void* memory, size_t bytes) noexcept {
  if (memory == nullptr) return;
  if (auto* const meter = steno::AllocationMeter::Current()) meter->Free(bytes);
  if (sdallocx != nullptr && bytes != 0) return sdallocx(memory, bytes, 0);
  std::free(memory);
}

// jemalloc and the sanitizers define the other forms themselves, without calling those above.
void* operator new[](size_t bytes) {
  return operator new(bytes);
}
void* operator new[](size_t bytes, const std::nothrow_t& tag) noexcept {
  return operator new(bytes, tag);
}
void operator delete(void* memory, const std::nothrow_t&) noexcept {
  operator delete(memory);
}
void operator delete[](void* memory) noexcept {
  operator delete(memory);
}
void operator delete[](void* memory, size_t bytes) noexcept {
  operator delete(memory, bytes);
}
void operator delete[](void* memory, const std::nothrow_t&) noexcept {
  operator delete(memory);
}

#endif
