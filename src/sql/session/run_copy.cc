// COPY: table or query to the client, and from the client into a table, in text, CSV and binary.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "sql/binder/standalone.h"
#include "sql/copy/copy_rows.h"
#include "sql/exec/row_triggers.h"
#include "sql/exec/row_writer.h"
#include "sql/optimizer/side_effects.h"
#include "sql/session/session_impl.h"
#include "sql/session/session_tables.h"
#include "sql/session/statement_snapshot.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr int64_t kCopyBatchRows = 1000;
constexpr size_t kCopyOutBytes = 32 << 10;

// Everything goes through the client's connection, whatever its file is.
std::shared_ptr<Progress> BeginProgress(DescriptorId relation, bool from) {
  constexpr int64_t kPipe = 3;
  auto progress = std::make_shared<Progress>(ProgressInfo::Command::kCopy, relation);
  progress->Set(ProgressInfo::kCopyCommand, from ? 1 : 2);
  progress->Set(ProgressInfo::kCopyType, kPipe);
  return progress;
}

// The condition of COPY FROM, over rows of the table.
SqlResult<ExprPtr> BindCopyCondition(const ast::Expr& condition, const TableDescriptor& table,
                                     const FormatSettings& settings, CatalogView* view) {
  std::string text;
  std::vector<uint32_t> columns;
  SqlResult<ExprPtr> bound = BindCheck(condition, table, settings, &text, &columns, view);
  if (bound.has_value()) return bound;
  SqlError error = std::move(bound).error();
  constexpr std::string_view kCheck = "check constraint";
  const size_t at = error.message.find(kCheck);
  if (at != std::string::npos) {
    error.message.replace(at, kCheck.size(), "COPY FROM WHERE condition");
  }
  return error;
}

// COPY table TO: a scan of the columns that are named, or of all.
SqlResult<PlanPtr> PlanCopyOfTable(const ast::CopyStatement& copy, const PlanOptions& options,
                                   CatalogView* view, DescriptorId* relation) {
  ASSIGN_OR_RETURN(const TablePtr table,
                   view->FindTable(copy.table->catalog, copy.table->schema, copy.table->name));
  *relation = table->id;
  if (table->is_partitioned()) {
    return errors::Make(sqlstate::kWrongObjectType,
                        fmt::format("cannot copy from partitioned table \"{}\"", table->name))
        .WithHint("Try the COPY (SELECT ...) TO variant.");
  }
  ASSIGN_OR_RETURN(std::vector<int> ordinals, ColumnsOfCopy(*table, copy.columns));
  if (view->scope().user == kRootRoleId) return PlanTableScan(table, std::move(ordinals));
  // A query minds privileges and policies.
  std::string text;
  for (const int ordinal : ordinals) {
    text += (text.empty() ? "SELECT " : ", ") +
            QuoteIdentifier(table->columns[static_cast<size_t>(ordinal)].name);
  }
  if (text.empty()) text = "SELECT";
  text += " FROM ";
  if (!copy.table->schema.empty()) text += QuoteIdentifier(copy.table->schema) + ".";
  text += QuoteIdentifier(copy.table->name);
  ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed, Parse(text));
  return PlanStatement(*parsed[0].statement, options, view);
}

void NoteCopied(const TablePtr& table, int64_t rows, Statistics* statistics) {
  if (IsTemporary(table->id)) return;
  statistics->NoteChanges(table, Statistics::Change::kInsert, rows);
}

// Completes the rows, fires their triggers and inserts them.
Task<SqlStatus> InsertCopied(std::vector<Row> rows, CopyRowReader* reader, RowWriter* writer,
                             RowTriggers* triggers, ExecContext* context) {
  std::vector<Row> accepted;
  const OpenWriters::Step write = [&] { return writer->Insert(std::exchange(accepted, {})); };
  const OpenWriters::Buffer buffer(context->writers, write);
  const bool one_by_one = reader->awaited().routines || triggers->fires_before();
  const size_t step = one_by_one ? 1 : rows.size();
  for (size_t first = 0; first < rows.size(); first += step) {
    const auto begin = std::make_move_iterator(rows.begin() + static_cast<ptrdiff_t>(first));
    std::vector<Row> some(begin, begin + static_cast<ptrdiff_t>(step));
    std::function<SqlStatus()> compute = [&] { return reader->SetDefaults(some); };
    SqlStatus status =
        co_await ComputeAwaited(context, reader->awaited(), step, std::move(compute));
    CO_RETURN_IF_ERROR(status);
    CO_RETURN_IF_ERROR(reader->Filter(&some));
    if (one_by_one && !some.empty()) {
      CO_ASSIGN_OR_RETURN(const bool wanted, co_await triggers->Before(nullptr, some.data()));
      if (!wanted) continue;
    }
    status = co_await writer->ComputeWithCalls(&some);
    CO_RETURN_IF_ERROR(status);
    CO_RETURN_IF_ERROR(triggers->NoteInserted(some));
    std::ranges::move(some, std::back_inserter(accepted));
  }
  co_return co_await write();
}

