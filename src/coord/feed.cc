#include "coord/feed.h"

#include <algorithm>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "base/status_macros.h"

namespace steno::coord {
namespace {

constexpr int64_t kFeedWaitNs = 5'000'000'000;
constexpr int64_t kFeedBackoffNs = 50'000'000;
constexpr size_t kKeptMax = 1 << 12;
constexpr size_t kKeptBytesMax = 4 << 20;

bool IsPrefix(const KeyRange& range) {
  if (range.point()) return false;
  const KeyRange prefix = KeyRange::Prefix(range.key == std::string(1, '\0') ? "" : range.key);
  return prefix.key == range.key && prefix.end == range.end;
}

// What the keys of the range begin with. REQUIRES: IsPrefix(range).
std::string PrefixOf(const KeyRange& range) {
  return range.open() && range.key == std::string(1, '\0') ? std::string() : range.key;
}

}  // namespace

size_t Feed::Change::bytes() const {
  const size_t before = previous.has_value() ? previous->key.size() + previous->value.size() : 0;
  return sizeof *this + event.now.key.size() + event.now.value.size() + before;
}

// --- Places ---

void Feed::AddTo(absl::flat_hash_map<std::string, PlaceIds>* places, const std::string& key,
                 uint64_t place) {
  (*places)[key].push_back(place);
}

void Feed::TakeFrom(absl::flat_hash_map<std::string, PlaceIds>* places, const std::string& key,
                    uint64_t place) {
  const auto found = places->find(key);
  if (found == places->end()) return;
  const auto at = std::ranges::find(found->second, place);
  if (at != found->second.end()) found->second.erase(at);
  if (found->second.empty()) places->erase(found);
}

Task<KeysResult<bool>> Feed::Wake() {
  {
    absl::MutexLock lock(&mu_);
    if (runs_) co_return true;
  }
  CO_ASSIGN_OR_RETURN(const Revisions last, co_await keys_->Last());
  {
    absl::MutexLock lock(&mu_);
    if (std::exchange(runs_, true)) co_return true;
    upto_ = kept_after_ = last.last;
    kept_.clear();
    kept_bytes_ = 0;
  }
  scope_->Spawn(executor_, Run());
  co_return true;
}

Task<KeysResult<Feed::Joined>> Feed::Join(Listener* listener, KeyRange range, int64_t after,
                                          bool wants_previous) {
  for (;;) {
    CO_RETURN_IF_ERROR(co_await Wake());
    absl::MutexLock lock(&mu_);
    if (!runs_) continue;  // the last one has just left
    Joined joined{.place = next_place_++, .upto = upto_, .missed = std::nullopt};
    if (after >= kept_after_) {
      joined.missed.emplace();
      for (const ChangePtr& change : kept_) {
        const Event& event = change->event;
        if (event.now.mod_revision <= after || !range.Contains(event.now.key)) continue;
        if (wants_previous && !change->has_previous) {
          joined.missed.reset();
          break;
        }
        joined.missed->push_back(change);
      }
    }
    if (range.point()) {
      AddTo(&points_, range.key, joined.place);
    } else if (IsPrefix(range)) {
      const std::string prefix = PrefixOf(range);
      AddTo(&prefixes_, prefix, joined.place);
      ++prefix_sizes_[prefix.size()];
    } else {
      others_.push_back(joined.place);
    }
    want_previous_ += wants_previous ? 1 : 0;
    places_[joined.place] = {std::move(range), listener, wants_previous};
    co_return joined;
  }
}

void Feed::Leave(uint64_t place) {
  absl::MutexLock lock(&mu_);
  const auto found = places_.find(place);
  if (found == places_.end()) return;
  const KeyRange& range = found->second.range;
  if (range.point()) {
    TakeFrom(&points_, range.key, place);
  } else if (IsPrefix(range)) {
    const std::string prefix = PrefixOf(range);
    TakeFrom(&prefixes_, prefix, place);
    if (--prefix_sizes_[prefix.size()] == 0) prefix_sizes_.erase(prefix.size());
  } else {
    std::erase(others_, place);
  }
  want_previous_ -= found->second.wants_previous ? 1 : 0;
  places_.erase(found);
}

int64_t Feed::upto() const {
  absl::MutexLock lock(&mu_);
  return upto_;
}

Task<std::unique_ptr<Feed::Wait>> Feed::Await(std::vector<KeyRange> ranges, int64_t after,
                                              bool ends, Promise<bool> woken) {
  std::unique_ptr<Wait> wait(new Wait(this, ends, woken));
  for (KeyRange& range : ranges) {
    const KeysResult<Joined> joined =
        co_await Join(wait.get(), std::move(range), after, /*wants_previous=*/false);
    if (!joined.has_value()) {
      woken.Set(false);
      break;
    }
    wait->places_.push_back(joined->place);
    if (!joined->missed.has_value()) woken.Set(false);
    if (joined->missed.has_value()) {
      for (const ChangePtr& change : *joined->missed) wait->Look(*change);
    }
  }
  co_return wait;
}

// --- Reading ---

std::vector<uint64_t> Feed::PlacesAt(std::string_view key) const {
  std::vector<uint64_t> concerned;
  const auto add_all = [&concerned](const absl::flat_hash_map<std::string, PlaceIds>& places,
                                    std::string_view what) {
    const auto found = places.find(absl::string_view(what.data(), what.size()));
    if (found == places.end()) return;
    for (const uint64_t place : found->second) concerned.push_back(place);
  };
  add_all(points_, key);
  for (const auto& [size, count] : prefix_sizes_) {
    if (size > key.size()) break;
    add_all(prefixes_, key.substr(0, size));
  }
  for (const uint64_t place : others_) {
    if (places_.at(place).range.Contains(key)) concerned.push_back(place);
  }
  return concerned;
}

void Feed::Keep(const ChangePtr& change) {
  kept_.push_back(change);
  kept_bytes_ += change->bytes();
  while (kept_.size() > kKeptMax || kept_bytes_ > kKeptBytesMax) {
    // Revisions stay whole.
    kept_after_ = kept_.front()->event.now.mod_revision;
    while (!kept_.empty() && kept_.front()->event.now.mod_revision == kept_after_) {
      kept_bytes_ -= kept_.front()->bytes();
      kept_.pop_front();
    }
  }
}

void Feed::Give(Keys::Page page, bool has_previous) {
  absl::MutexLock lock(&mu_);
  if (!has_previous && want_previous_ > 0 && !page.events.empty()) return;
  // In the order in which they are concerned.
  std::vector<std::pair<Listener*, std::vector<Told>>> told;
  absl::flat_hash_map<Listener*, size_t> at;
  for (size_t i = 0; i < page.events.size(); ++i) {
    auto change = std::make_shared<Change>();
    change->event = std::move(page.events[i]);
    change->has_previous = has_previous;
    if (has_previous) change->previous = std::move(page.previous[i]);
    for (const uint64_t place : PlacesAt(change->event.now.key)) {
      Listener* const listener = places_.at(place).listener;
      if (at.try_emplace(listener, told.size()).second) told.push_back({listener, {}});
      told[at[listener]].second.push_back({place, change});
    }
    Keep(change);
  }
  upto_ = std::max(upto_, page.upto);
  for (auto& [listener, changes] : told) listener->OnChanges(std::move(changes));
}

// What is behind `upto` can be read still; what was before is gone.
void Feed::MissAll(int64_t upto) {
  absl::MutexLock lock(&mu_);
  upto_ = kept_after_ = std::max(upto_, upto);
  kept_.clear();
  kept_bytes_ = 0;
  absl::flat_hash_set<Listener*> told;
  for (const auto& [place, who] : places_) {
    if (told.insert(who.listener).second) who.listener->OnGap();
  }
}

Task<void> Feed::Run() {
  for (;;) {
    Keys::HistoryQuery query;
    query.range = KeyRange::Prefix("");
    query.is_quick = true;
    {
      absl::MutexLock lock(&mu_);
      runs_ = !places_.empty();
      if (!runs_) co_return;
      query.after = upto_;
      query.wants_previous = want_previous_ > 0;
    }
    const bool has_previous = query.wants_previous;
    if (!co_await hub_->WaitAbove(query.after, kFeedWaitNs)) continue;
    KeysResult<Keys::Page> page = co_await keys_->History(std::move(query));
    if (page.has_value()) {
      Give(*std::move(page), has_previous);
      continue;
    }
    // Each listener then reads for itself, and only those that need the missing changes fail.
    if (page.error().problem == Problem::kCompacted || page.error().problem == Problem::kTooLarge) {
      const KeysResult<Revisions> last = co_await keys_->Last();
      if (last.has_value()) MissAll(last->last);
    }
    co_await Sleep(kFeedBackoffNs);
  }
}

}  // namespace steno::coord
