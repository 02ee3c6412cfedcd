#include "sql/catalog/dependencies.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "sql/catalog/access/final_access.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/builtin_domains.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/references.h"
#include "sql/catalog/upgrade/name_formats.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr std::string_view kNoValue = {"\x01", 1};  // the version of the format

kv::Key KeyOf(const DependencyEntry& entry) {
  return kv::keys::Dependent({.object = entry.object,
                              .object_part = entry.object_part,
                              .kind = static_cast<uint64_t>(entry.kind),
                              .dependent = entry.dependent,
                              .dependent_part = entry.dependent_part});
}

struct UsedObject {
  DescriptorId id = 0;  // 0: none
  uint32_t part = 0;
};

DescriptorId DescriptorOfType(uint32_t oid) {
  return IsOwnType(TypeId{oid}) ? static_cast<DescriptorId>(EnumOf(TypeId{oid})) : 0;
}

UsedObject ObjectOfLiteral(TypeId type, uint32_t oid) {
  if (type == TypeId::kRegType) {
    // A dependency on a row type would keep the table's columns from changing.
    const DescriptorId relation = RelationOfRowType(oid);
    return {relation != 0 ? relation : DescriptorOfType(oid)};
  }
  // The digits of a function or an operator do not tell its descriptor.
  const bool is_descriptor =
      type == TypeId::kRegClass || type == TypeId::kRegNamespace || type == TypeId::kRegCollation;
  return {is_descriptor ? oid : 0};
}

UsedObject ObjectOf(const Reference& reference, StoredSql::Form form) {
  using enum Reference::Kind;
  const auto& [kind, id, part, detail] = reference;
  if (kind == kOid) return ObjectOfLiteral(TypeId{part}, id);
  if (id < kFirstUserId || !NeedsItsObject(kind)) return {};
  if (kind == kType || kind == kLabel) return {DescriptorOfType(id)};
  // Expressions have only the columns of their own table. Policies are searched for theirs.
  const bool is_column = kind == kColumn || kind == kItemColumn;
  if (is_column && form == StoredSql::Form::kExpression) return {};
  const bool has_part = kind == kRoutine || (kind == kObject && part != id) ||
                        (is_column && form == StoredSql::Form::kBody);
  return {id, has_part ? part : 0};
}

class EntryCollector : public ReferenceVisitor {
 public:
  explicit EntryCollector(DescriptorId dependent) : dependent_(dependent) {}

  void VisitObject(const ReferenceOwner& owner, DescriptorId* id, uint32_t* part) override {
    if (*id >= kFirstUserId) Add(owner, {*id, *part});
  }

  void VisitType(const ReferenceOwner& owner, Type* type, DescriptorId* declared) override {
    Add(owner, {type->id == TypeId::kRecord ? *declared : StoredDomainOf(*declared)});
    // A signature also depends on the type that its domain is based on.
    const bool of_signature =
        !owner.parts.empty() && owner.parts[0].kind == DependencyKind::kSignature;
    if (*declared == 0 || of_signature)
      Add(owner, {DescriptorOfType(static_cast<uint32_t>(type->id))});
  }

  void VisitSql(const ReferenceOwner& owner, StoredSql* sql) override {
    for (const Reference& reference : sql->References()) AddReference(owner, reference, *sql);
  }

  void VisitQuery(const ReferenceOwner& owner, StoredQuery* query) override {
    for (const auto& [relation, parts] : query->uses) {
      for (const uint32_t part : parts) Add(owner, {relation, part});
      if (parts.empty()) Add(owner, {relation});
    }
    // The uses are exact for what they list: they have the columns that no marker names.
    for (const Reference& reference : query->text.References()) {
      const DescriptorId id = ObjectOf(reference, query->text.form()).id;
      const bool is_unlisted =
          std::ranges::count(query->uses, id, &StoredQuery::Use::relation) == 0;
      if (is_unlisted &&
          (reference.kind == Reference::Kind::kOid || reference.kind == Reference::Kind::kLabel))
        AddReference(owner, reference, query->text);
    }
  }

  std::vector<DependencyEntry> Take() {
    std::ranges::sort(entries_);
    const auto repeated = std::ranges::unique(entries_);
    entries_.erase(repeated.begin(), repeated.end());
    return std::move(entries_);
  }

 private:
  void AddReference(const ReferenceOwner& owner, const Reference& reference, const StoredSql& sql) {
    Add(owner, ObjectOf(reference, sql.form()));
  }

  void Add(const ReferenceOwner& owner, UsedObject object) {
    for (const ReferenceOwner::Part& part : owner.parts) AddEntry(part, object);
  }

  void AddEntry(const ReferenceOwner::Part& part, UsedObject object) {
    const bool is_own_table = part.kind == DependencyKind::kPolicy && object.id == dependent_;
    if (object.id == 0 || IsBuiltinDomain(object.id) || is_own_table) return;
    entries_.push_back({object.id, object.part, part.kind, dependent_, part.id});
  }

  const DescriptorId dependent_;
  std::vector<DependencyEntry> entries_;
};

std::vector<DependencyEntry> EntriesOf(const Relation& relation) {
  EntryCollector collector(IdOf(relation));
  VisitReferences(relation, &collector);
  return collector.Take();
}

// For the policies of a table, or the event triggers of a database.
template <typename Part>
std::vector<DependencyEntry> EntriesOf(DescriptorId holder, std::vector<Part> parts) {
  EntryCollector collector(holder);
  for (Part& part : parts) VisitReferences(&part, &collector);
  return collector.Take();
}

