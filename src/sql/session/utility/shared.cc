#include "sql/session/utility/shared.h"

#include <utility>

#include "sql/session/utility/describe.h"
#include "sql/types/errors.h"

namespace steno::sql {

bool WarnOutsideBlock(std::string_view statement, const StatementCall& call, SessionState* state) {
  if (!IsOutsideBlock(call, state->txn())) return false;
  state->notices().Send(
      call.out, "WARNING",
      errors::Make(sqlstate::kNoActiveSqlTransaction,
                   std::string(statement) + " can only be used in transaction blocks"));
  return true;
}

Task<SqlStatus> SendTexts(const StatementCall* call, std::vector<std::vector<std::string>> rows) {
  const std::vector<ResultColumn> columns = FixedColumnsOf(*call->tree());
  call->out->OnColumns(columns);
  std::vector<Type> types(columns.size(), Type{TypeId::kText});
  Batch batch(types);
  for (std::vector<std::string>& texts : rows) {
    Row row;
    for (const std::string& text : texts) row.push_back(Datum::String(text));
    if (call->totals != nullptr) {
      for (const std::string& text : texts) call->totals->checksum.Add(text);
    }
    batch.AppendRow(std::move(row));
    if (!batch.full()) continue;
    if (!co_await call->out->OnRows(batch)) co_return ClientGone();
    batch.Clear();
  }
  if (!batch.empty() && !co_await call->out->OnRows(batch)) co_return ClientGone();
  co_return SqlStatus();
}

}  // namespace steno::sql
