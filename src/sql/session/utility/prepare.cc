// PREPARE, EXECUTE and DEALLOCATE.
#include "base/utf8.h"
#include "sql/binder/standalone.h"
#include "sql/session/utility/handlers.h"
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

Task<SqlStatus> RunPrepare(const ast::PrepareStatement* prepare, const StatementCall* call,
                           SessionState* state, SessionCatalog* catalog, SessionPlanner* planner,
                           PreparedStatements* statements) {
  auto made = std::make_shared<PreparedStatement>();
  made->source = call->statement->source;
  made->made_micros = state->statement_micros();
  made->from_sql = true;
  const auto body =
      std::string_view(*made->source).substr(prepare->begin, prepare->end - prepare->begin);
  made->memory.DrawOn(state->services().memory);
  CO_ASSIGN_OR_RETURN(std::vector<ParsedStatement> parsed, ParseWithin(&made->memory, body));
  if (parsed.size() != 1 || !IsPlanned(*parsed[0].statement)) {
    co_return errors::FeatureNotSupported("PREPARE of this statement is not supported");
  }
  made->parsed = std::move(parsed[0]);
  for (const ast::TypeName& name : prepare->types) {
    Type type;
    std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
      ASSIGN_OR_RETURN(type, BindType(name, view));
      return {};
    };
    SqlStatus bound = co_await catalog->Bind(std::move(bind));
    CO_RETURN_IF_ERROR(bound);
    made->declared.push_back(type.id);
  }
  SqlStatus planned = co_await planner->Prepare(made.get());
  if (!planned.has_value()) {
    co_return Later(planned.error(), std::string_view(*made->source).substr(0, prepare->begin));
  }
  if (statements->Find(prepare->name) != nullptr) {
    co_return errors::DuplicatePreparedStatement(prepare->name);
  }
  CO_RETURN_IF_ERROR(statements->Keep(prepare->name, std::move(made)));
  co_return SqlStatus();
}

Task<Outcome> RunExecute(const ast::ExecuteStatement* execute, const StatementCall* call,
                         PreparedStatements* statements, SessionPlanner* planner,
                         QueryRunner* queries) {
  const bool begun =
      call->portal != nullptr && (call->portal->execution != nullptr || call->portal->ended);
  // What the name stands for by now does not matter any more.
  if (begun) co_return co_await queries->Run(call);
  CO_ASSIGN_OR_RETURN(PreparedPtr inner, statements->Get(execute->name));
  StatementCall nested = *call;
  nested.statement = inner;
  CO_ASSIGN_OR_RETURN(nested.parameters, co_await planner->ArgumentsOf(execute, inner));
  CO_RETURN_IF_ERROR(CheckDescribed(*call, inner->columns));
  co_return co_await queries->Run(&nested);
}

SqlStatus RunDeallocate(const ast::DeallocateStatement* deallocate, const StatementCall* call,
                        PreparedStatements* statements) {
  if (deallocate->name.empty()) {
    statements->Clear();
    return {};
  }
  RETURN_IF_ERROR(statements->Get(deallocate->name));
  statements->Erase(deallocate->name);
  return {};
}

}  // namespace steno::sql
