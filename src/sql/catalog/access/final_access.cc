#include "sql/catalog/access/final_access.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/record_bytes.h"
#include "sql/catalog/temporary.h"

namespace steno::sql {
namespace {

constexpr uint8_t kFinalAccessVersion = 1;

struct FinalAccess {
  DescriptorId id = 0;
  DescriptorId owner = 0;
  DescriptorId schema = 0;
  std::string access = {};  // an encoded RelationAccess or PlaceAccess; empty: unchanged
};

// Buckets keep concurrent transactions apart. Their number is prime because ids come in steps.
kv::Key FinalAccessKey(DescriptorId id, uint64_t slot) {
  constexpr DescriptorId kBuckets = 251;
  kv::Key key = {kv::keys::kCatalogPrefix, 'x', static_cast<char>(id % kBuckets)};
  EncodeUint64(slot, &key);
  return key;
}

void PutFinalAccess(kv::Txn* txn, const FinalAccess& record) {
  if (IsTemporary(record.id)) return;
  uint64_t slot = 0;
  while (txn->HasBufferedWriteIn(kv::Span::Point(FinalAccessKey(record.id, slot)))) ++slot;
  RecordWriter w;
  w.U8(kFinalAccessVersion);
  for (const DescriptorId id : {record.id, record.owner, record.schema}) w.Varint(id);
  w.String(record.access);
  txn->Put(FinalAccessKey(record.id, slot), w.Take());
}

Task<SqlResult<std::optional<FinalAccess>>> ReadFinalAccess(kv::Txn* txn, DescriptorId id) {
  for (uint64_t slot = 0;; ++slot) {
    const auto got = co_await txn->Get(FinalAccessKey(id, slot), kv::GetOptions());
    if (!got.has_value()) co_return FromKvError(got.error());
    if (!got->value.has_value()) co_return std::optional<FinalAccess>();
    RecordReader r(*got->value);
    r.Require(r.U8() == kFinalAccessVersion);
    FinalAccess record{r.Id(), r.Id(), r.Id(), r.String()};
    if (!r.AtEnd()) co_return catalog_records::Damaged("last privileges on", id);
    if (record.id == id) co_return std::optional(std::move(record));
  }
}

template <typename T>
Relation WithOwnerAndSchema(T descriptor, const FinalAccess& record) {
  descriptor.owner = record.owner;
  descriptor.schema_id = record.schema;
  return std::make_shared<const T>(std::move(descriptor));
}

}  // namespace

void RecordFinalAccess(kv::Txn* txn, const Relation& relation) {
  const TablePtr table = AsTable(relation);
  const ViewPtr view = AsView(relation);
  if (table == nullptr && view == nullptr) return;
  FinalAccess record{IdOf(relation), table != nullptr ? table->owner : view->owner,
                     SchemaOf(relation)};
  // A change of privileges also writes the descriptor.
  if (!txn->HasBufferedWriteIn(kv::Span::Point(kv::keys::Descriptor(record.id)))) return;
  const kv::Key key = kv::keys::Access(catalog_records::kRelation, record.id);
  for (const kv::Write& write : txn->BufferedWritesIn(kv::Span::Point(key))) {
    record.access = write.value.value_or(EncodeRelationAccess({}));
  }
  PutFinalAccess(txn, record);
}

void RecordFinalPlace(kv::Txn* txn, DescriptorId place) {
  const kv::Key key = kv::keys::Access(catalog_records::kPlace, place);
  for (const kv::Write& write : txn->BufferedWritesIn(kv::Span::Point(key))) {
    if (write.value.has_value()) PutFinalAccess(txn, {.id = place, .access = *write.value});
  }
}

Task<SqlResult<CatalogView::Loaded>> WithFinalAccess(CatalogView::Loaded last, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const auto record, co_await ReadFinalAccess(txn, IdOf(*last.relation)));
  if (!record.has_value()) co_return last;
  if (const TablePtr table = AsTable(*last.relation))
    last.relation = WithOwnerAndSchema(*table, *record);
  if (const ViewPtr view = AsView(*last.relation))
    last.relation = WithOwnerAndSchema(*view, *record);
  if (record->access.empty()) co_return last;
  std::optional<RelationAccess> access = DecodeRelationAccess(record->access);
  if (!access.has_value()) co_return catalog_records::Damaged("last privileges on", record->id);
  last.access = std::make_shared<const RelationAccess>(*std::move(access));
  co_return last;
}

Task<SqlResult<RolesPtr>> WithFinalPlace(RolesPtr last, DescriptorId place, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const auto record, co_await ReadFinalAccess(txn, place));
  if (!record.has_value()) co_return last;
  StoredRoles stored = last->stored();
  CO_RETURN_IF_ERROR(
      catalog_records::AddRoleRecord(catalog_records::kPlace, place, record->access, &stored));
  co_return std::make_shared<const Roles>(std::move(stored));
}

}  // namespace steno::sql
