#include "kv/range/eval/adjacent_gets.h"

#include <string_view>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "kv/mvcc/version_value.h"
#include "kv/range/cache/newest_versions.h"

namespace steno::range {

void AdjacentGets::Prepare(const kv::Key& key, const EvalContext& context) {
  NewestVersions& points = context.cache->points();
  if (gave_up_ || points.Find(key) != nullptr) return;
  mvcc::VersionCursor& cursor =
      cursor_.has_value() ? *cursor_
                          : cursor_.emplace(*context.reader,
                                            kv::Span{key, PrefixEnd(kv::keys::IndexPrefixOf(key))});
  for (int steps = 0; steps < mvcc::kStepsBeforeSeek && cursor.Valid() && cursor.key() < key;
       ++steps) {
    cursor.NextKey();
  }
  gave_up_ = !cursor.Valid() || cursor.key() != key ||
             cursor.bytes().size() > NewestVersions::kValueBytesMax ||
             !mvcc::CheckVersionBytes(cursor.bytes()).ok();
  if (gave_up_) return;
  std::optional<std::string_view> value;
  if (mvcc::IsValue(cursor.bytes())) value = cursor.bytes().substr(1);
  points.Insert(key, NewestVersions::Newest::Of(cursor.ts(), value));
  gave_up_ = points.bytes() == 0;  // a follower's historical read has no cache
}

}  // namespace steno::range
