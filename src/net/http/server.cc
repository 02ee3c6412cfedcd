#include "net/http/server.h"

#include <fmt/format.h>

#include <atomic>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>

#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "net/tcp/address.h"
#include "net/tcp/deadline.h"
#include "net/tcp/limits.h"
#include "net/tcp/socket.h"
#include "net/tcp/waiting_room.h"
#include "net/tls/stream.h"
#include "runtime/run_on.h"
#include "runtime/task.h"

namespace steno::http {
namespace {

namespace beast = boost::beast::http;
using boost::system::error_code;

constexpr size_t kReadBytes = 2048;
// Taken by a client at a time.
constexpr size_t kWriteBytes = size_t{64} << 10;
constexpr size_t kBodyBytesMax = 16 << 10;
// The first byte of a client that speaks TLS.
constexpr char kTlsHandshake = 0x16;

std::string_view ReasonOf(int status) {
  const auto reason = beast::obsolete_reason(static_cast<beast::status>(status));
  return {reason.data(), reason.size()};
}

// One client, encrypted or not.
class Wire {
 public:
  explicit Wire(tcp::Socket* socket) : socket_(socket) {}

  // False if the client is gone, or does not agree.
  Task<bool> Begin(tls::Credentials* credentials) {
    if (credentials == nullptr) co_return true;
    char first = 0;
    if (co_await socket_->Peek(&first, 1) != 1) co_return false;
    if (first != kTlsHandshake) co_return true;
    stream_ = std::make_unique<tls::Stream>(credentials->Current(), socket_,
                                            tls::Stream::Protocol::kHttp);
    const absl::Status accepted = co_await stream_->Accept("");
    co_return accepted.ok();
  }
  Task<ssize_t> Read(char* data, size_t size) {
    if (stream_ != nullptr) co_return co_await stream_->Read(data, size);
    co_return co_await socket_->Read(data, size);
  }
  Task<bool> Write(std::string_view bytes) {
    if (stream_ != nullptr) co_return co_await stream_->Write(bytes);
    co_return co_await socket_->Write(bytes);
  }
  bool encrypted() const { return stream_ != nullptr; }
  std::optional<auth::Certificate> certificate() const {
    return stream_ == nullptr ? std::nullopt : stream_->PeerCertificate();
  }
  const std::string& peer() const { return socket_->peer(); }

 private:
  tcp::Socket* const socket_;
  std::unique_ptr<tls::Stream> stream_;
};

std::string Render(const Response& response, bool head, bool keep_alive) {
  std::string out =
      fmt::format("HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\nConnection: {}\r\n",
                  response.status, ReasonOf(response.status), response.content_type,
                  response.body.size(), keep_alive ? "keep-alive" : "close");
  if (response.status == 405) out += "Allow: GET, HEAD\r\n";
  for (const auto& [name, value] : response.headers) out += fmt::format("{}: {}\r\n", name, value);
  out += "\r\n";
  if (!head) out += response.body;
  return out;
}

Response Refusal(int status) {
  return {.status = status, .body = fmt::format("{}\n", ReasonOf(status))};
}

std::string JsonString(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (static_cast<unsigned char>(c) < 0x20) {
      out += fmt::format("\\u{:04x}", static_cast<int>(c));
    } else {
      out += c;
    }
  }
  return out + "\"";
}

// Whether a request carries a body, by its head alone.
bool HasBody(const beast::request_parser<beast::empty_body>& parser) {
  const auto length = parser.content_length();
  return parser.chunked() || (length.has_value() && *length > 0);
}

// What is wrong with a head that does not parse.
int StatusOf(const error_code& error) {
  return error == beast::error::header_limit || error == beast::error::buffer_overflow ? 431 : 400;
}

}  // namespace

class Server::Impl {
 public:
  Impl(ServerOptions options, AsioExecutor* executor)
      : options_(std::move(options)), executor_(executor), listener_(executor) {}

  void Handle(std::string path, Handler handler) {
    handlers_[std::move(path)] = std::move(handler);
  }

  void HandlePages(PageHandler handler) { pages_ = std::move(handler); }

  absl::Status Start() {
    RETURN_IF_ERROR(listener_.Listen(options_.host, options_.port));
    LOG_INFO("http: listening address={}", tcp::FormatHostPort(options_.host, listener_.port()));
    scope_.Spawn(executor_, AcceptLoop());
    return absl::OkStatus();
  }

  uint16_t port() const { return listener_.port(); }

  void Stop() {
    listener_.Close();
    {
      absl::MutexLock lock(&mu_);
      stopped_ = true;
      for (const auto& socket : sockets_) socket->Shutdown();
    }
    while (scope_.size() > 0) absl::SleepFor(absl::Milliseconds(1));
  }

 private:
  using Parser = beast::request_parser<beast::empty_body>;
  using SharedSocket = std::shared_ptr<tcp::Socket>;

