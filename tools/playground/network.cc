#include "playground/network.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <vector>

#include "absl/strings/str_split.h"

namespace steno::playground {
namespace {

sockaddr_in Loopback(uint16_t port) {
  return {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

// Returns the socket, or -1. Sets *port to the one that was bound.
int Listen(uint16_t* port) {
  const int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (listener < 0) return -1;
  const int on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  sockaddr_in address = Loopback(*port);
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  if (bind(listener, generic, size) != 0 || listen(listener, SOMAXCONN) != 0 ||
      getsockname(listener, generic, &size) != 0) {
    close(listener);
    return -1;
  }
  *port = ntohs(address.sin_port);
  return listener;
}

// Returns the name under /proc/PID/fd of the socket that connects `from` with `to`.
std::string SocketName(uint16_t from, uint16_t to) {
  constexpr size_t kInodeField = 9;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream in(table);
    for (std::string line; std::getline(in, line);) {
      const std::vector<std::string> fields = absl::StrSplit(line, ' ', absl::SkipEmpty());
      if (fields.size() > kInodeField && fields[1].ends_with(fmt::format(":{:04X}", from)) &&
          fields[2].ends_with(fmt::format(":{:04X}", to))) {
        return fmt::format("socket:[{}]", fields[kInodeField]);
      }
    }
  }
  return {};
}

bool HasOpen(pid_t process, const std::string& name) {
  std::error_code error;
  std::filesystem::directory_iterator it(fmt::format("/proc/{}/fd", process), error);
  for (; !error && it != std::filesystem::directory_iterator(); it.increment(error)) {
    std::error_code closed;
    if (std::filesystem::read_symlink(it->path(), closed) == name && !closed) return true;
  }
  return false;
}

}  // namespace

uint16_t FreePort(uint16_t wanted) {
  const int listener = Listen(&wanted);
  if (listener < 0) return wanted == 0 ? 0 : FreePort(0);
  close(listener);
  return wanted;
}

Network::Network() : thread_([this] { Run(); }) {}

Network::~Network() {
  stopping_ = true;
  thread_.join();
  for (const Link& link : links_) {
    for (const Side& side : link.sides) close(side.socket);
  }
  absl::MutexLock lock(&mu_);
  for (const auto& [node, endpoint] : nodes_) close(endpoint.listener);
}

uint16_t Network::AddNode(int node, uint16_t port) {
  uint16_t proxy = 0;
  const int listener = Listen(&proxy);
  absl::MutexLock lock(&mu_);
  nodes_[node] = {.listener = listener, .port = port};
  return proxy;
}

void Network::SetProcess(int node, pid_t process) {
  absl::MutexLock lock(&mu_);
  nodes_[node].process = process;
}

void Network::SetIsolated(int node, bool isolated) {
  absl::MutexLock lock(&mu_);
  nodes_[node].isolated = isolated;
}

void Network::Accept(int node) {
  const Endpoint& endpoint = nodes_[node];
  sockaddr_in peer{};
  sockaddr_in own{};
  socklen_t size = sizeof peer;
  const int client =
      accept4(endpoint.listener, reinterpret_cast<sockaddr*>(&peer), &size, SOCK_CLOEXEC);
  if (client < 0) return;
  getsockname(client, reinterpret_cast<sockaddr*>(&own), &size);
  const int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const sockaddr_in target = Loopback(endpoint.port);
  // The port of a killed node may belong to another program by now.
  if (server < 0 || endpoint.process == 0 ||
      connect(server, reinterpret_cast<const sockaddr*>(&target), sizeof target) != 0) {
    close(client);
    close(server);
    return;
  }
  const int on = 1;
  for (const int one : {client, server}) setsockopt(one, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  const std::string name = SocketName(ntohs(peer.sin_port), ntohs(own.sin_port));
  int caller = 0;
  for (const auto& [other, candidate] : nodes_) {
    if (caller == 0 && HasOpen(candidate.process, name)) caller = other;
  }
  links_.push_back({{{.socket = client, .node = caller}, {.socket = server, .node = node}}});
}

bool Network::IsCut(const Link& link) const {
  bool cut = false;
  for (const Side& side : link.sides)
    cut = cut || (side.node != 0 && nodes_.at(side.node).isolated);
  return cut;
}

bool Network::Forward(const Side& from, Side* to) {
  const auto failed = [] { return errno != EAGAIN && errno != EINTR; };
  if (to->pending.empty()) {
    char buffer[64 << 10];
    const ssize_t got = recv(from.socket, buffer, sizeof buffer, MSG_DONTWAIT);
    if (got <= 0) return got < 0 && !failed();
    to->pending.assign(buffer, static_cast<size_t>(got));
  }
  const ssize_t sent =
      send(to->socket, to->pending.data(), to->pending.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  if (sent < 0) return !failed();
  to->pending.erase(0, static_cast<size_t>(sent));
  return true;
}

// A link that is cut is not served, so both ends see silence, as in a real partition.
void Network::Run() {
  constexpr int kLookAgainMs = 50;
  while (!stopping_) {
    std::vector<pollfd> polled;
    std::vector<int> listening;
    {
      absl::MutexLock lock(&mu_);
      for (const Link& link : links_) {
        for (const int i : {0, 1}) {
          const int events = (link.sides[1 - i].pending.empty() ? POLLIN : 0) |
                             (link.sides[i].pending.empty() ? 0 : POLLOUT);
          polled.push_back(
              {IsCut(link) ? -1 : link.sides[i].socket, static_cast<short>(events), 0});
        }
      }
      for (const auto& [node, endpoint] : nodes_) {
        polled.push_back({endpoint.listener, POLLIN, 0});
        listening.push_back(node);
      }
    }
    if (poll(polled.data(), polled.size(), kLookAgainMs) <= 0) continue;
    const pollfd* result = polled.data();
    for (auto link = links_.begin(); link != links_.end(); result += 2) {
      Side* const sides = link->sides;
      if ((result[0].revents | result[1].revents) == 0 ||
          (Forward(sides[0], &sides[1]) && Forward(sides[1], &sides[0]))) {
        ++link;
        continue;
      }
      for (const Side& side : link->sides) close(side.socket);
      link = links_.erase(link);
    }
    absl::MutexLock lock(&mu_);
    for (const int node : listening) {
      if (result++->revents != 0) Accept(node);
    }
  }
}

}  // namespace steno::playground
