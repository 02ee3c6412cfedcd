#include "net/h2/json_session.h"

#include <fmt/format.h>

#include <utility>

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "net/tcp/limits.h"

namespace steno::h2 {
namespace {

namespace beast = boost::beast::http;

// A message in base64, with room for its JSON.
constexpr size_t kBodyBytesMax = kMessageBytesMax / 2 * 3;
// A stream's writer waits while more than this is unsent.
constexpr size_t kUnsentBytesMax = 1 << 20;

beast::status HttpStatusOf(const absl::Status& status) {
  switch (status.code()) {
    case absl::StatusCode::kInvalidArgument:
    case absl::StatusCode::kOutOfRange:
      return beast::status::bad_request;
    case absl::StatusCode::kPermissionDenied:
      return beast::status::forbidden;
    case absl::StatusCode::kNotFound:
      return beast::status::not_found;
    case absl::StatusCode::kFailedPrecondition:
      return beast::status::precondition_failed;
    case absl::StatusCode::kResourceExhausted:
      return beast::status::too_many_requests;
    case absl::StatusCode::kUnimplemented:
      return beast::status::not_implemented;
    case absl::StatusCode::kUnavailable:
      return beast::status::service_unavailable;
    default:
      return beast::status::internal_server_error;
  }
}

// The message as a JSON string of printable ASCII.
std::string QuotedMessage(const absl::Status& status) {
  std::string json = "\"";
  for (const char c : status.message()) {
    if (c == '"' || c == '\\') json += '\\';
    json += c >= ' ' && c <= '~' ? c : ' ';
  }
  return json + '"';
}

std::string ResponseHead(beast::status status, std::string_view length_header) {
  return fmt::format("HTTP/1.1 {} {}\r\nContent-Type: application/json\r\n{}\r\n\r\n",
                     static_cast<int>(status), std::string(beast::obsolete_reason(status)),
                     length_header);
}

std::string WholeResponse(beast::status status, const std::string& json) {
  return ResponseHead(status, fmt::format("Content-Length: {}", json.size())) + json;
}

std::string ErrorResponse(const absl::Status& status) {
  return WholeResponse(HttpStatusOf(status),
                       fmt::format(R"({{"error":{0},"code":{1},"message":{0}}})",
                                   QuotedMessage(status), static_cast<int>(status.code())));
}

}  // namespace

JsonCall::JsonCall(const JsonRoute* route, std::vector<std::string> messages,
                   std::function<void()> wake)
    : route_(*route),
      wake_(std::move(wake)),
      messages_(std::make_move_iterator(messages.begin()),
                std::make_move_iterator(messages.end())) {}

std::string JsonCall::TakeFirst() {
  absl::MutexLock lock(&mu_);
  std::string first = std::move(messages_.front());
  messages_.pop_front();
  return first;
}

Task<std::optional<std::string>> JsonCall::Read() {
  bool has_more = false;
  {
    absl::MutexLock lock(&mu_);
    has_more = !messages_.empty();
  }
  if (has_more) co_return TakeFirst();
  if (route_.lingers) co_await left_.GetFuture();
  co_return std::nullopt;
}

void JsonCall::AppendChunk(std::string_view json) {
  if (!std::exchange(responds_, true)) {
    output_ += ResponseHead(beast::status::ok, "Transfer-Encoding: chunked");
  }
  output_ += fmt::format("{:x}\r\n{}\r\n", json.size(), json);
}

bool JsonCall::Send(std::string message) {
  const absl::StatusOr<std::string> result = route_.to_json(message);
  if (!result.ok()) {
    EndResponse(result.status(), "");
    return false;
  }
  const std::string json = fmt::format("{{\"result\":{}}}\n", *result);
  {
    absl::MutexLock lock(&mu_);
    if (gone_ || finished_) return false;
    AppendChunk(json);
  }
  wake_();
  return true;
}

Task<bool> JsonCall::Drained() {
  const Promise<bool> drained;
  {
    absl::MutexLock lock(&mu_);
    if (gone_ || output_.size() <= kUnsentBytesMax) co_return !gone_;
    drained_ = drained;
  }
  co_await drained.GetFuture();
  co_return !gone();
}

void JsonCall::Finish(const absl::Status& status, std::optional<std::string> message) {
  if (route_.streams && message.has_value()) Send(*std::exchange(message, std::nullopt));
  if (!message.has_value()) return EndResponse(status, "{}");
  const absl::StatusOr<std::string> json = route_.to_json(*message);
  EndResponse(status.ok() ? json.status() : status, json.value_or(""));
}

void JsonCall::EndResponse(const absl::Status& status, const std::string& json) {
  {
    absl::MutexLock lock(&mu_);
    if (gone_ || std::exchange(finished_, true)) return;
    if (!responds_) {
      output_ = status.ok() ? WholeResponse(beast::status::ok, json) : ErrorResponse(status);
    } else {
      if (!status.ok()) {
        AppendChunk(
            fmt::format("{{\"error\":{{\"grpc_code\":{},\"http_code\":{},\"message\":{}}}}}\n",
                        static_cast<int>(status.code()), static_cast<int>(HttpStatusOf(status)),
                        QuotedMessage(status)));
      }
      AppendChunk("");
    }
  }
  wake_();
}

bool JsonCall::gone() const {
  absl::MutexLock lock(&mu_);
  return gone_;
}

void JsonCall::WakeWhenGone(Promise<bool> woken) {
  {
    absl::MutexLock lock(&mu_);
    waker_ = woken;
    if (!gone_) return;
  }
  woken.Set(true);
}

bool JsonCall::Collect(std::string* out) {
  std::optional<Promise<bool>> drained;
  bool finished = false;
  {
    absl::MutexLock lock(&mu_);
    *out += std::exchange(output_, {});
    drained.swap(drained_);
    finished = finished_;
  }
  if (drained.has_value()) drained->Set(true);
  return finished;
}

void JsonCall::Leave() {
  std::optional<Promise<bool>> drained;
  std::optional<Promise<bool>> waker;
  {
    absl::MutexLock lock(&mu_);
    gone_ = true;
    drained.swap(drained_);
    waker.swap(waker_);
  }
  if (drained.has_value()) drained->Set(false);
  if (waker.has_value()) waker->Set(true);
  left_.Set(true);
}

struct JsonSession::Parser {
  Parser() { request.body_limit(kBodyBytesMax); }

