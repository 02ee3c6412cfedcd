#include "kv/store/raft/late_applies.h"

#include <algorithm>
#include <iterator>

#include "kv/range/apply/admin_command.h"
#include "kv/range/apply/split.h"

namespace steno::store {

void LateApplies::OnAppended(const range::Replica& replica, std::span<const raft::Entry> entries) {
  const auto last =
      std::ranges::find_if(entries.rbegin(), entries.rend(), [](const raft::Entry& entry) {
        return entry.type == raft::EntryType::kConfChange || range::IsSplit(entry) ||
               range::IsAdminCommand(entry);
      });
  if (last != entries.rend()) late_[replica.range()].prompt_until = last->index;
}

bool LateApplies::MayWait(const range::Replica& replica, const Late& late) const {
  const raft::Core& raft = replica.raft();
  return raft.role() == raft::Role::kFollower && raft.applied() >= late.prompt_until &&
         raft.commit() - raft.applied() <= kEntriesMax &&
         clock_->MonotonicNs() - late.applied_ns < kLateNs;
}

void LateApplies::Apply(range::Replica* replica, std::vector<raft::Entry> committed) {
  Late& late = late_[replica->range()];
  if (late.entries.empty() && committed.empty()) return;
  // Raft hands out no more while some wait.
  if (late.entries.empty()) late.entries = std::move(committed);
  late.replica = replica;
  if (!MayWait(*replica, late)) {
    late.applied_ns = clock_->MonotonicNs();
    return replica->Apply(std::exchange(late.entries, {}));
  }
  if (std::exchange(timer_runs_, true)) return;
  executor_->PostAfter(kLateNs, [this] { strand_->Dispatch(shard_, [this] { ApplyAll(); }); });
}

void LateApplies::ApplyAll() {
  timer_runs_ = false;
  const int64_t now_ns = clock_->MonotonicNs();
  for (auto& [range, late] : late_) {
    if (late.entries.empty()) continue;
    late.applied_ns = now_ns;
    late.replica->Apply(std::exchange(late.entries, {}));
    on_applied_(range);
  }
}

}  // namespace steno::store
