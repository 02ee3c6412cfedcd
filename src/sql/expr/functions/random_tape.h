// RandomTape: keeps the results of functions that take their randomness from a library, for
// expressions that are evaluated more than once (exec/calls/host_call_tape.h). Thread-compatible.
#pragma once

#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "sql/expr/eval.h"
#include "sql/expr/function.h"

namespace steno::sql {

class RandomTape {
 public:
  // Runs `compute`, in which Recorded kernels return what they did in the previous run.
  SqlStatus Run(const std::function<SqlStatus()>& compute) {
    at_ = 0;
    const absl::Cleanup restore = [outer = std::exchange(current_, this)] { current_ = outer; };
    return compute();
  }

  // REQUIRES: the function is strict, and each parameter is an int4 or a string.
  template <Kernel kKernel>
  static Datum Recorded(CallFrame& f) {
    return current_ == nullptr ? kKernel(f) : current_->ResultOf(kKernel, f);
  }

 private:
  struct Entry {
    const FunctionDef* function = nullptr;
    std::vector<Datum> args;
    Datum result;
  };

  static bool Matches(const Entry& entry, const CallFrame& f) {
    if (entry.function != f.call->function) return false;
    for (size_t i = 0; i < entry.args.size(); ++i) {
      const bool same = entry.function->params[i] == TypeId::kInt4
                            ? entry.args[i].as_int() == f.arg(i).as_int()
                            : entry.args[i].as_string() == f.arg(i).as_string();
      if (!same) return false;
    }
    return true;
  }

  Datum ResultOf(Kernel kernel, CallFrame& f) {
    if (at_ < entries_.size() && Matches(entries_[at_], f)) return entries_[at_++].result;
    // The previous run got here with a placeholder, so the rest does not apply.
    entries_.resize(at_);
    Entry entry{.function = f.call->function, .args = {}, .result = kernel(f)};
    if (f.context.failed) return Datum::Null();
    for (size_t i = 0; i < f.size; ++i) entry.args.push_back(f.arg(i));
    entries_.push_back(std::move(entry));
    return entries_[at_++].result;
  }

  static constinit inline thread_local RandomTape* current_ = nullptr;
  std::vector<Entry> entries_;
  size_t at_ = 0;
};

}  // namespace steno::sql
