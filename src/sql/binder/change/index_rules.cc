// What writers need to know of indexes on expressions and partial indexes: how to compute their
// values, and whether these may differ from when an entry was written (ADR 25).
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

#include "base/status_macros.h"
#include "sql/binder/change_binder.h"
#include "sql/binder/stored/computed.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/catalog/rows/row_version.h"
#include "sql/catalog/table_codec.h"
#include "sql/catalog/temporary.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// What can change the value of an expression for the same row.
enum class Drift : uint8_t {
  kNever,
  kWithRelease,
  kAnyTime,  // settings, time zone data, collations, user-defined functions, added fields
};

bool HasFixedOrder(const ExprPtr& value) {
  const TypeId id = IsTrueArray(value->type.id) ? ElementOf(value->type.id) : value->type.id;
  return IsNumber(id) || IsStringType(id) || IsDatetime(id) || IsEnum(id) || id == TypeId::kBool ||
         id == TypeId::kUuid;
}

// Logic, and comparisons that are as fixed as the order of keys.
bool IsFixedNode(const Expr& node) {
  static constexpr std::string_view kComparisons[] = {"=", "<>", "<", "<=", ">", ">="};
  switch (node.kind) {
    case ExprKind::kConstant:
    case ExprKind::kColumn:
    case ExprKind::kAnd:
    case ExprKind::kOr:
    case ExprKind::kNot:
    case ExprKind::kIsNull:
    case ExprKind::kIsBool:
    case ExprKind::kCoalesce:
    case ExprKind::kArray:
      return true;
    case ExprKind::kCast:
      return node.cast.fn == nullptr || IsRowIndependent(node) ||
             (IsInteger(node.cast.from) && IsNumber(node.cast.to));
    case ExprKind::kFunction:
    case ExprKind::kIsDistinct:
    case ExprKind::kInList:
    case ExprKind::kArrayOp:
      return node.function != nullptr &&
             std::ranges::count(kComparisons, node.function->name) > 0 &&
             std::ranges::all_of(node.args, HasFixedOrder);
    default:
      return false;
  }
}

// A function that has to do with timestamptz and takes a text may take it for a zone's name.
bool MayNameTimeZone(const Expr& node) {
  if (node.function == nullptr) return false;
  bool has_moment = node.type.id == TypeId::kTimestampTz;
  bool has_text = false;
  for (const ExprPtr& arg : node.args) {
    has_moment = has_moment || arg->type.id == TypeId::kTimestampTz;
    if (!IsStringType(arg->type.id)) continue;
    const bool is_given =
        IsConstant(*arg) && arg->type.id == TypeId::kText && !arg->value.is_null();
    if (is_given && (arg->value.as_string() == "UTC" || arg->value.as_string() == "utc"))
      return false;
    has_text = true;
  }
  return has_moment && has_text;
}

// A stored value stops being NOT NULL once its type gains a field.
bool CountsFields(const Expr& node) {
  return node.kind == ExprKind::kIsNull && node.negated && IsComposite(node.args[0]->type.id) &&
         node.args[0]->kind != ExprKind::kRow;
}

// Evaluation asks the session for the fields, which has only those of types that a view has loaded.
SqlStatus LoadCountedFields(const Expr& node, CatalogView* view) {
  if (CountsFields(node))
    RETURN_IF_ERROR(view->FindType(static_cast<DescriptorId>(EnumOf(node.args[0]->type.id))));
  for (const ExprPtr& arg : node.args) RETURN_IF_ERROR(LoadCountedFields(*arg, view));
  return {};
}

Drift DriftOf(const Expr& value) {
  const auto uses_host_data = [](const Expr& node) {
    const auto is_collated = [](const ExprPtr& arg) { return IsCollated(arg->type.id); };
    return MayNameTimeZone(node) ||
           (node.function != nullptr && std::ranges::any_of(node.args, is_collated));
  };
  if (VolatilityOf(value) != Volatility::kImmutable || AnyNode(value, uses_host_data) ||
      AnyNode(value, CountsFields)) {
    return Drift::kAnyTime;
  }
  const bool varies = AnyNode(value, [](const Expr& node) { return !IsFixedNode(node); });
  return varies ? Drift::kWithRelease : Drift::kNever;
}

struct IndexedValue {
  Drift drift = Drift::kNever;
  std::set<int> sources;
};

SqlResult<IndexedValue> DescribeIndexed(const TableDescriptor& table, const Assignment& indexed,
                                        CatalogView* view) {
  const ColumnDescriptor& column = table.columns[static_cast<size_t>(indexed.ordinal)];
  IndexedValue value;
  if (!column.default_expr.Find(Reference::Kind::kRoutine).has_value()) {
    value.drift = DriftOf(*indexed.value);
    CollectColumns(*indexed.value, &value.sources);
    return value;
  }
  // An inlined function shows neither that it can be replaced, nor the arguments that it ignores.
  value.drift = Drift::kAnyTime;
  ASSIGN_OR_RETURN(const std::set<uint32_t> ids, ColumnsComputedFrom(column, table, view));
  for (const uint32_t id : ids) value.sources.insert(table.OrdinalOf(id));
  return value;
}

