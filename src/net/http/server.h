// A small HTTP/1.1 server: GET and HEAD of a few fixed paths for probes and scrapers, and pages for
// people.
//
//   Server server({.host = "127.0.0.1", .port = 8080}, &executor);
//   server.Handle("/metrics", [&] { return Response{.body = registry.PrometheusText()}; });
//   RETURN_IF_ERROR(server.Start());
//
// Every connection is a coroutine. A client has a time to say what it wants, and to take each part
// of the answer; a page may take longer to be made. The size of a head is limited. What is not HTTP
// is answered 400 and disconnected; other methods 405, other paths 404, a body or a longer head 413
// and 431. Only pages take a POST, with a short body.
//
// With certificates the port tells by the first byte whether a client speaks TLS. Probes and
// scrapers need not; whoever asks for a page in the clear is sent to the first one by https.
//
// Boost.Beast parses; it shows nowhere outside of the .cc. Thread-safe, but for Handle and
// HandlePages.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "auth/certificate.h"
#include "base/metrics.h"
#include "net/tcp/limits.h"
#include "net/tcp/proxy_protocol.h"
#include "net/tls/credentials.h"
#include "runtime/asio_executor.h"
#include "runtime/task.h"

namespace steno::http {

struct Response {
  int status = 200;
  std::string content_type = "text/plain; charset=utf-8";
  std::string body;
  std::vector<std::pair<std::string, std::string>> headers = {};  // further ones
};

// What asks for a page.
struct Request {
  bool posts = false;
  std::string path;
  std::string query;  // what stands behind the path's '?'
  std::string body;   // of a POST
  std::string host;   // these as the headers of these names say, or empty
  std::string origin;
  std::string cookie;
  std::string peer;  // address and port
  bool encrypted = false;
  // A client is asked for it only as tls::kAdministrationServerName describes.
  std::optional<auth::Certificate> certificate;
};
// Called on the executor of pages, several at a time.
using PageHandler = std::function<Task<Response>(Request request)>;

// Called on the executor's threads, several at a time; must not block. `query` is what stands
// behind the path's '?'.
using Handler = std::function<Response(std::string_view query)>;

struct ServerOptions {
  std::string host = "127.0.0.1";
  uint16_t port = 0;  // 0: the kernel chooses
  int connections_max = kHttpConnectionsMax;
  // For a request to arrive, and for each part of its answer to be taken.
  int64_t timeout_ms = kHttpTimeoutMs;
  // Outlives the server; null: nothing is encrypted.
  tls::Credentials* credentials = nullptr;
  // Makes the pages, so that they do not delay probes. It runs until Stop has returned. Null: the
  // server's executor.
  Executor* page_executor = nullptr;
  tcp::IsProxy is_proxy = nullptr;
};

class Server {
 public:
  // `executor` outlives the server, and runs until Stop has returned.
  Server(ServerOptions options, AsioExecutor* executor);
  // Stops.
  ~Server();
  Server(const Server&) = delete;

  // Answers GET and HEAD of exactly `path`. Before Start.
  void Handle(std::string path, Handler handler);
  // Answers all other paths. Before Start.
  void HandlePages(PageHandler handler);
  absl::Status Start();
  // REQUIRES: Start succeeded.
  uint16_t port() const;
  // Disconnects every client. Idempotent. Not to be called on a thread of the executor.
  void Stop();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

// /health: 200 `{"status":"ok"}`, or 503 with the message of what `check` gives.
Handler HealthHandler(std::function<absl::Status()> check);
// /metrics: the registry, which outlives the handler.
Handler MetricsHandler(const metrics::Registry* registry);

}  // namespace steno::http
