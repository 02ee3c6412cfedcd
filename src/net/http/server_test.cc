// Runs testdata/*.td: each block opens a connection and sends its input to the server.
//   send [pieces=N] [answers=1]   the input's lines, each ended by CR LF (\r\n); a line `\` is left
//                                 out. Sent in pieces of N bytes. Prints the answers, then "closed"
//                                 if the server has closed.
//   send-long bytes=N             a request whose head has N bytes
// The server knows /health (healthy), /sick, /metrics and /echo, which answers with its query.
#include "net/http/server.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <memory>
#include <sstream>
#include <string>
#include <thread>

#include "absl/status/status.h"
#include "base/rng.h"
#include "testing/datadriven.h"

namespace steno::http {
namespace {

class Client {
 public:
  explicit Client(uint16_t port) : fd_(socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    EXPECT_EQ(connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  }
  ~Client() { close(fd_); }
  Client(const Client&) = delete;

  void Send(std::string_view bytes, size_t piece) {
    for (; !bytes.empty(); bytes.remove_prefix(std::min(piece, bytes.size()))) {
      if (send(fd_, bytes.data(), std::min(piece, bytes.size()), MSG_NOSIGNAL) < 0) return;
    }
  }

  // A whole answer, or "closed".
  std::string Answer() {
    while (input_.find("\r\n\r\n") == std::string::npos) {
      if (!Receive()) return "closed";
    }
    const size_t head = input_.find("\r\n\r\n") + 4;
    const size_t at = input_.find("Content-Length: ");
    const size_t body = std::strtoull(input_.c_str() + at + 16, nullptr, 10);
    while (!head_only_ && input_.size() < head + body) {
      if (!Receive()) return "cut short";
    }
    const std::string answer = input_.substr(0, head + (head_only_ ? 0 : body));
    input_.erase(0, answer.size());
    return answer;
  }
  void set_head_only(bool head_only) { head_only_ = head_only; }

 private:
  bool Receive() {
    char buffer[4096];
    const ssize_t n = recv(fd_, buffer, sizeof buffer, 0);
    if (n > 0) input_.append(buffer, static_cast<size_t>(n));
    return n > 0;
  }

  int fd_;
  std::string input_;
  bool head_only_ = false;
};

class TestServer {
 public:
  explicit TestServer(ServerOptions options = {}, PageHandler pages = {})
      : executor_(2), server_(options, &executor_) {
    if (pages) server_.HandlePages(std::move(pages));
    registry_.AddCounter("requests_total", "Requests.")->Increment(7);
    server_.Handle("/health", HealthHandler([] { return absl::OkStatus(); }));
    server_.Handle("/sick",
                   HealthHandler([] { return absl::UnavailableError("no \"quorum\"\n"); }));
    server_.Handle("/metrics", MetricsHandler(&registry_));
    server_.Handle("/echo", [](std::string_view query) {
      return Response{.body = std::string(query) + "\n"};
    });
    EXPECT_TRUE(server_.Start().ok());
  }
  uint16_t port() const { return server_.port(); }

 private:
  metrics::Registry registry_;
  AsioExecutor executor_;
  Server server_;
};

class HttpRunner : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }

  std::string Run(const datadriven::Command& command) override {
    std::string bytes;
    std::istringstream lines(command.input);
    for (std::string line; std::getline(lines, line);) {
      if (line != "\\") bytes += line + "\r\n";
    }
    // An empty line ends a head; in the file it is written as a line of one blank.
    for (size_t at = 0; (at = bytes.find("\r\n \r\n", at)) != std::string::npos;) {
      bytes.erase(at + 2, 1);
    }
    if (command.name == "send-long") {
      bytes = "GET /health HTTP/1.1\r\nHost: h\r\nX: ";
      bytes += std::string(static_cast<size_t>(command.IntArg("bytes")) - bytes.size() - 4, 'x');
      bytes += "\r\n\r\n";
    } else if (command.name != "send") {
      command.Fail("unknown command");
    }
    Client client(server_.port());
    client.set_head_only(bytes.starts_with("HEAD"));
    client.Send(bytes, static_cast<size_t>(command.IntArg("pieces", 1 << 20)));
    std::string out;
    for (int64_t i = command.IntArg("answers", 1); i > 0; --i) {
      const std::string answer = client.Answer();
      for (const char c : answer) {
        if (c != '\r') out += c;
      }
      if (!out.ends_with('\n')) out += '\n';
      if (answer == "closed") break;
    }
    return out;
  }

