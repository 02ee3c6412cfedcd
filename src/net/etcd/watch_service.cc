// Watch: one stream, any number of watches.
//
//   Listen: what the client says ──► commands_ ─┐
//   Feed: what concerns a watch ───► told_ ─────┤ woken
//                                               ▼
//   Pump, one coroutine: watches come and go; those that begin in the past read the history up to
//   where the feed takes over; then what the feed has told is sent
//
// A watch is a position in the history. So none misses an event or gets one twice. A client that
// takes nothing has nobody else wait for it: what it was told is forgotten beyond a limit, and its
// watches go on from their positions once it is back.
#include <algorithm>
#include <atomic>
#include <deque>
#include <limits>
#include <map>
#include <optional>

#include "absl/container/flat_hash_map.h"
#include "absl/synchronization/mutex.h"
#include "net/etcd/services.h"
#include "runtime/clock.h"

namespace steno::etcd {
namespace {

// Where nobody wakes it.
constexpr int64_t kWaitNs = 5'000'000'000;
// Where it has to ask again: for the history, or whether the feed has got on.
constexpr int64_t kAgainNs = 50'000'000;
// How long the history may not be readable before the client is to look for another server.
constexpr int64_t kPatienceNs = 3'000'000'000;
constexpr int64_t kEventsOfPage = 1000;
// What it was told and has not sent, in memory.
constexpr size_t kToldBytesMax = 16 << 20;
// What the client has said and nobody has heard.
constexpr size_t kCommandsMax = 1000;
constexpr size_t kNewsBytesMax = 1 << 20;
// Between progress notifications, and between checks for a leader.
constexpr int64_t kTickNs = 5'000'000'000;

class WatchStream final : public coord::Feed::Listener {
 public:
  WatchStream(Host* host, CallPtr call) : host_(host), call_(std::move(call)) {}

  // Gives what to wait for before more is said.
  std::optional<Promise<bool>> Say(std::string message) {
    Promise<bool> woken;
    std::optional<Promise<bool>> heard;
    {
      absl::MutexLock lock(&mu_);
      commands_.push_back(std::move(message));
      if (commands_.size() >= kCommandsMax && !ended_) heard = heard_ = Promise<bool>();
      woken = woken_;
    }
    woken.Set(true);
    return heard;
  }
  static Task<void> Listen(std::shared_ptr<WatchStream> self) {
    while (std::optional<std::string> message = co_await self->call_->Read()) {
      const std::optional<Promise<bool>> heard = self->Say(*std::move(message));
      if (heard.has_value()) co_await heard->GetFuture();
    }
    // Its watches go on.
    self->said_all_.store(true);
    self->Wake();
  }
  void Wake() {
    Promise<bool> woken;
    {
      absl::MutexLock lock(&mu_);
      woken = woken_;
    }
    woken.Set(true);
  }
  static Task<void> Run(std::shared_ptr<WatchStream> self) {
    const absl::Status ended = co_await self->Pump();
    self->LeaveAll();
    (void)self->Hear(/*last=*/true);
    self->call_->Finish(ended);
  }

 private:
  struct Watch {
    coord::KeyRange range;
    int64_t after = 0;   // has been told everything up to there, or wants nothing of it
    uint64_t place = 0;  // in the feed; 0: it is behind
    bool no_put = false;
    bool no_delete = false;
    bool wants_previous = false;
    bool wants_progress = false;
    bool takes_fragments = false;
  };
  using Watches = std::map<int64_t, Watch>;

  // --- Feed::Listener ---
  void OnChanges(std::vector<coord::Feed::Told> told) override {
    Promise<bool> woken;
    {
      absl::MutexLock lock(&mu_);
      for (const coord::Feed::Told& one : told) told_bytes_ += sizeof one + one.change->bytes();
      std::ranges::move(told, std::back_inserter(told_));
      if (told_bytes_ > kToldBytesMax) gap_ = true;
      if (gap_) ForgetTold();
      woken = woken_;
    }
    woken.Set(true);
  }
  void OnGap() override {
    Promise<bool> woken;
    {
      absl::MutexLock lock(&mu_);
      gap_ = true;
      ForgetTold();
      woken = woken_;
    }
    woken.Set(true);
  }

