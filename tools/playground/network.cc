#include "playground/network.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <vector>

#include "absl/strings/str_split.h"
#include "playground/geography.h"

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
  const std::string local = fmt::format(":{:04X}", from);
  const std::string remote = fmt::format(":{:04X}", to);
  // A reader can miss a line while sockets come and go.
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6", "/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream in(table);
    for (std::string line; std::getline(in, line);) {
      if (line.find(local) == std::string::npos) continue;
      const std::vector<std::string> fields = absl::StrSplit(line, ' ', absl::SkipEmpty());
      if (fields.size() > kInodeField && fields[1].ends_with(local) && fields[2].ends_with(remote))
        return fmt::format("socket:[{}]", fields[kInodeField]);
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

bool WatchSocket(int epoll, int socket, uint32_t events, int64_t name) {
  epoll_event event{.events = events, .data = {.u64 = static_cast<uint64_t>(name)}};
  return epoll_ctl(epoll, EPOLL_CTL_ADD, socket, &event) == 0;
}

}  // namespace

uint16_t FreePort(uint16_t wanted) {
  const int listener = Listen(&wanted);
  if (listener < 0) return wanted == 0 ? 0 : FreePort(0);
  close(listener);
  return wanted;
}

Network::Network() : epoll_(epoll_create1(EPOLL_CLOEXEC)), thread_([this] { Run(); }) {}

Network::~Network() {
  stopping_ = true;
  thread_.join();
  for (const auto& [id, link] : links_) {
    for (const Side& side : link.sides) close(side.socket);
  }
  close(epoll_);
  absl::MutexLock lock(&mu_);
  for (const auto& [node, endpoint] : nodes_) close(endpoint.listener);
}

uint16_t Network::AddNode(int node, uint16_t port) {
  uint16_t proxy = 0;
  const int listener = Listen(&proxy);
  absl::MutexLock lock(&mu_);
  nodes_[node] = {.listener = listener, .port = port};
  return WatchSocket(epoll_, listener, EPOLLIN, -node) ? proxy : 0;
}

void Network::SetProcess(int node, pid_t process) {
  absl::MutexLock lock(&mu_);
  nodes_[node].process = process;
}

void Network::SetIsolated(int node, bool isolated) {
  absl::MutexLock lock(&mu_);
  nodes_[node].isolated = isolated;
  reconfigured_ = true;
}

void Network::SetDelayed(bool delayed) {
  absl::MutexLock lock(&mu_);
  delayed_ = delayed;
  reconfigured_ = true;
}

void Network::Accept(int node) {
  std::map<int, Endpoint> nodes;
  {
    absl::MutexLock lock(&mu_);
    nodes = nodes_;
  }
  const Endpoint& endpoint = nodes[node];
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
  for (const auto& [other, candidate] : nodes) {
    if (caller == 0 && HasOpen(candidate.process, name)) caller = other;
  }
  const int64_t id = ++last_link_;
  Link& link =
      links_[id] = {{{.socket = client, .node = caller}, {.socket = server, .node = node}}};
  Configure(&link);
  for (const int one : {client, server}) {
    if (WatchSocket(epoll_, one, EPOLLIN | EPOLLOUT | EPOLLET, id)) continue;
    close(client);
    close(server);
    links_.erase(id);
    return;
  }
}

void Network::Configure(Link* link) const {
  absl::MutexLock lock(&mu_);
  const int caller = link->sides[0].node;
  const int called = link->sides[1].node;
  link->cut = nodes_.at(called).isolated || (caller != 0 && nodes_.at(caller).isolated);
  link->delay = {};
  if (delayed_ && caller != 0)
    link->delay = Clock::duration(RoundTripBetween(RegionOfNode(caller), RegionOfNode(called))) / 2;
}

std::optional<Network::Clock::time_point> Network::Receive(Side* from, Side* to,
                                                           Clock::duration delay) {
  // Enough for 80 MB/s at the longest delay.
  constexpr size_t kQueuedBytesMax = 4 << 20;
  if (from->ended || to->queued_bytes >= kQueuedBytesMax) return std::nullopt;
  char buffer[64 << 10];
  const ssize_t got = recv(from->socket, buffer, sizeof buffer, MSG_DONTWAIT);
  if (got < 0 && errno == EAGAIN) return std::nullopt;
  from->ended = got <= 0;
  const size_t size = from->ended ? 0 : static_cast<size_t>(got);
  to->queued.push_back({Clock::now() + delay, std::string(buffer, size)});
  to->queued_bytes += size;
  return to->queued.back().due;
}

bool Network::Deliver(Side* to) {
  while (!to->queued.empty() && to->queued.front().due <= Clock::now()) {
    std::string& bytes = to->queued.front().bytes;
    if (bytes.empty()) return false;
    const ssize_t sent = send(to->socket, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent < 0 && errno == EAGAIN) break;
    // A broken socket swallows the rest. Its end reaches the other side after the delay.
    const size_t gone = sent < 0 ? bytes.size() : static_cast<size_t>(sent);
    to->queued_bytes -= gone;
    bytes.erase(0, gone);
    if (bytes.empty()) to->queued.pop_front();
  }
  return true;
}

// A link that is cut is not served, so both ends see silence, as in a real partition.
void Network::Serve(int64_t id) {
  const auto found = links_.find(id);
  if (found == links_.end() || found->second.cut) return;
  Link& link = found->second;
  for (const int i : {0, 1}) {
    Side* const to = &link.sides[i];
    while (Deliver(to)) {
      const auto due = Receive(&link.sides[1 - i], to, link.delay);
      if (!due.has_value()) break;
      if (link.delay > Clock::duration::zero()) due_links_.emplace(*due, id);
    }
    const bool has_ended = !to->queued.empty() && to->queued.front().bytes.empty() &&
                           to->queued.front().due <= Clock::now();
    if (!has_ended) continue;
    for (const Side& side : link.sides) close(side.socket);
    links_.erase(found);
    return;
  }
}

void Network::Run() {
  constexpr std::chrono::nanoseconds kLookAgain = std::chrono::milliseconds(50);
  std::array<epoll_event, 64> events{};
  while (!stopping_) {
    std::chrono::nanoseconds wait = kLookAgain;
    if (!due_links_.empty())
      wait =
          std::clamp<std::chrono::nanoseconds>(due_links_.begin()->first - Clock::now(), {}, wait);
    // The timeout of epoll_wait would round each delay up to a millisecond.
    const timespec timeout{.tv_nsec = wait.count()};
    pollfd any{epoll_, POLLIN, 0};
    const int count = ppoll(&any, 1, &timeout, nullptr) > 0
                          ? epoll_wait(epoll_, events.data(), events.size(), 0)
                          : 0;
    if (reconfigured_.exchange(false)) {
      for (auto& [id, link] : links_) {
        Configure(&link);
        // Events have passed unused while it was cut.
        due_links_.emplace(Clock::time_point(), id);
      }
    }
    for (int i = 0; i < count; ++i) {
      const auto name = static_cast<int64_t>(events[static_cast<size_t>(i)].data.u64);
      name < 0 ? Accept(static_cast<int>(-name)) : Serve(name);
    }
    while (!due_links_.empty() && due_links_.begin()->first <= Clock::now())
      Serve(due_links_.extract(due_links_.begin()).mapped());
  }
}

}  // namespace steno::playground
