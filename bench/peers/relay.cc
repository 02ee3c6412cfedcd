// A TCP relay on loopback that delays everything by a fixed time in each direction.
//
//   relay DELAY_US LISTEN_PORT:TARGET_PORT...
#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <map>
#include <memory>
#include <string>

namespace {

using SteadyClock = std::chrono::steady_clock;

// Closes its socket once nothing more can be sent to it.
struct Socket {
  explicit Socket(int descriptor) : fd(descriptor) {}
  Socket(const Socket&) = delete;
  ~Socket() { close(fd); }
  const int fd;
};

struct Parcel {
  SteadyClock::time_point due;
  std::shared_ptr<Socket> to;
  std::string bytes;  // empty: the end of the stream
};

// Binds or connects a new socket. Returns -1 if that fails.
int OpenSocket(int port, decltype(&connect) attach) {
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  const int on = 1;
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  const sockaddr_in address{.sin_family = AF_INET,
                            .sin_port = htons(static_cast<uint16_t>(port)),
                            .sin_addr = {htonl(INADDR_LOOPBACK)}};
  if (attach(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return fd;
  close(fd);
  return -1;
}

class Relay {
 public:
  explicit Relay(std::chrono::microseconds delay) : delay_(delay) {}

  bool Listen(int port, int target) {
    const int fd = OpenSocket(port, &bind);
    if (fd < 0 || listen(fd, SOMAXCONN) != 0) return false;
    targets_[fd] = target;
    Watch(fd);
    return true;
  }

  [[noreturn]] void Run() {
    std::array<epoll_event, 64> events{};
    for (;;) {
      const auto wait = parcels_.empty() ? std::chrono::milliseconds(500)
                                         : parcels_.front().due - SteadyClock::now();
      const timespec timeout{.tv_nsec = std::max<int64_t>(wait.count(), 0)};
      const int count = epoll_pwait2(epoll_, events.data(), events.size(), &timeout, nullptr);
      for (int i = 0; i < count; ++i) {
        const int fd = events[static_cast<size_t>(i)].data.fd;
        targets_.contains(fd) ? Accept(fd) : Receive(fd);
      }
      for (; !parcels_.empty() && parcels_.front().due <= SteadyClock::now();
           parcels_.pop_front()) {
        const Parcel& parcel = parcels_.front();
        const bool sent = !parcel.bytes.empty() && send(parcel.to->fd, parcel.bytes.data(),
                                                        parcel.bytes.size(), MSG_NOSIGNAL) > 0;
        if (!sent) shutdown(parcel.to->fd, SHUT_RDWR);
      }
    }
  }

 private:
  void Watch(int fd) const {
    epoll_event event{.events = EPOLLIN, .data = {.fd = fd}};
    epoll_ctl(epoll_, EPOLL_CTL_ADD, fd, &event);
  }

  void Accept(int listener) {
    const auto near = std::make_shared<Socket>(accept(listener, nullptr, nullptr));
    const auto far = std::make_shared<Socket>(OpenSocket(targets_[listener], &connect));
    if (near->fd < 0 || far->fd < 0) return;
    ends_[near->fd] = {near, far};
    ends_[far->fd] = {far, near};
    Watch(near->fd);
    Watch(far->fd);
  }

  void Receive(int fd) {
    const ssize_t size = std::max<ssize_t>(recv(fd, buffer_.data(), buffer_.size(), 0), 0);
    parcels_.push_back({SteadyClock::now() + delay_, ends_.at(fd).second,
                        std::string(buffer_.data(), static_cast<size_t>(size))});
    if (size > 0) return;
    epoll_ctl(epoll_, EPOLL_CTL_DEL, fd, nullptr);
    ends_.erase(fd);
  }

  const std::chrono::microseconds delay_;
  const int epoll_ = epoll_create1(0);
  std::map<int, int> targets_;  // ports, by listening socket
  // Each open socket, and the one that gets what it receives.
  std::map<int, std::pair<std::shared_ptr<Socket>, std::shared_ptr<Socket>>> ends_;
  std::deque<Parcel> parcels_;
  std::array<char, 64 << 10> buffer_{};
};

}  // namespace

int main(int argc, char** argv) {
  constexpr int kDecimal = 10;
  if (argc < 3) {
    std::fputs("usage: relay DELAY_US LISTEN_PORT:TARGET_PORT...\n", stderr);
    return 2;
  }
  // Otherwise each timeout may be 50 us late.
  prctl(PR_SET_TIMERSLACK, 1);
  Relay relay(std::chrono::microseconds(std::strtol(argv[1], nullptr, kDecimal)));
  for (int i = 2; i < argc; ++i) {
    char* colon = nullptr;
    const auto port = static_cast<int>(std::strtol(argv[i], &colon, kDecimal));
    if (*colon != ':' ||
        !relay.Listen(port, static_cast<int>(std::strtol(colon + 1, nullptr, kDecimal)))) {
      std::fprintf(stderr, "relay: cannot listen for %s\n", argv[i]);
      return 1;
    }
  }
  relay.Run();
}
