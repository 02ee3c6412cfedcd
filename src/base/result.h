// Result<T, E>: a value or a typed error of the module (kv::Error, sql::SqlError). Where callers do
// not act on the kind of failure, absl::StatusOr is the right type instead.
//
//   Result<Row, SqlError> Find(int id) {
//     if (id < 0) return SqlError::...;      // E converts implicitly, as does T
//   }
//   if (!r.has_value()) Use(r.error());      // *r, r->, r.value() give T
//
// The error lives on the heap. Errors are large and rare, and a coroutine frame has room for every
// result in its body, so an inline error would enlarge each frame and each early return.
#pragma once

#include <memory>
#include <ostream>
#include <type_traits>
#include <utility>

#include "base/check.h"

namespace steno {

// An error on its way from one Result to another of any value type (base/status_macros.h).
template <typename E>
class Failure {
 public:
  Failure() = default;
  [[gnu::noinline]] explicit Failure(const E& error) : error_(new E(error)) {}
  [[gnu::noinline]] explicit Failure(E&& error) : error_(new E(std::move(error))) {}
  Failure(const Failure& other) : error_(other.error_ == nullptr ? nullptr : Copy(*other.error_)) {}
  Failure(Failure&& other) noexcept : error_(std::exchange(other.error_, nullptr)) {}
  Failure& operator=(Failure other) noexcept {
    std::swap(error_, other.error_);
    return *this;
  }
  ~Failure() {
    if (error_ != nullptr) Free(error_);
  }

  // Returns a default error if there is none, as after a move.
  const E& get() const { return error_ == nullptr ? None() : *error_; }
  [[gnu::noinline]] static const E& None() {
    static const E* const kNone = new E();
    return *kNone;
  }

  // For functions that return the bare error.
  operator E() const { return get(); }  // NOLINT(google-explicit-constructor)

 private:
  [[gnu::noinline]] static E* Copy(const E& error) { return new E(error); }
  [[gnu::noinline]] static void Free(E* error) { delete error; }

  E* error_ = nullptr;
};

namespace result_internal {

template <typename A>
inline constexpr bool kIsFailure = false;
template <typename E>
inline constexpr bool kIsFailure<Failure<E>> = true;

// Whether an argument of type A initializes the alternative `Wanted` of the result `Self`.
template <typename A, typename Self, typename Wanted, typename Other>
concept Selects =
    !kIsFailure<std::remove_cvref_t<A>> && !std::is_same_v<std::remove_cvref_t<A>, Self> &&
    std::is_convertible_v<A, Wanted> && !std::is_constructible_v<Other, A>;

template <typename E>
[[noreturn, gnu::noinline]] void FailForMissingValue(const E& error) {
  if constexpr (requires(std::ostream& os) { os << error; }) {
    CheckFailure(__FILE__, __LINE__, "Result::value()").stream() << error;
  } else {
    CheckFailure(__FILE__, __LINE__, "Result::value()").stream() << "the result is an error";
  }
  __builtin_unreachable();
}

}  // namespace result_internal

// NOLINTBEGIN(google-explicit-constructor): values and errors convert, as with std::expected.
template <typename T, typename E>
class Result {
 public:
  Result()
    requires std::is_default_constructible_v<T>
      : value_(), has_value_(true) {}
  template <typename A = T>
    requires result_internal::Selects<A, Result, T, E>
  Result(A&& value) : value_(std::forward<A>(value)), has_value_(true) {}
  template <typename A = E, typename = void>
    requires result_internal::Selects<A, Result, E, T>
  Result(A&& error) : failure_(E(std::forward<A>(error))), has_value_(false) {}
  Result(Failure<E>&& failure) noexcept : failure_(std::move(failure)), has_value_(false) {}
  template <typename U>
    requires(!std::is_same_v<U, T> && std::is_convertible_v<U, T>)
  Result(Result<U, E> other) : has_value_(other.has_value()) {
    if (has_value_) {
      new (&value_) T(*std::move(other));
    } else {
      new (&failure_) Failure<E>(std::move(other).failure());
    }
  }

  Result(const Result& other)
    requires std::is_copy_constructible_v<T>
      : has_value_(other.has_value_) {
    if (has_value_) {
      new (&value_) T(other.value_);
    } else {
      new (&failure_) Failure<E>(other.failure_);
    }
  }
  Result(Result&& other) noexcept { MoveFrom(other); }
  Result& operator=(Result other) noexcept {
    Destroy();
    MoveFrom(other);
    return *this;
  }
  ~Result() { Destroy(); }

  bool has_value() const { return has_value_; }
  bool has_error() const { return !has_value_; }
  explicit operator bool() const { return has_value_; }

  // Asking a failed result for its value is a bug, which these report by a CHECK.
  T& value() & { return Check(), value_; }
  const T& value() const& { return Check(), value_; }
  T value() && { return Check(), std::move(value_); }
  T& operator*() & { return Check(), value_; }
  const T& operator*() const& { return Check(), value_; }
  T operator*() && { return Check(), std::move(value_); }
  T* operator->() { return Check(), std::addressof(value_); }
  const T* operator->() const { return Check(), std::addressof(value_); }

  // Returns a default error if there is a value.
  const E& error() const& { return has_value_ ? Failure<E>::None() : failure_.get(); }
  E error() && { return error(); }

  // Only for a failed result.
  Failure<E> failure() const& { return failure_; }
  Failure<E> failure() && { return std::move(failure_); }

 private:
  void Check() const {
    if (__builtin_expect(!has_value_, 0)) result_internal::FailForMissingValue(failure_.get());
  }
  void MoveFrom(Result& other) {
    has_value_ = other.has_value_;
    if (has_value_) {
      new (&value_) T(std::move(other.value_));
    } else {
      new (&failure_) Failure<E>(std::move(other.failure_));
    }
  }
  void Destroy() {
    if (has_value_) {
      value_.~T();
    } else {
      failure_.~Failure();
    }
  }

  union {
    T value_;
    Failure<E> failure_;
  };
  bool has_value_;
};

template <typename E>
class Result<void, E> {
 public:
  Result() = default;
  Result(const E& error) : failure_(error), has_value_(false) {}
  Result(E&& error) : failure_(std::move(error)), has_value_(false) {}
  Result(Failure<E>&& failure) noexcept : failure_(std::move(failure)), has_value_(false) {}

  bool has_value() const { return has_value_; }
  bool has_error() const { return !has_value_; }
  explicit operator bool() const { return has_value_; }

  void value() const {
    if (!has_value_) result_internal::FailForMissingValue(failure_.get());
  }
  const E& error() const& { return failure_.get(); }
  E error() && { return failure_.get(); }
  Failure<E> failure() const& { return failure_; }
  Failure<E> failure() && { return std::move(failure_); }

 private:
  Failure<E> failure_;
  bool has_value_ = true;
};
// NOLINTEND(google-explicit-constructor)

}  // namespace steno