  Task<void> AcceptLoop() {
    while (std::unique_ptr<tcp::Socket> accepted = co_await listener_.Accept()) {
      const SharedSocket socket(std::move(accepted));
      absl::MutexLock lock(&mu_);
      const bool is_full = sockets_.size() >= static_cast<size_t>(options_.connections_max);
      if (stopped_ || (is_full && !waiting_.EvictOne())) continue;
      sockets_.insert(socket);
      scope_.Spawn(executor_, Serve(socket, waiting_.Enter(socket.get())));
    }
  }

  // What a client wants.
  struct Wanted {
    std::string output;           // the answer, but for a page's
    std::optional<Request> page;  // whose answer may take its time
    bool head = false;
    bool keep_alive = false;
  };

  // A connection has a place in the waiting room unless a page is being made or sent.
  Task<void> Serve(SharedSocket shared, tcp::WaitingRoom::Place place) {
    const SharedSocket socket = std::move(shared);
    Wire wire(socket.get());
    std::string input;
    bool keep_alive = false;
    {
      const tcp::Deadline deadline(executor_, socket, options_.timeout_ms);
      const bool is_proxied = options_.is_proxy && options_.is_proxy(socket->peer());
      keep_alive = !is_proxied || co_await tcp::ReadProxyHeader(socket.get());
      if (keep_alive) keep_alive = co_await wire.Begin(options_.credentials);
    }
    while (keep_alive) {
      Wanted wanted;
      {
        const tcp::Deadline deadline(executor_, socket, options_.timeout_ms);
        co_await ReadRequest(&wire, &input, &wanted);
      }
      const bool has_page = wanted.page.has_value() && BeginPage();
      if (has_page) {
        place.reset();
        Executor* const pages = options_.page_executor ? options_.page_executor : executor_;
        const Response response =
            co_await RunOn(pages, &scope_, AnswerPage(*std::move(wanted.page)));
        wanted.output = Render(response, wanted.head, wanted.keep_alive);
      } else if (wanted.page.has_value()) {
        wanted.output = Render(Refusal(503), wanted.head, wanted.keep_alive);
      }
      keep_alive = co_await Send(socket, &wire, std::move(wanted.output)) && wanted.keep_alive;
      if (has_page) --pages_under_way_;
      place = waiting_.Enter(socket.get());
    }
    place.reset();
    absl::MutexLock lock(&mu_);
    sockets_.erase(socket);
  }

  // Pages may take long, and anybody can ask for the login page. They leave room for probes.
  bool BeginPage() {
    if (++pages_under_way_ <= options_.connections_max - options_.connections_max / 8) return true;
    --pages_under_way_;
    return false;
  }

  // False if the client is gone.
  Task<bool> Send(const SharedSocket& socket, Wire* wire, std::string output) const {
    const std::string all = std::move(output);
    for (size_t at = 0; at < all.size(); at += kWriteBytes) {
      const tcp::Deadline deadline(executor_, socket, options_.timeout_ms);
      if (!co_await wire->Write(std::string_view(all).substr(at, kWriteBytes))) co_return false;
    }
    co_return true;
  }

  // Reads more behind *input. False if the client is gone.
  static Task<bool> ReadMore(Wire* wire, std::string* input) {
    const size_t held = input->size();
    input->resize(held + kReadBytes);
    const ssize_t n = co_await wire->Read(input->data() + held, kReadBytes);
    input->resize(held + static_cast<size_t>(n > 0 ? n : 0));
    co_return n > 0;
  }

  // Reads one request; *input keeps what was sent behind it. Where there is nobody to answer,
  // *wanted stays as it is.
  Task<void> ReadRequest(Wire* wire, std::string* input, Wanted* wanted) {
    Parser parser;
    parser.header_limit(static_cast<uint32_t>(kHttpHeaderBytesMax));
    parser.eager(false);
    while (!parser.is_header_done()) {
      error_code error;
      if (!input->empty()) {
        const size_t used = parser.put(boost::asio::buffer(*input), error);
        input->erase(0, used);
      }
      if (error && error != beast::error::need_more) {
        wanted->output = Render(Refusal(StatusOf(error)), /*head=*/false, /*keep_alive=*/false);
        co_return;
      }
      if (parser.is_header_done()) break;
      if (input->size() >= static_cast<size_t>(kHttpHeaderBytesMax)) {
        wanted->output = Render(Refusal(431), /*head=*/false, /*keep_alive=*/false);
        co_return;
      }
      if (!co_await ReadMore(wire, input)) co_return;
    }
    wanted->head = parser.get().method() == beast::verb::head;
    if (IsForPage(parser)) {
      Request request = RequestOf(parser, *wire);
      const bool takes_body = request.posts && !parser.chunked();
      const size_t size = takes_body ? parser.content_length().value_or(0) : 0;
      if (size > kBodyBytesMax || (HasBody(parser) && !takes_body)) {
        wanted->output = Render(Refusal(413), wanted->head, /*keep_alive=*/false);
        co_return;
      }
      while (input->size() < size) {
        if (!co_await ReadMore(wire, input)) co_return;
      }
      request.body = input->substr(0, size);
      input->erase(0, size);
      wanted->keep_alive = parser.keep_alive();
      wanted->page = std::move(request);
      co_return;
    }
    // A body is never read, so that what follows its head is not taken for a request.
    wanted->keep_alive = parser.keep_alive() && !HasBody(parser);
    wanted->output = Render(Answer(parser), wanted->head, wanted->keep_alive);
  }

