#include "kv/txn/range_directory.h"

#include <memory>
#include <string>
#include <utility>

#include "kv/api/codec.h"
#include "kv/api/keys.h"

namespace steno::txn {
namespace {

kv::Key PlaceOf(kv::KeyView start) {
  return kv::Key(1, kv::keys::kMetaPrefix).append(start);
}

}  // namespace

Task<bool> WriteRange(kv::Db* db, kv::RangeInfo range) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "map of ranges"});
  // The entry that holds its first key, and those within it.
  kv::Span before{kv::Key(1, kv::keys::kMetaPrefix), PlaceOf(range.span.start) + '\0'};
  const auto first = co_await txn->Scan(std::move(before), {.reverse = true, .max_rows = 1});
  if (!first.has_value()) co_return false;
  kv::RangeInfo known;
  if (!first->rows.rows.empty() && kv::DecodeRange(first->rows.value(0), &known) &&
      known.span.Contains(range.span.start) && known.generation >= range.generation) {
    co_await txn->Rollback();
    co_return true;
  }
  const kv::Key end = PlaceOf(range.span.end);
  for (std::optional<kv::Key> next = PlaceOf(range.span.start) + '\0'; next && *next < end;) {
    kv::Span within{*std::move(next), end};
    auto page = co_await txn->Scan(std::move(within), {});
    if (!page.has_value()) co_return false;
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      kv::RangeInfo inner;
      const bool is_newer =
          kv::DecodeRange(page->rows.value(i), &inner) && inner.generation > range.generation;
      if (!is_newer) txn->Delete(kv::Key(page->rows.key(i)));  // it was merged away
    }
    next = std::move(page->resume);
  }
  txn->Put(PlaceOf(range.span.start), kv::EncodeRange(range));
  const auto committed = co_await txn->Commit();
  co_return committed.has_value();
}

Task<void> WriteRangeAndTell(kv::Db* db, kv::RangeInfo range, absl::AnyInvocable<void(bool)> done) {
  const bool written = co_await WriteRange(db, std::move(range));
  done(written);
}

Task<std::optional<kv::RangeInfo>> ReadRange(kv::Db* db, kv::Key key) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "map of ranges", .read_only = true});
  // From the last range that begins at or before the key.
  kv::Span span{kv::Key(1, kv::keys::kMetaPrefix), PlaceOf(key) + '\0'};
  const auto page = co_await txn->Scan(std::move(span), {.reverse = true, .max_rows = 1});
  co_await txn->Rollback();
  kv::RangeInfo range;
  if (!page.has_value() || page->rows.rows.empty() ||
      !kv::DecodeRange(page->rows.value(0), &range) || !range.span.Contains(key)) {
    co_return std::nullopt;
  }
  co_return range;
}

}  // namespace steno::txn
