// PREPARE, EXECUTE and DEALLOCATE.
#include <fmt/format.h>

#include <algorithm>

#include "base/utf8.h"
#include "sql/binder/standalone.h"
#include "sql/session/session_impl.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// An error within a statement that stands behind `before`, in the text of both.
SqlError Later(SqlError error, std::string_view before) {
  if (error.position == 0) return error;
  error.position += static_cast<int>(utf8::CountCharacters(before));
  return error;
}

}  // namespace

SqlStatus SessionImpl::KeepStatement(const std::string& name, PreparedPtr statement) {
  // Parsing charges nothing for a small statement. The first ones of a session stay free, so that a
  // driver can still prepare while sorts and joins fill the pool.
  constexpr size_t kFreeStatements = 100;
  constexpr int64_t kPlanBytes = 8 << 10;
  if (!name.empty() && statements_.size() >= kFreeStatements) {
    const auto text_bytes = static_cast<int64_t>(statement->source->size());
    const auto own_bytes = static_cast<int64_t>(statement->parsed.end - statement->parsed.begin);
    // The statements of one message share its text.
    const int64_t sharers = std::max<int64_t>(1, statement->source.use_count() - 2);
    constexpr int64_t kTreeBytesPerByte = 16;
    const int64_t tree_bytes = std::min(own_bytes * kTreeBytesPerByte, MemoryShare::kFreeBytes);
    if (!statement->memory.Add(kPlanBytes + tree_bytes + text_bytes / sharers)) {
      return NodeOutOfMemory(statement->memory.limit_bytes());
    }
  }
  statements_[name] = std::move(statement);
  return {};
}

SqlResult<PreparedPtr> SessionImpl::FindStatement(const std::string& name) const {
  const auto it = statements_.find(name);
  if (it == statements_.end()) return errors::UndefinedPreparedStatement(name);
  return it->second;
}

std::vector<FunctionHost::PreparedInfo> SessionImpl::PreparedStatements() const {
  std::vector<PreparedInfo> out;
  for (const auto& [name, statement] : statements_) {
    if (name.empty()) continue;
    PreparedInfo& info = out.emplace_back();
    info.name = name;
    info.statement = *statement->source;
    info.prepare_time = statement->made_micros;
    for (const Type& type : statement->parameters) info.parameter_types.push_back(type.id);
    info.from_sql = statement->from_sql;
  }
  return out;
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunPrepare(const StatementCall* run) {
  const auto& prepare = ast::As<ast::PrepareStatement>(*run->statement->statement());
  co_await run->out->PassThrough();
  auto made = std::make_shared<PreparedStatement>();
  made->source = run->statement->source;
  made->made_micros = statement_micros_;
  made->from_sql = true;
  const auto body =
      std::string_view(*made->source).substr(prepare.begin, prepare.end - prepare.begin);
  made->memory.DrawOn(services_->memory);
  CO_ASSIGN_OR_RETURN(std::vector<ParsedStatement> parsed, ParseWithin(&made->memory, body));
  if (parsed.size() != 1 || !IsPlanned(*parsed[0].statement)) {
    co_return errors::FeatureNotSupported("PREPARE of this statement is not supported");
  }
  made->parsed = std::move(parsed[0]);
  for (const ast::TypeName& name : prepare.types) {
    Type type;
    std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
      ASSIGN_OR_RETURN(type, BindType(name, view));
      return {};
    };
    SqlStatus bound = co_await BindLoop(std::move(bind));
    CO_RETURN_IF_ERROR(bound);
    made->declared.push_back(type.id);
  }
  SqlStatus planned = co_await EnsurePlan(made.get(), /*tells=*/true);
  if (!planned.has_value()) {
    co_return Later(planned.error(), std::string_view(*made->source).substr(0, prepare.begin));
  }
  if (statements_.contains(prepare.name)) {
    co_return errors::DuplicatePreparedStatement(prepare.name);
  }
  CO_RETURN_IF_ERROR(KeepStatement(prepare.name, std::move(made)));
  run->out->OnComplete("PREPARE");
  co_return ExecuteOutcome::kComplete;
}

Task<SqlResult<std::vector<Datum>>> SessionImpl::ArgumentsOf(const ast::ExecuteStatement* execute,
                                                             PreparedPtr statement) {
  if (execute->args.size() != statement->parameters.size()) {
    co_return errors::Make(
        sqlstate::kSyntaxError,
        fmt::format("wrong number of parameters for prepared statement \"{}\"", execute->name))
        .WithDetail(fmt::format("Expected {} parameters but got {}.", statement->parameters.size(),
                                execute->args.size()));
  }
  SqlStatus named = co_await LoadNamesFor(statement->parameters);
  CO_RETURN_IF_ERROR(named);
  if (catalog_ != nullptr) format_.reg_names = catalog_->functions.get();
  EvalContext eval;
  eval.settings = &format_;
  eval.session = this;
  std::vector<Datum> values;
  for (size_t i = 0; i < execute->args.size(); ++i) {
    ExprPtr value;
    std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
      ASSIGN_OR_RETURN(
          value, BindConstantExpr(*execute->args[i], statement->parameters[i], format_, view));
      return {};
    };
    SqlStatus bound = co_await BindLoop(std::move(bind));
    CO_RETURN_IF_ERROR(bound);
    CO_ASSIGN_OR_RETURN(values.emplace_back(), EvaluateConstant(*value, eval));
  }
  co_return values;
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunExecute(const StatementCall* run) {
  const bool begun =
      run->portal != nullptr && (run->portal->execution != nullptr || run->portal->ended);
  // What the name stands for by now does not matter any more.
  if (begun) co_return co_await RunQuery(run);
  const auto& execute = ast::As<ast::ExecuteStatement>(*run->statement->statement());
  CO_ASSIGN_OR_RETURN(PreparedPtr inner, FindStatement(execute.name));
  StatementCall nested = *run;
  nested.statement = inner;
  CO_ASSIGN_OR_RETURN(nested.parameters, co_await ArgumentsOf(&execute, inner));
  CO_RETURN_IF_ERROR(CheckDescribed(*run, inner->columns));
  co_return co_await RunQuery(&nested);
}

SqlResult<ExecuteOutcome> SessionImpl::RunDeallocate(const StatementCall* run) {
  const auto& deallocate = ast::As<ast::DeallocateStatement>(*run->statement->statement());
  if (deallocate.name.empty()) {
    statements_.clear();
    run->out->OnComplete("DEALLOCATE ALL");
    return ExecuteOutcome::kComplete;
  }
  RETURN_IF_ERROR(FindStatement(deallocate.name));
  statements_.erase(deallocate.name);
  run->out->OnComplete("DEALLOCATE");
  return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
