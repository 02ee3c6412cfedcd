#include "kv/txn/lock/wait_exam.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace steno::txn {

Task<kv::WaitVerdict> Examine(Router* router, DeadlockWatch* deadlocks, kv::WaitExam exam) {
  kv::WaitVerdict verdict;
  bool may_be_in_cycle = exam.is_repeated;
  for (const kv::TxnId& other : exam.others) {
    kv::WantsRequest request{.inquiry = exam.inquiry, .key = exam.key};
    const auto reply = co_await router->AskGateway(other, {}, std::move(request));
    if (!reply.has_value() || reply->status == kv::TxnStatus::kEnded) {
      verdict.gone.push_back(other);
    } else if (reply->status == kv::TxnStatus::kIdle) {
      verdict.idle.push_back(other);
    } else {
      may_be_in_cycle = may_be_in_cycle || !reply->keys.empty();
    }
  }
  const size_t passed = verdict.gone.size() + verdict.idle.size();
  if (!exam.waiter.valid() || (passed > 0 && passed == exam.others.size())) co_return verdict;

  kv::WantsRequest request{.inquiry = kv::Inquiry::kIsWaiting, .key = exam.key};
  const auto own = co_await router->AskGateway(exam.waiter, {}, std::move(request));
  verdict.goes_on = !own.has_value() || own->status == kv::TxnStatus::kEnded ||
                    own->status == kv::TxnStatus::kHurries;
  if (verdict.goes_on || !may_be_in_cycle || router->ranges().has_one()) co_return verdict;

  const std::vector<kv::LockWait> cycle =
      co_await deadlocks->FindCycleWithReservations(exam.waiter, exam.key);
  if (cycle.empty()) co_return verdict;
  // All ranges of the cycle choose the same wait. Higher ids are those of later transactions.
  const auto victim = std::ranges::min_element(cycle, [](const auto& a, const auto& b) {
    return a.kind != b.kind ? a.kind < b.kind : a.waiter > b.waiter;
  });
  if (victim->waiter == exam.waiter) verdict.closes_cycle = victim->blocker;
  co_return verdict;
}

}  // namespace steno::txn
