#include "sql/exec/pushdown/update_program.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>
#include <vector>

#include "sql/catalog/table_codec.h"
#include "sql/exec/operators.h"
#include "sql/exec/pushdown/partition_update.h"
#include "sql/exec/pushdown/program_codec.h"
#include "sql/exec/pushdown/program_context.h"
#include "sql/plan/told_columns.h"

namespace steno::sql {
namespace {

constexpr uint8_t kUpdateProgramVersion = 1;
// A RowVersion follows this first byte. It needs cluster format 9.
constexpr uint8_t kUpdateProgramWithRowVersion = 2;
// Far below the limits of rows and keys, which only the gateway checks.
constexpr size_t kForwardedRowBytesMax = 64 << 10;

// Its expressions are over the table's full row.
struct UpdateProgram {
  TablePtr table;
  ExprList filters;  // of the old row; each must be true
  std::vector<Assignment> assignments;
  ExprList conditions;  // of the new row; each must be true
  RowVersion row_version = RowVersion::kNone;
};

// Whether an index or a key constraint depends on the column.
bool IsKeyedBy(const UpdateNode& update, int ordinal) {
  const TableDescriptor& table = *update.table;
  const uint32_t id = table.columns[static_cast<size_t>(ordinal)].id;
  const auto in_index = [id](const IndexDescriptor& index) {
    return std::ranges::count(index.columns, id, &IndexColumn::column_id) > 0 ||
           std::ranges::count(index.included, id) > 0 || index.predicate_column == id;
  };
  const auto in_key = [id](const ConstraintDescriptor& constraint) {
    return constraint.kind != ConstraintDescriptor::Kind::kCheck &&
           std::ranges::count(constraint.column_ids, id) > 0;
  };
  std::set<int> indexed;
  for (const Assignment& expression : update.rules.indexed) {
    CollectColumns(*expression.value, &indexed);
  }
  return indexed.contains(ordinal) || std::ranges::any_of(table.indexes, in_index) ||
         std::ranges::any_of(table.constraints, in_key);
}

bool OnlyReplacesValue(const UpdateNode& update) {
  const TableDescriptor& table = *update.table;
  const auto is_public = [](const ColumnDescriptor& column) {
    return column.state == ElementState::kPublic;
  };
  const auto is_keyed = [&update](const Assignment& a) { return IsKeyedBy(update, a.ordinal); };
  // The gateway evaluates these after the commit, so they must not be able to fail.
  const auto is_plain = [](const ExprPtr& e) {
    return e->kind == ExprKind::kColumn || IsConstant(*e);
  };
  const auto may_leave = [&update](const PartitionCheck& bound) {
    return UsesAssigned(bound.key, update);
  };
  // The commit of a change to one of the steno schema's tables writes more (coord/finish.h).
  return table.id >= kFirstUserId && !table.is_view && !table.streamed && table.triggers.empty() &&
         update.rules.computed.empty() && std::ranges::none_of(update.rules.bounds, may_leave) &&
         std::ranges::all_of(table.columns, is_public) && HasPortableKey(table, table.primary()) &&
         std::ranges::none_of(update.assignments, is_keyed) &&
         std::ranges::all_of(update.returning, is_plain);
}

std::vector<Type> ColumnTypesOf(const TableDescriptor& table) {
  std::vector<Type> types;
  types.reserve(table.columns.size());
  for (const ColumnDescriptor& column : table.columns) types.push_back(column.type);
  return types;
}

std::optional<UpdateProgram> DecodeUpdateProgram(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  uint32_t row_version = 0;
  const bool is_known =
      in.U8(&version) && (version == kUpdateProgramVersion ||
                          (version == kUpdateProgramWithRowVersion && in.U32(&row_version)));
  if (!is_known) return std::nullopt;
  const std::shared_ptr<TableDescriptor> table = DecodeLayout(&in);
  if (table == nullptr) return std::nullopt;
  for (ColumnDescriptor& column : table->columns) {
    if (!DecodeFlag(&in, &column.not_null) || !DecodeFlag(&in, &column.hidden)) return std::nullopt;
    column.computed = column.hidden;  // only_in_indexes()
  }
  const std::vector<Type> types = ColumnTypesOf(*table);
  const auto expr = [&](ExprPtr* e) { return (*e = DecodeExpr(&in, types)) != nullptr; };
  const auto assignment = [&](Assignment* a) {
    uint64_t ordinal = 0;
    if (!in.Varint(&ordinal) || ordinal >= types.size()) return false;
    a->ordinal = static_cast<int>(ordinal);
    return expr(&a->value);
  };
  UpdateProgram program{.table = table, .row_version = RowVersion{row_version}};
  const bool read = DecodeList(&in, &program.filters, expr) &&
                    DecodeList(&in, &program.assignments, assignment) &&
                    DecodeList(&in, &program.conditions, expr) && in.empty();
  return read ? std::optional(std::move(program)) : std::nullopt;
}

bool AreAllTrue(const ExprList& conditions, const Row& row, EvalContext& eval) {
  return std::ranges::all_of(conditions, [&](const ExprPtr& condition) {
    const SqlResult<Datum> holds = EvaluateOn(*condition, row, eval);
    return holds.has_value() && !holds->is_null() && holds->as_bool();
  });
}

std::optional<std::string> NewValueOf(const UpdateProgram& program, kv::KeyView key,
                                      std::string_view value) {
  const TableDescriptor& table = *program.table;
  std::vector<int> ordinals(table.columns.size());
  std::iota(ordinals.begin(), ordinals.end(), 0);
  EvalContext eval;
  Row old_row;
  if (!RowReader(&table, &table.primary(), std::move(ordinals)).Decode(key, value, &old_row) ||
      !AreAllTrue(program.filters, old_row, eval)) {
    return std::nullopt;
  }
  Row row = old_row;
  for (const Assignment& assignment : program.assignments) {
    SqlResult<Datum> assigned = EvaluateOn(*assignment.value, old_row, eval);
    if (!assigned.has_value()) return std::nullopt;
    row[static_cast<size_t>(assignment.ordinal)] = *std::move(assigned);
  }
  for (size_t i = 0; i < row.size(); ++i) {
    if (table.columns[i].not_null && row[i].is_null()) return std::nullopt;
  }
  if (!AreAllTrue(program.conditions, row, eval)) return std::nullopt;
  std::string changed = PrimaryValueOf(table, row, program.row_version);
  return changed.size() <= kForwardedRowBytesMax ? std::optional(std::move(changed)) : std::nullopt;
}

}  // namespace

bool WaitsForOneRow(const ScanNode& scan) {
  return scan.points && scan.ranges.size() == 1 && scan.array_column < 0 &&
         scan.index_id == scan.table->primary().id && scan.lock.wait == kv::WaitPolicy::kBlock;
}

const ScanNode* PointScanOf(const UpdateNode& update) {
  if (!update.rows_locked || update.inputs[0]->kind != PhysicalKind::kScan) return nullptr;
  const auto& scan = As<ScanNode>(*update.inputs[0]);
  const bool is_point = update.table->tree == nullptr && WaitsForOneRow(scan) &&
                        scan.ordinals.size() == update.table->columns.size();
  return is_point && std::ranges::is_sorted(scan.ordinals) ? &scan : nullptr;
}

std::optional<std::string> EncodeUpdateProgram(const UpdateNode& update, const ScanNode& scan,
                                               EvalContext* eval) {
  if (!OnlyReplacesValue(update)) return std::nullopt;
  if (const PartitionTree* const tree = update.table->tree.get()) {
    const auto of_leaf = UpdateOfPartition(update, *tree->FindLeaf(scan.table->id));
    return of_leaf == nullptr ? std::nullopt : EncodeUpdateProgram(*of_leaf, scan, eval);
  }
  const TableDescriptor& table = *update.table;
  ExprList filters;
  if (scan.filter != nullptr) {
    filters.push_back(RemapColumns(
        scan.filter, [&scan](int slot) { return scan.ordinals[static_cast<size_t>(slot)]; }));
  }
  ExprList conditions;
  for (const CheckConstraint& check : update.rules.checks) {
    const bool applies = check.policy == 0 || check.policy == 'w';
    if (applies && IsCondition(check)) conditions.push_back(check.predicate);
  }
  ByteWriter out;
  bool is_portable = true;
  const auto expr = [&](const ExprPtr& e) {
    const ExprPtr portable = is_portable ? MakePortable(e, eval) : nullptr;
    is_portable = portable != nullptr;
    if (is_portable) EncodeExpr(*portable, &out);
  };
  const RowVersion row_version = RowVersionFor(table, eval->session);
  out.U8(row_version == RowVersion::kNone ? kUpdateProgramVersion : kUpdateProgramWithRowVersion);
  if (row_version != RowVersion::kNone) out.U32(static_cast<uint32_t>(row_version));
  EncodeLayout(table, table.primary(), &out);
  for (const ColumnDescriptor& column : table.columns) {
    out.U8(column.not_null ? 1 : 0);
    out.U8(column.only_in_indexes() ? 1 : 0);
  }
  EncodeList(filters, &out, expr);
  EncodeList(update.assignments, &out, [&](const Assignment& assignment) {
    out.Varint(static_cast<uint64_t>(assignment.ordinal));
    expr(assignment.value);
  });
  EncodeList(conditions, &out, expr);
  if (!is_portable || out.size() > kForwardedRowBytesMax) return std::nullopt;
  return out.Take();
}

std::optional<std::string> RunUpdateProgram(std::string_view program, kv::KeyView key,
                                            std::string_view value, MemoryPool* memory,
                                            std::function<bool()> is_late) {
  if (value.size() > kForwardedRowBytesMax) return std::nullopt;
  TextRules rules;
  const ProgramContext context(memory, &rules, std::move(is_late));
  std::optional<std::string> changed;
  const SqlStatus ran = Contain([&]() -> SqlStatus {
    const std::optional<UpdateProgram> decoded = DecodeUpdateProgram(program);
    if (!decoded.has_value()) return {};
    rules = decoded->table->text_rules;
    changed = NewValueOf(*decoded, key, value);
    return {};
  });
  return ran.has_value() ? std::move(changed) : std::nullopt;
}

}  // namespace steno::sql
