// Messages that have come together and are answered together, before anything else is looked at:
//
//   [Parse] Bind [Describe] Execute Sync ─► Session::TryExecute ─┬─► all answers, in one write
//   Query ────────────────────────────────► Session::TryQuery ───┼─ LacksRow: FetchRow, once more
//                                                                └─ false: each message by itself
//
// Drivers send statements so unless they pipeline them or read in portions. What differs in any way
// is left to the messages' own handlers.
#include <cstring>
#include <string_view>
#include <variant>

#include "net/pgwire/connection.h"
#include "net/tcp/limits.h"

namespace steno::pgwire {
namespace {

template <size_t N>
constexpr std::string_view Bytes(const char (&text)[N]) {
  return {text, N - 1};
}

// They are about the unnamed portal; Execute is for all rows.
constexpr std::string_view kDescribe = Bytes("D\0\0\0\x06P\0");
constexpr std::string_view kExecuteAndSync = Bytes("E\0\0\0\x09\0\0\0\0\0S\0\0\0\x04");

}  // namespace

bool Connection::AnswerAtOnce() {
  if (const auto* query = std::get_if<Query>(&message_)) return AnswerQuery(*query);
  if (const auto* bind = std::get_if<Bind>(&message_)) return AnswerSequence(nullptr, *bind, 0);
  const auto* parse = std::get_if<Parse>(&message_);
  if (parse == nullptr || !parse->statement.empty()) return false;
  const Cut next = CutFrame(channel_.behind(), kMessageBytesMax);
  const auto* frame = std::get_if<Frame>(&next);
  if (frame == nullptr || frame->type != 'B') return false;
  // It leaves what the Parse has.
  const auto bind = parser_.Parse(*frame);
  return bind.has_value() && AnswerSequence(parse, std::get<Bind>(*bind), frame->size);
}

bool Connection::AnswerQuery(const Query& message) {
  if (!serving_->TryQuery(message.sql, &answer_)) return false;
  unnamed_portal_ = {};
  return WriteAnswer(text_formats_, /*described=*/true);
}

bool Connection::AnswerSequence(const Parse* parse, const Bind& bind, size_t bind_bytes) {
  if (!bind.portal.empty() || (parse != nullptr && !bind.statement.empty())) return false;
  std::string_view behind = channel_.behind().substr(bind_bytes);
  const bool described = behind.starts_with(kDescribe);
  if (described) behind.remove_prefix(kDescribe.size());
  if (!behind.starts_with(kExecuteAndSync)) return false;
  sql::QuickCall call{.statement = bind.statement,
                      .text = {},
                      .types = {},
                      .formats = bind.parameter_formats,
                      .parameters = bind.parameters};
  if (parse != nullptr) {
    call.text = parse->sql;
    call.types = parse->parameter_types;
  }
  if (!serving_->TryExecute(call, &answer_)) return false;
  unnamed_portal_ = ResultFormats(bind.result_formats);
  const size_t start = channel_.output_bytes();
  if (parse != nullptr) channel_.writer().ParseComplete();
  channel_.writer().BindComplete();
  if (!unnamed_portal_.Fit(answer_.columns.size()) || !WriteAnswer(unnamed_portal_, described)) {
    channel_.writer().buffer().resize(start);
    return false;
  }
  channel_.TakeBehind(bind_bytes + kExecuteAndSync.size() + (described ? kDescribe.size() : 0));
  return true;
}

bool Connection::WriteAnswer(const ResultFormats& formats, bool described) {
  BackendWriter& writer = channel_.writer();
  const size_t start = channel_.output_bytes();
  if (described) WriteRowDescription(answer_.columns, formats, &writer);
  if (answer_.has_row &&
      !WriteDataRow(answer_.row, answer_.columns, formats, serving_->format_settings(), &writer)
           .has_value()) {
    writer.buffer().resize(start);
    return false;
  }
  sink_.OnComplete(answer_.has_row ? "SELECT 1" : "SELECT 0");
  return true;
}

Task<Connection::Next> Connection::AnswerSoon() {
  if (!co_await serving_->FetchRow() || !AnswerAtOnce()) co_return co_await Dispatch();
  co_return co_await SendAnswer();
}

Task<Connection::Next> Connection::SendAnswer() {
  co_await Ready();
  co_return Next::kGoOn;
}

}  // namespace steno::pgwire
