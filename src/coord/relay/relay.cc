#include "coord/relay/relay.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "base/bytes.h"
#include "coord/records.h"
#include "coord/relay/keys_codec.h"

namespace steno::coord {
namespace {

// While changes are made the place is looked for as often.
constexpr int64_t kLookEveryNs = 1'000'000'000;
// Longer than a change of leaders takes.
constexpr int64_t kPatienceNs = 10'000'000'000;
// Others may come while a message is made.
constexpr int64_t kPauseNs = 100'000;
constexpr size_t kRelayedOrdersMax = 256;
constexpr size_t kMessageBytes = 4 << 20;
// Behind which a message does not come a second time.
constexpr size_t kKnownMax = 1 << 13;

// What a message begins with, behind kPeerMessage, and its answer.
constexpr char kChanges = 'c';
constexpr uint8_t kRelayVersion = 2;
// An answer: whether it was made nobody knows here.
constexpr char kNotKnown[] = "?";

KeysError Lost() {
  return {Problem::kUnknown, "the node that was to change the keys gave no answer"};
}

// The answers to a message, which go back together.
struct Answers {
  std::function<void(std::string)> reply;
  std::vector<KeysResult<TxnAnswer>> given;
  std::atomic<size_t> left;

  void Send() const {
    ByteWriter out;
    out.U8(static_cast<uint8_t>(kChanges));
    for (const KeysResult<TxnAnswer>& one : given) Encode(one, &out);
    reply(out.Take());
  }
};

}  // namespace

Relay::Relay(kv::Db* db, Hub* hub, Peers* peers, const Clock* clock, uint64_t self,
             Executor* executor, TaskScope* scope, Make make, Settle settle)
    : db_(db),
      hub_(hub),
      peers_(peers),
      clock_(clock),
      self_(self),
      executor_(executor),
      scope_(scope),
      make_(std::move(make)),
      settle_(std::move(settle)),
      waiting_(executor, scope, kRelayedOrdersMax,
               [this](Orders* orders) { return Send(orders); }) {}

// --- Where changes come from ---

void Relay::Take(TxnOp txn, Done done) {
  if (!BestPlace().node.valid()) return make_(std::move(txn), std::move(done), {});
  waiting_.Add({std::move(txn), std::move(done)});
}

Relay::Place Relay::BestPlace() {
  if (peers_ == nullptr) return {};
  Place place;
  {
    absl::MutexLock lock(&mu_);
    const int64_t now_ns = clock_->MonotonicNs();
    // The node may have ended since, or begun a new life, which answers nothing meant for the last.
    if (now_ns >= look_at_ns_ + kLookEveryNs) place_ = {};
    place = place_;
    if (looks_ || now_ns < look_at_ns_) return place;
    looks_ = true;
  }
  scope_->Spawn(executor_, LookForPlace());
  return place;
}

Task<void> Relay::LookForPlace() {
  Place place;
  const auto ranges = co_await db_->Ranges(kv::Span::Point(RevisionsKey()));
  if (ranges.has_value() && !ranges->empty()) place.node = ranges->front().leaseholder;
  if (place.node.valid() && place.node != peers_->self()) {
    // Without changes it only asks whether the node would take some.
    std::string question = {kPeerMessage, kChanges, static_cast<char>(kRelayVersion)};
    const std::string answer =
        (co_await peers_->Ask(place.node, std::move(question), kLookEveryNs)).value_or("");
    ByteReader in(answer);
    uint8_t head = 0;
    const bool takes = in.U8(&head) && head == kChanges && in.U64(&place.process);
    if (!takes) place = {};
  } else {
    place = {};
  }
  absl::MutexLock lock(&mu_);
  looks_ = false;
  look_at_ns_ = clock_->MonotonicNs() + kLookEveryNs;
  place_ = place;
}

void Relay::Forget(const Place& place) {
  absl::MutexLock lock(&mu_);
  if (place_.process == place.process) place_ = {};
}

Task<int64_t> Relay::Send(Orders* orders) {
  const int64_t pause_ns = orders->size() > 1 ? kPauseNs : 0;
  const Place place = BestPlace();
  if (!place.node.valid()) {
    for (Order& order : *orders) make_(std::move(order.txn), std::move(order.done), {});
  } else {
    scope_->Start(executor_, SendTo(place, std::move(*orders)));
  }
  co_return pause_ns;
}

Task<void> Relay::SendTo(Place place, Orders orders) {
  for (auto first = orders.begin(); first != orders.end();) {
    ByteWriter out;
    out.Bytes(std::string{kPeerMessage, kChanges});
    out.U8(kRelayVersion);
    out.U64(place.process);
    out.U64(self_);
    uint64_t number = 0;
    {
      absl::MutexLock lock(&mu_);
      out.U64(number = ++sent_);
      under_way_.insert(number);
      out.U64(*under_way_.begin());
    }
    auto next = first;
    for (; next != orders.end() && out.size() < kMessageBytes; ++next) Encode(next->txn, &out);
    Orders some(std::make_move_iterator(first), std::make_move_iterator(next));
    first = next;
    co_await SendMessage(place, number, out.Take(), std::move(some));
    absl::MutexLock lock(&mu_);
    under_way_.erase(number);
  }
}

Task<void> Relay::SendMessage(Place place, uint64_t number, std::string message, Orders orders) {
  const std::optional<std::string> answer =
      co_await peers_->Ask(place.node, std::move(message), kPatienceNs);
  const bool answered = answer.has_value() && answer->starts_with(kChanges);
  if (!answered) Forget(place);
  const std::vector<size_t> open =
      TakeAnswers(answered ? std::string_view(*answer).substr(1) : std::string_view(), &orders);
  if (open.empty()) co_return;
  // An empty answer says that nothing was done.
  KeysResult<AnswersByPlace> made = AnswersByPlace();
  if (!answer.has_value() || !answer->empty()) made = co_await settle_(number);
  for (const size_t i : open) {
    Order& order = orders[i];
    if (!made.has_value()) {
      order.done(Lost());
    } else if (const auto known = made->find(i); known != made->end()) {
      order.done(std::move(known->second));
    } else {
      make_(std::move(order.txn), std::move(order.done), {});
    }
  }
}

std::vector<size_t> Relay::TakeAnswers(std::string_view text, Orders* orders) {
  ByteReader in(text);
  int64_t last = 0;
  std::vector<size_t> open;
  bool good = true;
  for (size_t i = 0; i < orders->size(); ++i) {
    KeysResult<TxnAnswer> answer = Lost();
    good = good && Decode(&in, &answer);
    if (!good || (!answer.has_value() && answer.error().problem == Problem::kUnknown)) {
      open.push_back(i);
      continue;
    }
    if (answer.has_value()) last = std::max(last, answer->revision);
    (*orders)[i].done(std::move(answer));
  }
  hub_->Note(last);
  return open;
}

// --- Where they are made ---

bool Relay::IsNew(const std::string& message) {
  absl::MutexLock lock(&mu_);
  if (!known_.insert(message).second) return false;
  order_.push_back(message);
  if (order_.size() > kKnownMax) {
    known_.erase(order_.front());
    order_.pop_front();
  }
  return true;
}

bool Relay::IsFor(std::string_view message) {
  return message.size() > 1 && message[1] == kChanges;
}

void Relay::Answer(std::string_view message, std::function<void(std::string)> reply) {
  ByteReader in(message.substr(2));
  uint8_t version = 0;
  if (!in.U8(&version) || version != kRelayVersion) return reply("");
  if (in.empty()) {
    ByteWriter out;
    out.U8(static_cast<uint8_t>(kChanges));
    out.U64(self_);
    return reply(closed_.load() ? "" : out.Take());
  }
  uint64_t process = 0;
  std::string_view name;
  Origin origin;
  const bool begins =
      in.U64(&process) && in.Bytes(2 * sizeof(uint64_t), &name) && in.U64(&origin.waits_from);
  ByteReader names(name);
  if (!begins || !names.U64(&origin.process) || !names.U64(&origin.message)) return reply("");
  // It may have come in an earlier life of this node.
  if (process != self_) return reply(kNotKnown);
  // The first one is answered.
  if (!IsNew(std::string(name))) return;
  if (closed_.load()) return reply("");
  std::vector<TxnOp> changes;
  while (!in.empty()) {
    if (!Decode(&in, &changes.emplace_back()) || Check(changes.back()).has_value()) {
      return reply("");
    }
  }
  if (changes.empty()) return reply("");
  const auto answers = std::make_shared<Answers>();
  answers->reply = std::move(reply);
  answers->given.resize(changes.size(), Lost());
  answers->left = changes.size();
  for (size_t i = 0; i < changes.size(); ++i) {
    origin.place = i;
    make_(
        std::move(changes[i]),
        [answers, i](KeysResult<TxnAnswer> given) {
          answers->given[i] = std::move(given);
          if (answers->left.fetch_sub(1) == 1) answers->Send();
        },
        origin);
  }
}

}  // namespace steno::coord