  beast::request_parser<beast::string_body> request;
  bool continued = false;  // 100 Continue was sent
};

JsonSession::JsonSession(const JsonRoutes* routes, std::function<void()> wake)
    : routes_(*routes), wake_(std::move(wake)), parser_(std::make_unique<Parser>()) {}

JsonSession::~JsonSession() = default;

bool JsonSession::Receive(std::string_view bytes) {
  input_ += bytes;
  return input_.size() <= kBodyBytesMax;
}

bool JsonSession::Parse() {
  auto& request = parser_->request;
  while (!request.is_done() && !input_.empty()) {
    boost::beast::error_code error;
    input_.erase(0, request.put(boost::asio::buffer(input_), error));
    if (error == beast::error::need_more) break;
    if (!error) continue;
    output_ += ErrorResponse(absl::InvalidArgumentError(error.message()));
    closes_ = true;
    return false;
  }
  const bool waits = !request.is_done() && request.is_header_done() &&
                     request.get().count(beast::field::expect) > 0;
  if (waits && !std::exchange(parser_->continued, true)) output_ += "HTTP/1.1 100 Continue\r\n\r\n";
  return request.is_done();
}

std::shared_ptr<JsonCall> JsonSession::Route() {
  const auto request = parser_->request.release();
  parser_ = std::make_unique<Parser>();
  closes_ = !request.keep_alive();
  const auto refuse = [this](const absl::Status& status) {
    output_ += ErrorResponse(status);
    return nullptr;
  };
  // Otherwise any web page could change the keys of a node on its reader's machine.
  if (request.count(beast::field::origin) > 0) {
    return refuse(absl::PermissionDeniedError("requests from web pages are not allowed"));
  }
  const std::string_view target(request.target().data(), request.target().size());
  const auto found = routes_.find(target.substr(0, target.find('?')));
  if (found == routes_.end()) return refuse(absl::NotFoundError("Not Found"));
  const JsonRoute& route = found->second;
  if (request.method() != (route.is_get ? beast::verb::get : beast::verb::post)) {
    closes_ = true;  // a client that sent HEAD expects no body
    return refuse(absl::UnimplementedError("Method Not Allowed"));
  }
  absl::StatusOr<std::vector<std::string>> messages = route.from_json(request.body());
  if (!messages.ok()) return refuse(messages.status());
  return std::make_shared<JsonCall>(&route, *std::move(messages), wake_);
}

std::vector<std::shared_ptr<JsonCall>> JsonSession::TakeBegun() {
  while (call_ == nullptr && !closes_ && Parse()) {
    call_ = Route();
    if (call_ != nullptr) return {call_};
  }
  return {};
}

bool JsonSession::Collect(std::string* out) {
  *out += std::exchange(output_, {});
  if (call_ != nullptr && call_->Collect(out)) {
    std::exchange(call_, nullptr)->Leave();
    // The next request may have arrived already.
    if (!input_.empty()) wake_();
  }
  return !out->empty() || call_ != nullptr || !closes_;
}

void JsonSession::End() {
  if (call_ != nullptr) std::exchange(call_, nullptr)->Leave();
}

}  // namespace steno::h2