bool NeedsSnapshot(const PlannedCopy& plan) {
  ExprList defaults;
  for (const Assignment& one : plan.defaults) defaults.push_back(one.value);
  return SideEffectsOf(*plan.insert, defaults).needs_snapshot;
}

}  // namespace

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunCopy(const StatementCall* run) {
  const auto* copy = &ast::As<ast::CopyStatement>(*run->statement->statement());
  if (copy->endpoint != ast::CopyStatement::Endpoint::kStdio) {
    co_return errors::FeatureNotSupported("COPY to or from a file of the server is not supported")
        .WithHint("Use \\copy of the client.");
  }
  SqlResult<int64_t> rows = 0;
  if (copy->from) {
    if (txn_.read_only()) co_return errors::ReadOnlyTransaction("COPY FROM");
    rows = co_await CopyFrom(run, copy);
  } else {
    rows = co_await CopyTo(run, copy);
  }
  CO_RETURN_IF_ERROR(rows);
  run->out->OnComplete(fmt::format("COPY {}", *rows));
  co_return ExecuteOutcome::kComplete;
}

Task<SqlResult<PlanPtr>> SessionImpl::PlanCopyTo(const ast::CopyStatement* copy,
                                                 DescriptorId* relation) {
  PlanPtr plan;
  std::vector<Dependency> dependencies;
  const FormatSettings settings = format_;
  PlanOptions options;
  options.settings = &settings;
  options.parameters_allowed = false;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    if (!copy->table.has_value()) {
      ASSIGN_OR_RETURN(plan, PlanStatement(*copy->query, options, view));
      return {};
    }
    ASSIGN_OR_RETURN(plan, PlanCopyOfTable(*copy, options, view, relation));
    dependencies = view->dependencies();
    return {};
  };
  std::function<bool()> is_told = [] { return true; };
  SqlStatus bound = co_await BindLoop(std::move(bind), std::move(is_told));
  CO_RETURN_IF_ERROR(bound);
  AddGuards(dependencies);
  if (!plan->returns_rows) {
    co_return errors::FeatureNotSupported("COPY query must have a RETURNING clause");
  }
  co_return plan;
}

Task<SqlResult<int64_t>> SessionImpl::CopyTo(const StatementCall* run,
                                             const ast::CopyStatement* copy) {
  CO_ASSIGN_OR_RETURN(CopyFormat format, CopyFormatOf(*copy));
  DescriptorId relation = 0;
  SqlResult<PlanPtr> plan = co_await PlanCopyTo(copy, &relation);
  CO_RETURN_IF_ERROR(plan);
  std::vector<std::string> names;
  for (const OutputColumn& column : (*plan)->columns) names.push_back(column.name);
  CO_RETURN_IF_ERROR(PlaceForced(*copy, names, &format));
  if ((*plan)->tag != StatementTag::kSelect) {
    SqlStatus finished = co_await FinishOpenPortals(run->portal);
    CO_RETURN_IF_ERROR(finished);
  }
  auto execution = co_await Begin(*plan, {});
  CO_RETURN_IF_ERROR(execution);
  co_await run->out->PassThrough();
  CopyDescription description;
  description.columns = static_cast<int>(names.size());
  if (format.binary) description.format = WireFormat::kBinary;
  run->out->OnCopyOut(description);
  const ProgressScope progress(activity_.get(), BeginProgress(relation, /*from=*/false));
  CopyRows out;
  CopyRowWriter writer(&format);
  writer.AppendHeader(names, &out);
  int64_t rows = 0;
  for (;;) {
    Batch batch;
    SqlResult<bool> more = co_await (*execution)->Next(0, &batch);
    CO_RETURN_IF_ERROR(more);
    if (!*more) break;
    for (size_t row = 0; row < batch.rows(); ++row) {
      CO_RETURN_IF_ERROR(writer.Append(batch, row, format_, &out));
      if (out.text.size() < kCopyOutBytes) continue;
      progress->Add(ProgressInfo::kBytesProcessed, static_cast<int64_t>(out.text.size()));
      if (!co_await run->out->OnCopyRows(std::exchange(out, {}))) co_return ClientGone();
    }
    rows += static_cast<int64_t>(batch.rows());
    progress->Set(ProgressInfo::kTuplesProcessed, rows);
  }
  writer.AppendTrailer(&out);
  if (!out.ends.empty() && !co_await run->out->OnCopyRows(std::move(out))) co_return ClientGone();
  run->out->OnCopyOutDone();
  co_return rows;
}

