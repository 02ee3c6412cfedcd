#include "sql/session/utility/source_queries.h"

#include <algorithm>

#include "sql/binder/query/as_of.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/exec/computed_parts.h"
#include "sql/exec/row_writer.h"
#include "sql/session/state/statement_snapshot.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Full rows of the table for those of the query. REQUIRES: so many hidden keys are reserved.
std::vector<Row> RowsFor(const Batch& batch, const PlannedCopy& target, FunctionHost* session) {
  const TableDescriptor& table = *target.insert->table;
  std::vector<Row> rows;
  for (size_t i = 0; i < batch.rows(); ++i) {
    Row& row = rows.emplace_back(table.columns.size());
    Row given = batch.GetRow(i);
    for (size_t k = 0; k < given.size(); ++k) {
      row[static_cast<size_t>(target.ordinals[k])] = std::move(given[k]);
    }
    for (size_t k = 0; k < row.size(); ++k) {
      const ColumnDescriptor& column = table.columns[k];
      if (column.hidden && !column.computed) row[k] = Datum::Int(session->NextRowId());
    }
  }
  return rows;
}

// What is read once may use parameters and the variables of a function; a view may not.
bool TakesValues(const ast::Statement& statement) {
  return statement.kind == ast::StatementKind::kCreateTableAs &&
         !ast::As<ast::CreateTableAsStatement>(statement).materialized_view;
}

std::vector<TypeId> ParameterTypesOf(const PreparedStatement& statement) {
  if (statement.parameters.empty()) return statement.declared;
  std::vector<TypeId> types;
  types.reserve(statement.parameters.size());
  for (const Type& type : statement.parameters) types.push_back(type.id);
  return types;
}

// Whether the query may read rows that only the session's transaction can see.
bool ReadsOwnRows(const PlannedStatement& plan, const kv::Txn& txn) {
  return std::ranges::any_of(plan.dependencies, [&txn](const Dependency& used) {
    if (IsTemporary(used.id)) return true;
    return used.kind == Dependency::Kind::kTable &&
           (used.version.empty() || txn.HasBufferedWriteIn(kv::keys::TableSpan(used.key_id())));
  });
}

// At SERIALIZABLE, a slow query of a busy table would fail each commit. But a materialized view
// only promises the result of some earlier time, and so does a transaction that just copies a
// result. Their retry therefore reads a snapshot that the commit does not validate. Returns null if
// the session's transaction has to read.
Task<SqlResult<kv::Txn*>> SnapshotForRetry(const StatementCall* call, const PlannedStatement* plan,
                                           Transaction* txn) {
  const bool is_view = !TakesValues(*call->tree());
  const bool is_whole_transaction = call->may_commit && call->is_last_message();
  if (!txn->has_failed_since_commit() || txn->isolation() != kv::Isolation::kSerializable ||
      !(is_view || is_whole_transaction) || plan->has_side_effects ||
      ReadsOwnRows(*plan, *txn->BeginKvIfNeeded())) {
    co_return nullptr;
  }
  const kv::KvResult<kv::Timestamp> at = co_await txn->BeginKvIfNeeded()->FixReadTime();
  if (!at.has_value()) co_return FromKvError(at.error());
  co_return txn->KvAt(*at);
}

SqlError PreparedIsNoSelect() {
  return errors::Make(sqlstate::kWrongObjectType, "prepared statement is not a SELECT");
}

}  // namespace

