// QuietKeys: keys of the catalog that nobody changes for a moment, as the range has promised it.
//
// Every statement relies on descriptors, and asks the range that has them whether they are still
// the newest. Once tables are spread over ranges that one would see every transaction of the
// cluster. So gateways may ask once for all that they do in the next moment:
//
//   gateway ──HoldRequest──► Keep(until U)             reads and commits up to U need not ask
//   CREATE INDEX ──commit──► Until ► not before the clock shows U, and only above it
//                            Change ► no new promise for a while, so that its turn comes
//
// Nothing is promised of what was changed a moment ago (cmd_hold.cc), so that migrations need not
// wait.
//
// A promise is about timestamps, so it holds whatever clocks say. That a change waits for the clock
// is for who comes later: where a change was acknowledged, every clock is at most max_offset behind
// U, and a gateway relies on a promise only for transactions that begin that much before U.
//
// Promises are kept in memory. They never reach beyond lease_until, and who takes over the lease
// takes that for promised (EvalContext::quiet_before). Pure. Thread-compatible.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "kv/api/keys.h"
#include "kv/api/messages.h"

namespace steno::range {

class QuietKeys {
 public:
  static bool MayKeep(kv::KeyView key) { return key.starts_with(kv::keys::kCatalogPrefix); }

  // The guarded keys stay as they are up to `until`. False, and nothing is promised, where one is
  // not of the catalog, or about to change.
  bool Keep(const std::vector<kv::Guard>& guards, kv::Timestamp until, int64_t now_ns);
  // No version of the key may come to stand at that time or below; zero: it was never promised.
  kv::Timestamp Until(kv::KeyView key) const;
  // Somebody wants to change the key.
  void Change(kv::KeyView key, int64_t now_ns);

 private:
  // How long nothing is promised for whoever wants to change a key: he comes again in between.
  static constexpr int64_t kChangeNs = 1'000'000'000;
  static constexpr size_t kKeysMax = 1 << 16;

  struct Promise {
    kv::Timestamp until;
    int64_t changes_until_ns = INT64_MIN;
  };
  absl::flat_hash_map<kv::Key, Promise> promises_;
  kv::Timestamp forgotten_;  // the highest of those that are not kept any more
};

}  // namespace steno::range
