#include "monitor/history.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>

#include "base/bytes.h"
#include "base/checksum.h"
#include "base/utf8.h"

namespace steno::monitor {
namespace {

constexpr std::pair<int64_t, size_t> kRingShapes[] = {{kSampleEveryS, 360}, {120, 720}, {900, 672}};
constexpr size_t kSampleBytes = 64;
constexpr size_t kEventBytes = 256;
constexpr size_t kEventSlots = 1024;
constexpr size_t kEventsOffset = kHistoryFileBytes - kEventSlots * kEventBytes;
static_assert(kEventsOffset ==
              (kRingShapes[0].second + kRingShapes[1].second + kRingShapes[2].second) *
                  kSampleBytes);
static_assert(kSeriesCount * sizeof(float) + 2 * sizeof(uint64_t) == kSampleBytes);

constexpr Series kRateSeries[] = {kStatementRate, kErrorRate, kRetryRate, kCpuCores};
constexpr Series kPeakSeries[] = {kMedianMs, kP99Ms, kReplicationLag, kReplicasMissing};

constexpr std::pair<std::string_view, Series> kSources[] = {
    {"steno_sql_statements_total", kStatementRate},
    {"steno_sql_errors_total", kErrorRate},
    {"steno_txn_restarts_total", kRetryRate},
    {"steno_process_cpu_seconds_total", kCpuCores},
    {"steno_process_resident_bytes", kMemoryBytes},
    {"steno_disk_free_bytes", kDiskFreeBytes},
    {"steno_engine_sst_bytes", kDataBytes},
    {"steno_engine_memtable_bytes", kDataBytes},
    {"steno_replication_lag_entries", kReplicationLag},
    {"steno_range_replicas_missing", kReplicasMissing},
    {"steno_sql_connections", kConnections},
};

std::string Seal(std::string payload, size_t slot_bytes) {
  payload.resize(slot_bytes - sizeof(uint64_t));
  ByteWriter out(std::move(payload));
  out.U64(Checksum(out.str()));
  return out.Take();
}

// Returns the slot's payload, or nothing if it was never written or is corrupt.
std::string_view Unseal(std::string_view file, size_t offset, size_t slot_bytes) {
  if (file.size() < offset + slot_bytes) return {};
  const std::string_view payload = file.substr(offset, slot_bytes - sizeof(uint64_t));
  uint64_t checksum = 0;
  ByteReader(file.substr(offset + payload.size())).U64(&checksum);
  return checksum == Checksum(payload) ? payload : std::string_view();
}

// Interpolates within a bucket, as Prometheus does. Returns NaN if no statement ran.
double QuantileMs(const Reading& start, const Reading& end, double fraction) {
  if (end.latencies.empty() || start.latencies.size() != end.latencies.size()) return NAN;
  const double wanted = fraction * (end.latencies.back().second - start.latencies.back().second);
  if (wanted <= 0) return NAN;
  double lower = 0;
  double below = 0;
  for (size_t i = 0; i < end.latencies.size() && std::isfinite(end.latencies[i].first); ++i) {
    const double count = end.latencies[i].second - start.latencies[i].second;
    const double upper = end.latencies[i].first;
    if (count >= wanted)
      return 1000 * (lower + (upper - lower) * (wanted - below) / (count - below));
    lower = upper;
    below = count;
  }
  return 1000 * lower;
}

}  // namespace

Reading ParseReading(std::string_view metrics) {
  constexpr std::string_view kBucket = "steno_sql_latency_seconds_bucket{le=\"";
  Reading reading;
  while (!metrics.empty()) {
    const std::string_view line = metrics.substr(0, metrics.find('\n'));
    metrics.remove_prefix(std::min(line.size() + 1, metrics.size()));
    const size_t space = line.rfind(' ');
    if (line.starts_with('#') || space == std::string_view::npos) continue;
    const double value = NumberIn(line.substr(space + 1));
    if (line.starts_with(kBucket)) {
      // The bound "+Inf" is read as NaN.
      reading.latencies.emplace_back(NumberIn(line.substr(kBucket.size())), value);
    }
    for (const auto& [name, series] : kSources) {
      if (line.substr(0, space) == name) reading.values[series] += value;
    }
  }
  return reading;
}

History::History(std::string_view file) : events_(kEventSlots) {
  size_t offset = 0;
  for (size_t i = 0; i < rings_.size(); ++i) {
    rings_[i].interval_s = kRingShapes[i].first;
    rings_[i].slots.resize(kRingShapes[i].second);
    for (Sample& sample : rings_[i].slots) {
      ByteReader in(Unseal(file, offset, kSampleBytes));
      offset += kSampleBytes;
      uint64_t time_s = 0;
      if (!in.U64(&time_s)) continue;
      sample.time_s = static_cast<int64_t>(time_s);
      for (float& value : sample.values) {
        uint32_t bits = 0;
        in.U32(&bits);
        value = std::bit_cast<float>(bits);
      }
    }
  }
  for (size_t i = 0; i < kEventSlots; ++i) {
    ByteReader in(Unseal(file, kEventsOffset + i * kEventBytes, kEventBytes));
    uint64_t number = 0;
    uint64_t time_s = 0;
    std::string_view kind;
    std::string_view detail;
    if (!in.U64(&number) || !in.U64(&time_s) || !in.String(&kind) || !in.String(&detail)) continue;
    events_[i] = {static_cast<int64_t>(time_s), std::string(kind), std::string(detail)};
    next_event_ = std::max(next_event_, number + 1);
  }
}

History::Sample History::Summarize(const Ring& ring, const Reading& start, const Reading& end) {
  std::array<double, kSeriesCount> values = end.values;
  double elapsed_s = end.monotonic_s - start.monotonic_s;
  // After a restart, the time that the node was down counts too. Otherwise a cluster's total would
  // have this node's share twice, as the others have served it meanwhile.
  if (ring.interval_s > kSampleEveryS)
    elapsed_s = std::max(elapsed_s, static_cast<double>(ring.interval_s));
  for (const Series rate : kRateSeries) {
    values[rate] = (end.values[rate] - start.values[rate]) / elapsed_s + ring.earlier.values[rate];
  }
  values[kMedianMs] = QuantileMs(start, end, 0.5);
  values[kP99Ms] = QuantileMs(start, end, 0.99);
  values[kReplicationLag] = ring.lag;
  values[kReplicasMissing] = ring.missing;
  for (const Series peak : kPeakSeries) {
    if (ring.earlier.time_s != 0) values[peak] = std::fmax(values[peak], ring.earlier.values[peak]);
  }
  Sample sample{.time_s = end.time_s / ring.interval_s * ring.interval_s};
  std::ranges::transform(values, sample.values.begin(),
                         [](double v) { return static_cast<float>(v); });
  return sample;
}

History::Sample History::Condense(const Ring& ring, int64_t end_s) const {
  const std::vector<Sample> parts = Between(rings_[0], end_s - ring.interval_s, end_s);
  if (parts.empty()) return {};
  Sample sample{.time_s = end_s, .values = parts.back().values};
  const float share = static_cast<float>(kSampleEveryS) / static_cast<float>(ring.interval_s);
  for (const Series rate : kRateSeries) sample.values[rate] = 0;
  for (const Sample& part : parts) {
    for (const Series rate : kRateSeries) sample.values[rate] += part.values[rate] * share;
    // The histograms are gone, so the highest percentile stands for all.
    for (const Series peak : kPeakSeries)
      sample.values[peak] = std::fmax(sample.values[peak], part.values[peak]);
  }
  return sample;
}

std::optional<History::Sample> History::Resume(Ring* ring, int64_t now_s) const {
  const int64_t last_s = std::ranges::max(rings_[0].slots, {}, &Sample::time_s).time_s;
  if (last_s % ring->interval_s == 0 || last_s > now_s) return std::nullopt;
  const Sample open = Condense(*ring, (last_s / ring->interval_s + 1) * ring->interval_s);
  if (open.time_s <= now_s) return open;
  ring->earlier = open;
  return std::nullopt;
}

std::vector<FileWrite> History::Add(const Reading& reading) {
  std::vector<FileWrite> writes;
  size_t first_slot = 0;
  for (Ring& ring : rings_) {
    ring.lag = std::max(ring.lag, reading.values[kReplicationLag]);
    ring.missing = std::max(ring.missing, reading.values[kReplicasMissing]);
    const int64_t interval = reading.time_s / ring.interval_s;
    std::optional<Sample> ended;
    if (!ring.start.has_value()) {
      ring.start = reading;
      ended = Resume(&ring, reading.time_s);
    } else if (interval != ring.start->time_s / ring.interval_s &&
               reading.monotonic_s > ring.start->monotonic_s) {
      ended = Summarize(ring, *ring.start, reading);
      ring.start = reading;
      ring.lag = ring.missing = 0;
      ring.earlier = {};
    }
    if (ended.has_value()) {
      const size_t slot = static_cast<size_t>(ended->time_s / ring.interval_s) % ring.slots.size();
      ring.slots[slot] = *ended;
      ByteWriter out;
      out.U64(static_cast<uint64_t>(ended->time_s));
      for (const float value : ended->values) out.U32(std::bit_cast<uint32_t>(value));
      writes.push_back({(first_slot + slot) * kSampleBytes, Seal(out.Take(), kSampleBytes)});
    }
    first_slot += ring.slots.size();
  }
  return writes;
}

FileWrite History::Add(Event event) {
  constexpr size_t kKindBytesMax = 16;
  constexpr size_t kDetailBytesMax = 200;
  event.kind.resize(utf8::Truncate(event.kind, kKindBytesMax).size());
  event.detail.resize(utf8::Truncate(event.detail, kDetailBytesMax).size());
  const size_t slot = next_event_ % kEventSlots;
  ByteWriter out;
  out.U64(next_event_++);
  out.U64(static_cast<uint64_t>(event.time_s));
  out.String(event.kind);
  out.String(event.detail);
  events_[slot] = std::move(event);
  return {kEventsOffset + slot * kEventBytes, Seal(out.Take(), kEventBytes)};
}

std::vector<History::Sample> History::Between(const Ring& ring, int64_t after_s, int64_t now_s) {
  after_s = std::max({after_s, int64_t{0}, now_s - ring.interval_s * std::ssize(ring.slots)});
  std::vector<Sample> samples;
  for (const Sample& sample : ring.slots) {
    if (sample.time_s > after_s && sample.time_s <= now_s) samples.push_back(sample);
  }
  std::ranges::sort(samples, {}, &Sample::time_s);
  return samples;
}

TextRow History::ToRow(const std::string& node, const Ring& ring, const Sample& sample) {
  TextRow row = {node, std::to_string(sample.time_s), std::to_string(ring.interval_s)};
  for (const float value : sample.values)
    row.push_back(std::isnan(value) ? "" : fmt::to_string(value));
  return row;
}

std::vector<TextRow> History::Metrics(const std::string& node, int64_t now_s,
                                      int64_t window_s) const {
  std::vector<TextRow> rows;
  int64_t after_s = window_s == 0 ? 0 : now_s - window_s;
  // From coarse to fine: the finer rings fill the time since the last coarse sample.
  for (size_t i = rings_.size(); i-- > 0;) {
    if (window_s > 0 && i > 0 &&
        rings_[i - 1].interval_s * std::ssize(rings_[i - 1].slots) >= window_s) {
      continue;
    }
    for (const Sample& sample : Between(rings_[i], after_s, now_s)) {
      rows.push_back(ToRow(node, rings_[i], sample));
      if (window_s > 0) after_s = sample.time_s;
    }
  }
  return rows;
}

std::vector<TextRow> History::LatestMetrics(const std::string& node, int64_t now_s) const {
  std::vector<TextRow> rows;
  for (const Ring& ring : rings_) {
    for (const Sample& sample : Between(ring, now_s - 3 * kSampleEveryS, now_s))
      rows.push_back(ToRow(node, ring, sample));
  }
  return rows;
}

void History::Import(const TextRow& row) {
  const double time_s = NumberIn(row[1]);
  for (Ring& ring : rings_) {
    if (row[2] != std::to_string(ring.interval_s) || !(time_s > 0)) continue;
    Sample sample{.time_s = std::llround(time_s)};
    for (size_t i = 0; i < kSeriesCount; ++i)
      sample.values[i] = static_cast<float>(NumberIn(row[kFirstSeriesCell + i]));
    ring.slots[static_cast<size_t>(sample.time_s / ring.interval_s) % ring.slots.size()] = sample;
  }
}

bool History::IsExpired(int64_t now_s) const {
  return std::ranges::all_of(rings_, [now_s](const Ring& ring) {
    const int64_t oldest_s = now_s - ring.interval_s * std::ssize(ring.slots);
    return std::ranges::max(ring.slots, {}, &Sample::time_s).time_s <= oldest_s;
  });
}

std::vector<TextRow> History::Events(const std::string& node) const {
  std::vector<TextRow> rows;
  for (size_t i = 0; i < kEventSlots; ++i) {
    const Event& event = events_[(next_event_ + i) % kEventSlots];
    if (event.time_s != 0)
      rows.push_back({node, std::to_string(event.time_s), event.kind, event.detail});
  }
  return rows;
}

double History::DiskFillBytesPerS(int64_t now_s) const {
  constexpr int64_t kTrendS = 300;
  constexpr double kImminentS = 900;
  const double trend = SteadyFillRate(Between(rings_[0], now_s - kTrendS, now_s));
  const std::vector<Sample> latest = Between(rings_[0], now_s - 4 * kSampleEveryS, now_s);
  const double burst = SteadyFillRate(latest);
  const bool is_imminent = burst > 0 && burst * kImminentS > latest.back().values[kDiskFreeBytes];
  return is_imminent ? burst : trend;
}

double History::SteadyFillRate(const std::vector<Sample>& samples) {
  constexpr size_t kParts = 3;
  if (samples.size() <= kParts) return 0;
  // The slowest of three parts, so that one large write is no trend.
  double rate = std::numeric_limits<double>::max();
  for (size_t part = 0; part < kParts; ++part) {
    const Sample& from = samples[part * (samples.size() - 1) / kParts];
    const Sample& to = samples[(part + 1) * (samples.size() - 1) / kParts];
    const double used = from.values[kDiskFreeBytes] - to.values[kDiskFreeBytes];
    rate = std::min(rate, used / static_cast<double>(to.time_s - from.time_s));
  }
  return std::max(rate, 0.0);
}

}  // namespace steno::monitor
