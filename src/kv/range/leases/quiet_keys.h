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

#include <cstddef>
#include <cstdint>

#include "absl/container/flat_hash_map.h"
#include "kv/api/keys.h"
#include "kv/api/messages.h"

namespace steno::range {

class QuietKeys {
 public:
  // Whether any key of the span may be promised.
  static bool Concerns(const kv::Span& span);

  // Forgets what has ended, if there are `keys_max` keys or more.
  void MakeRoom(size_t keys_max, int64_t wall_us, int64_t now_ns);
  // False if the key is about to change, or there is no room for it.
  bool MayKeep(kv::KeyView key, size_t keys_max, int64_t now_ns) const;
  // The key stays as it is up to `until`. REQUIRES: MayKeep.
  void Keep(kv::KeyView key, kv::Timestamp until);
  // No version of the keys may come to stand at that time or below; zero: none was ever promised.
  kv::Timestamp Until(kv::KeyView key) const;
  kv::Timestamp Until(const kv::Span& span) const;
  // Somebody wants to change the keys, so they get no promise before `until_ns`.
  void Change(kv::KeyView key, int64_t until_ns);
  void Change(const kv::Span& span, int64_t now_ns, int64_t until_ns);

 private:
  static constexpr int64_t kSweepEveryNs = 1'000'000'000;

  struct Promise {
    kv::Timestamp until;
    int64_t changes_until_ns = INT64_MIN;
  };
  absl::flat_hash_map<kv::Key, Promise> promises_;
  kv::Timestamp forgotten_;  // the highest of those that are not kept any more
  int64_t next_sweep_ns_ = INT64_MIN;
  kv::Span changing_;  // includes all spans that are about to change
  int64_t changing_until_ns_ = INT64_MIN;
};

}  // namespace steno::range
