#include "net/pgwire/connection.h"

#include <fmt/format.h>

#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "net/pgwire/idle_watch.h"
#include "net/tcp/limits.h"
#include "sql/types/errors.h"
#include "sql/types/large_object_functions.h"

namespace steno::pgwire {
namespace {

using sql::SqlError;
using sql::errors::Make;
namespace sqlstate = sql::sqlstate;

bool IsExtended(char type) {
  return std::string_view("PBDECH").find(type) != std::string_view::npos;
}

std::vector<WireFormat> FormatsFrom(absl::Span<const int16_t> codes) {
  std::vector<WireFormat> formats;
  formats.reserve(codes.size());
  for (const int16_t code : codes) formats.push_back(static_cast<WireFormat>(code));
  return formats;
}

// Runs the call as a named statement, which leaves the client's unnamed one alone.
Task<sql::SqlStatus> CallFunction(const FunctionCall* call, sql::Session* session,
                                  ClientSink* sink) {
  const sql::LargeObjectFunction* const function = sql::FindLargeObjectFunction(call->function);
  if (function == nullptr) {
    session->FailTransaction();
    co_return sql::errors::FeatureNotSupported(
        "function call messages are supported only for large objects");
  }
  std::string text = fmt::format("SELECT pg_catalog.{}(", function->name);
  std::vector<uint32_t> types;
  for (const sql::TypeId type : function->parameters) {
    types.push_back(static_cast<uint32_t>(type));
    text +=
        fmt::format("${}{}", types.size(), types.size() < function->parameters.size() ? ", " : ")");
  }
  const std::string name = "<function call message>";
  std::vector<WireFormat> formats = FormatsFrom(call->argument_formats);
  std::vector<sql::RawParameter> arguments(call->arguments.begin(), call->arguments.end());
  sql::SqlStatus status = co_await session->Parse(name, std::move(text), std::move(types));
  if (status.has_value())
    status = co_await session->Bind(name, name, std::move(formats), std::move(arguments));
  if (status.has_value()) {
    const auto outcome = co_await session->Execute(name, 0, sink);
    if (!outcome.has_value()) status = outcome.error();
  }
  session->ClosePortal(name);
  session->CloseStatement(name);
  co_return status;
}

// Copies the values out of the input buffer.
std::vector<sql::RawParameter> ParametersFrom(const Bind& message) {
  std::vector<sql::RawParameter> parameters;
  parameters.reserve(message.parameters.size());
  for (const auto& value : message.parameters) parameters.emplace_back(value);
  return parameters;
}

SqlError AdminShutdown() {
  return Make(sqlstate::kAdminShutdown, "terminating connection due to administrator command");
}

SqlError TransactionTooLong() {
  return Make("25P04", "terminating connection due to transaction timeout");
}

SqlError IdleTooLong(const sql::Session& session) {
  const sql::TransactionStatus status = session.status();
  if (status != sql::TransactionStatus::kIdle && session.transaction_timed_out()) {
    return TransactionTooLong();
  }
  return status == sql::TransactionStatus::kIdle
             ? Make("57P05", "terminating connection due to idle-session timeout")
             : Make("25P03", "terminating connection due to idle-in-transaction timeout");
}

}  // namespace

Connection::Connection(ConnectionHost* host, tcp::Socket* socket, ConnectionKey key,
                       const ConnectionCounters& counters)
    : host_(host),
      socket_(socket),
      key_(key),
      counters_(counters),
      channel_(socket, counters.bytes_received, counters.bytes_sent),
      sink_(&channel_, counters.statements, &draining_) {}

void Connection::Cancel() {
  absl::MutexLock lock(&mu_);
  if (session_ != nullptr && activity() % 2 == 1) session_->Cancel();
}

void Connection::Drain() {
  draining_.store(true);
  // A connection that waits between transactions is woken by the end of its stream, and so is one
  // that still shakes hands. One that stops waiting right now has read its message already, and
  // looks at draining_ before it reads again.
  const bool waits = activity() % 2 == 0 && between_transactions_.load();
  if (!waits && started()) return;
  shut_reads_.store(true);
  socket_->ShutdownReads();
}

void Connection::TerminateByAdmin() {
  if (!terminated_.exchange(true)) {
    draining_.store(true);
    shut_reads_.store(true);
    socket_->ShutdownReads();
  }
  Cancel();
}

void Connection::Abort() {
  draining_.store(true);
  Cancel();
  socket_->Shutdown();
}

void Connection::CancelIfPeerClosed() {
  // The end that Drain has put to the stream is not the client's.
  if (!shut_reads_.load() && socket_->PeerClosed()) Cancel();
}

bool Connection::PeerSilent(int64_t silence_ms) const {
  return socket_->PeerSilent(silence_ms);
}

void Connection::AbortVanished() {
  LOG_INFO("pgwire: a client has vanished peer={}", socket_->peer());
  Abort();
}

Task<void> Connection::Run() {
  const bool is_session = co_await Handshake();
  Task<void> rest = is_session ? host_->RunOnWorkers(socket_, ServeAndFinish()) : Finish();
  co_await rest;
}

Task<void> Connection::ServeAndFinish() {
  co_await Serve();
  co_await Finish();
}

Task<void> Connection::Finish() {
  co_await channel_.Finish();  // what is still gathered, such as a fatal error
  if (serving_ != nullptr) {
    co_await serving_->Close();
    std::unique_ptr<sql::Session> session;
    absl::MutexLock lock(&mu_);
    session = std::exchange(session_, nullptr);
  }
  if (started()) host_->session_limit().Release();
}

Task<void> Connection::Serve() {
  Received received;
  while (!channel_.broken()) {
    if (terminated_.load()) co_return Fatal(AdminShutdown());
    if (cut_short_) co_return Fatal(TransactionTooLong());
    if (!channel_.TryNext(&received) && !co_await WaitForMessage(&received)) co_return;
    const bool skipped = skip_to_sync_;
    was_ready_ = std::exchange(ready_, false);
    if (co_await Handle(received) == Next::kEnd) co_return;
    // A client may go on without Sync; what it is owed must not pile up. It may also wait for an
    // error before it sends Sync, after a Flush that is skipped.
    const bool failed = skip_to_sync_ && !skipped;
    if (failed || channel_.output_bytes() > static_cast<size_t>(kOutputBytesMax)) {
      co_await channel_.Flush();
    }
  }
}

Task<bool> Connection::WaitForMessage(Received* received) {
  if (busy_since_ns_.has_value()) {
    counters_.latency_ns->Observe(counters_.clock->MonotonicNs() - *busy_since_ns_);
    busy_since_ns_.reset();
  }
  parser_.Shrink();
  decoder_.Shrink();
  channel_.Shrink();
  answer_.row.clear();
  Executor* const executor = co_await CurrentExecutor{};
  IdleWatch watch(executor, socket_, ready_ ? serving_->idle_timeout_ms() : 0);
  do {
    if (ready_ && TellNotifications()) co_await channel_.Flush();
    const bool between = serving_->status() == sql::TransactionStatus::kIdle && !skip_to_sync_;
    between_transactions_.store(between);
    activity_.fetch_add(1);
    const bool open = !(between && draining_.load()) && co_await channel_.Fill();
    activity_.fetch_add(1);
    if (!open) {
      if (watch.Stop()) {
        Fatal(IdleTooLong(*serving_));
      } else if (draining_.load()) {
        Fatal(AdminShutdown());
      }
      co_return false;
    }
  } while (!channel_.TryNext(received));
  if (!watch.Stop()) {
    busy_since_ns_ = counters_.clock->MonotonicNs();
    co_return true;
  }
  Fatal(IdleTooLong(*serving_));
  co_return false;
}

Task<Connection::Next> Connection::End(SqlError error) {
  Fatal(error);
  co_return Next::kEnd;
}

Task<Connection::Next> Connection::GoOn() {
  co_return Next::kGoOn;
}

Task<Connection::Next> Connection::Handle(const Received& received) {
  if (const auto* frame = std::get_if<Frame>(&received)) return HandleFrame(*frame);
  if (const auto* oversized = std::get_if<Oversized>(&received)) {
    return RefuseMessage(oversized->type, sql::errors::ProgramLimitExceeded(fmt::format(
                                              "message of {} bytes exceeds the limit of {} bytes",
                                              oversized->size, kMessageBytesMax)));
  }
  return End(Make(sqlstate::kProtocolViolation, std::get<ProtocolError>(received).message()));
}

Task<Connection::Next> Connection::HandleFrame(const Frame& frame) {
  if (skip_to_sync_ && frame.type != 'S' && frame.type != 'X') return GoOn();
  const sql::TextEncoding* const encoding = FollowEncoding();
  auto message = parser_.Parse(frame);
  if (!message.has_value()) {
    return RefuseMessage(frame.type, Make(sqlstate::kProtocolViolation, message.error().message()));
  }
  message_ = *std::move(message);
  if (encoding != nullptr) {
    const sql::SqlStatus decoded = decoder_.Decode(*encoding, &message_);
    if (!decoded.has_value()) return RefuseMessage(frame.type, decoded.error());
  }
  if (!was_ready_) return Dispatch();
  if (AnswerAtOnce()) return SendAnswer();
  return serving_->LacksRow() ? AnswerSoon() : Dispatch();
}

// Answers a message that is not carried out with `error`, as its type demands.
Task<Connection::Next> Connection::RefuseMessage(char type, SqlError error) {
  if (type == 'X') co_return Next::kEnd;
  if (skip_to_sync_ && type != 'S') co_return Next::kGoOn;
  // What a client still sends after its COPY has failed.
  if (type == 'd' || type == 'c' || type == 'f') co_return Next::kGoOn;
  serving_->FailTransaction();
  if (IsExtended(type)) {
    FailExtended(error);
    co_return Next::kGoOn;
  }
  WriteError("ERROR", error, &channel_.writer());
  co_await OnSync();
  co_return Next::kGoOn;
}

Task<Connection::Next> Connection::Dispatch() {
  if (const auto* bind = std::get_if<Bind>(&message_)) {
    co_await OnBind(*bind);
  } else if (const auto* execute = std::get_if<Execute>(&message_)) {
    co_await OnExecute(*execute);
  } else if (std::holds_alternative<Sync>(message_)) {
    co_await OnSync();
  } else if (const auto* query = std::get_if<Query>(&message_)) {
    co_await OnQuery(*query);
  } else if (const auto* parse = std::get_if<Parse>(&message_)) {
    co_await OnParse(*parse);
  } else if (const auto* describe = std::get_if<Describe>(&message_)) {
    co_await OnDescribe(*describe);
  } else if (const auto* close = std::get_if<Close>(&message_)) {
    co_await OnClose(*close);
  } else if (std::holds_alternative<Flush>(message_)) {
    const sql::SqlStatus status = co_await serving_->Flush();
    if (!status.has_value()) FailExtended(status.error());
    co_await channel_.Flush();
  } else if (const auto* call = std::get_if<FunctionCall>(&message_)) {
    co_await OnFunctionCall(*call);
  } else if (std::holds_alternative<Terminate>(message_)) {
    co_return Next::kEnd;
  } else if (std::holds_alternative<PasswordMessage>(message_)) {
    Fatal(Make(sqlstate::kProtocolViolation, "unexpected password message"));
    co_return Next::kEnd;
  }
  // CopyData, CopyDone and CopyFail outside of COPY are what a client still sends after its COPY
  // has failed.
  co_return Next::kGoOn;
}

Task<void> Connection::OnQuery(const Query& message) {
  unnamed_portal_ = {};
  sink_.set_formats(&text_formats_);
  sql::SqlStatus status = co_await serving_->Query(std::string(message.sql), &sink_);
  if (auto error = sink_.TakeError(); error && !status.has_value()) status = *std::move(error);
  if (!status.has_value()) Fail(status.error());
  co_await Ready();
}

Task<void> Connection::OnParse(const Parse& message) {
  const sql::SqlStatus status = co_await serving_->Parse(
      std::string(message.statement), std::string(message.sql),
      std::vector<uint32_t>(message.parameter_types.begin(), message.parameter_types.end()));
  if (!status.has_value()) co_return FailExtended(status.error());
  channel_.writer().ParseComplete();
}

Task<void> Connection::OnBind(const Bind& message) {
  std::string portal(message.portal);
  ResultFormats formats(message.result_formats);
  const sql::SqlStatus status =
      co_await serving_->Bind(portal, std::string(message.statement),
                              FormatsFrom(message.parameter_formats), ParametersFrom(message));
  if (!status.has_value()) co_return FailExtended(status.error());
  if (formats.size() > 1) {
    const auto description = co_await serving_->DescribePortal(portal);
    if (!description.has_value()) co_return FailExtended(description.error());
    if (description->returns_rows && !formats.Fit(description->columns.size())) {
      serving_->FailTransaction();
      co_return FailExtended(
          Make(sqlstate::kProtocolViolation,
               fmt::format("bind message has {} result formats but query has {} columns",
                           formats.size(), description->columns.size())));
    }
  }
  (portal.empty() ? unnamed_portal_ : named_portals_[portal]) = std::move(formats);
  channel_.writer().BindComplete();
}

Task<void> Connection::OnDescribe(const Describe& message) {
  const std::string name(message.name);
  if (message.kind == 'S') {
    const auto description = co_await serving_->DescribeStatement(name);
    if (!description.has_value()) co_return FailExtended(description.error());
    std::vector<uint32_t> oids;
    for (const sql::Type& type : description->parameters) {
      oids.push_back(static_cast<uint32_t>(type.id));
    }
    channel_.writer().ParameterDescription(oids);
    if (!description->returns_rows) co_return channel_.writer().NoData();
    co_return WriteRowDescription(description->columns, text_formats_, &channel_.writer());
  }
  const auto description = co_await serving_->DescribePortal(name);
  if (!description.has_value()) co_return FailExtended(description.error());
  if (!description->returns_rows) co_return channel_.writer().NoData();
  WriteRowDescription(description->columns, FormatsOf(name), &channel_.writer());
}

Task<void> Connection::OnExecute(const Execute& message) {
  std::string portal(message.portal);
  sink_.set_formats(&FormatsOf(portal));
  const auto outcome = co_await serving_->Execute(
      std::move(portal), message.rows_max > 0 ? message.rows_max : 0, &sink_);
  const auto error = sink_.TakeError();
  if (!outcome.has_value()) {
    co_return FailExtended(error.has_value() ? *error : outcome.error());
  }
  switch (*outcome) {
    case sql::ExecuteOutcome::kComplete:
      break;
    case sql::ExecuteOutcome::kSuspended:
      channel_.writer().PortalSuspended();
      break;
    case sql::ExecuteOutcome::kEmpty:
      channel_.writer().EmptyQueryResponse();
      break;
  }
}

Task<void> Connection::OnClose(const Close& message) {
  const std::string name(message.name);
  if (message.kind == 'S') {
    serving_->CloseStatement(name);
  } else {
    serving_->ClosePortal(name);
    named_portals_.erase(name);
  }
  channel_.writer().CloseComplete();
  co_return;
}

Task<void> Connection::OnFunctionCall(const FunctionCall& message) {
  sink_.set_function_format(static_cast<WireFormat>(message.result_format));
  const sql::SqlStatus status = co_await CallFunction(&message, &*serving_, &sink_);
  if (!status.has_value()) Fail(sink_.TakeError().value_or(status.error()));
  co_await OnSync();
  sink_.set_function_format(std::nullopt);
}

Task<void> Connection::OnSync() {
  skip_to_sync_ = false;
  const sql::SqlStatus status = co_await serving_->Sync();
  // A statement that is retried for its commit sends its rows only now.
  const auto error = sink_.TakeError();
  if (!status.has_value()) Fail(error.value_or(status.error()));
  co_await Ready();
}

Task<void> Connection::Ready() {
  if (cut_short_) co_return;
  WriteReady();
  co_await channel_.Flush();
}

const sql::TextEncoding* Connection::FollowEncoding() {
  const sql::TextEncoding* const encoding = serving_->client_encoding();
  channel_.writer().set_encoding(encoding);
  return encoding;
}

void Connection::WriteReady() {
  FollowEncoding();
  const sql::TransactionStatus status = serving_->status();
  // Portals end with their transaction.
  if (status == sql::TransactionStatus::kIdle) named_portals_.clear();
  for (const auto& [name, value] : serving_->TakeChangedSettings()) {
    channel_.writer().ParameterStatus(name, value);
  }
  TellNotifications();
  channel_.writer().ReadyForQuery(static_cast<TransactionStatus>(status));
  ready_ = true;
}

bool Connection::TellNotifications() {
  if (serving_->status() != sql::TransactionStatus::kIdle) return false;
  const std::vector<sql::Notification> sent = serving_->TakeNotifications();
  for (const sql::Notification& one : sent) {
    channel_.writer().NotificationResponse(static_cast<uint32_t>(one.process_id), one.channel,
                                           one.payload);
  }
  return !sent.empty();
}

// What TerminateByAdmin has ended fails as cancelled, or for want of its client's data. Other
// errors, such as that of a commit whose outcome is not known, are the client's to know.
void Connection::Fail(const SqlError& error) {
  const bool canceled = error.sqlstate == sqlstate::kQueryCanceled;
  cut_short_ = terminated_.load() ? canceled || error.sqlstate == sqlstate::kConnectionFailure
                                  : canceled && serving_->transaction_timed_out();
  if (cut_short_) return;
  counters_.errors->Increment();
  const std::string_view code = error.sqlstate;
  const ErrorClasses& classes = *counters_.errors_by_class;
  const auto by_class = classes.find(code.substr(0, 2));
  (by_class != classes.end() ? by_class : classes.find("other"))->second->Increment();
  if (code == sqlstate::kInsufficientPrivilege) host_->NoteDenial(login_, error.message);
  FollowEncoding();
  WriteError("ERROR", error, &channel_.writer());
}

void Connection::FailExtended(const SqlError& error) {
  skip_to_sync_ = true;
  Fail(error);
}

void Connection::Fatal(const SqlError& error) {
  WriteError("FATAL", error, &channel_.writer());
}

const ResultFormats& Connection::FormatsOf(const std::string& portal) const {
  if (portal.empty()) return unnamed_portal_;
  const auto it = named_portals_.find(portal);
  return it == named_portals_.end() ? text_formats_ : it->second;
}

}  // namespace steno::pgwire