  void ForgetTold() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_) {
    told_ = {};
    told_bytes_ = 0;
  }
  // What the client has said since the last time.
  std::deque<std::string> Hear(bool last = false) {
    std::deque<std::string> commands;
    std::optional<Promise<bool>> heard;
    {
      absl::MutexLock lock(&mu_);
      commands.swap(commands_);
      heard.swap(heard_);
      ended_ = ended_ || last;
    }
    if (heard.has_value()) heard->Set(true);
    return commands;
  }

  pb::WatchNews NewsOf(int64_t id, int64_t revision) const {
    pb::WatchNews news;
    host_->Fill(revision, news.mutable_header());
    news.set_id(id);
    return news;
  }
  void Send(const pb::WatchNews& news) { call_->Send(news.SerializeAsString()); }
  void SendEvents(const pb::WatchNews& news) {
    if (news.events_size() == 0) return;
    if (!watches_[news.id()].takes_fragments) return Send(news);
    pb::WatchNews part = NewsOf(news.id(), news.header().revision());
    size_t bytes = 0;
    for (const pb::KeyEvent& event : news.events()) {
      if (bytes > 0 && bytes + event.ByteSizeLong() > kNewsBytesMax) {
        part.set_fragment(true);
        Send(part);
        part.clear_events();
        bytes = 0;
      }
      bytes += event.ByteSizeLong();
      *part.add_events() = event;
    }
    part.set_fragment(false);
    Send(part);
  }

  void Leave(Watch* watch) {
    coord::Coordination* const all = host_->options.coordination();
    const uint64_t place = std::exchange(watch->place, 0);
    if (place == 0) return;
    ids_.erase(place);
    if (all != nullptr) all->feed.Leave(place);
  }
  void LeaveAll() {
    for (auto& [id, watch] : watches_) Leave(&watch);
  }

  // Says to a watch that it cannot go on, and forgets it.
  void Cancel(int64_t id, int64_t revision, int64_t compacted, const std::string& reason = "") {
    Leave(&watches_[id]);
    watches_.erase(id);
    pb::WatchNews news = NewsOf(id, revision);
    news.set_canceled(true);
    news.set_compacted(compacted);
    news.set_reason(reason);
    Send(news);
  }

  void Begin(const pb::BeginWatch& begin, const coord::Revisions& now) {
    int64_t id = begin.id();
    const bool taken = id != 0 && watches_.contains(id);
    if (id == 0) {
      while (watches_.contains(next_id_)) ++next_id_;
      id = next_id_++;
    }
    pb::WatchNews news = NewsOf(id, now.last);
    news.set_created(true);
    // No key stands for the lowest there is.
    coord::KeyRange range = {begin.key().empty() ? std::string(1, '\0') : begin.key(), begin.end()};
    const bool is_empty = !range.point() && !range.open() && range.end <= range.key;
    if (taken || is_empty) {
      news.set_id(-1);
      news.set_canceled(true);
      news.set_reason(taken ? "mvcc: duplicate watch ID provided on the WatchStream"
                            : "mvcc: watcher range is empty");
      return Send(news);
    }
    Watch& watch = watches_[id];
    watch.range = std::move(range);
    watch.after = begin.first() > 0 ? begin.first() - 1 : now.last;
    watch.wants_previous = begin.wants_previous();
    watch.wants_progress = begin.progress();
    watch.takes_fragments = begin.fragment();
    for (const int filter : begin.filters()) {
      (filter == pb::BeginWatch::NOPUT ? watch.no_put : watch.no_delete) = true;
    }
    Send(news);
    if (begin.first() > 0 && begin.first() < now.compacted) Cancel(id, now.last, now.compacted);
  }

  // Does what the client has said. False: there is no leader to ask.
  Task<bool> Take(coord::Coordination* all) {
    {
      absl::MutexLock lock(&mu_);
      if (commands_.empty()) co_return true;
    }
    const auto now = co_await all->keys.Last();
    if (!now.has_value()) co_return false;
    for (const std::string& text : Hear()) {
      pb::WatchCommand command;
      if (!command.ParseFromString(text)) {
        call_->Finish(NoSuchMessage());
      } else if (command.has_begin()) {
        Begin(command.begin(), *now);
      } else if (command.has_end() && watches_.contains(command.end().id())) {
        Cancel(command.end().id(), now->last, 0);
      } else if (command.has_progress()) {
        progress_at_ = now->last;
      }
    }
    co_return true;
  }

