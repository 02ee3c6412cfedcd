#include "sql/expr/array_lookups.h"

#include <unordered_set>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "absl/hash/hash.h"
#include "sql/expr/function.h"
#include "sql/types/compare.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/tid.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Fewer elements are compared one by one.
constexpr size_t kElementsMin = 16;

bool IsWidthOfInteger(TypeId type) {
  return type == TypeId::kInt2 || type == TypeId::kInt4 || type == TypeId::kInt8;
}

// The members of a kInList as an array; NULL where they cannot be searched by their hash.
Datum MembersOf(const Expr& e) {
  const TypeId type = e.args[1]->type.id;
  if (!ComparesByHash(e, type)) return Datum::Null();
  std::vector<Datum> members;
  members.reserve(e.args.size() - 1);
  for (size_t i = 1; i < e.args.size(); ++i) {
    if (e.args[i]->kind != ExprKind::kConstant || e.args[i]->type.id != type) return Datum::Null();
    members.push_back(e.args[i]->value);
  }
  return Datum::FromArray(ArrayValue::Of(type, std::move(members)));
}

// Whether the array is the same for all rows, as far as the expression tells.
bool IsFixed(const Expr& array) {
  return array.kind == ExprKind::kExecParam || array.kind == ExprKind::kParameter ||
         array.kind == ExprKind::kConstant;
}

// As the operator, and unlike Compare, it lets a printed tid equal a row's.
bool FieldsDiffer(TypeId type, const Datum& a, const Datum& b) {
  return type == TypeId::kTid ? CompareTidsAsKnown(a, b) != 0 : !AreEqual(type, a, b);
}

bool HasNull(std::span<const Datum> fields) {
  for (const Datum& field : fields) {
    if (field.is_null()) return true;
  }
  return false;
}

}  // namespace

bool ComparesByHash(const Expr& e, TypeId right) {
  const TypeId left = e.args[0]->type.id;
  if (left != right && !(IsWidthOfInteger(left) && IsWidthOfInteger(right))) return false;
  const bool scalar = ElementOf(left) == TypeId::kInvalid && left != TypeId::kRecord;
  if (!scalar || !IsComparable(left)) return false;
  const FunctionDef* equal = left == right ? EqualityOf(left) : FindOperatorExact("=", left, right);
  if (equal == nullptr) return false;
  if (e.kind == ExprKind::kInList || !e.flag) return e.function == equal;
  return e.function->name == "<>" && e.function->params == equal->params;
}

// The elements of one array: those without NULLs by their hash, the others aside. An element is one
// value, or as many as the rows have fields.
class ArrayLookups::Table {
 public:
  Table(Datum array, std::span<const TypeId> types)
      : array_(std::move(array)), types_(types.begin(), types.end()) {}

  bool IsOf(const Datum& array) const { return &array_.as_array() == &array.as_array(); }

  void Build() {
    if (built_) return;
    // The memory limit may have ended an earlier attempt.
    index_.clear();
    open_.clear();
    const std::vector<Datum>& elements = array_.as_array().elements;
    index_.reserve(elements.size());
    for (const Datum& element : elements) {
      const std::span<const Datum> fields = FieldsOf(element);
      if (HasNull(fields)) {
        open_.push_back(fields.data());
      } else {
        index_.insert(fields.data());
      }
    }
    built_ = true;
  }

  Found Find(std::span<const Datum> fields, EvalContext& context) const {
    if (const auto found = index_.find(fields.data()); found != index_.end()) {
      for (size_t i = 0; i < types_.size(); ++i) {
        if (types_[i] == TypeId::kTid &&
            !NoteTidMatch(fields[i], (*found)[i], &context.matched_tids))
          AbortStatement(AmbiguousTid());
      }
      return Found::kYes;
    }
    for (const Datum* open : open_) {
      if (MayEqual(fields.data(), open)) return Found::kUnknown;
    }
    return Found::kNo;
  }

