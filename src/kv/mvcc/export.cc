#include "base/limits.h"
#include "base/status_macros.h"
#include "kv/api/versions.h"
#include "kv/mvcc/mvcc.h"
#include "kv/mvcc/version_cursor.h"
#include "kv/mvcc/version_value.h"

namespace steno::mvcc {
namespace {

kv::KeyVersion VersionAt(const VersionCursor& cursor) {
  const std::string_view bytes = cursor.bytes();
  return {.key = cursor.key(),
          .ts = cursor.ts(),
          .value = IsValue(bytes) ? std::optional(bytes.substr(1)) : std::nullopt};
}

}  // namespace

absl::StatusOr<kv::ExportPage> Export(const storage::Reader& reader, const kv::Span& span,
                                      const ExportOptions& options) {
  kv::ExportPage page;
  VersionCursor cursor(reader, span);
  for (int64_t keys = 0; cursor.Valid(); cursor.NextKey(), ++keys) {
    // Most keys have nothing new for an incremental backup, and each takes as long as a scan's row.
    if (static_cast<int64_t>(page.versions.size()) >= options.max_bytes || keys == kScanPageRows ||
        options.deadline.PassedAfter(keys)) {
      page.resume = kv::Key(cursor.key());
      break;
    }
    cursor.DescendTo(options.upto);
    // From the beginning, only what is seen in the end counts.
    const bool whole = options.after.empty();
    const size_t size_before = page.versions.size();
    for (; cursor.OnVersion() && cursor.ts() > options.after; cursor.NextVersion()) {
      RETURN_IF_ERROR(CheckVersionBytes(cursor.bytes()));
      const kv::KeyVersion version = VersionAt(cursor);
      if (!whole || version.value.has_value()) AppendVersion(version, &page.versions);
      if (whole) break;
    }
    if (options.with_previous && cursor.OnVersion() && page.versions.size() > size_before) {
      RETURN_IF_ERROR(CheckVersionBytes(cursor.bytes()));
      AppendVersion(VersionAt(cursor), &page.versions);
    }
  }
  RETURN_IF_ERROR(cursor.status());
  return page;
}

}  // namespace steno::mvcc
