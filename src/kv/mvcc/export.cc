#include <optional>
#include <string>

#include "base/status_macros.h"
#include "kv/api/limits.h"
#include "kv/api/versions.h"
#include "kv/mvcc/mvcc.h"
#include "kv/mvcc/version_cursor.h"
#include "kv/mvcc/version_value.h"

namespace steno::mvcc {
namespace {

// Limits for one key in a page. A single version is never too much.
constexpr int64_t kKeyHistoryPagesMax = 32;
constexpr int64_t kKeyVersionsMax = 100'000;

kv::KeyVersion VersionAt(const VersionCursor& cursor) {
  const std::string_view bytes = cursor.bytes();
  return {.key = cursor.key(),
          .ts = cursor.ts(),
          .value = IsValue(bytes) ? std::optional(bytes.substr(1)) : std::nullopt};
}

// Appends the wanted versions of the cursor's key. Appends none and returns false if they exceed
// what a page may hold.
absl::StatusOr<bool> ExportKey(const ExportOptions& options, VersionCursor* cursor,
                               std::string* out) {
  cursor->DescendTo(options.upto);
  // From the beginning, only what is seen in the end counts.
  const bool whole = options.after.empty();
  const size_t size_before = out->size();
  const auto bytes_max = static_cast<size_t>(kKeyHistoryPagesMax * options.max_bytes);
  for (int64_t count = 0; cursor->OnVersion() && cursor->ts() > options.after;
       cursor->NextVersion(), ++count) {
    if (count == kKeyVersionsMax || out->size() - size_before > bytes_max) {
      out->resize(size_before);
      return false;
    }
    RETURN_IF_ERROR(CheckVersionBytes(cursor->bytes()));
    const kv::KeyVersion version = VersionAt(*cursor);
    if (!whole || version.value.has_value()) AppendVersion(version, out);
    if (whole) break;
  }
  if (options.with_previous && cursor->OnVersion() && out->size() > size_before) {
    RETURN_IF_ERROR(CheckVersionBytes(cursor->bytes()));
    AppendVersion(VersionAt(*cursor), out);
  }
  return true;
}

}  // namespace

// The files that were written since `after` name the keys that may have changed. Their versions
// come from a second cursor, which sees all files. A page ends before a key with too many versions,
// even if that is the start of the span.
absl::StatusOr<kv::ExportPage> Export(const storage::Reader& reader, const kv::Span& span,
                                      const ExportOptions& options) {
  kv::ExportPage page;
  VersionCursor recent(reader, span, options.after);
  std::optional<VersionCursor> all;
  for (int64_t keys = 0; recent.Valid(); recent.NextKey(), ++keys) {
    // A key that has nothing new takes as long as a scan's row.
    if (static_cast<int64_t>(page.versions.size()) >= options.max_bytes || keys == kScanPageRows ||
        options.deadline.PassedAfter(keys)) {
      page.resume = kv::Key(recent.key());
      break;
    }
    if (options.after.empty()) {
      RETURN_IF_ERROR(ExportKey(options, &recent, &page.versions).status());
      continue;
    }
    if (recent.ts() <= options.after) continue;
    if (!all.has_value()) all.emplace(reader, kv::Span{kv::Key(recent.key()), span.end});
    all->SkipTo(recent.key());
    if (!all->Valid() || all->key() != recent.key()) continue;
    ASSIGN_OR_RETURN(const bool fits, ExportKey(options, &*all, &page.versions));
    if (fits) continue;
    page.resume = kv::Key(recent.key());
    break;
  }
  RETURN_IF_ERROR(recent.status());
  if (all.has_value()) RETURN_IF_ERROR(all->status());
  return page;
}

}  // namespace steno::mvcc
