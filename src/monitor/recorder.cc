#include "monitor/recorder.h"

#include <fmt/format.h>

#include <algorithm>

namespace steno::monitor {
namespace {

constexpr uint32_t kSampleOneOf = 16;
constexpr size_t kKeyBytesMax = 256;
constexpr size_t kKeysPerInterval = 2048;
constexpr size_t kHotKeysMax = 8;
constexpr size_t kLoadsKept = 64;
constexpr int64_t kRememberS = 900;
constexpr size_t kConflictsMax = 256;
constexpr size_t kPlansMax = 512;
constexpr size_t kEventsPerInterval = 16;
constexpr int64_t kJobSilenceS = 60;

// Drops the older half if the map is full, so that few insertions pay for a search.
template <typename Map>
void MakeRoom(size_t limit, Map* entries) {
  if (entries->size() < limit) return;
  std::vector<typename Map::iterator> by_age;
  for (auto it = entries->begin(); it != entries->end(); ++it) by_age.push_back(it);
  std::ranges::sort(by_age, {},
                    [](auto it) { return std::pair(it->second.time_s, it->second.count); });
  for (size_t i = 0; i < limit / 2; ++i) entries->erase(by_age[i]);
}

template <typename... Cells>
TextRow RowOf(const Cells&... cells) {
  return {fmt::to_string(cells)...};
}

}  // namespace

uint32_t Recorder::SampleWeight() {
  if (exact_left_.load(std::memory_order_relaxed) > 0) {
    exact_left_.fetch_sub(1, std::memory_order_relaxed);
    return 1;
  }
  // A counter would keep hitting the same step of a repeated transaction.
  thread_local uint32_t random = 1;
  random = random * 1'664'525 + 1'013'904'223;
  return (random >> 24) % kSampleOneOf == 0 ? kSampleOneOf : 0;
}

void Recorder::Note(const KeyAccess& access, uint32_t weight) {
  Place place(access.range, access.index, access.key.substr(0, kKeyBytesMax));
  absl::MutexLock lock(&mu_);
  if (loads_.size() >= kKeysPerInterval && !loads_.contains(place)) std::get<2>(place).clear();
  Load& load = loads_[std::move(place)];
  load.requests += weight;
  load.writes += access.writes ? weight : 0;
  ++load.samples;
}

void Recorder::Note(Conflict conflict, int64_t now_s) {
  conflict.key.resize(std::min(conflict.key.size(), kKeyBytesMax));
  absl::MutexLock lock(&mu_);
  MakeRoom(kConflictsMax, &conflicts_);
  Recent<Conflict>& recent = conflicts_[{conflict.key, conflict.query_id}];
  if (conflict.other_session.empty()) conflict.other_session = recent.last.other_session;
  recent = {std::move(conflict), now_s, recent.count + 1};
}

void Recorder::Note(PlanSample plan, int64_t now_s) {
  absl::MutexLock lock(&mu_);
  MakeRoom(kPlansMax, &plans_);
  Recent<PlanSample>& recent = plans_[{plan.user, plan.database, plan.query_id}];
  recent = {std::move(plan), now_s, recent.count + 1};
}

void Recorder::Note(Event event) {
  absl::MutexLock lock(&mu_);
  // A migration must not push the elections out of the history.
  if (event.kind == "ddl" && events_.size() >= kEventsPerInterval) return;
  events_.push_back(std::move(event));
}

void Recorder::NoteJob(const std::string& kind, int64_t bytes, int64_t now_s) {
  absl::MutexLock lock(&mu_);
  Recent<int64_t>& job = jobs_.try_emplace(kind, Recent<int64_t>{now_s}).first->second;
  job.time_s = now_s;
  job.count += bytes;
}

void Recorder::EndJob(const std::string& kind, int64_t now_s) {
  absl::MutexLock lock(&mu_);
  events_.push_back({now_s, kind, fmt::format("{} finished, {} bytes", kind, jobs_[kind].count)});
  jobs_.erase(kind);
}

// Keeps the hottest keys, and sums up the others by range and index.
std::vector<std::pair<Recorder::Place, Recorder::Load>> Recorder::Condense(
    const std::map<Place, Load>& loads) {
  constexpr int64_t kSamplesMin = 16;
  constexpr int64_t kShareMin = 50;  // one request in so many
  const auto busier = [](const auto& a, const auto& b) {
    return a.second.requests > b.second.requests;
  };
  std::vector<std::pair<Place, Load>> sorted(loads.begin(), loads.end());
  std::ranges::sort(sorted, busier);
  int64_t total = 0;
  for (const auto& [place, load] : sorted) total += load.requests;
  std::map<Place, Load> merged;
  size_t hot = 0;
  for (auto& [place, load] : sorted) {
    std::string& key = std::get<2>(place);
    if (hot == kHotKeysMax || load.samples < kSamplesMin || load.requests * kShareMin < total)
      key.clear();
    if (!key.empty()) ++hot;
    merged[place].requests += load.requests;
    merged[place].writes += load.writes;
  }
  std::vector<std::pair<Place, Load>> kept(merged.begin(), merged.end());
  std::ranges::sort(kept, busier);
  kept.resize(std::min(kept.size(), kLoadsKept));
  return kept;
}

std::vector<Event> Recorder::EndInterval(int64_t now_s) {
  std::map<Place, Load> loads;
  {
    absl::MutexLock lock(&mu_);
    loads.swap(loads_);
  }
  exact_left_.store(kExactRequests, std::memory_order_relaxed);
  plans_left_.store(kPlansPerInterval, std::memory_order_relaxed);
  Interval interval{now_s / kSampleEveryS * kSampleEveryS, Condense(loads)};
  absl::MutexLock lock(&mu_);
  intervals_.push_back(std::move(interval));
  if (std::ssize(intervals_) > kRememberS / kSampleEveryS) intervals_.pop_front();
  std::erase_if(conflicts_,
                [&](const auto& one) { return now_s - one.second.time_s > kRememberS; });
  std::erase_if(jobs_, [&](const auto& one) { return now_s - one.second.time_s > kJobSilenceS; });
  return std::exchange(events_, {});
}

std::vector<TextRow> Recorder::Rows(std::string_view table, const std::string& node) const {
  std::vector<TextRow> rows;
  absl::MutexLock lock(&mu_);
  if (table == "key_load") {
    for (const Interval& interval : intervals_) {
      for (const auto& [place, load] : interval.loads) {
        const auto& [range, index, key] = place;
        rows.push_back(RowOf(node, interval.time_s, range, load.requests, load.writes, !key.empty(),
                             key.empty() ? index : key));
      }
    }
  } else if (table == "conflicts") {
    for (const auto& [id, recent] : conflicts_) {
      const Conflict& c = recent.last;
      rows.push_back(RowOf(node, recent.time_s, recent.count, c.query_id, c.query, c.reason,
                           c.other_session, c.key));
    }
  } else if (table == "plans") {
    for (const auto& [id, recent] : plans_) {
      const PlanSample& p = recent.last;
      rows.push_back(RowOf(node, recent.time_s, p.user, p.database, p.query_id, p.query,
                           p.duration_ms, p.round_trips, p.waited_ms, p.locking_ms,
                           p.rows_discarded, p.plan));
    }
  } else if (table == "index_hints") {
    for (const auto& [id, recent] : plans_) {
      const PlanSample& p = recent.last;
      if (p.hinted_columns.empty()) continue;
      rows.push_back(RowOf(node, recent.time_s, p.database, p.query_id, p.hinted_table,
                           p.hinted_columns, std::string()));
    }
  } else if (table == "node_jobs") {
    for (const auto& [kind, job] : jobs_) rows.push_back(RowOf(node, kind, job.last, job.count));
  } else if (table == "events") {
    for (const Event& event : events_)
      rows.push_back(RowOf(node, event.time_s, event.kind, event.detail));
  }
  return rows;
}

}  // namespace steno::monitor
