#include "sql/exec/key_presence.h"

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
                                                                  kv::GetOptions options) {
  options.bytes_max = kPresenceBytesMax;
  std::vector<kv::GetResult> results(keys.size());
  std::deque<size_t> left(keys.size());
  std::iota(left.begin(), left.end(), 0);
  for (size_t at_once = keys.size(); !left.empty();) {
    std::vector<kv::Key> part(std::min(at_once, left.size()));
    for (size_t i = 0; i < part.size(); ++i) part[i] = keys[left[i]];
    CO_ASSIGN_OR_RETURN(const auto got, co_await txn->MultiGet(std::move(part), options));
    size_t answered = 0;
    size_t bytes = 1;
    for (const kv::GetResult& result : got) {
      const size_t place = left.front();
      left.pop_front();
      if (result.skipped) {
        left.push_back(place);
        continue;
      }
      ++answered;
      results[place].version = result.version;
      if (!result.value.has_value()) continue;
      bytes += result.value->size();
      results[place].value.emplace();
    }
    at_once = std::max<size_t>(1, answered * kPresenceBytesMax / bytes);
  }
  co_return results;
}

}  // namespace

Task<kv::KvResult<std::vector<kv::GetResult>>> GetPresence(kv::Txn* txn, std::vector<kv::Key> keys,
                                                           kv::GetOptions options) {
  // A reply does not say why it skips a key, so SKIP LOCKED cannot have a byte limit.
  if (keys.size() <= kFewKeys || options.wait == kv::WaitPolicy::kSkip) {
    return txn->MultiGet(std::move(keys), options);
  }
  return GetPresenceInParts(txn, std::move(keys), options);
}

}  // namespace steno::sql
