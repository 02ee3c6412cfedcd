#include "sql/exec/write/key_presence.h"

#include <algorithm>
#include <deque>
#include <numeric>
#include <utility>

#include "base/status_macros.h"

namespace steno::sql {
namespace {

constexpr int64_t kPresenceBytesMax = 8 << 20;
// So many values of a megabyte fit into one read.
constexpr size_t kFewKeys = 8;

Task<kv::KvResult<std::vector<kv::GetResult>>> GetPresenceInParts(kv::Txn* txn,
                                                                  std::vector<kv::Key> keys,
                                                                  kv::GetOptions options,
                                                                  size_t kept_bytes) {
  options.bytes_max = kPresenceBytesMax;
  std::vector<kv::GetResult> results(keys.size());
  std::deque<size_t> left(keys.size());
  std::iota(left.begin(), left.end(), 0);
  for (size_t at_once = keys.size(); !left.empty();) {
    std::vector<kv::Key> part(std::min(at_once, left.size()));
    for (size_t i = 0; i < part.size(); ++i) part[i] = keys[left[i]];
    CO_ASSIGN_OR_RETURN(auto got, co_await txn->MultiGet(std::move(part), options));
    // The byte limit never skips all keys.
    const bool all_locked =
        options.wait == kv::WaitPolicy::kSkip && std::ranges::all_of(got, &kv::GetResult::skipped);
    size_t answered = 0;
    size_t bytes = 1;
    for (kv::GetResult& result : got) {
      const size_t place = left.front();
      left.pop_front();
      if (result.skipped && !all_locked) {
        left.push_back(place);
        continue;
      }
      ++answered;
      results[place].skipped = result.skipped;
      results[place].version = result.version;
      if (!result.value.has_value()) continue;
      bytes += result.value->size();
      results[place].value =
          result.value->size() <= kept_bytes ? *std::move(result.value) : std::string();
    }
    at_once = std::max<size_t>(1, answered * kPresenceBytesMax / bytes);
  }
  co_return results;
}

}  // namespace

Task<kv::KvResult<std::vector<kv::GetResult>>> GetPresence(kv::Txn* txn, std::vector<kv::Key> keys,
                                                           kv::GetOptions options,
                                                           size_t kept_bytes) {
  const size_t few = options.wait == kv::WaitPolicy::kSkip ? kSkipLockedKeysUnlimited : kFewKeys;
  if (keys.size() <= few || options.locks_max > 0) return txn->MultiGet(std::move(keys), options);
  return GetPresenceInParts(txn, std::move(keys), options, kept_bytes);
}

}  // namespace steno::sql
