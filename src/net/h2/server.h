// Remote calls in the form that gRPC gives them, served over HTTP/2 by the node's own threads: what
// clients of etcd speak. gRPC's own library, which net/rpc uses, costs a small call several times
// as much as what is done for it.
//
//   Server server({.host = "127.0.0.1", .port = 2379}, &executor);
//   server.Handle("/package.Service/Method", [](std::shared_ptr<Call> call, std::string message) {
//     call->Finish(absl::OkStatus(), Answer(message));
//   });
//
// libnghttp2 reads and writes the frames; it shows nowhere outside of the .cc. One coroutine a
// connection reads, and sends all that was answered meanwhile together. Codes of absl::Status are
// those of gRPC. Compressed messages are refused, as gRPC has it.
//
// Thread-safe, but for Handle.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "net/tcp/limits.h"
#include "net/tls/credentials.h"
#include "runtime/asio_executor.h"
#include "runtime/task.h"

namespace steno::h2 {

// What one message may hold, as etcd has it: its longest request, and what belongs to that.
inline constexpr size_t kMessageBytesMax = 2 << 20;

// One call of a client. It may be kept for as long as somebody means to answer it.
class Call {
 public:
  virtual ~Call() = default;

  // The client's next message, behind the one that the call began with; nothing: it sends no more.
  // One coroutine at a time.
  virtual Task<std::optional<std::string>> Read() = 0;
  // Sends a message before the end. False: the client is gone.
  virtual bool Send(std::string message) = 0;
  // Waits until the client has taken most of what was sent. False: it is gone.
  virtual Task<bool> Drained() = 0;
  // Ends the call, after a last message where there is one. The first end counts.
  virtual void Finish(const absl::Status& status, std::optional<std::string> message = {}) = 0;

  // The client has ended the call, or is gone: nobody will hear an answer.
  virtual bool gone() const = 0;
  // Sets `woken` once that is so.
  virtual void WakeWhenGone(Promise<bool> woken) = 0;
  // The client sent `hasleader: true`: it prefers an error to waiting on a node that is cut off.
  virtual bool requires_leader() const { return false; }
};

// Called on the executor's threads, several at a time, with the client's first message. What comes
// next on the connection waits until it returns.
using Method = std::function<void(std::shared_ptr<Call> call, std::string message)>;

// A method as clients of HTTP/1.1 call it on the same port, in the manner of gRPC's JSON gateway.
struct JsonRoute {
  std::string method;    // the path given to Handle
  bool is_get = false;   // otherwise it takes POST
  bool streams = false;  // each answer is sent at once, as {"result": ...}
  bool lingers = false;  // the end of the request does not end the client's messages
  // The messages in a request's body; at least one.
  std::function<absl::StatusOr<std::vector<std::string>>(std::string_view body)> from_json;
  std::function<absl::StatusOr<std::string>(const std::string& message)> to_json;
};

struct ServerOptions {
  std::string host;
  uint16_t port = 0;  // 0: the kernel chooses
  // Outlives the server; null: nothing is encrypted. With them, only root and nodes are admitted.
  tls::Credentials* credentials = nullptr;
  // Beyond, a client that is not admitted is disconnected, or else the new one.
  int connections_max = 10'000;
};

class Server {
 public:
  // `executor` outlives the server and all of its calls, and runs until Stop has returned.
  Server(ServerOptions options, AsioExecutor* executor);
  // Stops.
  ~Server();
  Server(const Server&) = delete;

  // Answers calls of exactly `path`. Before Start.
  void Handle(std::string path, Method method);
  void HandleJson(std::string path, JsonRoute route);
  absl::Status Start();
  // REQUIRES: Start succeeded.
  uint16_t port() const;
  // Nobody is let in any more.
  void Close();
  // Disconnects every client. Idempotent. Not to be called on a thread of the executor.
  void Stop();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace steno::h2