  void Add(const coord::Event& event, const std::optional<coord::KeyRecord>& previous,
           const Watch& watch, pb::WatchNews* news) {
    const bool told =
        event.now.mod_revision <= watch.after || (event.deleted ? watch.no_delete : watch.no_put);
    if (told) return;
    pb::KeyEvent* const out = news->add_events();
    ToProto(event.now, out->mutable_now());
    if (event.deleted) out->set_kind(pb::KeyEvent::DELETE);
    if (watch.wants_previous && previous.has_value()) ToProto(*previous, out->mutable_previous());
  }

  // Tells a watch what has happened before the feed took over. False: it cannot be read now.
  Task<bool> CatchUp(coord::Coordination* all, int64_t id) {
    Watch& watch = watches_[id];
    const auto joined =
        co_await all->feed.Join(this, watch.range, watch.after, watch.wants_previous);
    if (!joined.has_value()) co_return false;
    watch.place = joined->place;
    ids_[joined->place] = id;
    if (joined->missed.has_value()) {
      pb::WatchNews news = NewsOf(id, joined->upto);
      for (const auto& change : *joined->missed) Add(change->event, change->previous, watch, &news);
      SendEvents(news);
      watch.after = std::max(watch.after, joined->upto);
      if (news.events_size() == 0) co_return true;
      co_return co_await call_->Drained();
    }
    while (watch.after < joined->upto) {
      coord::Keys::HistoryQuery query{.range = watch.range,
                                      .after = watch.after,
                                      .max = kEventsOfPage,
                                      .wants_previous = watch.wants_previous,
                                      .upto = joined->upto};
      const auto page = co_await all->keys.History(std::move(query));
      if (!page.has_value() && page.error().problem == coord::Problem::kCompacted) {
        const auto now = co_await all->keys.Last();
        if (now.has_value()) Cancel(id, now->last, now->compacted);
        co_return now.has_value();
      }
      if (!page.has_value() && page.error().problem == coord::Problem::kTooLarge) {
        Cancel(id, watch.after, 0, page.error().message);
        co_return true;
      }
      if (!page.has_value()) co_return false;
      pb::WatchNews news = NewsOf(id, page->upto);
      for (size_t i = 0; i < page->events.size(); ++i) {
        Add(page->events[i], watch.wants_previous ? page->previous[i] : std::nullopt, watch, &news);
      }
      SendEvents(news);
      watch.after = page->upto;
      if (!co_await call_->Drained()) co_return false;
    }
    co_return true;
  }

  Task<bool> CatchUpAll(coord::Coordination* all) {
    bool gap = false;
    {
      absl::MutexLock lock(&mu_);
      gap = std::exchange(gap_, false);
    }
    std::vector<int64_t> behind;
    for (auto& [id, watch] : watches_) {
      if (gap) {
        // What the feed had told up to there was sent.
        if (watch.place != 0) watch.after = std::max(watch.after, sent_upto_);
        Leave(&watch);
      }
      if (watch.place == 0) behind.push_back(id);
    }
    for (const int64_t id : behind) {
      if (co_await CatchUp(all, id)) continue;
      const auto watch = watches_.find(id);
      if (watch != watches_.end()) Leave(&watch->second);
      co_return false;
    }
    co_return true;
  }

  // Sends what the feed has told. False: some of it is missing.
  bool SendTold(int64_t upto) {
    std::vector<coord::Feed::Told> told;
    {
      absl::MutexLock lock(&mu_);
      if (gap_) return false;
      told.swap(told_);
      told_bytes_ = 0;
    }
    // More may have come since the feed was asked how far it is.
    if (!told.empty()) upto = std::max(upto, told.back().change->event.now.mod_revision);
    struct Open {
      pb::WatchNews news;
      size_t bytes = 0;
      int64_t revision = 0;
    };
    std::map<int64_t, Open> open;  // by watch
    for (const coord::Feed::Told& one : told) {
      const auto id = ids_.find(one.place);
      if (id == ids_.end()) continue;
      Open& now = open[id->second];
      const coord::Event& event = one.change->event;
      // A revision stays whole.
      if (now.bytes > kNewsBytesMax && event.now.mod_revision != now.revision) {
        SendEvents(std::exchange(now, {}).news);
      }
      if (now.bytes == 0) now.news = NewsOf(id->second, upto);
      Add(event, one.change->previous, watches_[id->second], &now.news);
      now.bytes += event.now.key.size() + event.now.value.size() + 1;
      now.revision = event.now.mod_revision;
    }
    for (const auto& [id, now] : open) SendEvents(now.news);
    sent_upto_ = upto;
    return true;
  }

