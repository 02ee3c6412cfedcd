#include "sql/catalog/rows/index_build.h"

#include "base/bytes.h"
#include "kv/api/keys.h"

namespace steno::sql {
namespace {

constexpr uint8_t kIndexBuildVersion = 1;

}  // namespace

kv::Span IndexBuildKeys() {
  return {kv::keys::Setting("index_build/"), kv::keys::Setting("index_build0")};
}

kv::Key IndexBuildKey(const IndexBuild& build) {
  return kv::keys::Setting("index_build/" + std::to_string(build.index));
}

std::string EncodeIndexBuild(const IndexBuild& build) {
  ByteWriter w;
  w.U8(kIndexBuildVersion);
  for (const DescriptorId id : {build.database, build.table, build.index, build.user}) w.U32(id);
  w.U8(build.concurrently ? 1 : 0);
  w.U32(static_cast<uint32_t>(build.process_id));
  for (const int64_t n : {build.seen_us, build.rows_done, build.rows_total}) {
    w.U64(static_cast<uint64_t>(n));
  }
  w.String(build.next);
  if (build.repairs) w.U8(1);
  return w.Take();
}

std::optional<IndexBuild> DecodeIndexBuild(std::string_view bytes) {
  ByteReader in(bytes);
  IndexBuild build;
  uint8_t version = 0;
  uint8_t concurrently = 0;
  uint8_t repairs = 0;
  uint32_t process_id = 0;
  uint64_t seen_us = 0;
  uint64_t rows_done = 0;
  uint64_t rows_total = 0;
  std::string_view next;
  const bool read = in.U8(&version) && version == kIndexBuildVersion && in.U32(&build.database) &&
                    in.U32(&build.table) && in.U32(&build.index) && in.U32(&build.user) &&
                    in.U8(&concurrently) && in.U32(&process_id) && in.U64(&seen_us) &&
                    in.U64(&rows_done) && in.U64(&rows_total) && in.String(&next) &&
                    (in.empty() || in.U8(&repairs)) && in.empty();
  if (!read) return std::nullopt;
  build.concurrently = concurrently != 0;
  build.process_id = static_cast<int32_t>(process_id);
  build.seen_us = static_cast<int64_t>(seen_us);
  build.rows_done = static_cast<int64_t>(rows_done);
  build.rows_total = static_cast<int64_t>(rows_total);
  build.next = next;
  build.repairs = repairs != 0;
  return build;
}

}  // namespace steno::sql
