#include "sql/schema/alter/table_work.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "kv/api/keys.h"
#include "sql/binder/change/partitions.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/computed.h"
#include "sql/catalog/rows/missing_value.h"
#include "sql/catalog/rows/vector_index.h"
#include "sql/exec/write/partition_writer.h"
#include "sql/expr/function.h"
#include "sql/expr/function_host.h"
#include "sql/expr/routine_calls.h"
#include "sql/schema/alter/check_proofs.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/scoped_view.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// VolatilityOf takes every user-defined function for volatile.
bool MayDifferByRow(const Expr& value) {
  return AnyNode(value, [](const Expr& node) {
    if (IsRoutineCall(node)) return IsVolatileRoutineCall(node);
    return node.function != nullptr && node.function->volatility == Volatility::kVolatile;
  });
}

bool NeedsGenerating(const TableWork& work, const ColumnDescriptor& column) {
  return column.computed && !column.hidden && !work.values.contains(column.id) &&
         (work.IsAdded(column) || work.changed_columns.contains(column.id));
}

bool NeedsRewrite(const TableWork& work, const TableDescriptor& table) {
  const auto is_generated = [&](const ColumnDescriptor& c) { return NeedsGenerating(work, c); };
  return work.rewrites || work.changes_whole_rows ||
         table.primary().id != work.stored.primary().id ||
         (table.tablespace != work.stored.tablespace && !table.is_partitioned()) ||
         std::ranges::any_of(table.columns, is_generated);
}

Task<SqlResult<bool>> HasAnyRow(const TableDescriptor* table, SchemaContext* context) {
  kv::ScanOptions options;
  options.max_rows = 1;
  for (kv::Span span = kv::keys::IndexSpan(table->key_id(), table->primary().id);;) {
    CO_RETURN_IF_ERROR(context->host->CheckCancel());
    const auto page = co_await context->txn->Scan(span, options);
    if (!page.has_value()) co_return FromKvError(page.error());
    if (!page->rows.rows.empty()) co_return true;
    if (!page->resume.has_value()) co_return false;
    span.start = *page->resume;
  }
}

Task<SqlResult<Datum>> EvaluateOneValue(ExprPtr value, Row row, SchemaContext* context) {
  Datum result;
  std::function<SqlStatus()> compute = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(result, EvaluateOn(*value, row, *context->eval));
    return {};
  };
  Task<SqlStatus> computing = EvaluateWithHostCalls(context->sequences, context->eval, nullptr,
                                                    std::move(compute), context->routines);
  CO_RETURN_IF_ERROR(co_await WithLookups(ExprList(1, value), std::move(computing), context));
  co_return result;
}

// The predicate fails by itself if the value violates the check.
Task<SqlStatus> TestDomainCheck(ExprPtr predicate, Row row, SchemaContext* context) {
  CO_RETURN_IF_ERROR(co_await EvaluateOneValue(std::move(predicate), std::move(row), context));
  co_return SqlStatus();
}

// Returns the value that all rows have in an added column. It is tested once, and as in PostgreSQL
// only if there is a row.
Task<SqlResult<Datum>> ValueOfAllRows(const TableWork* work, const TableDescriptor* table,
                                      size_t ordinal, SchemaContext* context) {
  const ColumnDescriptor& column = table->columns[ordinal];
  const ColumnFilter is_it = [&](const ColumnDescriptor& other) { return other.id == column.id; };
  std::vector<CheckConstraint> checks;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(checks, DomainChecksOf(*table, is_it, context->view));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
  if (!checks.empty()) {
    CO_ASSIGN_OR_RETURN(const bool has_rows, co_await HasAnyRow(&work->stored, context));
    if (!has_rows) co_return Datum();
  }
  Row row(table->columns.size());
  if (const auto value = work->values.find(column.id); value != work->values.end()) {
    CO_ASSIGN_OR_RETURN(row[ordinal], co_await EvaluateOneValue(value->second, Row(), context));
  }
  for (const CheckConstraint& check : checks) {
    std::function<Task<SqlStatus>()> test =
        std::bind_front(TestDomainCheck, check.predicate, row, context);
    CO_RETURN_IF_ERROR(co_await RunAsValidator(table, std::move(test), context));
  }
  if (column.not_null && row[ordinal].is_null()) {
    CO_ASSIGN_OR_RETURN(const bool has_rows, co_await HasAnyRow(&work->stored, context));
    if (has_rows) co_return ContainsNulls(*table, column);
  }
  co_return row[ordinal];
}

