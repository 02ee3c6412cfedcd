#include "sql/services/plan_cache.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sql/catalog/catalog.h"

namespace steno::sql {
namespace {

bool DependsOn(const PlannedStatement& plan, const std::set<kv::Key>& keys) {
  const auto has = [&keys](const kv::Key& key) { return keys.contains(key); };
  return std::ranges::any_of(plan.name_guards, has, &kv::Guard::key) ||
         std::ranges::any_of(plan.dependencies,
                             [&has](const Dependency& used) { return has(GuardedKey(used)); });
}

}  // namespace

std::optional<PlanCache::Entry> PlanCache::Find(const std::string& text) {
  absl::MutexLock lock(&mu_);
  const auto it = by_text_.find(text);
  if (it != by_text_.end()) {
    entries_.splice(entries_.begin(), entries_, it->second);
    return it->second->second;
  }
  entries_.emplace_front(text, Entry());
  by_text_[text] = entries_.begin();
  if (entries_.size() > kTextsMax) {
    by_text_.erase(entries_.back().first);
    entries_.pop_back();
  }
  return std::nullopt;
}

void PlanCache::Keep(const std::string& text, Entry entry) {
  absl::MutexLock lock(&mu_);
  const auto it = by_text_.find(text);
  if (it != by_text_.end()) it->second->second = std::move(entry);
}

void PlanCache::KeepCounts(const std::string& text, StatementCountsPtr counts) {
  absl::MutexLock lock(&mu_);
  const auto it = by_text_.find(text);
  if (it != by_text_.end()) it->second->second.counts = std::move(counts);
}

void PlanCache::ForgetPlans(const std::set<kv::Key>* changed) {
  std::vector<PlanPtr> old;  // destroyed unlocked
  absl::MutexLock lock(&mu_);
  for (auto& [text, entry] : entries_) {
    entry.refused = false;  // perhaps for want of a table that is there now
    if (entry.plan == nullptr || (changed != nullptr && !DependsOn(*entry.plan, *changed)))
      continue;
    old.push_back(std::exchange(entry.plan, nullptr));
  }
}

}  // namespace steno::sql
