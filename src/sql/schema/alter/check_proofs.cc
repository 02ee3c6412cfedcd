// A proof computes a superset of the keys that a value can have, and compares that with the keys of
// NULL or of a partition.
#include "sql/schema/alter/check_proofs.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/encoding.h"
#include "sql/catalog/rows/partition_bounds.h"
#include "sql/expr/eval.h"
#include "sql/expr/function.h"
#include "sql/optimizer/restrictions.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/current_rules.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// A set of encoded key columns (types/row_codec.h).
class KeyIntervals {
 public:
  static KeyIntervals All() { return Between("", "\xFF"); }
  static KeyIntervals Null() { return Between("\xFE", "\xFF"); }
  static KeyIntervals Between(std::string start, std::string end) {
    KeyIntervals keys;
    if (start < end) keys.parts_.emplace_back(std::move(start), std::move(end));
    return keys;
  }
  static KeyIntervals Only(const std::string& key) {
    return Between(key, std::min<std::string>(PrefixEnd(key), "\xFF"));
  }

  bool empty() const { return parts_.empty(); }

  KeyIntervals operator|(const KeyIntervals& other) const {
    std::vector<Part> all;
    std::ranges::merge(parts_, other.parts_, std::back_inserter(all));
    KeyIntervals keys;
    for (Part& part : all) {
      if (keys.empty() || keys.parts_.back().second < part.first) {
        keys.parts_.push_back(std::move(part));
      } else if (keys.parts_.back().second < part.second) {
        keys.parts_.back().second = std::move(part.second);
      }
    }
    return keys;
  }
  KeyIntervals operator~() const {
    KeyIntervals keys;
    std::string start;
    for (const Part& part : parts_) {
      if (start < part.first) keys.parts_.emplace_back(start, part.first);
      start = part.second;
    }
    return keys | Between(start, "\xFF");
  }
  KeyIntervals operator&(const KeyIntervals& other) const { return ~(~*this | ~other); }

 private:
  using Part = std::pair<std::string, std::string>;  // the end is exclusive
  std::vector<Part> parts_;                          // ascending, with gaps between them
};

std::optional<Datum> FoldedValue(const Expr& e) {
  if (!IsRowIndependent(e) || VolatilityOf(e) != Volatility::kImmutable) return std::nullopt;
  EvalContext context;
  SqlResult<Datum> value = EvaluateConstant(e, context);
  if (!value.has_value() || value->is_null()) return std::nullopt;
  return *std::move(value);
}

// Finds the keys of one value in the rows for which a condition may be `truth`, or NULL.
class PossibleKeys {
 public:
  PossibleKeys(const Expr& value, TypeId type) : value_(value), type_(type) {}

  KeyIntervals Under(const ExprList& facts) const {
    KeyIntervals keys = KeyIntervals::All();
    for (const ExprPtr& fact : facts) keys = keys & Of(*fact, true);
    return keys;
  }

 private:
  KeyIntervals Of(const Expr& e, bool truth) const {
    if (e.kind == ExprKind::kNot) return Of(*e.args[0], !truth);
    if (e.kind == ExprKind::kAnd || e.kind == ExprKind::kOr) {
      std::vector<KeyIntervals> parts;
      parts.reserve(e.args.size());
      for (const ExprPtr& arg : e.args) parts.push_back(Of(*arg, truth));
      return Combine(parts, /*intersects=*/(e.kind == ExprKind::kAnd) == truth);
    }
    if (e.kind == ExprKind::kIsNull && IsValue(e.args[0])) {
      return e.negated == truth ? ~KeyIntervals::Null() : KeyIntervals::Null();
    }
    const std::optional<KeyIntervals> holds = WhereTrue(e);
    if (!holds.has_value()) return KeyIntervals::All();
    return (truth ? *holds : ~*holds) | KeyIntervals::Null();
  }

  static KeyIntervals Combine(const std::vector<KeyIntervals>& parts, bool intersects) {
    KeyIntervals keys = intersects ? KeyIntervals::All() : KeyIntervals();
    for (const KeyIntervals& part : parts) keys = intersects ? keys & part : keys | part;
    return keys;
  }

  bool IsValue(const ExprPtr& e) const {
    const Expr& plain = *StripRelabels(e);
    if (plain.kind != ExprKind::kColumn) return Equal(plain, value_);
    return value_.kind == ExprKind::kColumn && plain.index == value_.index;
  }

