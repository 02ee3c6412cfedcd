#include "kv/txn/commit/replication_factors.h"

#include <iterator>

#include "base/bytes.h"
#include "kv/api/keys.h"

namespace steno::txn {
namespace {

constexpr uint8_t kFactorsVersion = 1;

}  // namespace

kv::Key ReplicationFactorsKey() {
  return kv::keys::Setting("replication_factors");
}

std::string EncodeFactors(const FactorSpans& spans) {
  if (spans.empty()) return "";
  ByteWriter out;
  out.U8(kFactorsVersion);
  for (auto next = spans.begin(); next != spans.end();) {
    out.String(next->first);
    auto [end, factor] = next->second;
    // Equal neighbors are joined.
    for (++next; next != spans.end() && next->first == end && next->second.second == factor;
         ++next) {
      end = next->second.first;
    }
    out.String(end);
    out.U8(static_cast<uint8_t>(factor));
  }
  return out.Take();
}

bool ReplicationFactors::Update(std::string_view encoded) {
  ByteReader in(encoded);
  uint8_t version = 0;
  if (in.U8(&version) && version != kFactorsVersion) return false;
  FactorSpans spans;
  while (!in.empty()) {
    std::string_view start;
    std::string_view end;
    uint8_t factor = 0;
    if (!in.String(&start) || !in.String(&end) || !in.U8(&factor)) return false;
    spans[kv::Key(start)] = {kv::Key(end), factor};
  }
  absl::MutexLock lock(&mu_);
  spans_.swap(spans);
  return true;
}

uint32_t ReplicationFactors::Of(kv::KeyView key) const {
  absl::ReaderMutexLock lock(&mu_);
  const auto after = spans_.upper_bound(key);
  if (after == spans_.begin()) return default_factor_;
  const auto& [end, factor] = std::prev(after)->second;
  return key < end ? factor : default_factor_;
}

}  // namespace steno::txn
