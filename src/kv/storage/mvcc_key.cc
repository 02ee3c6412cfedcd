#include "kv/storage/mvcc_key.h"

#include <algorithm>
#include <cstring>

#include "base/check.h"

namespace steno::storage {
namespace {

int CompareWords(const char* a, const char* b) {
  uint64_t x;
  uint64_t y;
  std::memcpy(&x, a, sizeof x);
  std::memcpy(&y, b, sizeof y);
  if (x == y) return 0;
  return __builtin_bswap64(x) < __builtin_bswap64(y) ? -1 : 1;
}

// Like memcmp, whose call costs more than comparing a short key does.
int CompareShort(const char* a, const char* b, size_t bytes) {
  constexpr size_t kWord = sizeof(uint64_t);
  if (bytes > 6 * kWord) return std::memcmp(a, b, bytes);
  if (bytes < kWord) {
    const auto [x, y] = std::mismatch(a, a + bytes, b);
    return x == a + bytes ? 0 : static_cast<uint8_t>(*x) - static_cast<uint8_t>(*y);
  }
  for (size_t at = 0; at + kWord < bytes; at += kWord) {
    if (const int order = CompareWords(a + at, b + at); order != 0) return order;
  }
  return CompareWords(a + bytes - kWord, b + bytes - kWord);
}

}  // namespace

void AppendMvccKey(std::string_view user_key, hlc::Timestamp ts, std::string* out) {
  const uint64_t suffix = __builtin_bswap64(~ts.raw());
  out->append(user_key);
  out->append(reinterpret_cast<const char*>(&suffix), sizeof suffix);
}

std::string EncodeMvccKey(std::string_view user_key, hlc::Timestamp ts) {
  std::string key;
  key.reserve(user_key.size() + kMvccSuffixBytes);
  AppendMvccKey(user_key, ts, &key);
  return key;
}

std::string MvccBound(std::string_view user_key) {
  return EncodeMvccKey(user_key, hlc::Timestamp::Max());
}

bool DecodeMvccKey(std::string_view engine_key, std::string_view* user_key, hlc::Timestamp* ts) {
  if (engine_key.size() < kMvccSuffixBytes) return false;
  *user_key = engine_key.substr(0, engine_key.size() - kMvccSuffixBytes);
  uint64_t suffix;
  std::memcpy(&suffix, engine_key.data() + user_key->size(), sizeof suffix);
  *ts = hlc::Timestamp(~__builtin_bswap64(suffix));
  return true;
}

std::string_view MvccUserKey(std::string_view engine_key) {
  CHECK_GE(engine_key.size(), kMvccSuffixBytes);
  return engine_key.substr(0, engine_key.size() - kMvccSuffixBytes);
}

hlc::Timestamp MvccTimestamp(std::string_view engine_key) {
  std::string_view user_key;
  hlc::Timestamp ts;
  CHECK(DecodeMvccKey(engine_key, &user_key, &ts));
  return ts;
}

int CompareMvccKeys(std::string_view a, std::string_view b) {
  if (a.size() < kMvccSuffixBytes || b.size() < kMvccSuffixBytes) [[unlikely]] {
    const bool a_is_key = a.size() >= kMvccSuffixBytes;
    const bool b_is_key = b.size() >= kMvccSuffixBytes;
    if (a_is_key != b_is_key) return a_is_key ? 1 : -1;
    return a.compare(b);
  }
  const size_t a_user_bytes = a.size() - kMvccSuffixBytes;
  const size_t b_user_bytes = b.size() - kMvccSuffixBytes;
  const int order = CompareShort(a.data(), b.data(), std::min(a_user_bytes, b_user_bytes));
  if (order != 0) return order;
  if (a_user_bytes != b_user_bytes) return a_user_bytes < b_user_bytes ? -1 : 1;
  return CompareWords(a.data() + a_user_bytes, b.data() + b_user_bytes);
}

}  // namespace steno::storage
