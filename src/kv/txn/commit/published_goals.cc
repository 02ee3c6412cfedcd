#include "kv/txn/commit/published_goals.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <optional>

#include "base/bytes.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"

namespace steno::txn {
namespace {

constexpr uint8_t kGoalsFormat = 1;

// Writes each distinct goal once, and joins neighbors that have the same.
class GoalRunWriter {
 public:
  GoalRunWriter() { out_.U8(kGoalsFormat); }

  // REQUIRES: the ids ascend, and the first one is 0.
  void Add(kv::TablespaceId first, const kv::PlacementGoal& goal) {
    const auto [known, is_new] = numbers_.try_emplace(goal.Encode(), numbers_.size());
    if (!is_new && known->second == last_number_) return;
    out_.Varint(first - last_first_);
    out_.Varint(known->second);
    if (is_new) out_.String(known->first);
    last_first_ = first;
    last_number_ = known->second;
    has_goal_ = has_goal_ || !goal.empty();
  }
  std::string Take() { return has_goal_ ? out_.Take() : ""; }

 private:
  ByteWriter out_;
  std::map<std::string, size_t> numbers_;
  kv::TablespaceId last_first_ = 0;
  size_t last_number_ = 0;
  bool has_goal_ = false;
};

}  // namespace

kv::Key GoalsKey() {
  return kv::keys::Setting("placement_goals");
}

kv::Key GoalsVersionKey() {
  return kv::keys::Setting("placement_goals_version");
}

std::string EncodeGoals(const kv::TablespaceRecords& records) {
  const kv::PlacementGoal defaults = kv::EffectiveGoal(records, kv::kDefaultTablespace);
  GoalRunWriter runs;
  runs.Add(kv::kDefaultTablespace, defaults);
  for (const auto& [id, record] : records) runs.Add(id, kv::EffectiveGoal(records, id));
  if (!records.empty() && records.rbegin()->first < UINT32_MAX) {
    runs.Add(records.rbegin()->first + 1, defaults);
  }
  return runs.Take();
}

Task<kv::KvResult<bool>> PublishGoals(kv::Db* db, std::string encoded) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "placement goals"});
  CO_ASSIGN_OR_RETURN(const kv::GetResult published, co_await txn->Get(GoalsKey(), {}));
  if (encoded == published.value.value_or("")) {
    co_await txn->Rollback();
    co_return false;
  }
  txn->Put(GoalsKey(), std::move(encoded));
  txn->Put(GoalsVersionKey(), std::to_string(db->Now().raw()));
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  co_return true;
}

bool PublishedGoals::Update(std::string version, std::string_view encoded) {
  ByteReader in(encoded);
  uint8_t format = 0;
  if (in.U8(&format) && format != kGoalsFormat) return false;
  std::vector<kv::PlacementGoal> goals;
  std::vector<Run> runs;
  for (uint64_t first = 0; !in.empty();) {
    uint64_t step = 0;
    uint64_t number = 0;
    if (!in.Varint(&step) || !in.Varint(&number) || number > goals.size()) return false;
    if ((step == 0) != runs.empty() || step > UINT32_MAX - first) return false;
    if (number == goals.size()) {
      std::string_view bytes;
      if (!in.String(&bytes)) return false;
      std::optional<kv::PlacementGoal> goal = kv::PlacementGoal::Decode(bytes);
      if (!goal.has_value()) return false;
      goals.push_back(*std::move(goal));
    }
    first += step;
    runs.push_back({.first = static_cast<kv::TablespaceId>(first), .goal = number});
  }
  absl::MutexLock lock(&mu_);
  version_ = std::move(version);
  first_range_goal_ = goals.empty() ? kv::PlacementGoal() : goals[0].ForFirstRange();
  goals_.swap(goals);
  runs_.swap(runs);
  empty_ = runs_.empty();
  return true;
}

std::string PublishedGoals::version() const {
  absl::ReaderMutexLock lock(&mu_);
  return version_;
}

const kv::PlacementGoal& PublishedGoals::Find(kv::KeyView key) const {
  if (runs_.empty() || key < first_user_key_) return first_range_goal_;
  const auto after = std::ranges::upper_bound(runs_, kv::keys::TablespaceOf(key), {}, &Run::first);
  return goals_[std::prev(after)->goal];
}

kv::PlacementGoal PublishedGoals::GoalOf(kv::KeyView key) const {
  if (empty()) return {};
  absl::ReaderMutexLock lock(&mu_);
  return Find(key);
}

kv::Survive PublishedGoals::SurviveOf(kv::KeyView key) const {
  if (empty()) return kv::Survive::kUnset;
  absl::ReaderMutexLock lock(&mu_);
  constexpr size_t kRegionsToSurviveOne = 3;
  const kv::PlacementGoal& goal = Find(key);
  // Every tablespace needs range 1, so its regions make none weaker than another.
  const bool can_fail_alone =
      goal.regions.size() < kRegionsToSurviveOne && goal.regions != first_range_goal_.regions;
  return can_fail_alone ? kv::Survive::kZone : goal.survive;
}

kv::LocalReadMode PublishedGoals::LocalReadsOf(kv::KeyView key) const {
  if (empty()) return kv::LocalReadMode::kUnset;
  absl::ReaderMutexLock lock(&mu_);
  return Find(key).local_reads;
}

bool PublishedGoals::IsAtHome(kv::KeyView key) const {
  if (empty() || region_.empty()) return false;
  absl::ReaderMutexLock lock(&mu_);
  return Find(key).home == region_;
}

}  // namespace steno::txn