// One pass over a table's rows.
class RowPass {
 public:
  RowPass(const TableWork* work, TableDescriptor* table, SchemaContext* context)
      : work_(*work), table_(*table), context_(*context), rewrites_(NeedsRewrite(*work, *table)) {}

  // Whether it evaluates conditions that the table's owner may have written.
  bool Validates() const {
    const auto is_check = [this](const ConstraintDescriptor& c) { return TestsCheck(c); };
    const auto has_domain = [this](const ColumnDescriptor& column) {
      return TestsDomain(column) && (column.domain != 0 || IsOwnType(column.type.id));
    };
    return std::ranges::any_of(table_.constraints, is_check) ||
           std::ranges::any_of(table_.columns, has_domain);
  }

  Task<SqlStatus> Run() {
    std::function<SqlStatus()> bind = [this] { return Bind(); };
    CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), &context_));
    if (work_.bounds.has_value() && !table_.is_partitioned()) {
      // The statement's own view keeps the parent as it was without the new partition.
      const ScopedView view(&context_);
      std::function<SqlStatus()> bind_bounds = [this]() -> SqlStatus {
        ASSIGN_OR_RETURN(bounds_, PartitionChecksOf(table_, context_.view));
        return {};
      };
      CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind_bounds), &context_));
    }
    if (!rewrites_ && (!not_null_.empty() || !bounds_.empty())) {
      std::function<SqlStatus()> prove = [this] { return DropProvenTests(); };
      CO_RETURN_IF_ERROR(co_await BindNames(std::move(prove), &context_));
    }
    ExprList exprs;
    for (const Source& source : sources_) {
      if (source.value != nullptr) exprs.push_back(source.value);
    }
    for (const Assignment& generated : generated_) exprs.push_back(generated.value);
    for (const CheckConstraint& check : checks_) exprs.push_back(check.predicate);
    // USING is bound for the old fields, and a function would read old rows by the new ones.
    if (!work_.field_drops.empty() && (!work_.changed_columns.empty() || CallsRoutines(exprs))) {
      co_return Unsupported(
          "converting a column or calling a function while a cascade drops a stored field");
    }
    Task<SqlStatus> reading = rewrites_ ? RewriteRows(CallsRoutines(exprs)) : ScanRows(exprs);
    co_return co_await WithLookups(std::move(exprs), std::move(reading), &context_);
  }

 private:
  // Where a rewrite gets a column from. With neither, it is NULL at first.
  struct Source {
    int ordinal = -1;  // in the stored row
    ExprPtr value;     // over the stored row; takes precedence
  };

  bool TestsCheck(const ConstraintDescriptor& constraint) const {
    return constraint.kind == ConstraintDescriptor::Kind::kCheck && work_.IsUnproven(constraint);
  }
  // Without a rewrite, SetMissingValues has tested the added columns.
  bool TestsDomain(const ColumnDescriptor& column) const {
    return work_.IsAdded(column) ? rewrites_ : work_.changed_columns.contains(column.id);
  }
  bool TestsNotNull(const ColumnDescriptor& column) const {
    if (!column.not_null) return false;
    if (work_.IsAdded(column)) return rewrites_;
    return !WasNotNull(column) || (rewrites_ && work_.changed_columns.contains(column.id));
  }
  bool WasNotNull(const ColumnDescriptor& column) const {
    const int ordinal = work_.stored.OrdinalOf(column.id);
    return ordinal >= 0 && work_.stored.columns[static_cast<size_t>(ordinal)].not_null;
  }
  ExprPtr ColumnAt(size_t ordinal) const {
    return MakeColumn(static_cast<int>(ordinal), table_.columns[ordinal].type);
  }

  SqlStatus Bind() {
    sources_.clear();
    generated_.clear();
    not_null_.clear();
    for (size_t i = 0; i < table_.columns.size(); ++i) {
      const ColumnDescriptor& column = table_.columns[i];
      if (TestsNotNull(column)) not_null_.push_back(i);
      if (rewrites_) RETURN_IF_ERROR(BindSource(i));
    }
    const ColumnFilter is_tested = [this](const ColumnDescriptor& c) { return TestsDomain(c); };
    ASSIGN_OR_RETURN(checks_, DomainChecksOf(table_, is_tested, context_.view));
    for (const ConstraintDescriptor& constraint : table_.constraints) {
      if (!TestsCheck(constraint)) continue;
      ASSIGN_OR_RETURN(ExprPtr predicate, CheckOf(constraint, table_, context_.view));
      checks_.push_back({constraint.name, std::move(predicate)});
    }
    return {};
  }

  SqlStatus BindSource(size_t ordinal) {
    const ColumnDescriptor& column = table_.columns[ordinal];
    Source& source = sources_.emplace_back();
    source.ordinal = work_.stored.OrdinalOf(column.id);
    if (const auto value = work_.values.find(column.id); value != work_.values.end()) {
      source.value = value->second;
    } else if (NeedsGenerating(work_, column)) {
      ASSIGN_OR_RETURN(ExprPtr computed, ComputationOf(column, table_, context_.view));
      generated_.push_back({static_cast<int>(ordinal), std::move(computed)});
    } else if (column.hidden && !column.computed && work_.IsAdded(column)) {
      ASSIGN_OR_RETURN(source.value, DefaultOf(column, context_.view));  // the new hidden key
    }
    return {};
  }

  // The conditions that the stored rows are known to satisfy.
  SqlResult<ExprList> BindFacts() const {
    const CatalogView::ActingAs unchecked(context_.view, kRootRoleId);
    ExprList facts;
    for (size_t i = 0; i < table_.columns.size(); ++i) {
      if (WasNotNull(table_.columns[i])) facts.push_back(MakeIsNull(ColumnAt(i), true));
    }
    for (const ConstraintDescriptor& check : table_.constraints) {
      if (check.kind != ConstraintDescriptor::Kind::kCheck) continue;
      if (!check.validated || work_.IsUnproven(check)) continue;
      // A function may have been replaced since the rows were checked, so none is inlined.
      ASSIGN_OR_RETURN(facts.emplace_back(), CheckWithCallsOf(check, table_, context_.view));
    }
    return facts;
  }

  SqlStatus DropProvenTests() {
    ASSIGN_OR_RETURN(const ExprList facts, BindFacts());
    std::erase_if(not_null_, [&](size_t i) { return ProvesNotNull(facts, *ColumnAt(i)); });
    if (bounds_.empty()) return {};
    // The bounds lead upwards. Those below the changed parent have held all along.
    const auto changed = std::ranges::find_if(
        bounds_, [this](const PartitionCheck& b) { return b.parent->id == work_.bounds->parent; });
    if (changed == bounds_.end()) return {};
    const auto holds = [&](const PartitionCheck& bound) { return ProvesInBound(facts, bound); };
    const DescriptorId sibling = work_.bounds->sibling;
    if (sibling != 0 ? ProvesNotInSibling(facts, *changed, sibling)
                     : std::all_of(changed, bounds_.end(), holds)) {
      bounds_.clear();
    }
    return {};
  }

  SqlStatus Convert(Row* row) const {
    for (const auto& drop_field : work_.field_drops) drop_field(row);
    Row converted(sources_.size());
    for (size_t i = 0; i < sources_.size(); ++i) {
      if (sources_[i].value == nullptr) continue;
      ASSIGN_OR_RETURN(converted[i], EvaluateOn(*sources_[i].value, *row, *context_.eval));
    }
    for (size_t i = 0; i < sources_.size(); ++i) {
      if (sources_[i].value != nullptr || sources_[i].ordinal < 0) continue;
      converted[i] = std::move((*row)[static_cast<size_t>(sources_[i].ordinal)]);
    }
    for (const Assignment& generated : generated_) {
      ASSIGN_OR_RETURN(converted[static_cast<size_t>(generated.ordinal)],
                       EvaluateOn(*generated.value, converted, *context_.eval));
    }
    *row = std::move(converted);
    return Test(*row);
  }

  SqlStatus Test(const Row& row) const {
    for (const size_t ordinal : not_null_) {
      if (row[ordinal].is_null()) return ContainsNulls(table_, table_.columns[ordinal]);
    }
    for (const CheckConstraint& check : checks_) {
      ASSIGN_OR_RETURN(const Datum holds, EvaluateOn(*check.predicate, row, *context_.eval));
      if (!holds.is_null() && !holds.as_bool()) return ViolatedBySomeRow(check.name, table_);
    }
    if (bounds_.empty()) return {};
    ASSIGN_OR_RETURN(const bool inside, IsInBounds(bounds_, row, *context_.eval));
    if (inside) return {};
    return errors::Make(
        sqlstate::kCheckViolation,
        work_.bounds->sibling != 0
            ? "updated partition constraint for default partition \"" + table_.name +
                  "\" would be violated by some row"
            : "partition constraint of relation \"" + table_.name + "\" is violated by some row");
  }

  Task<SqlStatus> RewriteRows(bool calls) {
    std::function<SqlStatus(Row*)> convert = [this](Row* row) { return Convert(row); };
    co_return co_await RewriteTable(&work_.stored, &table_, std::move(convert), &context_, calls);
  }

  // Without a rewrite, the changed descriptor reads the stored rows.
  Task<SqlStatus> ScanRows(ExprList exprs) {
    std::vector<uint32_t> plain;
    std::vector<uint32_t> of_vectors;
    for (const IndexDescriptor& index : table_.indexes) {
      if (work_.stored.FindIndex(index.id) != nullptr) continue;
      (VectorIndex::Of(table_, index).has_value() ? of_vectors : plain).push_back(index.id);
    }
    const std::function<SqlStatus(Row*)> test = [this](Row* row) { return Test(*row); };
    if (!plain.empty()) {
      CO_RETURN_IF_ERROR(
          co_await FillIndexes(&table_, &table_, plain, test, &context_, CallsRoutines(exprs)));
    } else if (!not_null_.empty() || !checks_.empty() || !bounds_.empty()) {
      CO_RETURN_IF_ERROR(co_await TestEachRow(&table_, std::move(exprs), test, &context_));
    }
    const std::function<SqlStatus(Row*)> same = [](Row*) { return SqlStatus(); };
    for (const uint32_t id : of_vectors) {
      std::vector<uint32_t> alone(1, id);
      CO_RETURN_IF_ERROR(co_await FillIndexes(&table_, &table_, std::move(alone), same, &context_));
    }
    co_return SqlStatus();
  }

  const TableWork& work_;
  TableDescriptor& table_;
  SchemaContext& context_;
  const bool rewrites_;
  std::vector<Source> sources_;  // for each column; empty without a rewrite
  // The others are over rows of the changed table.
  std::vector<Assignment> generated_;
  std::vector<size_t> not_null_;
  std::vector<CheckConstraint> checks_;
  std::vector<PartitionCheck> bounds_;
};

}  // namespace

