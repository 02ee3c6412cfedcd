#include "sql/session/state/deferred_checks.h"

#include <algorithm>
#include <utility>

#include "sql/exec/memory_account.h"

namespace steno::sql {
namespace {

int64_t BytesOfTrigger(const DeferredTrigger& one) {
  return static_cast<int64_t>(sizeof one) + (one.old_row.has_value() ? BytesOf(*one.old_row) : 0) +
         (one.new_row.has_value() ? BytesOf(*one.new_row) : 0);
}

}  // namespace

bool DeferredChecks::IsDeferred(DescriptorId oid, bool initially) const {
  const auto one = modes_.one.find(oid);
  return one != modes_.one.end() ? one->second : modes_.all.value_or(initially);
}

bool DeferredChecks::IsDeferred(const ConstraintDescriptor& constraint) const {
  return constraint.deferrable && IsDeferred(constraint.oid, constraint.initially_deferred);
}

bool DeferredChecks::IsDeferred(const TriggerDescriptor& trigger) const {
  return trigger.constraint && trigger.deferrable &&
         IsDeferred(trigger.oid, trigger.initially_deferred);
}

void DeferredChecks::SetAll(bool deferred) {
  modes_.one.clear();
  modes_.all = deferred;
}

SqlStatus DeferredChecks::Add(ReferenceCheck check) {
  bytes_ += static_cast<int64_t>(sizeof check) + BytesOf(check.values);
  if (!memory_.Resize(bytes_)) return NodeOutOfMemory(memory_.limit_bytes());
  checks_.push_back(std::move(check));
  return {};
}

SqlStatus DeferredChecks::Add(DeferredTrigger trigger) {
  const int64_t bytes = bytes_ + BytesOfTrigger(trigger);
  if (!memory_.Resize(bytes)) return NodeOutOfMemory(memory_.limit_bytes());
  bytes_ = bytes;
  triggers_.push_back(std::move(trigger));
  return {};
}

std::optional<DeferredTrigger> DeferredChecks::TakeDue(size_t* place, bool at_commit) {
  for (; *place < triggers_.size(); ++*place) {
    DeferredTrigger& one = triggers_[*place];
    if (one.fired || (!at_commit && IsDeferred(*one.trigger))) continue;
    one.fired = true;
    fired_.push_back((*place)++);
    return one;
  }
  return std::nullopt;
}

std::vector<ReferenceCheck> DeferredChecks::Due() const {
  std::vector<ReferenceCheck> due;
  for (const ReferenceCheck& check : checks_) {
    if (!IsDeferred(check.constraint())) due.push_back(check);
  }
  return due;
}

bool DeferredChecks::Concern(DescriptorId table) const {
  return std::ranges::any_of(checks_, [&](const ReferenceCheck& check) {
    if (check.table != nullptr) return check.table->id == table;
    const ForeignKey& key = check.foreign_key();
    return (check.parent_left ? key.parent->id : key.child->id) == table;
  });
}

void DeferredChecks::Clear() {
  CutBack({});
}

void DeferredChecks::CutBack(const Mark& mark) {
  for (size_t i = mark.checks; i < checks_.size(); ++i) {
    bytes_ -= static_cast<int64_t>(sizeof checks_[i]) + BytesOf(checks_[i].values);
  }
  checks_.resize(std::min(mark.checks, checks_.size()));
  // What these triggers did is taken back too, so they have to fire again.
  for (; fired_.size() > mark.fired; fired_.pop_back()) triggers_[fired_.back()].fired = false;
  for (; triggers_.size() > mark.triggers; triggers_.pop_back()) {
    bytes_ -= BytesOfTrigger(triggers_.back());
  }
  modes_ = mark.modes;
  memory_.Resize(bytes_);
}

}  // namespace steno::sql
