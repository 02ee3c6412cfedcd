#include "playground/network.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "playground/geography.h"

namespace steno::playground {
namespace {

constexpr std::chrono::milliseconds kLookAgain{50};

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

// Returns the ports of the other end of an accepted socket, as /proc/net/tcp spells them.
std::string PortsOfCaller(int accepted) {
  sockaddr_in peer{};
  sockaddr_in own{};
  socklen_t size = sizeof peer;
  getpeername(accepted, reinterpret_cast<sockaddr*>(&peer), &size);
  getsockname(accepted, reinterpret_cast<sockaddr*>(&own), &size);
  return fmt::format(":{:04X}:{:04X}", ntohs(peer.sin_port), ntohs(own.sin_port));
}

// Returns the ports of the `wanted` sockets by their names under /proc/PID/fd.
std::map<std::string, std::string> NameSockets(std::set<std::string> wanted) {
  constexpr size_t kInodeField = 9;
  constexpr size_t kPortSize = 5;
  std::map<std::string, std::string> named;
  // A reader can miss a line while sockets come and go.
  for (const char* table : {"/proc/net/tcp6", "/proc/net/tcp", "/proc/net/tcp6", "/proc/net/tcp"}) {
    std::ifstream in(table);
    for (std::string line; !wanted.empty() && std::getline(in, line);) {
      // A line begins like "7: 0100007F:A1B2 0100007F:C3D4".
      const size_t local = line.find(':', line.find(':') + 1);
      if (local == std::string::npos) continue;
      const size_t remote = line.find(':', local + 1);
      if (remote == std::string::npos) continue;
      const std::string ports = line.substr(local, kPortSize) + line.substr(remote, kPortSize);
      if (wanted.erase(ports) == 0) continue;
      const std::vector<std::string> fields = absl::StrSplit(line, ' ', absl::SkipEmpty());
      if (fields.size() > kInodeField)
        named[fmt::format("socket:[{}]", fields[kInodeField])] = ports;
    }
  }
  return named;
}

// Removes the sockets of a process from `named`, and returns their ports.
std::vector<std::string> TakeSocketsOf(pid_t process, std::map<std::string, std::string>* named) {
  std::vector<std::string> taken;
  std::error_code error;
  std::filesystem::directory_iterator it(fmt::format("/proc/{}/fd", process), error);
  for (; !named->empty() && !error && it != std::filesystem::directory_iterator();
       it.increment(error)) {
    std::error_code closed;
    const auto socket = named->extract(std::filesystem::read_symlink(it->path(), closed).native());
    if (!socket.empty()) taken.push_back(socket.mapped());
  }
  return taken;
}

// Returns the socket, or -1.
int ConnectTo(uint16_t port) {
  const int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const sockaddr_in target = Loopback(port);
  if (connect(server, reinterpret_cast<const sockaddr*>(&target), sizeof target) == 0)
    return server;
  close(server);
  return -1;
}

bool WatchSocket(int epoll, int socket, int64_t link) {
  epoll_event event{.events = EPOLLIN | EPOLLOUT | EPOLLET,
                    .data = {.u64 = static_cast<uint64_t>(link)}};
  return epoll_ctl(epoll, EPOLL_CTL_ADD, socket, &event) == 0;
}

}  // namespace

uint16_t FreePort(uint16_t wanted) {
  const int listener = Listen(&wanted);
  if (listener < 0) return wanted == 0 ? 0 : FreePort(0);
  close(listener);
  return wanted;
}

Network::Network()
    : epoll_(epoll_create1(EPOLL_CLOEXEC)),
      forwarder_([this] { Forward(); }),
      acceptor_([this] { Accept(); }) {
  // Nine nodes need over 600 sockets here, and more after a failure. The usual limit is 1024.
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return;
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
}

Network::~Network() {
  stopping_ = true;
  acceptor_.join();
  forwarder_.join();
  absl::MutexLock lock(&mu_);
  links_.merge(new_links_);
  for (const auto& [id, link] : links_) {
    for (const Side& side : link.sides) close(side.socket);
  }
  close(epoll_);
  for (const auto& [node, endpoint] : nodes_) close(endpoint.listener);
}

uint16_t Network::AddNode(int node, uint16_t port) {
  uint16_t proxy = 0;
  const int listener = Listen(&proxy);
  absl::MutexLock lock(&mu_);
  nodes_[node] = {.listener = listener, .port = port};
  return epoll_ < 0 || listener < 0 ? 0 : proxy;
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

std::map<int, Network::Endpoint> Network::Endpoints() const {
  absl::MutexLock lock(&mu_);
  return nodes_;
}

std::vector<Network::Link> Network::TakeCalls() const {
  std::vector<pollfd> listeners;
  for (const auto& [node, endpoint] : Endpoints())
    listeners.push_back({endpoint.listener, POLLIN, 0});
  std::vector<Link> calls;
  if (poll(listeners.data(), listeners.size(), kLookAgain.count()) <= 0) return calls;
  for (const auto& [node, endpoint] : Endpoints()) {
    while (true) {
      const int client = accept4(endpoint.listener, nullptr, nullptr, SOCK_CLOEXEC);
      if (client < 0) break;
      // The port of a killed node may belong to another program by now.
      const int server = endpoint.process == 0 ? -1 : ConnectTo(endpoint.port);
      if (server < 0) {
        close(client);
        continue;
      }
      calls.push_back({{{.socket = client}, {.socket = server, .node = node}}});
    }
  }
  return calls;
}

void Network::FindCallers(std::vector<Link>* calls) const {
  std::map<std::string, Side*> callers;
  std::set<std::string> wanted;
  for (Link& call : *calls) {
    const std::string ports = PortsOfCaller(call.sides[0].socket);
    callers[ports] = &call.sides[0];
    wanted.insert(ports);
  }
  std::map<std::string, std::string> named = NameSockets(std::move(wanted));
  for (const auto& [node, endpoint] : Endpoints()) {
    for (const std::string& ports : TakeSocketsOf(endpoint.process, &named))
      callers.at(ports)->node = node;
  }
}

void Network::HandOver(Link link) {
  absl::MutexLock lock(&mu_);
  const int64_t id = ++last_link_;
  const int on = 1;
  bool watched = true;
  for (const Side& side : link.sides) {
    setsockopt(side.socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    watched = watched && WatchSocket(epoll_, side.socket, id);
  }
  if (watched) {
    new_links_[id] = std::move(link);
  } else {
    for (const Side& side : link.sides) close(side.socket);
  }
}

// A search of /proc takes tens of milliseconds, and a node whose call goes unanswered calls again.
// So one search serves all calls that wait, and it holds up no traffic.
void Network::Accept() {
  while (!stopping_) {
    std::vector<Link> calls = TakeCalls();
    if (calls.empty()) continue;
    FindCallers(&calls);
    for (Link& call : calls) HandOver(std::move(call));
  }
}

void Network::TakeChanges() {
  absl::MutexLock lock(&mu_);
  for (auto& [id, link] : new_links_) Configure(&link);
  links_.merge(new_links_);
  if (!std::exchange(reconfigured_, false)) return;
  for (auto& [id, link] : links_) {
    Configure(&link);
    // Events have passed unused while it was cut.
    due_links_.emplace(Clock::time_point(), id);
  }
}

void Network::Configure(Link* link) const {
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

void Network::Forward() {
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
    TakeChanges();
    for (int i = 0; i < count; ++i)
      Serve(static_cast<int64_t>(events[static_cast<size_t>(i)].data.u64));
    while (!due_links_.empty() && due_links_.begin()->first <= Clock::now())
      Serve(due_links_.extract(due_links_.begin()).mapped());
  }
}

}  // namespace steno::playground