SqlResult<std::vector<IndexRecheck>> IndexRechecksOf(const TableDescriptor& table,
                                                     const std::vector<Assignment>& indexed,
                                                     CatalogView* view) {
  std::vector<IndexRecheck> rechecks;
  if (indexed.empty()) return rechecks;
  std::map<int, IndexedValue> values;
  for (const Assignment& one : indexed) {
    ASSIGN_OR_RETURN(values[one.ordinal], DescribeIndexed(table, one, view));
  }
  const std::vector<int> row_key = RowKeyOrdinals(table);
  for (const IndexDescriptor& index : table.indexes) {
    // While an index is built, most entries are missing.
    if (index.state != ElementState::kPublic && !index.filled) continue;
    std::set<int> inputs(row_key.begin(), row_key.end());
    const auto add = [&](uint32_t column_id) {
      const int ordinal = table.OrdinalOf(column_id);
      inputs.insert(ordinal);
      const auto value = values.find(ordinal);
      if (value == values.end()) return Drift::kNever;
      inputs.insert(value->second.sources.begin(), value->second.sources.end());
      return value->second.drift;
    };
    Drift of_key = Drift::kNever;
    bool computes_key = false;
    for (const IndexColumn& part : index.columns) {
      of_key = std::max(of_key, add(part.column_id));
      computes_key = computes_key || values.contains(table.OrdinalOf(part.column_id));
    }
    for (const uint32_t id : index.included) add(id);
    const Drift of_predicate = index.partial() ? add(index.predicate_column) : Drift::kNever;
    const Drift least = index.inverted ? Drift::kAnyTime : Drift::kWithRelease;
    if (std::max(of_key, of_predicate) < least) continue;
    IndexRecheck& recheck = rechecks.emplace_back();
    recheck.index_id = index.id;
    recheck.varies_any_time = std::max(of_key, of_predicate) == Drift::kAnyTime;
    recheck.inputs.assign(inputs.begin(), inputs.end());
    if (!computes_key) {
      recheck.excluded = IndexRecheck::Excluded::kLookUp;
    } else if (of_predicate == Drift::kAnyTime) {
      recheck.excluded = IndexRecheck::Excluded::kSearch;
    }
  }
  return rechecks;
}

// Finalizing an upgrade repairs only the indexes of permanent tables (upgrade/pattern_users.h).
SqlStatus CheckTemporaryIsCurrent(const TableDescriptor& table, const ColumnDescriptor& column,
                                  CatalogView* view) {
  if (!column.has_old_patterns || !IsTemporary(table.id) || view == nullptr) return {};
  if (!view->scope().loads_format) return {};
  ASSIGN_OR_RETURN(const ClusterFormat format, view->Format());
  if (format < ClusterFormat::kNinth) return {};
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      "temporary table \"" + table.name + "\" has an index from before the upgrade")
      .WithHint("Drop its indexes on expressions, and create them again.");
}

}  // namespace

SqlResult<std::vector<Assignment>> IndexedValuesOf(const TableDescriptor& table, CatalogView* view,
                                                   DescriptorId sponsor) {
  std::vector<Assignment> values;
  for (size_t i = 0; i < table.columns.size(); ++i) {
    if (!table.columns[i].only_in_indexes() || table.columns[i].id == kRowVersionId) continue;
    RETURN_IF_ERROR(CheckTemporaryIsCurrent(table, table.columns[i], view));
    ASSIGN_OR_RETURN(ExprPtr value, ComputationOf(table.columns[i], table, view, sponsor));
    if (view != nullptr) RETURN_IF_ERROR(LoadCountedFields(*value, view));
    values.push_back({static_cast<int>(i), std::move(value)});
  }
  return values;
}

SqlResult<RowRules> IndexRulesOf(const TableDescriptor& table, CatalogView* view,
                                 DescriptorId sponsor) {
  RowRules rules;
  if (table.tree != nullptr) {
    for (const PartitionTree::Leaf& leaf : table.tree->leaves()) {
      ASSIGN_OR_RETURN(rules.leaves.emplace_back(), IndexRulesOf(*leaf.table, view, sponsor));
    }
    return rules;
  }
  ASSIGN_OR_RETURN(rules.indexed, IndexedValuesOf(table, view, sponsor));
  ASSIGN_OR_RETURN(rules.rechecks, IndexRechecksOf(table, rules.indexed, view));
  // A superuser computes the entries of deleted rows as the table's owner. The calls within an
  // inlined body would have been checked for the superuser.
  for (Assignment& indexed : rules.indexed) {
    if (!CallsRoutines(*indexed.value) || view->scope().user == table.owner) continue;
    const ColumnDescriptor& column = table.columns[static_cast<size_t>(indexed.ordinal)];
    // IndexedValuesOf has checked EXECUTE on the functions that the index names.
    ASSIGN_OR_RETURN(indexed.value, ComputationWithCallsOf(column, table, view, kRootRoleId));
    RETURN_IF_ERROR(LoadCountedFields(*indexed.value, view));
  }
  const auto computed = [&](uint32_t column_id) {
    return std::ranges::find(rules.indexed, table.OrdinalOf(column_id), &Assignment::ordinal);
  };
  // An expression may fail for the rows that its partial index leaves out.
  for (const IndexDescriptor& index : table.indexes) {
    const auto predicate = computed(index.predicate_column);
    for (const IndexColumn& part : index.columns) {
      const auto column = computed(part.column_id);
      if (predicate == rules.indexed.end() || column == rules.indexed.end()) continue;
      auto guarded = std::make_shared<Expr>();
      guarded->kind = ExprKind::kCase;
      guarded->type = column->value->type;
      guarded->args = {predicate->value, column->value, MakeNull(guarded->type)};
      column->value = std::move(guarded);
    }
  }
  return rules;
}

}  // namespace steno::sql