 private:
  TestServer server_;
};

STENO_REGISTER_DATA_TESTS(Http, "testdata", HttpRunner);

TEST(HttpServer, DisconnectsSilentClients) {
  TestServer server({.timeout_ms = 1});
  Client silent(server.port());
  EXPECT_EQ(silent.Answer(), "closed");
  Client slow(server.port());
  slow.Send("GET /hea", 100);
  EXPECT_EQ(slow.Answer(), "closed");
}

Task<Response> SlowPage(Request) {
  co_await Sleep(300'000'000);
  co_return Response{.body = "made at last"};
}

TEST(HttpServer, GivesPagesTheirTime) {
  TestServer server({.timeout_ms = 100}, SlowPage);
  // On a busy machine, sending the request can time out. A timeout that covered the page would
  // close every attempt.
  std::string answer = "closed";
  for (int attempt = 0; attempt < 10 && answer == "closed"; ++attempt) {
    Client client(server.port());
    client.Send("GET /a HTTP/1.1\r\nHost: h\r\n\r\n", 1000);
    answer = client.Answer();
  }
  EXPECT_TRUE(answer.ends_with("made at last")) << answer;
}

Task<Response> EchoPage(Request request) {
  co_return Response{
      .body = fmt::format("{} {}?{} [{}] {} {}", request.posts ? "POST" : "GET", request.path,
                          request.query, request.body, request.host, request.cookie),
      .headers = {{"X-Page", "1"}}};
}

TEST(HttpServer, GivesPagesTheirForms) {
  TestServer server({}, EchoPage);
  Client client(server.port());
  // Two at once: a body ends where its head says.
  client.Send(
      "POST /a?b=c HTTP/1.1\r\nHost: h\r\nCookie: d=e\r\nContent-Length: 3\r\n\r\nx=y"
      "GET /f HTTP/1.1\r\nHost: h\r\n\r\n",
      7);
  const std::string posted = client.Answer();
  EXPECT_NE(posted.find("\r\nX-Page: 1\r\n"), std::string::npos) << posted;
  EXPECT_TRUE(posted.ends_with("\r\n\r\nPOST /a?b=c [x=y] h d=e")) << posted;
  EXPECT_TRUE(client.Answer().ends_with("GET /f? [] h "));
  client.Send("GET /health HTTP/1.1\r\nHost: h\r\n\r\n", 100);
  EXPECT_TRUE(client.Answer().ends_with("{\"status\":\"ok\"}\n"));
  for (const char* refused : {"POST /a HTTP/1.1\r\nHost: h\r\nContent-Length: 20000\r\n\r\n",
                              "POST /a HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n",
                              "GET /a HTTP/1.1\r\nHost: h\r\nContent-Length: 3\r\n\r\nabc"}) {
    Client other(server.port());
    other.Send(refused, 1000);
    EXPECT_EQ(other.Answer().substr(0, 12), "HTTP/1.1 413") << refused;
    EXPECT_EQ(other.Answer(), "closed");
  }
}

TEST(HttpServer, AnIdleConnectionMakesRoomForANewOne) {
  TestServer server({.connections_max = 1});
  Client idle(server.port());
  Client probe(server.port());
  probe.Send("GET /health HTTP/1.1\r\nHost: h\r\n\r\n", 1000);
  EXPECT_EQ(probe.Answer().substr(0, 15), "HTTP/1.1 200 OK");
  EXPECT_EQ(idle.Answer(), "closed");
}

TEST(HttpServer, SurvivesGarbage) {
  TestServer server;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    Rng rng(seed);
    std::string bytes = "GET /metrics HTTP/1.1\r\nHost: h\r\nContent-Length: 0\r\n\r\n";
    for (uint64_t i = 1 + rng.Below(6); i > 0; --i) {
      bytes[rng.Below(bytes.size())] = static_cast<char>(rng.Below(256));
    }
    Client client(server.port());
    client.Send(bytes, 1 + rng.Below(bytes.size()));
  }
  Client client(server.port());
  client.Send("GET /health HTTP/1.1\r\nHost: h\r\n\r\n", 1000);
  EXPECT_EQ(client.Answer().substr(0, 15), "HTTP/1.1 200 OK");
}

}  // namespace
}  // namespace steno::http
