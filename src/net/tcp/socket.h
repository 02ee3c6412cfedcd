// Sockets that coroutines wait on: what pgwire, http and link share.
//
//   Listener listener(&executor);
//   RETURN_IF_ERROR(listener.Listen("127.0.0.1", 0));
//   while (std::unique_ptr<Socket> socket = co_await listener.Accept()) ...
//   ssize_t n = co_await socket->Read(buffer, size);
//   bool sent = co_await socket->Write(bytes);
//
//   Connector connector(&executor);
//   absl::StatusOr<std::unique_ptr<Socket>> socket = co_await connector.Connect(address, 5'000);
//
// A waiting coroutine is resumed on a thread of the AsioExecutor. A write first tries to send at
// once, so that an answer that fits the kernel's buffer costs one system call and no suspension.
// One coroutine at a time reads and writes; methods marked thread-safe may be called beside it.
#pragma once

#include <sys/types.h>
#include <sys/uio.h>

#include <coroutine>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/statement_context.h"
#include "runtime/poller.h"

namespace steno {
class AsioExecutor;
}

namespace steno::tcp {

class Socket {
 public:
  struct Impl;
  explicit Socket(std::unique_ptr<Impl> impl);
  // Closes. REQUIRES: no coroutine waits.
  ~Socket();

  // What a read gives that was interrupted.
  static constexpr ssize_t kInterrupted = -2;
  // Gives the number of bytes read, at least one; 0 at the end of the stream; -1 on an error.
  class ReadAwaiter;
  ReadAwaiter Read(char* data, size_t size);
  // The same, and leaves what it gives to be read again.
  ReadAwaiter Peek(char* data, size_t size);

  // Gives true once all bytes are handed to the kernel; false if the peer is gone.
  class WriteAwaiter;
  WriteAwaiter Write(std::string_view bytes);

  // Hands over as much as the kernel takes now: so many bytes, 0 for none; -1 if the peer is gone.
  // Thread-safe beside a coroutine that reads, but one at a time and not beside Write.
  ssize_t SendSome(const iovec* parts, size_t count);
  // Waits until SendSome may send, or has to say that the peer is gone.
  class WritableAwaiter;
  WritableAwaiter Writable();
  // The connection breaks where the peer does not take what was sent for so long.
  void LimitSilence(int64_t timeout_ms);

  // A read that finds nothing, the one that waits or the next, gives kInterrupted. Thread-safe.
  void Interrupt();
  // Ends both directions: a waiting coroutine wakes. Thread-safe.
  void Shutdown();
  // What is not read yet becomes the end of the stream; writing goes on. Thread-safe.
  void ShutdownReads();
  // Whether the peer has closed its side, or the connection is broken, even if bytes that it sent
  // before are still unread. One system call. Thread-safe.
  bool PeerClosed() const;
  // Whether something is sent to the peer again, as it has answered nothing for so long. One that
  // was idle before may have missed it only once, so ask again. Keep-alive says nothing of such a
  // one, and the operating system gives it up after a quarter of an hour only. One that does not
  // read, but lives, is none. One system call. Thread-safe.
  bool PeerSilent(int64_t silence_ms) const;
  // How often in a row the kernel has tried again to send without an acknowledgement. Thread-safe.
  int UnansweredRetries() const;
  // "127.0.0.1:40312". Thread-safe.
  const std::string& peer() const;
  // The same for this end.
  const std::string& local() const;
  // For the client that a proxy names. REQUIRES: no other thread calls peer() meanwhile.
  void SetPeer(std::string peer);
  // From now on, waiting coroutines are resumed on `executor`, which outlives the socket.
  // REQUIRES: no coroutine waits, and nobody calls Interrupt meanwhile.
  void MoveTo(AsioExecutor* executor);
  // From now on, a thread of `helper` may resume them too; see Poller::Watch.
  // REQUIRES: as MoveTo.
  void ShareWith(AsioExecutor* helper);
  // Gives the descriptor away, for another library to read, write and close. Nothing else may be
  // called after it. REQUIRES: no coroutine waits.
  int Release();

 private:
  // True: the awaiter has its result. False: it waits, or has its result on another thread already
  // and may be gone.
  bool Finish(ReadAwaiter* awaiter);
  bool Finish(WriteAwaiter* awaiter);
  bool Finish(WritableAwaiter* awaiter);
  // Gives the awaiter what there is to read, or its end. False: there is nothing yet.
  bool TryReceive(ReadAwaiter* awaiter);
  // Sends what the kernel takes now and drops it from *bytes. False if the peer is gone.
  bool TrySend(std::string_view* bytes);
  // Whether a coroutine that did not have to wait goes on at once. Now and then others come first,
  // so that a peer that always has more to say does not keep a thread to itself.
  bool GoesOn(std::coroutine_handle<> waiter);

  std::unique_ptr<Impl> impl_;
};

class Socket::ReadAwaiter final : private Poller::Waiter {
 public:
  ReadAwaiter(Socket* socket, char* data, size_t size, bool peeks)
      : socket_(socket), data_(data), size_(size), peeks_(peeks) {}
  bool await_ready() noexcept { return false; }
  bool await_suspend(std::coroutine_handle<> waiter) {
    Socket* const socket = socket_;
    waiter_ = waiter;
    return !socket->Finish(this) || !socket->GoesOn(waiter);
  }
  ssize_t await_resume() noexcept { return result_; }

 private:
  friend class Socket;
  void OnReady() override;

