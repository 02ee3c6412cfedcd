#include "sql/session/state/deferred_checks.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "sql/exec/memory_account.h"

namespace steno::sql {

template <typename Item, typename Key>
Datum DeferredChecks::Kinds<Item, Key>::Intern(const Key& key, Item item, size_t place) {
  const auto [known, is_new] = numbers.try_emplace(key, list.size());
  if (is_new) list.push_back({std::move(item), key, place});
  return Datum::Int(static_cast<int64_t>(known->second));
}

template <typename Item, typename Key>
const Item& DeferredChecks::Kinds<Item, Key>::Of(const Row& row) const {
  return list[static_cast<size_t>(row.back().as_int())].item;
}

template <typename Item, typename Key>
void DeferredChecks::Kinds<Item, Key>::CutBack(size_t places) {
  for (; !list.empty() && list.back().first_place >= places; list.pop_back()) {
    numbers.erase(list.back().key);
  }
}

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

int64_t DeferredChecks::BytesOfKinds() const {
  constexpr int64_t kKindBytes = 224;
  constexpr int64_t kContextBytes = 1024;
  return kKindBytes * std::ssize(check_kinds_.list) +
         (kKindBytes + kContextBytes) * std::ssize(trigger_kinds_.list);
}

SqlStatus DeferredChecks::Append(Row row, RowBuffer* rows) {
  if (!memory_.Resize(BytesOfKinds())) return NodeOutOfMemory(memory_.limit_bytes());
  return rows->Add(std::move(row));
}

SqlStatus DeferredChecks::Add(ReferenceCheck check) {
  Row row = std::exchange(check.values, {});
  const CheckKey key(check.keys.get(), check.table.get(), check.key, check.parent_left,
                     check.tells_key);
  row.push_back(check_kinds_.Intern(key, std::move(check), checks_.size()));
  return Append(std::move(row), &checks_);
}

SqlStatus DeferredChecks::Add(DeferredTrigger trigger) {
  Row row = std::exchange(trigger.old_row, std::nullopt).value_or(Row());
  const Row new_row = std::exchange(trigger.new_row, std::nullopt).value_or(Row());
  const int64_t old_width = std::ssize(row);
  row.insert(row.end(), new_row.begin(), new_row.end());
  row.push_back(Datum::Int(old_width));
  const TriggerKey key(trigger.trigger, trigger.event, trigger.context);
  row.push_back(trigger_kinds_.Intern(key, std::move(trigger), triggers_.size()));
  return Append(std::move(row), &triggers_);
}

SqlResult<std::optional<DeferredTrigger>> DeferredChecks::TakeDue(size_t* place, bool at_commit) {
  RETURN_IF_ERROR(SqlStatus(intact_));
  for (; has_triggers() && *place < triggers_.size(); ++*place) {
    ASSIGN_OR_RETURN(const Row* const row, triggers_.Peek(*place));
    const DeferredTrigger& kind = trigger_kinds_.Of(*row);
    size_t& fired_until = fired_.until[kind.trigger->oid];
    if (*place < fired_until || (!at_commit && IsDeferred(*kind.trigger))) continue;
    fired_until = ++*place;
    ++fired_.count;
    DeferredTrigger due = kind;
    const auto new_end = row->end() - 2;
    const auto old_end = row->begin() + new_end->as_int();
    if (due.event != 'i') due.old_row.emplace(row->begin(), old_end);
    if (due.event != 'd') due.new_row.emplace(old_end, new_end);
    return std::optional(std::move(due));
  }
  return std::optional<DeferredTrigger>();
}

SqlResult<std::vector<ReferenceCheck>> DeferredChecks::DueChecks(size_t* place,
                                                                 bool at_commit) const {
  RETURN_IF_ERROR(SqlStatus(intact_));
  ASSIGN_OR_RETURN(std::vector<Row> rows, checks_.GetChunk(place));
  std::vector<ReferenceCheck> due;
  for (Row& row : rows) {
    const ReferenceCheck& kind = check_kinds_.Of(row);
    if (!at_commit && IsDeferred(kind.constraint())) continue;
    row.pop_back();
    due.emplace_back(kind).values = std::move(row);
  }
  return due;
}

bool DeferredChecks::Concern(DescriptorId table) const {
  return std::ranges::any_of(check_kinds_.list, [&](const auto& kind) {
    const ReferenceCheck& check = kind.item;
    if (check.table != nullptr) return check.table->id == table;
    const ForeignKey& key = check.foreign_key();
    return (check.parent_left ? key.parent->id : key.child->id) == table;
  });
}

void DeferredChecks::Clear() {
  CutBack({});
  intact_ = SqlStatus();
}

void DeferredChecks::Truncate(size_t size, RowBuffer* rows) {
  if (size == 0) {
    rows->Clear();
  } else if (intact_.has_value()) {
    intact_ = rows->Truncate(size);
  }
}

bool DeferredChecks::HasChangedSince(const Mark& mark) const {
  return mark.checks != checks_.size() || mark.triggers != triggers_.size() ||
         mark.fired.count != fired_.count || mark.modes != modes_;
}

void DeferredChecks::CutBack(const Mark& mark) {
  Truncate(mark.checks, &checks_);
  Truncate(mark.triggers, &triggers_);
  check_kinds_.CutBack(mark.checks);
  trigger_kinds_.CutBack(mark.triggers);
  // What later triggers did is taken back too, so they have to fire again.
  if (mark.fired.count <= fired_.count) fired_ = mark.fired;
  modes_ = mark.modes;
  memory_.Resize(BytesOfKinds());
}

}  // namespace steno::sql
