// ScopedValue: replaces a variable's value until the end of a scope. Unlike an assignment at the
// end, it also restores the value after an exception, and if a suspended coroutine is destroyed.
// Declare it after what the new value points to.
#pragma once

#include <type_traits>
#include <utility>

namespace steno {

template <typename T>
class ScopedValue {
 public:
  // The variable outlives it.
  ScopedValue(T* variable, std::type_identity_t<T> value)
      : variable_(*variable), outer_(std::exchange(*variable, std::move(value))) {}
  ~ScopedValue() { variable_ = std::move(outer_); }
  ScopedValue(const ScopedValue&) = delete;
  ScopedValue& operator=(const ScopedValue&) = delete;

 private:
  T& variable_;
  T outer_;
};

}  // namespace steno