 private:
  struct Hasher {
    const std::vector<TypeId>* types;
    size_t operator()(const Datum* fields) const {
      size_t hash = 0;
      for (size_t i = 0; i < types->size(); ++i) {
        hash = absl::HashOf(hash, Hash((*types)[i], fields[i]));
      }
      return hash;
    }
  };
  struct Same {
    const std::vector<TypeId>* types;
    bool operator()(const Datum* a, const Datum* b) const {
      for (size_t i = 0; i < types->size(); ++i) {
        if (FieldsDiffer((*types)[i], a[i], b[i])) return false;
      }
      return true;
    }
  };

  std::span<const Datum> FieldsOf(const Datum& element) const {
    if (element.kind() == Datum::Kind::kRecord) return element.as_record().values;
    return {&element, 1};
  }

  // Equal but for the fields that are NULL in `open`.
  bool MayEqual(const Datum* fields, const Datum* open) const {
    for (size_t i = 0; i < types_.size(); ++i) {
      if (!open[i].is_null() && FieldsDiffer(types_[i], fields[i], open[i])) return false;
    }
    return true;
  }

  const Datum array_;  // keeps the elements
  const std::vector<TypeId> types_;
  bool built_ = false;
  std::unordered_set<const Datum*, Hasher, Same> index_{0, Hasher{&types_}, Same{&types_}};
  std::vector<const Datum*> open_;
};

ArrayLookups::ArrayLookups() = default;
ArrayLookups::~ArrayLookups() = default;

const ArrayLookups::Table* ArrayLookups::TableFor(const Expr& e, const Datum& array,
                                                  std::span<const TypeId> types) {
  Entry& entry = entries_[&e];
  if (entry.table == nullptr || !entry.table->IsOf(array)) {
    entry.table = std::make_unique<Table>(array, types);
    return nullptr;
  }
  entry.table->Build();
  return entry.table.get();
}

std::optional<ArrayLookups::Found> ArrayLookups::Find(const Expr& e, const Datum& array,
                                                      const Datum& value, EvalContext& context) {
  if (array.as_array().elements.size() < kElementsMin || !IsFixed(*e.args[1])) return std::nullopt;
  const auto [it, first] = entries_.try_emplace(&e);
  if (first) it->second.usable = ComparesByHash(e, ElementOf(e.args[1]->type.id));
  if (!it->second.usable) return std::nullopt;
  const TypeId type = e.args[0]->type.id;
  const Table* table = TableFor(e, array, {&type, 1});
  if (table == nullptr) return std::nullopt;
  return table->Find({&value, 1}, context);
}

std::optional<ArrayLookups::Found> ArrayLookups::FindInList(const Expr& e, const Datum& value,
                                                            EvalContext& context) {
  if (e.args.size() <= kElementsMin) return std::nullopt;
  const auto [it, first] = entries_.try_emplace(&e);
  const Entry& entry = it->second;
  if (first) it->second.members = MembersOf(e);
  if (entry.members.is_null()) return std::nullopt;
  const TypeId type = e.args[0]->type.id;
  const Table* table = TableFor(e, entry.members, {&type, 1});
  if (table == nullptr) return std::nullopt;
  return table->Find({&value, 1}, context);
}

std::optional<ArrayLookups::Found> ArrayLookups::FindRow(const Expr& e, const Datum& array,
                                                         std::span<const Datum> fields,
                                                         EvalContext& context) {
  if (array.as_array().elements.size() < kElementsMin) return std::nullopt;
  if (!IsFixed(*e.args.back()) || HasNull(fields)) return std::nullopt;
  absl::InlinedVector<TypeId, 4> types;
  for (size_t i = 0; i < fields.size(); ++i) types.push_back(e.args[i]->type.id);
  const Table* table = TableFor(e, array, {types.data(), types.size()});
  if (table == nullptr) return std::nullopt;
  return table->Find(fields, context);
}

}  // namespace steno::sql