  static std::string_view PathOf(const Parser& parser, std::string_view* query) {
    const auto target = parser.get().target();
    std::string_view path(target.data(), target.size());
    if (const size_t mark = path.find('?'); mark != std::string_view::npos) {
      *query = path.substr(mark + 1);
      path = path.substr(0, mark);
    }
    return path;
  }

  bool IsForPage(const Parser& parser) const {
    std::string_view query;
    const auto method = parser.get().method();
    const bool known =
        method == beast::verb::get || method == beast::verb::head || method == beast::verb::post;
    return pages_ && known && !handlers_.contains(PathOf(parser, &query));
  }

  static Request RequestOf(const Parser& parser, const Wire& wire) {
    const auto header = [&](beast::field name) {
      const auto value = parser.get()[name];
      return std::string(value.data(), value.size());
    };
    std::string_view query;
    const std::string_view path = PathOf(parser, &query);
    return {.posts = parser.get().method() == beast::verb::post,
            .path = std::string(path),
            .query = std::string(query),
            .body = {},
            .host = header(beast::field::host),
            .origin = header(beast::field::origin),
            .cookie = header(beast::field::cookie),
            .peer = wire.peer(),
            .encrypted = wire.encrypted(),
            .certificate = wire.certificate()};
  }

  Task<Response> AnswerPage(Request request) {
    if (options_.credentials == nullptr || request.encrypted) {
      co_return co_await pages_(std::move(request));
    }
    // The host is the client's own word, and goes back to him alone.
    const bool plain = request.host.find_first_not_of(
                           "abcdefghijklmnopqrstuvwxyz"
                           "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
                           "0123456789.-:[]") == std::string::npos;
    if (request.posts || request.host.empty() || !plain) co_return Refusal(403);
    Response response = Refusal(307);
    response.headers.emplace_back("Location", "https://" + request.host + "/");
    co_return response;
  }

  Response Answer(const Parser& parser) const {
    const auto method = parser.get().method();
    if (method != beast::verb::get && method != beast::verb::head) return Refusal(405);
    if (HasBody(parser)) return Refusal(413);
    std::string_view query;
    const auto handler = handlers_.find(PathOf(parser, &query));
    return handler == handlers_.end() ? Refusal(404) : handler->second(query);
  }

  const ServerOptions options_;
  AsioExecutor* const executor_;
  tcp::Listener listener_;
  std::map<std::string, Handler, std::less<>> handlers_;  // constant after Start
  PageHandler pages_;                                     // likewise; may be empty
  tcp::WaitingRoom waiting_;
  std::atomic<int> pages_under_way_ = 0;
  absl::Mutex mu_;
  std::set<SharedSocket> sockets_ ABSL_GUARDED_BY(mu_);
  bool stopped_ ABSL_GUARDED_BY(mu_) = false;
  TaskScope scope_;
};

Server::Server(ServerOptions options, AsioExecutor* executor)
    : impl_(std::make_unique<Impl>(std::move(options), executor)) {}

Server::~Server() {
  Stop();
}

void Server::Handle(std::string path, Handler handler) {
  impl_->Handle(std::move(path), std::move(handler));
}
void Server::HandlePages(PageHandler handler) {
  impl_->HandlePages(std::move(handler));
}
absl::Status Server::Start() {
  return impl_->Start();
}
uint16_t Server::port() const {
  return impl_->port();
}
void Server::Stop() {
  impl_->Stop();
}

Handler HealthHandler(std::function<absl::Status()> check) {
  return [check = std::move(check)](std::string_view) {
    const absl::Status status = check();
    if (status.ok()) {
      return Response{.content_type = "application/json", .body = "{\"status\":\"ok\"}\n"};
    }
    return Response{.status = 503,
                    .content_type = "application/json",
                    .body = fmt::format("{{\"status\":\"unavailable\",\"reason\":{}}}\n",
                                        JsonString(std::string(status.message())))};
  };
}

Handler MetricsHandler(const metrics::Registry* registry) {
  return [registry](std::string_view) {
    return Response{.content_type = "text/plain; version=0.0.4; charset=utf-8",
                    .body = registry->PrometheusText()};
  };
}

}  // namespace steno::http