// Both lists are ascending.
void ReplaceEntries(kv::Txn* txn, const std::vector<DependencyEntry>& stored,
                    const std::vector<DependencyEntry>& wanted) {
  for (const DependencyEntry& entry : stored) {
    if (!std::binary_search(wanted.begin(), wanted.end(), entry)) txn->Delete(KeyOf(entry));
  }
  for (const DependencyEntry& entry : wanted) {
    if (!std::binary_search(stored.begin(), stored.end(), entry))
      txn->Put(KeyOf(entry), std::string(kNoValue));
  }
}

// Calls `visit` with each relation, and with the id and the policies of each table.
template <typename Visit>
Task<kv::KvResult<bool>> ForEachStoredDefinition(kv::Txn* txn, const Visit* visit) {
  // A record that cannot be decoded is reported by whoever uses it.
  for (kv::Span span : {kv::keys::Descriptors(), kv::keys::AllAccess()}) {
    for (bool more = true; more;) {
      kv::Span page_span = span;
      auto page = co_await txn->Scan(std::move(page_span), kv::ScanOptions());
      if (!page.has_value()) co_return page.error();
      for (size_t i = 0; i < page->rows.rows.size(); ++i) {
        char kind = 0;
        uint64_t id = 0;
        if (!kv::keys::DecodeAccess(page->rows.key(i), &kind, &id)) {
          const std::optional<Descriptor> descriptor = DecodeDescriptor(page->rows.value(i));
          const auto relation = descriptor.has_value() ? RelationOf(*descriptor) : std::nullopt;
          if (relation.has_value()) (*visit)(*relation);
        } else if (kind == catalog_records::kRelation) {
          const std::optional<RelationAccess> access = DecodeRelationAccess(page->rows.value(i));
          if (access.has_value()) (*visit)(static_cast<DescriptorId>(id), access->policies);
        }
      }
      more = page->resume.has_value();
      if (more) span.start = *page->resume;
    }
  }
  co_return true;
}

}  // namespace

std::vector<DependencyEntry> DependenciesOf(const Relation& relation) {
  return EntriesOf(relation);
}

std::vector<DependencyEntry> DependenciesOf(DescriptorId table, std::vector<Policy> policies) {
  return EntriesOf(table, std::move(policies));
}

std::vector<DependencyEntry> DependenciesOf(Publication publication) {
  EntryCollector collector(publication.oid);
  VisitReferences(&publication, &collector);
  return collector.Take();
}

bool HasValuesOfType(const Relation& dependent, const DependencyEntry& entry) {
  struct TypeCollector final : EntryCollector {
    using EntryCollector::EntryCollector;
    void VisitSql(const ReferenceOwner&, StoredSql*) override {}
  } collector(IdOf(dependent));
  VisitReferences(dependent, &collector);
  return std::ranges::count(collector.Take(), entry) > 0;
}

Task<SqlResult<std::vector<DependencyEntry>>> DependentsOf(kv::Txn* txn, DescriptorId object) {
  std::vector<DependencyEntry> out;
  kv::Span span = kv::keys::DependentsOf(object);
  for (;;) {
    kv::Span page_span = span;
    auto page = co_await txn->Scan(std::move(page_span), kv::ScanOptions());
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      kv::keys::DependentId id;
      if (!kv::keys::DecodeDependent(page->rows.key(i), &id)) {
        co_return errors::DataCorrupted("a dependency in the catalog cannot be read");
      }
      out.push_back({static_cast<DescriptorId>(id.object), static_cast<uint32_t>(id.object_part),
                     static_cast<DependencyKind>(id.kind), static_cast<DescriptorId>(id.dependent),
                     static_cast<uint32_t>(id.dependent_part)});
    }
    if (!page->resume.has_value()) co_return out;
    span.start = *page->resume;
  }
}

void PutRelation(kv::Txn* txn, const std::optional<Relation>& before, const Relation& relation) {
  ReplaceEntries(txn, before.has_value() ? EntriesOf(*before) : std::vector<DependencyEntry>(),
                 EntriesOf(relation));
  if (before.has_value()) ForgetOldNames(txn, *before, relation);
  PutDescriptor(txn, std::visit([](const auto& r) { return Descriptor(*r); }, relation));
}

void DeleteRelation(kv::Txn* txn, const Relation& relation) {
  for (const DependencyEntry& entry : DependenciesOf(relation)) txn->Delete(KeyOf(entry));
  RecordFinalAccess(txn, relation);
  DeleteDescriptor(txn, IdOf(relation));
  PutRelationAccess(txn, IdOf(relation), RelationAccess());
}

void PutPolicyDependencies(kv::Txn* txn, DescriptorId table, const std::vector<Policy>& before,
                           const std::vector<Policy>& policies) {
  ReplaceEntries(txn, EntriesOf(table, before), EntriesOf(table, policies));
}

void PutEventTriggerDependencies(kv::Txn* txn, DescriptorId database,
                                 const std::vector<EventTrigger>& before,
                                 const std::vector<EventTrigger>& triggers) {
  ReplaceEntries(txn, EntriesOf(database, before), EntriesOf(database, triggers));
}

Task<kv::KvResult<bool>> PutMissingDependencies(kv::Txn* txn) {
  std::set<kv::Key> missing;
  const auto add = [&missing](const auto&... definition) {
    for (const DependencyEntry& entry : EntriesOf(definition...)) missing.insert(KeyOf(entry));
  };
  CO_RETURN_IF_ERROR(co_await ForEachStoredDefinition(txn, &add));
  if (missing.empty()) co_return false;
  std::function<void(kv::KeyView, std::string_view)> found =
      [&missing](kv::KeyView key, std::string_view) { missing.erase(kv::Key(key)); };
  kv::Span span{*missing.begin(), *missing.rbegin() + '\0'};
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn, std::move(span), std::move(found)));
  for (const kv::Key& key : missing) txn->Put(key, std::string(kNoValue));
  co_return !missing.empty();
}

}  // namespace steno::sql
