#include "sql/exec/quick_point.h"

#include <algorithm>
#include <set>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/temporary.h"
#include "sql/exec/operators.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

// Whether values read and print by themselves, without the catalog.
bool IsPlain(TypeId id) {
  const TypeInfo* const type = FindType(id);
  if (type == nullptr || type->kind != 'b' || IsOwnType(id) || IsReg(id)) return false;
  const TypeId element = ElementOf(id);
  return element == TypeId::kInvalid || IsPlain(element);
}

bool IsPlainSelect(const PlannedStatement& plan) {
  return plan.tag == StatementTag::kSelect && plan.returns_rows && plan.read_only &&
         plan.cacheable && !plan.needs_system_catalog && plan.server_topics == 0 &&
         plan.init_plans.empty() && plan.ctes.empty() && plan.exec_params == 0 &&
         std::ranges::all_of(plan.parameters, [](Type type) { return IsPlain(type.id); }) &&
         std::ranges::all_of(plan.columns, [](const auto& c) { return IsPlain(c.type.id); });
}

// Whether one row is never too many.
bool KeepsOneRow(const LimitNode& limit) {
  return limit.offset == nullptr && limit.limit != nullptr && IsConstant(*limit.limit) &&
         !limit.limit->value.is_null() && limit.limit->value.as_int() > 0;
}

const PhysicalNode* WithoutLimit(const PhysicalNode* node) {
  while (node->kind == PhysicalKind::kLimit && KeepsOneRow(As<LimitNode>(*node))) {
    node = node->inputs[0].get();
  }
  return node;
}

// Whether the cast gives back the same value.
bool KeepsValue(const Expr& cast) {
  const TypeId from = cast.args[0]->type.id;
  const TypeId to = cast.type.id;
  if (IsInteger(from) && IsInteger(to)) return GetType(from).length <= GetType(to).length;
  const auto is_text = [](TypeId id) { return id == TypeId::kText || id == TypeId::kVarchar; };
  return is_text(from) && is_text(to) && cast.type.typmod < 0;
}

// The table's columns that are given; none if something else is, or one of them twice.
std::optional<std::vector<int>> OrdinalsOf(const ProjectNode& project, const ScanNode& scan) {
  std::vector<int> ordinals;
  for (const ExprPtr& e : project.exprs) {
    if (e->kind != ExprKind::kColumn) return std::nullopt;
    ordinals.push_back(scan.ordinals[static_cast<size_t>(e->index)]);
  }
  if (std::set(ordinals.begin(), ordinals.end()).size() != ordinals.size()) return std::nullopt;
  return ordinals;
}

}  // namespace

std::optional<QuickPoint::KeyPart> QuickPoint::PartOf(const Expr& value) {
  if (value.kind == ExprKind::kCast && KeepsValue(value)) return PartOf(*value.args[0]);
  KeyPart part;
  if (value.kind == ExprKind::kParameter) {
    part.parameter = value.index;
  } else if (IsConstant(value)) {
    part.constant = value.value;
  } else {
    return std::nullopt;
  }
  return part;
}

std::shared_ptr<const QuickPoint> QuickPoint::Of(const PlannedStatement& plan) {
  if (!IsPlainSelect(plan)) return nullptr;
  const PhysicalNode* node = WithoutLimit(plan.root.get());
  const ProjectNode* project = nullptr;
  if (node->kind == PhysicalKind::kProject) {
    project = &As<ProjectNode>(*node);
    node = WithoutLimit(node->inputs[0].get());
  }
  if (node->kind != PhysicalKind::kScan) return nullptr;
  const auto& scan = As<ScanNode>(*node);
  if (!ReadsOneRow(scan) || IsTemporary(scan.table->id)) return nullptr;
  std::optional<std::vector<int>> ordinals = scan.ordinals;
  if (project != nullptr) ordinals = OrdinalsOf(*project, scan);
  if (!ordinals.has_value()) return nullptr;
  std::shared_ptr<QuickPoint> point(new QuickPoint(scan, *std::move(ordinals), plan));
  const std::vector<IndexColumn>& columns = scan.table->primary().columns;
  const KeyRange& range = scan.ranges[0];
  for (size_t i = 0; i < columns.size(); ++i) {
    if (range.equal_is_null[i]) return nullptr;
    std::optional<KeyPart> part = PartOf(*range.equal[i]);
    if (!part.has_value()) return nullptr;
    const auto ordinal = static_cast<size_t>(scan.table->OrdinalOf(columns[i].column_id));
    part->type = scan.table->columns[ordinal].type;
    part->descending = columns[i].descending;
    point->key_.push_back(*std::move(part));
  }
  return point;
}

QuickPoint::QuickPoint(const ScanNode& scan, std::vector<int> ordinals,
                       const PlannedStatement& plan)
    : table_(scan.table),
      reader_(table_.get(), &table_->primary(), std::move(ordinals)),
      prefix_(kv::keys::IndexPrefix(table_->key_id(), table_->primary().id)) {
  for (const Dependency& dependency : plan.dependencies) {
    if (dependency.version.empty()) continue;
    guards_.push_back({GuardedKey(dependency), dependency.version, /*for_statement=*/true});
  }
  for (const kv::Guard& name : plan.name_guards) {
    guards_.push_back({name.key, name.version, /*for_statement=*/true});
  }
  for (const OutputColumn& column : plan.columns) types_.push_back(column.type);
}

bool QuickPoint::KeyOf(std::span<const Datum> parameters, kv::Key* key) const {
  key->assign(prefix_);
  for (const KeyPart& part : key_) {
    const Datum& value =
        part.parameter < 0 ? part.constant : parameters[static_cast<size_t>(part.parameter)];
    if (value.is_null()) return false;
    EncodeKeyColumn({part.type, table_->text_rules}, value, part.descending, key);
  }
  return true;
}

}  // namespace steno::sql