Task<SqlResult<int64_t>> SessionImpl::CopyFrom(const StatementCall* run,
                                               const ast::CopyStatement* copy) {
  CO_ASSIGN_OR_RETURN(CopyFormat format, CopyFormatOf(*copy));
  PlannedCopy plan;
  ExprPtr condition;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    ASSIGN_OR_RETURN(plan, PlanCopyFrom(*copy->table, copy->columns, /*by_user=*/true, view));
    if (copy->where == nullptr) return {};
    ASSIGN_OR_RETURN(condition,
                     BindCopyCondition(*copy->where, *plan.insert->table, format_, view));
    return {};
  };
  std::function<bool()> is_told = [] { return true; };
  CO_RETURN_IF_ERROR(co_await BindLoop(bind, is_told));
  CO_ASSIGN_OR_RETURN(const bool waited,
                      co_await tables_->UseForCopy(plan.insert->table, plan.dependencies));
  // It may have waited for a schema change.
  if (waited) CO_RETURN_IF_ERROR(co_await BindLoop(bind, is_told));
  AddGuards(plan.dependencies);
  std::vector<std::string> names;
  std::vector<Type> types;
  for (const int ordinal : plan.ordinals) {
    const ColumnDescriptor& column = plan.insert->table->columns[static_cast<size_t>(ordinal)];
    names.push_back(column.name);
    types.push_back(column.type);
  }
  CO_RETURN_IF_ERROR(PlaceForced(*copy, names, &format));
  CO_RETURN_IF_ERROR(co_await FinishOpenPortals(run->portal));
  SqlStatus named = co_await LoadNamesFor(std::move(types));
  CO_RETURN_IF_ERROR(named);
  const std::shared_ptr<const LoadedCatalog> catalog = catalog_;  // triggers may load another
  if (catalog != nullptr) format_.reg_names = catalog->functions.get();
  EvalContext eval;
  const FormatSettings settings = format_;
  eval.settings = &settings;
  eval.session = this;
  ExecContext context;
  context.eval = &eval;
  PrepareWriting(&context);
  const StatementSnapshot snapshot(&txn_, NeedsSnapshot(plan));
  RowWriter writer(*plan.insert, &context);
  RowTriggers triggers(plan.insert->table, 'i', {}, &context);
  SqlStatus fired = co_await triggers.Begin();
  CO_RETURN_IF_ERROR(fired);
  co_await run->out->PassThrough();
  CopyDescription description;
  description.columns = static_cast<int>(plan.ordinals.size());
  if (format.binary) description.format = WireFormat::kBinary;
  run->out->OnCopyIn(description);
  const ProgressScope progress(activity_.get(),
                               BeginProgress(plan.insert->table->id, /*from=*/true));
  CopyRowReader reader(&plan, format, &eval);
  reader.set_condition(std::move(condition));
  for (bool done = false; !done;) {
    SqlResult<bool> ended = co_await ReadCopyData(run->out, &reader);
    CO_RETURN_IF_ERROR(ended);
    done = *ended;
    progress->Set(ProgressInfo::kBytesProcessed, reader.bytes());
    SqlStatus written = co_await WriteCopyRows(&reader, &writer, &triggers, &context);
    CO_RETURN_IF_ERROR(written);
    progress->Set(ProgressInfo::kTuplesProcessed, writer.inserted());
    progress->Set(ProgressInfo::kTuplesExcluded, reader.excluded());
  }
  SqlStatus flushed = co_await writer.Finish();
  CO_RETURN_IF_ERROR(flushed);
  fired = co_await triggers.Finish();
  CO_RETURN_IF_ERROR(fired);
  NoteCopied(plan.insert->table, writer.inserted(), services_->statistics);
  co_return writer.inserted();
}

// Takes the client's next message. True: it was the last.
Task<SqlResult<bool>> SessionImpl::ReadCopyData(ResultBuffer* out, CopyRowReader* reader) {
  CopyInput input = co_await out->ReadCopyInput();
  CO_RETURN_IF_ERROR(interrupt_->Check());
  switch (input.kind) {
    case CopyInput::Kind::kData:
      reader->Feed(input.data);
      co_return false;
    case CopyInput::Kind::kDone:
      reader->Finish();
      co_return true;
    case CopyInput::Kind::kFail:
      co_return errors::Make(sqlstate::kQueryCanceled, "COPY from stdin failed: " + input.data);
    case CopyInput::Kind::kDisconnected:
      break;
  }
  co_return ClientGone();
}

// Inserts the rows that are complete.
Task<SqlStatus> SessionImpl::WriteCopyRows(CopyRowReader* reader, RowWriter* writer,
                                           RowTriggers* triggers, ExecContext* context) {
  std::vector<Row> rows;
  for (bool more = true; more;) {
    CO_ASSIGN_OR_RETURN(more, reader->Next(&rows));
    const bool full = rows.size() >= static_cast<size_t>(kCopyBatchRows);
    if (!full && (more || rows.empty())) continue;
    SqlStatus written =
        co_await InsertCopied(std::exchange(rows, {}), reader, writer, triggers, context);
    CO_RETURN_IF_ERROR(written);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
