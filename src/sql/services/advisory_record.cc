#include "sql/services/advisory_record.h"

#include <utility>

#include "base/bytes.h"
#include "base/encoding.h"
#include "kv/api/keys.h"

namespace steno::sql {
namespace {

constexpr uint8_t kAdvisoryRecordVersion = 1;
constexpr char kLockTag = 'a';
constexpr char kMemberTag = 'm';

}  // namespace

bool IsInTheWay(const AdvisoryHolder& holder, const AdvisoryHolder& wanted) {
  const bool same = holder.member == wanted.member && holder.process == wanted.process;
  return !same && !(holder.shared && wanted.shared);
}

kv::Key AdvisoryLockKey(const AdvisoryLock& lock) {
  kv::Key key{kv::keys::kSystemPrefix, kLockTag};
  for (const uint64_t part : {uint64_t{lock.database}, uint64_t{lock.class_id},
                              uint64_t{lock.object_id}, static_cast<uint64_t>(lock.object_part)}) {
    EncodeUint64(part, &key);
  }
  return key;
}

std::string EncodeHolders(const AdvisoryHolders& holders) {
  ByteWriter w;
  w.U8(kAdvisoryRecordVersion);
  w.Varint(holders.size());
  for (const AdvisoryHolder& holder : holders) {
    w.U64(holder.member);
    w.SignedVarint(holder.process);
    w.U8(holder.shared ? 1 : 0);
  }
  return w.Take();
}

std::optional<AdvisoryHolders> DecodeHolders(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  uint64_t count = 0;
  if (!in.U8(&version) || version != kAdvisoryRecordVersion || !in.Varint(&count))
    return std::nullopt;
  AdvisoryHolders holders;
  for (; count > 0; --count) {
    AdvisoryHolder holder;
    int64_t process = 0;
    uint8_t shared = 0;
    if (!in.U64(&holder.member) || !in.SignedVarint(&process) || !in.U8(&shared)) {
      return std::nullopt;
    }
    holder.process = static_cast<int32_t>(process);
    holder.shared = shared != 0;
    holders.push_back(holder);
  }
  return in.empty() ? std::optional(std::move(holders)) : std::nullopt;
}

kv::Key MemberKey(uint64_t member) {
  kv::Key key{kv::keys::kSystemPrefix, kMemberTag};
  EncodeUint64(member, &key);
  return key;
}

kv::Span Members() {
  kv::Key start{kv::keys::kSystemPrefix, kMemberTag};
  kv::Key end = PrefixEnd(start);
  return {std::move(start), std::move(end)};
}

std::string EncodeAliveUntil(int64_t micros) {
  ByteWriter w;
  w.U8(kAdvisoryRecordVersion);
  w.SignedVarint(micros);
  return w.Take();
}

std::optional<int64_t> DecodeAliveUntil(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  int64_t micros = 0;
  const bool read = in.U8(&version) && version == kAdvisoryRecordVersion &&
                    in.SignedVarint(&micros) && in.empty();
  return read ? std::optional(micros) : std::nullopt;
}

}  // namespace steno::sql
