#include "coord/range_selector.h"

#include <algorithm>
#include <compare>
#include <utility>

namespace steno::coord {
namespace {

bool IsAskedFor(const RangeOp& op, const KeyRecord& record) {
  return (op.min_mod == 0 || record.mod_revision >= op.min_mod) &&
         (op.max_mod == 0 || record.mod_revision <= op.max_mod) &&
         (op.min_create == 0 || record.create_revision >= op.min_create) &&
         (op.max_create == 0 || record.create_revision <= op.max_create);
}

std::strong_ordering CompareBy(Field field, const KeyRecord& a, const KeyRecord& b) {
  if (field == Field::kKey) return a.key <=> b.key;
  if (field == Field::kValue) return a.value <=> b.value;
  return NumberOf(a, field) <=> NumberOf(b, field);
}

}  // namespace

int64_t NumberOf(const KeyRecord& record, Field field) {
  switch (field) {
    case Field::kVersion:
      return record.version;
    case Field::kCreate:
      return record.create_revision;
    case Field::kMod:
      return record.mod_revision;
    case Field::kLease:
      return record.lease;
    case Field::kValue:
    case Field::kKey:
      break;
  }
  return 0;
}

bool NeedsValues(const RangeOp& op) {
  return !op.count_only && (!op.keys_only || op.target == Field::kValue);
}

// Without an order etcd sorts ascending. Ties are in the order of their keys.
bool RangeSelector::Before(const KeyRecord& a, const KeyRecord& b) const {
  const std::strong_ordering order = CompareBy(op_.target, a, b);
  if (order == 0) return a.key < b.key;
  return op_.order == RangeOp::Order::kDescending ? order > 0 : order < 0;
}

void RangeSelector::Add(const KeyRecord& record) {
  ++answer_.count;
  if (op_.count_only || !IsAskedFor(op_, record)) return;
  if (memory_ != nullptr && memory_->exhausted()) return;
  // After a cut, the first `limit` records are sorted.
  if (answer_.more && !Before(record, answer_.keys[static_cast<size_t>(op_.limit) - 1])) return;
  KeyRecord& kept = answer_.keys.emplace_back(record);
  if (!NeedsValues(op_)) std::string().swap(kept.value);
  spare_bytes_ -= RequestMemory::CostOf(kept);
  if (memory_ != nullptr && spare_bytes_ < 0) memory_->Add(-std::exchange(spare_bytes_, 0));
  if (op_.limit > 0 && std::ssize(answer_.keys) / 2 >= op_.limit) SortAndCut();
}

void RangeSelector::SortAndCut() {
  const auto before = [this](const KeyRecord& a, const KeyRecord& b) { return Before(a, b); };
  if (!std::ranges::is_sorted(answer_.keys, before)) std::ranges::sort(answer_.keys, before);
  if (op_.limit <= 0 || std::ssize(answer_.keys) <= op_.limit) return;
  for (; std::ssize(answer_.keys) > op_.limit; answer_.keys.pop_back()) {
    spare_bytes_ += RequestMemory::CostOf(answer_.keys.back());
  }
  answer_.more = true;
}

RangeAnswer RangeSelector::Finish() && {
  SortAndCut();
  if (op_.keys_only) {
    for (KeyRecord& record : answer_.keys) record.value.clear();
  }
  return std::move(answer_);
}

}  // namespace steno::coord