  Socket* socket_;
  std::coroutine_handle<> waiter_;
  char* data_;
  size_t size_;
  bool peeks_;
  ssize_t result_ = -1;
  StatementContext::Pause pause_;
};

class Socket::WritableAwaiter final : private Poller::Waiter {
 public:
  explicit WritableAwaiter(Socket* socket) : socket_(socket) {}
  bool await_ready() noexcept { return false; }
  bool await_suspend(std::coroutine_handle<> waiter) {
    waiter_ = waiter;
    return !socket_->Finish(this);
  }
  void await_resume() noexcept {}

 private:
  friend class Socket;
  void OnReady() override { waiter_.resume(); }

  Socket* socket_;
  std::coroutine_handle<> waiter_;
  StatementContext::Pause pause_;
};

class Socket::WriteAwaiter final : private Poller::Waiter {
 public:
  WriteAwaiter(Socket* socket, std::string_view bytes) : socket_(socket), bytes_(bytes) {}
  bool await_ready() {
    sent_ = socket_->TrySend(&bytes_);
    return !sent_ || bytes_.empty();
  }
  bool await_suspend(std::coroutine_handle<> waiter) {
    waiter_ = waiter;
    return !socket_->Finish(this);
  }
  bool await_resume() noexcept { return sent_; }

 private:
  friend class Socket;
  void OnReady() override {
    const std::coroutine_handle<> waiter = waiter_;
    if (await_ready() || socket_->Finish(this)) waiter.resume();
  }

  Socket* socket_;
  std::coroutine_handle<> waiter_;
  std::string_view bytes_;
  bool sent_ = false;
  StatementContext::Pause pause_;
};

class Listener {
 public:
  struct Impl;
  // `executor` outlives the listener and every socket that it accepts.
  explicit Listener(AsioExecutor* executor);
  // REQUIRES: no coroutine waits.
  ~Listener();

  // Binds and listens. `host` is an address, a name, of which every address of this machine counts,
  // or empty for every address there is; port 0 lets the kernel choose. InvalidArgument where the
  // host does not resolve, Unavailable where an address cannot be bound. Once.
  absl::Status Listen(const std::string& host, uint16_t port);
  // REQUIRES: Listen succeeded.
  uint16_t port() const { return port_; }

  // Gives the next connection (TCP_NODELAY and keep-alive set); nullptr once closed. An error such
  // as running out of file descriptors is waited out. One coroutine at a time.
  class AcceptAwaiter;
  AcceptAwaiter Accept();
  // Returns a connection that is pending already, or nullptr. REQUIRES: no coroutine waits.
  std::unique_ptr<Socket> TryAccept();

  // Stops listening: a waiting coroutine gets nullptr, clients are refused. Thread-safe.
  void Close();

 private:
  void StartAccept(AcceptAwaiter* awaiter, std::coroutine_handle<> waiter);

  // Outlives the listener in what the executor still has to tell it.
  std::shared_ptr<Impl> impl_;
  uint16_t port_ = 0;
};

class Listener::AcceptAwaiter {
 public:
  explicit AcceptAwaiter(Listener* listener) : listener_(listener) {}
  bool await_ready() noexcept { return false; }
  void await_suspend(std::coroutine_handle<> waiter) { listener_->StartAccept(this, waiter); }
  std::unique_ptr<Socket> await_resume() noexcept { return std::move(socket_); }

 private:
  friend class Listener;
  Listener* listener_;
  std::unique_ptr<Socket> socket_;
  StatementContext::Pause pause_;
};

// One attempt to connect.
class Connector {
 public:
  // `executor` outlives the connector and its socket.
  explicit Connector(AsioExecutor* executor);
  // REQUIRES: no coroutine waits.
  ~Connector();

  // Both ends will send only packets that every network must carry. Call it before Connect.
  void UseSmallPackets();
  // Gives a connection to HOST:PORT, at whichever of its addresses somebody listens. Unavailable
  // says what was met, also after `timeout_ms`. Once.
  class ConnectAwaiter;
  ConnectAwaiter Connect(std::string address, int64_t timeout_ms);
  // A waiting coroutine gets Cancelled, unless it is just being given something else.
  void Cancel();

 private:
  struct Impl;
  void Start(ConnectAwaiter* awaiter, std::coroutine_handle<> waiter);

  // Outlives the connector in what the executor still has to tell it.
  std::shared_ptr<Impl> impl_;
};

class Connector::ConnectAwaiter {
 public:
  ConnectAwaiter(Connector* connector, std::string address, int64_t timeout_ms)
      : connector_(connector), address_(std::move(address)), timeout_ms_(timeout_ms) {}
  bool await_ready() noexcept { return false; }
  void await_suspend(std::coroutine_handle<> waiter) { connector_->Start(this, waiter); }
  absl::StatusOr<std::unique_ptr<Socket>> await_resume() noexcept { return std::move(result_); }

 private:
  friend class Connector;
  Connector* connector_;
  std::string address_;
  int64_t timeout_ms_;
  absl::StatusOr<std::unique_ptr<Socket>> result_;
  StatementContext::Pause pause_;
};

inline Socket::ReadAwaiter Socket::Read(char* data, size_t size) {
  return ReadAwaiter(this, data, size, /*peeks=*/false);
}
inline Socket::ReadAwaiter Socket::Peek(char* data, size_t size) {
  return ReadAwaiter(this, data, size, /*peeks=*/true);
}
inline Socket::WritableAwaiter Socket::Writable() {
  return WritableAwaiter(this);
}
inline Connector::ConnectAwaiter Connector::Connect(std::string address, int64_t timeout_ms) {
  return ConnectAwaiter(this, std::move(address), timeout_ms);
}
inline Socket::WriteAwaiter Socket::Write(std::string_view bytes) {
  return WriteAwaiter(this, bytes);
}
inline Listener::AcceptAwaiter Listener::Accept() {
  return AcceptAwaiter(this);
}

}  // namespace steno::tcp
