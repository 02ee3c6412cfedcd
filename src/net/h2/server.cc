#include "net/h2/server.h"

#include <set>
#include <type_traits>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "base/status_macros.h"
#include "net/h2/json_session.h"
#include "net/h2/session.h"
#include "net/tcp/address.h"
#include "net/tcp/deadline.h"
#include "net/tcp/socket.h"
#include "net/tcp/waiting_room.h"
#include "net/tls/stream.h"
#include "runtime/event.h"

namespace steno::h2 {
namespace {

constexpr size_t kReadBytes = 32 << 10;
constexpr std::string_view kPreface = "PRI ";
constexpr int64_t kHandshakeMs = 10'000;
// A client that is not admitted can send enough to be told so.
constexpr size_t kUnadmittedBytesMax = 64 << 10;
// A client that takes nothing for so long is gone.
constexpr int64_t kSilenceMs = 60'000;
// What a connection keeps of its output in memory while it has none.
constexpr size_t kIdleBytesMax = 16 << 10;

}  // namespace

class Server::Impl {
 public:
  Impl(ServerOptions options, AsioExecutor* executor)
      : options_(std::move(options)), executor_(executor), listener_(executor) {}

  void Handle(std::string path, Method method) { methods_[std::move(path)] = std::move(method); }
  void HandleJson(std::string path, JsonRoute route) {
    routes_[std::move(path)] = std::move(route);
  }

  absl::Status Start() {
    RETURN_IF_ERROR(listener_.Listen(options_.host, options_.port));
    scope_.Spawn(executor_, AcceptLoop());
    return absl::OkStatus();
  }

  uint16_t port() const { return listener_.port(); }

  void Close() { listener_.Close(); }

  void Stop() {
    listener_.Close();
    {
      absl::MutexLock lock(&mu_);
      stopped_ = true;
      for (const auto& socket : sockets_) socket->Shutdown();
    }
    while (scope_.size() > 0) Event().WaitMs(1);
  }

 private:
  using SharedSocket = std::shared_ptr<tcp::Socket>;

  // What a connection's coroutine has.
  struct Connection {
    SharedSocket socket;
    std::unique_ptr<tls::Stream> encrypted;
    absl::Status admitted;

    Task<ssize_t> Read(char* data, size_t size) {
      if (encrypted != nullptr) co_return co_await encrypted->Read(data, size);
      co_return co_await socket->Read(data, size);
    }
    Task<bool> Write(std::string_view bytes) {
      if (encrypted != nullptr) co_return co_await encrypted->Write(bytes);
      co_return co_await socket->Write(bytes);
    }
  };

  Task<void> AcceptLoop() {
    while (std::unique_ptr<tcp::Socket> accepted = co_await listener_.Accept()) {
      const SharedSocket socket(std::move(accepted));
      absl::MutexLock lock(&mu_);
      const bool full = sockets_.size() >= static_cast<size_t>(options_.connections_max);
      if (stopped_ || (full && !waiting_.EvictOne())) continue;
      sockets_.insert(socket);
      scope_.Spawn(executor_, Serve(socket, waiting_.Enter(socket.get())));
    }
  }

  // False if the client is gone, or does not agree.
  Task<bool> Begin(Connection* connection) {
    connection->socket->LimitSilence(kSilenceMs);
    if (options_.credentials != nullptr) {
      const tcp::Deadline deadline(executor_, connection->socket, kHandshakeMs);
      connection->encrypted = std::make_unique<tls::Stream>(
          options_.credentials->Current(), connection->socket.get(), tls::Stream::Protocol::kCalls);
      const absl::Status accepted = co_await connection->encrypted->Accept("");
      if (!accepted.ok()) co_return false;
      connection->admitted =
          auth::CheckRank(connection->encrypted->PeerCertificate().value_or(auth::Certificate()),
                          auth::Rank::kAdministrator);
    }
    co_return true;
  }

