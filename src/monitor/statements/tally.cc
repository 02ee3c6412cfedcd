#include "monitor/statements/tally.h"

namespace steno::monitor {
namespace {

constexpr double kTallyMicrosPerMs = 1000;

// The inverse of LatencyBinOf.
double LowestMicrosOf(size_t bin) {
  return static_cast<double>(bin < 4 ? bin : (4 + bin % 4) << (bin / 4 - 1));
}

}  // namespace

uint64_t Tally::ErrorCount() const {
  uint64_t sum = 0;
  for (const auto& [error_class, count] : errors) sum += count;
  return sum;
}

double Tally::MeanMs() const {
  return static_cast<double>(total_us) / static_cast<double>(std::max<uint64_t>(calls, 1)) /
         kTallyMicrosPerMs;
}

double Tally::QuantileMs(double fraction) const {
  const auto highest = static_cast<double>(max_us);
  double wanted = fraction * static_cast<double>(calls);
  for (const auto& [bin, calls_in_bin] : latencies) {
    const auto count = static_cast<double>(calls_in_bin);
    if (count >= wanted) {
      const double low = std::max(LowestMicrosOf(bin), static_cast<double>(min_us));
      const bool is_last = bin == latencies.back().first;
      const double high = is_last ? highest : LowestMicrosOf(bin + size_t{1});
      return (low + (high - low) * wanted / count) / kTallyMicrosPerMs;
    }
    wanted -= count;
  }
  return highest / kTallyMicrosPerMs;
}

void Tally::AddErrors(std::string_view error_class, uint64_t count) {
  const std::string name(error_class);
  const bool has_room = errors.size() < kErrorClassesMax || errors.contains(name);
  errors[has_room ? name : "other"] += count;
}

void Tally::Add(const Tally& more) {
  if (more.calls > 0) min_us = calls == 0 ? more.min_us : std::min(min_us, more.min_us);
  max_us = std::max(max_us, more.max_us);
  calls += more.calls;
  rows += more.rows;
  restarts += more.restarts;
  total_us += more.total_us;
  for (const auto& [bin, count] : more.latencies) {
    auto at = std::ranges::lower_bound(latencies, bin, {}, &std::pair<uint8_t, uint64_t>::first);
    if (at == latencies.end() || at->first != bin) at = latencies.emplace(at, bin, 0);
    at->second += count;
  }
  for (const auto& [error_class, count] : more.errors) AddErrors(error_class, count);
}

void Tally::Encode(ByteWriter* out) const {
  for (const uint64_t number : {calls, rows, restarts, total_us, min_us, max_us}) {
    out->Varint(number);
  }
  out->Varint(latencies.size());
  for (const auto& [bin, count] : latencies) {
    out->U8(bin);
    out->Varint(count);
  }
  out->Varint(errors.size());
  for (const auto& [error_class, count] : errors) {
    out->String(error_class);
    out->Varint(count);
  }
}

bool Tally::Decode(ByteReader* in) {
  uint64_t left = 0;
  for (uint64_t* const number : {&calls, &rows, &restarts, &total_us, &min_us, &max_us, &left}) {
    if (!in->Varint(number)) return false;
  }
  for (; left > 0; --left) {
    uint8_t bin = 0;
    uint64_t count = 0;
    if (!in->U8(&bin) || !in->Varint(&count) || bin >= kLatencyBins || count == 0) return false;
    if (!latencies.empty() && bin <= latencies.back().first) return false;
    latencies.emplace_back(bin, count);
  }
  if (!in->Varint(&left)) return false;
  for (; left > 0; --left) {
    constexpr size_t kClassBytesMax = 5;
    std::string_view error_class;
    uint64_t count = 0;
    if (!in->String(&error_class) || !in->Varint(&count)) return false;
    if (error_class.size() > kClassBytesMax) return false;
    AddErrors(error_class, count);
  }
  return true;
}

Tally LiveTally::Take() {
  if (tally_.empty()) return {};
  for (size_t bin = 0; bin < bins_.size(); ++bin) {
    if (bins_[bin] > 0) tally_.latencies.emplace_back(bin, std::exchange(bins_[bin], 0));
  }
  return std::exchange(tally_, {});
}

}  // namespace steno::monitor