Task<SqlResult<SourceQueries::Source>> SourceQueries::Plan(const StatementCall* call,
                                                           const ast::Statement* statement) {
  Source source;
  const FormatSettings settings = state_.format();
  PlanOptions options;
  options.settings = &settings;
  options.methods = state_.settings().planning().methods;
  const PreparedStatement& whole = *call->statement;
  PreparedPtr prepared;
  if (statement->kind == ast::StatementKind::kExecute) {
    const auto* execute = &ast::As<ast::ExecuteStatement>(*statement);
    CO_ASSIGN_OR_RETURN(prepared, statements_.Get(execute->name));
    statement = prepared->statement();
    if (statement == nullptr || !IsPlanned(*statement)) co_return PreparedIsNoSelect();
    CO_RETURN_IF_ERROR(co_await planner_.EnsureCurrentPlan(prepared.get()));
    source.plan = prepared->plan;
    CO_ASSIGN_OR_RETURN(source.parameters, co_await planner_.ArgumentsOf(execute, prepared));
  } else {
    const bool takes_values = TakesValues(*whole.statement());
    options.parameters_allowed = takes_values && whole.takes_parameters;
    if (takes_values) options.variables = whole.variables;
    // Without data, the query gives only its columns.
    options.checks_access = whole.statement()->kind != ast::StatementKind::kCreateTableAs ||
                            ast::As<ast::CreateTableAsStatement>(*whole.statement()).with_data;
  }
  // A prepared plan that reads the past, which is never cacheable, has not seen today's types.
  if (source.plan == nullptr || !source.plan->cacheable) {
    options.parameter_types = ParameterTypesOf(prepared != nullptr ? *prepared : whole);
    std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
      ASSIGN_OR_RETURN(source.plan, PlanStatement(*statement, options, view));
      for (const OutputColumn& column : source.plan->columns) {
        RETURN_IF_ERROR(LoadPresentType(column.type.id, view));
      }
      return {};
    };
    std::function<bool()> is_told = [] { return true; };
    CO_RETURN_IF_ERROR(co_await catalog_.Bind(std::move(bind), std::move(is_told)));
  }
  if (prepared == nullptr && TakesValues(*whole.statement())) {
    source.parameters = whole.ValuesOr(call->parameters);
  }
  if (source.plan->tag != StatementTag::kSelect) co_return PreparedIsNoSelect();
  co_return source;
}

Task<SqlResult<std::vector<ViewDescriptor::Column>>> SourceQueries::Describe(
    const StatementCall* call, const ast::Statement* statement) {
  CO_ASSIGN_OR_RETURN(const Source source, co_await Plan(call, statement));
  std::vector<ViewDescriptor::Column> columns;
  for (const OutputColumn& column : source.plan->columns) {
    const Type type = IsComposite(column.row_type) ? Type{column.row_type} : column.type;
    columns.push_back({.name = column.name,
                       .type = type,
                       .domain = column.domain,
                       .collation = column.collation});
  }
  co_return columns;
}

Task<SqlResult<int64_t>> SourceQueries::Insert(const StatementCall* call,
                                               const ast::Statement* statement,
                                               DescriptorId table) {
  CO_ASSIGN_OR_RETURN(Source source, co_await Plan(call, statement));
  PlannedCopy target;
  ast::QualifiedName name;
  name.schema = kByIdSchema;
  name.name = std::to_string(table);
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    ASSIGN_OR_RETURN(target, PlanCopyFrom(name, {}, /*by_user=*/false, view));
    return {};
  };
  SqlStatus bound = co_await catalog_.Bind(std::move(bind));
  CO_RETURN_IF_ERROR(bound);
  // The only checks are those of domains, which the NULLs of an outer join need not pass.
  target.insert->rules.checks.clear();
  CO_RETURN_IF_ERROR(co_await portals_.FinishBefore(source.plan.get(), call->portal));
  const StatementSnapshot snapshot(&state_.txn(), source.plan->needs_snapshot);
  CO_ASSIGN_OR_RETURN(kv::Txn* const reader,
                      co_await SnapshotForRetry(call, source.plan.get(), &state_.txn()));
  CO_ASSIGN_OR_RETURN(
      const std::unique_ptr<Execution> execution,
      co_await queries_.Open(source.plan, std::move(source.parameters), nullptr, reader));
  const FormatSettings settings = state_.format();
  EvalContext eval = state_.NewEval(&settings);
  ExecContext context;
  context.eval = &eval;
  state_.PrepareExec(&context);
  RowWriter writer(*target.insert, &context);
  for (;;) {
    Batch batch;
    SqlResult<bool> more = co_await execution->Next(0, &batch);
    CO_RETURN_IF_ERROR(more);
    if (!*more) break;
    SqlStatus reserved = co_await state_.row_ids().Reserve(static_cast<int64_t>(batch.rows()));
    CO_RETURN_IF_ERROR(reserved);
    for (ComputedParts parts(&writer, RowsFor(batch, target, state_.host())); !parts.done();) {
      CO_ASSIGN_OR_RETURN(std::vector<Row> rows, co_await parts.Next());
      CO_RETURN_IF_ERROR(co_await writer.Insert(std::move(rows)));
    }
  }
  SqlStatus flushed = co_await writer.Finish();
  CO_RETURN_IF_ERROR(flushed);
  co_return writer.inserted();
}

}  // namespace steno::sql
