#include "sql/catalog/objects/large_objects.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/record_bytes.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using RecordVisitor = std::function<SqlStatus(kv::KeyView, std::string_view)>;

Task<SqlStatus> VisitRecords(kv::Txn* txn, kv::Span span, RecordVisitor visit) {
  for (;;) {
    auto page = co_await txn->Scan(span, kv::ScanOptions());
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i)
      CO_RETURN_IF_ERROR(visit(page->rows.key(i), page->rows.value(i)));
    if (!page->resume.has_value()) co_return SqlStatus();
    span.start = *std::move(page->resume);
  }
}

SqlError CorruptLargeObject() {
  return errors::DataCorrupted("a large object cannot be read");
}

}  // namespace

SqlResult<LargeObjectKey> DecodeLargeObjectKey(kv::KeyView key) {
  key.remove_prefix(kv::keys::IndexPrefixOf(key).size());
  uint64_t oid = 0;
  uint64_t page = 0;
  if (!DecodeUint64(&key, &oid) || (!key.empty() && !DecodeUint64(&key, &page)))
    return CorruptLargeObject();
  return LargeObjectKey{static_cast<uint32_t>(oid), static_cast<int64_t>(page)};
}

SqlResult<LargeObject> DecodeLargeObject(kv::KeyView key, std::string_view value) {
  ASSIGN_OR_RETURN(const LargeObjectKey decoded, DecodeLargeObjectKey(key));
  RecordReader r(value);
  const std::optional<PlaceAccess> access = DecodePlace(r.String());
  const int64_t size = r.Signed();
  const bool may_have_comment = r.Bool();
  if (!access.has_value() || !r.AtEnd()) return CorruptLargeObject();
  return LargeObject{decoded.oid, access->owner, access->acl, size, may_have_comment};
}

void LargeObjects::Put(const LargeObject& object) const {
  PlaceAccess access;
  access.owner = object.owner;
  access.acl = object.acl;
  RecordWriter w;
  w.String(EncodePlace(access));
  w.SignedVarint(object.size);
  w.Bool(object.may_have_comment);
  txn_->Put(SpanOf(kLargeObjectsIndex, object.oid).start, w.Take());
}

kv::Span LargeObjects::SpanOf(uint32_t index, uint32_t oid) const {
  const kv::Key prefix = kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(database_), index);
  kv::Span span{prefix, prefix};
  EncodeUint64(oid, &span.start);
  EncodeUint64(uint64_t{oid} + 1, &span.end);
  return span;
}

kv::Key LargeObjects::PageKey(uint32_t oid, int64_t page) const {
  kv::Key key = SpanOf(kLargeObjectPagesIndex, oid).start;
  EncodeUint64(static_cast<uint64_t>(page), &key);
  return key;
}

