// StackGuard: bounds the stack that binding may use.
//
// The parser limits the depth of one statement. But the binder also follows definitions from the
// catalog, such as default arguments and domain checks, and those can nest without limit.
#pragma once

#include <cstdint>

namespace steno::sql {

class StackGuard {
 public:
  StackGuard() : is_outermost_(start_ == 0) {
    if (is_outermost_) start_ = Frame();
  }
  ~StackGuard() {
    if (is_outermost_) start_ = 0;
  }
  StackGuard(const StackGuard&) = delete;

  bool exceeded() const { return !is_outermost_ && start_ - Frame() > kBytesMax; }

 private:
  // Five eighths of a thread's stack (tools/steno/main.cc). The rest is for parsing a definition.
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
  static constexpr intptr_t kBytesMax = 40 << 20;
#else
  static constexpr intptr_t kBytesMax = 10 << 20;
#endif

  static intptr_t Frame() { return reinterpret_cast<intptr_t>(__builtin_frame_address(0)); }

  static constinit inline thread_local intptr_t start_ = 0;
  const bool is_outermost_;
};

}  // namespace steno::sql