  // Tells quiet watches how far they are, so that they do not resume before a compaction. False:
  // the client requires a leader, and there is none. REQUIRES: no watch is behind.
  Task<bool> Tick(coord::Coordination* all) {
    const int64_t now_ns = clock_.MonotonicNs();
    if (now_ns < next_tick_ns_) co_return true;
    next_tick_ns_ = now_ns + kTickNs;
    for (const auto& [id, watch] : watches_) {
      if (watch.wants_progress && watch.after <= sent_upto_) Send(NewsOf(id, sent_upto_));
    }
    if (!call_->requires_leader()) co_return true;
    const auto last = co_await all->keys.Last();
    co_return last.has_value();
  }

  bool HasHeardAll() {
    absl::MutexLock lock(&mu_);
    return commands_.empty();
  }

  Task<absl::Status> Pump() {
    int64_t failed_ns = 0;
    while (!call_->gone()) {
      const Promise<bool> woken;
      {
        absl::MutexLock lock(&mu_);
        woken_ = woken;
      }
      call_->WakeWhenGone(woken);
      coord::Coordination* const all = host_->coordination();
      if (all == nullptr) co_return NoLeader();
      bool good = co_await Take(all) && co_await CatchUpAll(all);
      failed_ns = good ? 0 : failed_ns + kAgainNs;
      if (failed_ns >= kPatienceNs) co_return NoLeader();
      // Read first: what was told up to there is in the queue by then.
      const int64_t upto = watches_.empty() ? progress_at_.value_or(0) : all->feed.upto();
      good = good && SendTold(upto);
      if (good && progress_at_.has_value() && upto >= *progress_at_) {
        progress_at_.reset();
        Send(NewsOf(-1, sent_upto_));
      }
      if (good && !co_await Tick(all)) co_return NoLeader();
      if (!co_await call_->Drained()) break;
      if (good && watches_.empty() && said_all_.load() && HasHeardAll()) break;
      const int64_t wait_ns = good && !progress_at_.has_value() ? kWaitNs : kAgainNs;
      const TimerId timer = all->executor->PostAfter(wait_ns, [woken] { woken.Set(false); });
      co_await woken.GetFuture();
      all->executor->CancelTimer(timer);
    }
    co_return absl::OkStatus();
  }

  Host* const host_;
  const CallPtr call_;
  std::atomic<bool> said_all_ = false;  // the client has
  absl::Mutex mu_;
  std::deque<std::string> commands_ ABSL_GUARDED_BY(mu_);
  std::optional<Promise<bool>> heard_ ABSL_GUARDED_BY(mu_);  // somebody waits until they are
  bool ended_ ABSL_GUARDED_BY(mu_) = false;                  // nobody hears any more
  std::vector<coord::Feed::Told> told_ ABSL_GUARDED_BY(mu_);
  size_t told_bytes_ ABSL_GUARDED_BY(mu_) = 0;
  bool gap_ ABSL_GUARDED_BY(mu_) = false;  // more was told than is kept
  Promise<bool> woken_ ABSL_GUARDED_BY(mu_);
  // Only Pump uses these.
  Watches watches_;
  absl::flat_hash_map<uint64_t, int64_t> ids_;  // by place
  int64_t next_id_ = 0;
  int64_t sent_upto_ = 0;
  SystemClock clock_;
  int64_t next_tick_ns_ = clock_.MonotonicNs() + kTickNs;
  std::optional<int64_t> progress_at_;  // the client wants to know once it was told up to there
};

}  // namespace

void BeginWatching(Host* host, CallPtr call, std::string first) {
  const auto stream = std::make_shared<WatchStream>(host, std::move(call));
  (void)stream->Say(std::move(first));
  host->Spawn(WatchStream::Listen(stream));
  host->Spawn(WatchStream::Run(stream));
}

void AddWatchService(Host* host, h2::Server* server) {
  server->Handle("/etcdserverpb.Watch/Watch", [host](CallPtr call, std::string message) {
    BeginWatching(host, std::move(call), std::move(message));
  });
}

}  // namespace steno::etcd