Task<SqlResult<std::optional<LargeObject>>> LargeObjects::Find(uint32_t oid, bool lock) const {
  const kv::Key key = SpanOf(kLargeObjectsIndex, oid).start;
  const kv::GetOptions options{.lock =
                                   lock ? kv::LockStrength::kExclusive : kv::LockStrength::kNone};
  const auto got = co_await txn_->Get(key, options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return std::optional<LargeObject>();
  CO_ASSIGN_OR_RETURN(LargeObject object, DecodeLargeObject(key, *got->value));
  co_return std::optional(std::move(object));
}

Task<SqlResult<LargeObject>> LargeObjects::Get(uint32_t oid, bool lock) const {
  CO_ASSIGN_OR_RETURN(std::optional<LargeObject> found, co_await Find(oid, lock));
  if (found.has_value()) co_return *std::move(found);
  co_return errors::Make(sqlstate::kUndefinedObject,
                         fmt::format("large object {} does not exist", oid));
}

Task<SqlResult<std::vector<LargeObject>>> LargeObjects::List() const {
  std::vector<LargeObject> all;
  RecordVisitor add = [&all](kv::KeyView key, std::string_view value) -> SqlStatus {
    ASSIGN_OR_RETURN(all.emplace_back(), DecodeLargeObject(key, value));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await VisitRecords(
      txn_, kv::keys::IndexSpan(kv::keys::InDefaultTablespace(database_), kLargeObjectsIndex),
      std::move(add)));
  co_return all;
}

Task<SqlResult<std::string>> LargeObjects::Read(const LargeObject* object, int64_t offset,
                                                int64_t count) const {
  count = std::min(count, object->size - offset);
  if (count <= 0) co_return std::string();
  std::string out(static_cast<size_t>(count), '\0');
  const int64_t end = offset + count;
  RecordVisitor copy = [&](kv::KeyView key, std::string_view page) -> SqlStatus {
    ASSIGN_OR_RETURN(const LargeObjectKey decoded, DecodeLargeObjectKey(key));
    const int64_t start = decoded.page * kLargeObjectPageBytes;
    const int64_t from = std::max(start, offset);
    const int64_t to = std::min<int64_t>(start + std::ssize(page), end);
    if (from < to)
      std::copy_n(page.begin() + (from - start), to - from, out.begin() + (from - offset));
    return {};
  };
  kv::Span span{PageKey(object->oid, offset / kLargeObjectPageBytes),
                PageKey(object->oid, (end - 1) / kLargeObjectPageBytes + 1)};
  CO_RETURN_IF_ERROR(co_await VisitRecords(txn_, std::move(span), std::move(copy)));
  co_return out;
}

Task<SqlResult<std::string>> LargeObjects::ReadPage(const LargeObject* object, int64_t page) const {
  if (page * kLargeObjectPageBytes >= object->size) co_return std::string();
  const auto got = co_await txn_->Get(PageKey(object->oid, page), kv::GetOptions());
  if (!got.has_value()) co_return FromKvError(got.error());
  co_return got->value.value_or("");
}

Task<SqlStatus> LargeObjects::Write(LargeObject object, int64_t offset,
                                    std::string_view bytes) const {
  if (bytes.empty()) co_return SqlStatus();
  if (std::ssize(bytes) > kLargeObjectBytesMax - offset) {
    co_return errors::InvalidParameterValue(
        fmt::format("invalid large object write request size: {}", bytes.size()));
  }
  while (!bytes.empty()) {
    const int64_t number = offset / kLargeObjectPageBytes;
    const auto within = static_cast<size_t>(offset % kLargeObjectPageBytes);
    const std::string_view part = bytes.substr(0, kLargeObjectPageBytes - within);
    std::string page;
    if (std::ssize(part) < kLargeObjectPageBytes) {
      CO_ASSIGN_OR_RETURN(page, co_await ReadPage(&object, number));
    }
    page.resize(std::max(page.size(), within));
    page.replace(within, part.size(), part);
    txn_->Put(PageKey(object.oid, number), std::move(page));
    offset += std::ssize(part);
    bytes.remove_prefix(part.size());
  }
  object.size = std::max(object.size, offset);
  Put(object);
  co_return SqlStatus();
}

Task<SqlStatus> LargeObjects::DeletePagesFrom(uint32_t oid, int64_t page) const {
  return VisitRecords(txn_, {PageKey(oid, page), SpanOf(kLargeObjectPagesIndex, oid).end},
                      [txn = txn_](kv::KeyView key, std::string_view) {
                        txn->Delete(kv::Key(key));
                        return SqlStatus();
                      });
}

Task<SqlStatus> LargeObjects::Truncate(LargeObject object, int64_t size) const {
  if (size < 0 || size > kLargeObjectBytesMax) {
    co_return errors::InvalidParameterValue(
        fmt::format("invalid large object truncation target: {}", size));
  }
  const int64_t last = size / kLargeObjectPageBytes;
  CO_ASSIGN_OR_RETURN(std::string page, co_await ReadPage(&object, last));
  CO_RETURN_IF_ERROR(co_await DeletePagesFrom(object.oid, last + 1));
  page.resize(static_cast<size_t>(size % kLargeObjectPageBytes));
  txn_->Put(PageKey(object.oid, last), std::move(page));
  object.size = size;
  Put(object);
  co_return SqlStatus();
}

Task<SqlStatus> LargeObjects::Remove(LargeObject object) const {
  CO_RETURN_IF_ERROR(co_await DeletePagesFrom(object.oid, 0));
  txn_->Delete(SpanOf(kLargeObjectsIndex, object.oid).start);
  if (object.may_have_comment)
    PutComment(txn_, {database_, CommentedObject::Part::kLargeObject, object.oid}, std::nullopt);
  co_return SqlStatus();
}

}  // namespace steno::sql
