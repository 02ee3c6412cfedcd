// Pacer: makes background work wait for as long as the node's Admission says. Thread-safe.
#pragma once

#include "runtime/background_budget.h"
#include "runtime/clock.h"
#include "server/budget/admission.h"

namespace steno::server {

class Pacer final : public BackgroundBudget {
 public:
  // Both outlive it.
  Pacer(Admission* admission, const Clock* clock) : admission_(*admission), clock_(*clock) {}

  void Charge() override;
  Task<void> Pace() override;

  bool IsBusy() { return admission_.IsBusy(clock_.MonotonicNs()); }
  // Waits while the budget is overdrawn. Only while busy.
  Task<void> Pause();

 private:
  Admission& admission_;
  const Clock& clock_;
};

}  // namespace steno::server