  // For a comparison of the value with constants, which is true or false unless the value is NULL.
  std::optional<KeyIntervals> WhereTrue(const Expr& e) const {
    const bool is_pair = e.kind == ExprKind::kFunction && e.args.size() == 2;
    if (!is_pair && e.kind != ExprKind::kInList && e.kind != ExprKind::kArrayOp) return {};
    if (e.function == nullptr || !e.function->is_operator) return {};
    const bool is_swapped = is_pair && !IsValue(e.args[0]);
    const ExprPtr& compared = e.args[is_swapped ? 1 : 0];
    if (!IsValue(compared) || !SameKeys(compared->type.id, type_)) return {};
    std::vector<KeyIntervals> parts;
    for (const ExprPtr& arg : e.args) {
      if (&arg == &compared) continue;
      const std::optional<Datum> constant = FoldedValue(*arg);
      if (!constant.has_value()) return {};
      const bool is_array = e.kind == ExprKind::kArrayOp;
      const TypeId type = is_array ? ElementOf(arg->type.id) : arg->type.id;
      std::span<const Datum> members(&*constant, 1);
      if (is_array) members = constant->as_array().elements;
      for (const Datum& one : members) {
        std::optional<KeyIntervals> keys = Compare(e.function->name, is_swapped, type, one);
        if (!keys.has_value()) return {};
        parts.push_back(*std::move(keys));
      }
    }
    const KeyIntervals keys = Combine(parts, e.kind == ExprKind::kArrayOp && e.flag);
    return e.negated ? ~keys : keys;
  }

  std::optional<KeyIntervals> Compare(std::string_view sign, bool is_swapped, TypeId type,
                                      const Datum& constant) const {
    if (constant.is_null() || !SameKeys(type, type_) || !IsKeyType(type) || !HasOrderedKeys(type))
      return {};
    const bool is_alike = SortAlike(type, type_);
    if (!is_alike && sign != "=" && sign != "<>") return {};
    std::string key;
    EncodeKeyColumn({Type{is_alike ? type : type_}, CurrentTextRules()}, constant,
                    /*descending=*/false, &key);
    KeyIntervals equal = KeyIntervals::Only(key);
    const KeyIntervals below = KeyIntervals::Between("", key);
    KeyIntervals less = is_swapped ? ~(below | equal) : below;
    if (sign == "=") return equal;
    if (sign == "<>") return ~equal;
    if (sign == "<") return less;
    if (sign == "<=") return less | equal;
    if (sign == ">") return ~(less | equal);
    if (sign == ">=") return ~less;
    return {};
  }

  const Expr& value_;
  const TypeId type_;
};

// REQUIRES: it is a partition by list or range, and not the default one.
KeyIntervals KeysOfPartition(const Partition& partition) {
  KeyIntervals keys = KeyIntervals::Between(partition.lower, partition.upper);
  for (const std::string& value : partition.values) keys = keys | KeyIntervals::Only(value);
  return keys;
}

// A key of several columns lies among those that begin with its first.
KeyIntervals PossiblePartitionKeys(const ExprList& facts, const PartitionCheck& bound) {
  const TypeId type = PartitionKeyTypes(*bound.parent)[0].id;
  return PossibleKeys(*StripRelabels(bound.key[0]), type).Under(facts);
}

}  // namespace

bool ProvesNotNull(const ExprList& facts, const Expr& value) {
  return (PossibleKeys(value, value.type.id).Under(facts) & KeyIntervals::Null()).empty();
}

bool ProvesInBound(const ExprList& facts, const PartitionCheck& bound) {
  const Partitioning& by = bound.parent->partitioning;
  const auto own = std::ranges::find(by.partitions, bound.partition, &Partition::id);
  if (by.strategy == 'h' || own == by.partitions.end()) return false;
  const KeyIntervals keys = PossiblePartitionKeys(facts, bound);
  if (own->is_default) {
    return std::ranges::all_of(by.partitions, [&](const Partition& other) {
      return other.is_default || (keys & KeysOfPartition(other)).empty();
    });
  }
  // No range takes a key with a NULL in any column.
  const auto is_never_null = [&](const ExprPtr& part) { return ProvesNotNull(facts, *part); };
  return (keys & ~KeysOfPartition(*own)).empty() &&
         std::all_of(bound.key.begin() + 1, bound.key.end(), is_never_null);
}

bool ProvesNotInSibling(const ExprList& facts, const PartitionCheck& bound, DescriptorId sibling) {
  const Partitioning& by = bound.parent->partitioning;
  const auto other = std::ranges::find(by.partitions, sibling, &Partition::id);
  if (by.strategy == 'h' || other == by.partitions.end() || other->is_default) return false;
  return (PossiblePartitionKeys(facts, bound) & KeysOfPartition(*other)).empty();
}

}  // namespace steno::sql
