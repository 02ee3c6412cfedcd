#include "net/link/transport.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "base/log.h"
#include "net/link/envelope.h"
#include "net/link/peer.h"
#include "net/tcp/deadline.h"

namespace steno::link {

LinkTransport::~LinkTransport() {
  Stop();
}

void LinkTransport::SetSelf(Hello self) {
  absl::MutexLock lock(&mu_);
  self_ = std::move(self);
}

void LinkTransport::SetHandler(Handler handler) {
  absl::MutexLock lock(&mu_);
  handler_ = std::make_shared<const Handler>(std::move(handler));
}

void LinkTransport::SetLostHandler(LostHandler handler) {
  absl::MutexLock lock(&mu_);
  lost_handler_ = std::make_shared<const LostHandler>(std::move(handler));
}

void LinkTransport::SetAddress(kv::NodeId node, const std::string& address) {
  absl::MutexLock lock(&mu_);
  if (stopped_ || node == self_.from) return;
  std::shared_ptr<Peer>& peer = peers_[node];
  if (peer != nullptr) return peer->SetAddress(address);
  Hello hello = self_;
  hello.to = node;
  peer =
      std::make_shared<Peer>(Peer::Options{.executor = executor_,
                                           .scope = &scope_,
                                           .credentials = credentials_,
                                           .bulk_bytes_max = bulk_bytes_max_,
                                           .hello = std::move(hello),
                                           .on_lost = [this](kv::NodeId lost) { TellLost(lost); }},
                             address);
}

bool LinkTransport::Send(kv::NodeId to, kv::Urgency urgency, std::string frame) {
  std::shared_ptr<Peer> peer;
  {
    absl::MutexLock lock(&mu_);
    const auto it = peers_.find(to);
    if (it == peers_.end()) return false;
    peer = it->second;
  }
  return peer->Send(urgency, std::move(frame));
}

void LinkTransport::TellLost(kv::NodeId peer) {
  std::shared_ptr<const LostHandler> handler;
  {
    absl::MutexLock lock(&mu_);
    if (stopped_) return;
    handler = lost_handler_;
  }
  if (handler != nullptr) (*handler)(peer);
}

void LinkTransport::Take(std::shared_ptr<tcp::Socket> socket) {
  absl::MutexLock lock(&mu_);
  if (stopped_) return;
  sockets_.insert(socket);
  tcp::WaitingRoom::Place place = silent_.Enter(socket.get());
  scope_.Spawn(executor_, Serve(std::move(socket), std::move(place)));
}

Answer LinkTransport::Judge(const Hello& hello) {
  absl::MutexLock lock(&mu_);
  const auto refused = [](std::string why) {
    return Answer{.verdict = Answer::kRefused, .version = 0, .why = std::move(why)};
  };
  if (!self_.from.valid()) {
    return {.verdict = Answer::kNotYet, .version = 0, .why = "the node belongs to no cluster yet"};
  }
  if (hello.cluster_id != self_.cluster_id) {
    return refused(absl::StrCat("this node belongs to cluster ", self_.cluster_id, ", not to ",
                                hello.cluster_id));
  }
  if (hello.to != self_.from) {
    return refused(absl::StrCat("this is node ", self_.from.value(), ", not ", hello.to.value()));
  }
  const std::optional<uint64_t> version = Agree(self_.versions, hello.versions);
  if (!version.has_value()) {
    return refused(absl::StrCat("this node speaks versions ", self_.versions.oldest, " to ",
                                self_.versions.newest, ", not ", hello.versions.oldest, " to ",
                                hello.versions.newest,
                                ": nodes are updated to the next release, one after another"));
  }
  if (handler_ == nullptr) {
    return {.verdict = Answer::kNotYet, .version = 0, .why = "the node is not ready"};
  }
  size_t strangers = 0;
  for (const auto& [sender, socket] : senders_) strangers += peers_.contains(sender.first) ? 0 : 1;
  if (!peers_.contains(hello.from) && strangers >= kStrangersMax) {
    return {.verdict = Answer::kNotYet, .version = 0, .why = "too many nodes are new to this one"};
  }
  return {.verdict = Answer::kTaken, .version = *version, .why = ""};
}

Task<std::optional<Hello>> LinkTransport::Greet(const std::shared_ptr<tcp::Socket>& socket,
                                                std::shared_ptr<tls::Stream>* stream) {
  const tcp::Deadline deadline(executor_, socket, kHelloMsMax);
  if (credentials_ != nullptr) {
    auto agreed = co_await AgreeToEncryption(credentials_, socket.get());
    if (absl::IsUnauthenticated(agreed.status())) {
      LOG_WARN("link: no encryption agreed peer={} reason=\"{}\"", socket->peer(),
               std::string(agreed.status().message()));
    }
    if (!agreed.ok() || *agreed == nullptr) co_return std::nullopt;
    *stream = *std::move(agreed);
  }
  Hello hello;
  const std::optional<std::string> body = co_await ReadBody(socket.get(), stream->get());
  if (!body.has_value() || !Decode(*body, &hello)) co_return std::nullopt;
  const Answer answer = Judge(hello);
  const std::string bytes = Encode(answer);
  const bool told =
      *stream == nullptr ? co_await socket->Write(bytes) : co_await (*stream)->Write(bytes);
  if (!told || answer.verdict != Answer::kTaken) co_return std::nullopt;
  co_return hello;
}

Task<void> LinkTransport::Serve(std::shared_ptr<tcp::Socket> socket,
                                tcp::WaitingRoom::Place place) {
  const std::shared_ptr<tcp::Socket> taken = std::move(socket);
  std::shared_ptr<tls::Stream> stream;
  const std::optional<Hello> hello = co_await Greet(taken, &stream);
  place.reset();
  if (hello.has_value()) {
    const bool shares = workers_ != nullptr && shared_connections_ < kSharedConnectionsMax;
    if (shares) {
      ++shared_connections_;
      taken->ShareWith(workers_);
    }
    co_await ReadFrames(*hello, OnHello(*hello, taken), stream.get());
    if (shares) --shared_connections_;
    OnEnd(*hello, taken);
  }
  absl::MutexLock lock(&mu_);
  sockets_.erase(taken);
}

LinkTransport::Inbound LinkTransport::OnHello(const Hello& hello,
                                              const std::shared_ptr<tcp::Socket>& socket) {
  absl::MutexLock lock(&mu_);
  Inbound& inbound = senders_[{hello.from, hello.urgency}];
  if (inbound.socket != nullptr) inbound.socket->Shutdown();
  inbound.socket = socket;
  if (const auto it = peers_.find(hello.from); it != peers_.end()) it->second->OnSign();
  return inbound;
}

void LinkTransport::OnEnd(const Hello& hello, const std::shared_ptr<tcp::Socket>& socket) {
  {
    absl::MutexLock lock(&mu_);
    const auto it = senders_.find({hello.from, hello.urgency});
    if (it != senders_.end() && it->second.socket == socket) senders_.erase(it);
  }
  // Answers may have been lost with it.
  TellLost(hello.from);
}

bool LinkTransport::IsLatest(const Hello& hello, const std::shared_ptr<tcp::Socket>& socket) {
  absl::MutexLock lock(&mu_);
  const auto it = senders_.find({hello.from, hello.urgency});
  return it != senders_.end() && it->second.socket == socket;
}

// Some of what was read, whose answers leave together. False: that was the last of it.
bool LinkTransport::Deliver(kv::NodeId from, const Handler& handler, FrameReader* reader) {
  const kv::SendTogether together;
  for (int i = 0; i < kAnsweredTogetherMax; ++i) {
    std::optional<std::string> frame = reader->Next();
    if (!frame.has_value()) return false;
    handler(from, *std::move(frame));
  }
  return true;
}

Task<void> LinkTransport::ReadFrames(const Hello& hello, Inbound inbound, tls::Stream* stream) {
  const std::shared_ptr<tcp::Socket>& socket = inbound.socket;
  std::shared_ptr<const Handler> handler;
  {
    absl::MutexLock lock(&mu_);
    handler = handler_;
  }
  FrameReader reader;
  while (handler != nullptr && reader.error().empty()) {
    const FrameReader::Space space = reader.NextSpace();
    const ssize_t n = stream == nullptr ? co_await socket->Read(space.data, space.size)
                                        : co_await stream->Read(space.data, space.size);
    absl::MutexLock lock(inbound.delivering.get());
    // What is left of a former connection would come out of turn.
    if (n <= 0 || !IsLatest(hello, socket)) co_return;
    reader.Arrived(static_cast<size_t>(n));
    for (bool more = true; more;) more = Deliver(hello.from, *handler, &reader);
  }
  if (!reader.error().empty()) {
    LOG_WARN("link: connection cut peer=n{} error=\"{}\"", hello.from.value(), reader.error());
  }
}

void LinkTransport::Stop() {
  std::map<kv::NodeId, std::shared_ptr<Peer>> peers;
  {
    absl::MutexLock lock(&mu_);
    stopped_ = true;
    handler_ = nullptr;
    peers.swap(peers_);
    for (const auto& socket : sockets_) socket->Shutdown();
  }
  for (auto& [node, peer] : peers) peer->Stop();
  while (scope_.size() > 0) absl::SleepFor(absl::Milliseconds(1));
}

}  // namespace steno::link
