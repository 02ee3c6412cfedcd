// BackgroundBudget: the share of a node's time that index builds, low-priority sessions and other
// long jobs get while the node also serves transactions (server/budget/admission.h).
//
// Code that computes for such a job calls it between two small batches of its work. Thread-safe.
#pragma once

#include "runtime/task.h"

namespace steno {

class BackgroundBudget {
 public:
  virtual ~BackgroundBudget() = default;

  // Charges the time for which the calling coroutine has run since it last did so or waited.
  // A wait drops the time before it, so charge before reads too.
  virtual void Charge() = 0;
  // Charges, and then waits for a bounded time if the budget is overdrawn. The caller should hold
  // nothing that a transaction may be waiting for.
  virtual Task<void> Pace() = 0;
};

}  // namespace steno
