#include "net/rpc/lent_sockets.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "absl/strings/str_replace.h"

namespace steno::rpc {
namespace {

uint64_t SocketCookie(int fd) {
  uint64_t cookie = 0;
  socklen_t size = sizeof cookie;
  return getsockopt(fd, SOL_SOCKET, SO_COOKIE, &cookie, &size) == 0 ? cookie : 0;
}

// gRPC may close `fd` at any time, and another socket may get its number. A copy cannot change.
void ShutDownLentSocket(int fd, uint64_t cookie) {
  const int copy = fcntl(fd, F_DUPFD_CLOEXEC, 0);
  if (copy < 0) return;
  if (cookie != 0 && SocketCookie(copy) == cookie) shutdown(copy, SHUT_RDWR);
  close(copy);
}

}  // namespace

bool LentSockets::Add(int fd, const std::string& peer) {
  absl::MutexLock lock(&mu_);
  if (lent_.size() >= kMax) {
    std::erase_if(lent_, [](const Lent& one) { return SocketCookie(one.fd) != one.cookie; });
  }
  if (lent_.size() >= kMax && !unauthorized_.EvictOne()) return false;
  const uint64_t cookie = SocketCookie(fd);
  lent_.push_back({fd, cookie, peer,
                   unauthorized_.Enter(peer, [fd, cookie] { ShutDownLentSocket(fd, cookie); })});
  return true;
}

void LentSockets::Authorize(std::string_view uri) {
  const std::string escaped(uri.substr(uri.find(':') + 1));
  const std::string peer = absl::StrReplaceAll(escaped, {{"%5B", "["}, {"%5D", "]"}});
  absl::MutexLock lock(&mu_);
  for (Lent& one : lent_) {
    if (one.peer == peer) one.place.reset();
  }
}

}  // namespace steno::rpc
