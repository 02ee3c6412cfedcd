// Statements of the simple protocol whose text the node knows, but for literals.
#include <fmt/format.h>

#include <utility>

#include "sql/parser/literals.h"
#include "sql/session/current_of.h"
#include "sql/session/known_statements.h"
#include "sql/session/session_impl.h"
#include "sql/types/io.h"

namespace steno::sql {

const std::string& SessionImpl::KnownScope() {
  if (!known_scope_.empty() && known_scope_epoch_ == settings_.plan_epoch()) return known_scope_;
  const FormatSettings& format = settings_.format();
  known_scope_ =
      fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n", database_.id, settings_.user().id,
                  settings_.row_security(), JoinNames(settings_.search_path()),
                  settings_.Show("TimeZone").value_or(""), format.extra_float_digits,
                  static_cast<int>(format.bytea_output), static_cast<int>(format.interval_style),
                  settings_.Show("DateStyle").value_or(""));
  known_scope_epoch_ = settings_.plan_epoch();
  return known_scope_;
}

PreparedPtr SessionImpl::FindKnown(std::shared_ptr<const std::string> source) {
  // What the transaction has changed in the catalog is its own.
  const bool own_catalog = txn_.is_historical() || (txn_.has_kv() && txn_.changes().changed);
  if (services_->known_statements == nullptr || own_catalog) return nullptr;
  // Names may stand for temporary relations, which nobody else has.
  if (temporary_.has_relations()) return nullptr;
  std::optional<WithoutLiterals> text = TakeLiteralsOut(*source);
  if (!text.has_value()) return nullptr;
  std::string known_by = KnownScope();
  for (TypeId type : text->types) known_by += std::to_string(static_cast<uint32_t>(type)) + ' ';
  known_by += text->text;
  std::optional<KnownStatements::Entry> entry = services_->known_statements->Find(known_by);
  if (!entry.has_value() || entry->refused) return nullptr;
  if (entry->parsed == nullptr) {
    // The second time that it comes.
    auto parsed = sql::Parse(text->text);
    if (!parsed.has_value() || parsed->size() != 1) return nullptr;
    entry->parsed = std::make_shared<const ParsedStatement>(std::move((*parsed)[0]));
  }
  auto statement = std::make_shared<PreparedStatement>();
  statement->source = std::move(source);
  statement->shared = std::move(entry->parsed);
  statement->known_by = std::move(known_by);
  statement->literals = std::move(text->literals);
  statement->counts = std::move(entry->counts);
  statement->declared = std::move(text->types);
  if (entry->plan != nullptr && entry->stats_epoch == services_->statistics->epoch()) {
    statement->plan = std::move(entry->plan);
    statement->quick = std::move(entry->quick);
    statement->plan_epoch = settings_.plan_epoch();
    statement->planned_for = settings_.user().id;
    statement->stats_epoch = entry->stats_epoch;
    statement->for_values = entry->for_values;
    statement->temporary_version = temporary_.version();
    statement->parameters = statement->plan->parameters;
    statement->returns_rows = statement->plan->returns_rows;
    if (statement->returns_rows) statement->columns = ColumnsOf(*statement->plan);
  }
  return statement;
}

SqlResult<std::vector<Datum>> PreparedStatement::ReadLiterals(
    const FormatSettings& settings) const {
  std::vector<Datum> values = literals;
  for (size_t i = 0; i < values.size(); ++i) {
    if (declared[i] != TypeId::kInvalid) continue;
    RETURN_IF_ERROR(ValidateUtf8(literals[i].as_string()));
    ASSIGN_OR_RETURN(values[i], TextIn(parameters[i], literals[i].as_string(), settings));
  }
  return values;
}

Task<SqlStatus> SessionImpl::BindLiterals(StatementCall* call) {
  CO_RETURN_IF_ERROR(co_await EnsurePlan(call->statement.get()));
  FormatSettings settings = settings_.format();
  settings.now_micros = txn_.start_micros();
  CO_ASSIGN_OR_RETURN(call->parameters, call->statement->ReadLiterals(settings));
  co_return SqlStatus();
}

void SessionImpl::KeepKnown(const PreparedStatement& statement) {
  // Over the transaction's own changes of the catalog it is another.
  if (txn_.has_kv() && txn_.changes().changed) return;
  KnownStatements::Entry entry;
  // The plan of a change at a cursor is for the row that this one is on.
  entry.refused = statement.plan == nullptr || !statement.plan->cacheable ||
                  CursorOf(*statement.statement()) != nullptr;
  entry.counts = statement.counts;
  if (!entry.refused) {
    entry.parsed = statement.shared;
    entry.plan = statement.plan;
    entry.quick = statement.quick;
    entry.stats_epoch = statement.stats_epoch;
    entry.for_values = statement.for_values;
  }
  services_->known_statements->Keep(statement.known_by, std::move(entry));
}

// Runs it as if nobody knew its text.
Task<SqlResult<ExecuteOutcome>> SessionImpl::RunAsWritten(StatementCall* call) {
  auto written = std::make_shared<PreparedStatement>();
  written->source = call->statement->source;
  written->memory.DrawOn(services_->memory);
  CO_ASSIGN_OR_RETURN(std::vector<ParsedStatement> parsed,
                      ParseWithin(&written->memory, *written->source));
  written->parsed = std::move(parsed[0]);
  written->takes_parameters = false;
  call->statement = std::move(written);
  call->parameters.clear();
  co_return co_await RunQuery(call);
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunKnown(const StatementCall* run) {
  StatementCall call = *run;
  const PreparedPtr statement = call.statement;
  const PlanPtr known = statement->plan;
  const bool was_for_values = statement->for_values.wanted();
  const SqlStatus bound = co_await BindLiterals(&call);
  if (!bound.has_value()) {
    // The error tells of the text as it was written, if that has one, too.
    if (statement->plan == nullptr) KeepKnown(*statement);
    co_return co_await RunAsWritten(&call);
  }
  Outcome outcome = ExecuteOutcome::kComplete;
  if (statement->for_values.wanted()) {
    // Literals prove more than values of parameters: that a partial index has all rows.
    outcome = co_await RunAsWritten(&call);
    const PlanPtr plan = call.statement->plan;
    if (plan != nullptr) statement->for_values.Compare(*plan, *statement->plan);
  } else {
    outcome = co_await RunQuery(&call);
  }
  const bool learned = statement->plan != known || statement->for_values.wanted() != was_for_values;
  if (outcome.has_value() && learned) KeepKnown(*statement);
  co_return outcome;
}

}  // namespace steno::sql
