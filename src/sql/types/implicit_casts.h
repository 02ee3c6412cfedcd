// User-defined implicit casts, as the choice of overloads and common types sees them.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "sql/types/type.h"

namespace steno::sql {

// While it exists, CanCoerce on this thread also accepts these pairs of source and target. Must not
// live across a co_await.
class ImplicitCasts {
 public:
  using Pairs = std::vector<std::pair<TypeId, TypeId>>;

  explicit ImplicitCasts(const Pairs* pairs) : outer_(std::exchange(current_, pairs)) {}
  ~ImplicitCasts() { current_ = outer_; }
  ImplicitCasts(const ImplicitCasts&) = delete;

  static bool Has(TypeId from, TypeId to) {
    return current_ != nullptr && std::ranges::count(*current_, std::pair(from, to)) > 0;
  }

 private:
  static inline constinit thread_local const Pairs* current_ = nullptr;
  const Pairs* const outer_;
};

}  // namespace steno::sql