  // Enough of the client's first bytes to tell HTTP/2's preface; fewer if it is gone.
  Task<std::string> ReadOpening(Connection* connection) {
    std::string opening(kPreface.size(), '\0');
    size_t filled = 0;
    while (filled < opening.size()) {
      const ssize_t size = co_await connection->Read(&opening[filled], opening.size() - filled);
      if (size <= 0) break;
      filled += static_cast<size_t>(size);
    }
    opening.resize(filled);
    co_return opening;
  }

  Task<void> Serve(SharedSocket shared, tcp::WaitingRoom::Place place) {
    Connection connection{.socket = std::move(shared), .encrypted = nullptr, .admitted = {}};
    std::string opening;
    if (co_await Begin(&connection)) {
      if (connection.admitted.ok()) place.reset();
      opening = co_await ReadOpening(&connection);
    }
    const std::function<void()> wake = [socket = connection.socket] { socket->Interrupt(); };
    if (opening == kPreface) {
      const auto session = std::make_shared<Session>(wake);
      session->Begin();
      if (session->Receive(opening)) co_await Exchange(&connection, session.get());
      session->End();
    } else if (opening.size() == kPreface.size()) {
      JsonSession session(&routes_, wake);
      if (session.Receive(opening)) co_await Exchange(&connection, &session);
      session.End();
    }
    place.reset();
    // Calls that are answered still keep it.
    connection.socket->Shutdown();
    absl::MutexLock lock(&mu_);
    sockets_.erase(connection.socket);
  }

  template <typename AnySession>
  Task<void> Exchange(Connection* connection, AnySession* session) {
    const std::unique_ptr<char[]> input(new char[kReadBytes]);
    std::string output;
    size_t received = 0;
    while (session->Collect(&output)) {
      if (!output.empty()) {
        if (!co_await connection->Write(output)) co_return;
        output.clear();
        if (output.capacity() > kIdleBytesMax) output.shrink_to_fit();
        continue;
      }
      const ssize_t size = co_await connection->Read(input.get(), kReadBytes);
      if (size <= 0 && size != tcp::Socket::kInterrupted) co_return;
      if (size > 0) received += static_cast<size_t>(size);
      if (!connection->admitted.ok() && received > kUnadmittedBytesMax) co_return;
      if (size > 0 && !session->Receive({input.get(), static_cast<size_t>(size)})) co_return;
      // HTTP/2 begins calls only when bytes arrive.
      if (size <= 0 && std::is_same_v<AnySession, Session>) continue;
      for (auto& stream : session->TakeBegun()) Call(std::move(stream), connection->admitted);
    }
  }

  template <typename AnyCall>
  void Call(std::shared_ptr<AnyCall> stream, const absl::Status& admitted) const {
    const auto method = methods_.find(stream->path());
    if (!admitted.ok()) {
      stream->Finish(admitted, std::nullopt);
    } else if (method == methods_.end()) {
      stream->Finish(absl::UnimplementedError("unknown method " + stream->path()), std::nullopt);
    } else {
      std::string message = stream->TakeFirst();
      method->second(std::move(stream), std::move(message));
    }
  }

  const ServerOptions options_;
  AsioExecutor* const executor_;
  tcp::Listener listener_;
  absl::flat_hash_map<std::string, Method> methods_;  // constant after Start
  JsonRoutes routes_;                                 // likewise
  tcp::WaitingRoom waiting_;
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

void Server::Handle(std::string path, Method method) {
  impl_->Handle(std::move(path), std::move(method));
}
void Server::HandleJson(std::string path, JsonRoute route) {
  impl_->HandleJson(std::move(path), std::move(route));
}
absl::Status Server::Start() {
  return impl_->Start();
}
uint16_t Server::port() const {
  return impl_->port();
}
void Server::Close() {
  impl_->Close();
}
void Server::Stop() {
  impl_->Stop();
}

}  // namespace steno::h2
