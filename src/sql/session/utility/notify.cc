// LISTEN, UNLISTEN and NOTIFY.
#include <optional>
#include <utility>

#include "sql/session/utility/handlers.h"

namespace steno::sql {

Task<SqlStatus> RunNotify(const ast::NotifyStatement* notify, const StatementCall* call,
                          SessionCoordination* coordination) {
  CoordinationCall request;
  request.kind = CoordinationCall::Kind::kNotify;
  request.name = notify->channel;
  request.text = notify->payload;
  CO_RETURN_IF_ERROR(co_await coordination->Run(std::move(request)));
  co_return SqlStatus();
}

Task<SqlStatus> RunListen(const ast::ListenStatement* listen, const StatementCall* call,
                          SessionCoordination* coordination) {
  return coordination->Listen(listen->channel);
}

SqlStatus RunUnlisten(const ast::UnlistenStatement* unlisten, const StatementCall* call,
                      SessionCoordination* coordination) {
  const std::string& channel = unlisten->channel;
  coordination->Unlisten(channel.empty() ? std::nullopt : std::optional(channel));
  return {};
}

}  // namespace steno::sql