bool TableWork::IsUnproven(const ConstraintDescriptor& constraint) const {
  if (!constraint.validated) return false;
  const auto old =
      std::ranges::find(stored.constraints, constraint.oid, &ConstraintDescriptor::oid);
  return old == stored.constraints.end() || !old->validated ||
         changed_checks.contains(constraint.oid);
}

bool TableWork::ChangesStorage(const TableDescriptor& table) const {
  const auto is_new = [this](const IndexDescriptor& i) {
    return stored.FindIndex(i.id) == nullptr;
  };
  return !values.empty() || NeedsRewrite(*this, table) ||
         std::ranges::any_of(table.indexes, is_new);
}

Task<SqlStatus> SetMissingValues(TableWork* work, TableDescriptor* table, SchemaContext* context) {
  if (table->is_partitioned() || NeedsRewrite(*work, *table)) co_return SqlStatus();
  std::vector<size_t> added;
  for (size_t i = 0; i < table->columns.size(); ++i) {
    const ColumnDescriptor& column = table->columns[i];
    if (column.hidden || !work->IsAdded(column)) continue;
    added.push_back(i);
    const auto value = work->values.find(column.id);
    if (value == work->values.end()) continue;
    work->rewrites |= context->format < ClusterFormat::kNinth || MayDifferByRow(*value->second);
  }
  for (const size_t ordinal : added) {
    if (work->rewrites) break;
    CO_ASSIGN_OR_RETURN(const Datum value, co_await ValueOfAllRows(work, table, ordinal, context));
    std::string encoded = EncodeMissingValue(value);
    work->rewrites = encoded.size() > kMissingValueBytesMax;
    if (!work->rewrites) table->columns[ordinal].missing_value = std::move(encoded);
  }
  co_return SqlStatus();
}

Task<SqlStatus> UpdateRows(const TableWork* work, TableDescriptor* table, SchemaContext* context) {
  RowPass pass(work, table, context);
  if (!pass.Validates()) co_return co_await pass.Run();
  std::function<Task<SqlStatus>()> run = [&pass] { return pass.Run(); };
  co_return co_await RunAsValidator(table, std::move(run), context);
}

}  // namespace steno::sql
