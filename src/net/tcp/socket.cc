#include "net/tcp/socket.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "net/tcp/socket_impl.h"

namespace steno::tcp {

// Reads from a peer that always has more to say, before others come.
static constexpr int kReadsInARow = 16;

Socket::Socket(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Socket::~Socket() = default;

bool Socket::Finish(ReadAwaiter* awaiter) {
  while (!impl_->watch->Wait(Poller::Direction::kRead, awaiter)) {
    if (TryReceive(awaiter)) return true;
  }
  return false;
}

bool Socket::TryReceive(ReadAwaiter* awaiter) {
  const int flags = MSG_DONTWAIT | (awaiter->peeks_ ? MSG_PEEK : 0);
  ssize_t n;
  do {
    n = ::recv(impl_->fd, awaiter->data_, awaiter->size_, flags);
  } while (n < 0 && errno == EINTR);
  if (n < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) {
    if (!impl_->interrupted.exchange(false)) return false;
    awaiter->result_ = kInterrupted;
    return true;
  }
  awaiter->result_ = n;
  // There is no event for what is left.
  const bool emptied = n > 0 && static_cast<size_t>(n) < awaiter->size_ && !awaiter->peeks_;
  if (!emptied || impl_->watch->ended()) impl_->watch->SetReady(Poller::Direction::kRead);
  return true;
}

void Socket::ReadAwaiter::OnReady() {
  socket_->impl_->reads_in_a_row = 0;
  // Another thread may go on with the coroutine, which has this, as soon as it waits again.
  const std::coroutine_handle<> waiter = waiter_;
  if (socket_->TryReceive(this) || socket_->Finish(this)) waiter.resume();
}

bool Socket::GoesOn(std::coroutine_handle<> waiter) {
  if (++impl_->reads_in_a_row < kReadsInARow) return true;
  impl_->reads_in_a_row = 0;
  impl_->executor->Post([waiter] { waiter.resume(); });
  return false;
}

bool Socket::TrySend(std::string_view* bytes) {
  while (!bytes->empty()) {
    const ssize_t n = ::send(impl_->fd, bytes->data(), bytes->size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (n < 0) {
      if (errno == EINTR) continue;
      return errno == EAGAIN || errno == EWOULDBLOCK;
    }
    bytes->remove_prefix(static_cast<size_t>(n));
  }
  return true;
}

bool Socket::Finish(WriteAwaiter* awaiter) {
  while (!impl_->watch->Wait(Poller::Direction::kWrite, awaiter)) {
    if (awaiter->await_ready()) return true;
  }
  return false;
}

ssize_t Socket::SendSome(const iovec* parts, size_t count) {
  msghdr message{};
  message.msg_iov = const_cast<iovec*>(parts);
  message.msg_iovlen = count;
  for (;;) {
    const ssize_t n = ::sendmsg(impl_->fd, &message, MSG_NOSIGNAL | MSG_DONTWAIT);
    if (n >= 0) return n;
    if (errno == EINTR) continue;
    return errno == EAGAIN || errno == EWOULDBLOCK ? 0 : -1;
  }
}

// Who stopped although the kernel would have taken more is told of no change.
bool Socket::Finish(WritableAwaiter* awaiter) {
  do {
    pollfd poll_fd{.fd = impl_->fd, .events = POLLOUT, .revents = 0};
    if (::poll(&poll_fd, 1, 0) != 0) return true;
  } while (!impl_->watch->Wait(Poller::Direction::kWrite, awaiter));
  return false;
}

void Socket::LimitSilence(int64_t timeout_ms) {
  const unsigned int value = static_cast<unsigned int>(timeout_ms);
  ::setsockopt(impl_->fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &value, sizeof value);
}

int Socket::UnansweredRetries() const {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(impl_->fd, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return 0;
  // A packet that this machine drops itself is retried as a probe.
  return std::max(info.tcpi_retransmits, info.tcpi_probes);
}

void Socket::Interrupt() {
  impl_->interrupted.store(true);
  Poller::Waiter* const waiter = impl_->watch->Signal(Poller::Direction::kRead);
  if (waiter != nullptr) impl_->executor->Post([waiter] { waiter->OnReady(); });
}

void Socket::Shutdown() {
  ::shutdown(impl_->fd, SHUT_RDWR);
}

void Socket::ShutdownReads() {
  ::shutdown(impl_->fd, SHUT_RD);
}

bool Socket::PeerClosed() const {
  pollfd poll_fd{.fd = impl_->fd, .events = POLLRDHUP, .revents = 0};
  return ::poll(&poll_fd, 1, 0) == 1 &&
         (poll_fd.revents & (POLLRDHUP | POLLHUP | POLLERR | POLLNVAL)) != 0;
}

// A peer without room for more is probed, and answers. How long the next retransmission waits tells
// nothing: it stays short where the network says that there is no such machine.
bool Socket::PeerSilent(int64_t silence_ms) const {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(impl_->fd, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return false;
  return info.tcpi_retransmits > 0 && info.tcpi_last_ack_recv >= silence_ms;
}

const std::string& Socket::peer() const {
  return impl_->peer;
}

const std::string& Socket::local() const {
  return impl_->local;
}

void Socket::SetPeer(std::string peer) {
  impl_->peer = std::move(peer);
}

void Socket::MoveTo(AsioExecutor* executor) {
  if (executor == impl_->executor) return;
  impl_->executor = executor;
  impl_->watch.emplace(executor->poller(), impl_->fd);
}

void Socket::ShareWith(AsioExecutor* helper) {
  impl_->watch.emplace(impl_->executor->poller(), impl_->fd, helper->poller());
}

int Socket::Release() {
  impl_->watch.reset();
  return std::exchange(impl_->fd, -1);
}

}  // namespace steno::tcp
