#include "sql/catalog/upgrade/old_definitions.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "absl/strings/numbers.h"
#include "base/log.h"
#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/references.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/temporary.h"

namespace steno::sql {
namespace {

void AddIfDecodable(std::string_view bytes, CatalogSnapshot* catalog) {
  std::optional<Descriptor> descriptor = DecodeDescriptor(bytes);
  if (!descriptor.has_value()) return;
  if (const auto* schema = std::get_if<SchemaDescriptor>(&*descriptor))
    catalog->schemas.push_back(*schema);
  if (const auto* database = std::get_if<DatabaseDescriptor>(&*descriptor))
    catalog->databases.push_back(*database);
  const std::optional<Relation> relation = RelationOf(*std::move(descriptor));
  if (!relation.has_value()) return;
  ForEachRelationList(*catalog, [&]<typename Ptr>(std::vector<Ptr>& list) {
    if (const Ptr* const one = std::get_if<Ptr>(&*relation)) list.push_back(*one);
  });
}

Task<kv::KvResult<bool>> ReadDecodable(kv::Txn* txn, CatalogSnapshot* catalog) {
  StoredRoles roles;
  std::function<void(kv::KeyView, std::string_view)> add_descriptor =
      [catalog](kv::KeyView, std::string_view bytes) { AddIfDecodable(bytes, catalog); };
  std::function<void(kv::KeyView, std::string_view)> add_access = [&](kv::KeyView key,
                                                                      std::string_view bytes) {
    std::ignore = catalog_records::AddAccess(key, bytes, &roles, catalog);
  };
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn, kv::keys::Descriptors(), std::move(add_descriptor)));
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn, kv::keys::AllAccess(), std::move(add_access)));
  catalog->roles = std::make_shared<const Roles>(std::move(roles));
  co_return true;
}

void PutConverted(const CatalogSnapshot& before, const CatalogSnapshot& after, kv::Txn* txn) {
  std::vector<Relation> old_relations;
  ForEachRelationList(before, [&](const auto& list) {
    old_relations.insert(old_relations.end(), list.begin(), list.end());
  });
  auto old = old_relations.begin();
  ForEachRelationList(after, [&]<typename T>(const std::vector<std::shared_ptr<const T>>& list) {
    for (const auto& one : list) {
      const Relation& was = *old++;
      if (was == Relation(one)) continue;
      T changed = *one;
      ++changed.version;
      PutRelation(txn, was, std::make_shared<const T>(std::move(changed)));
    }
  });
  // The meaning stays the same, so no plan has to be made again.
  for (const auto& [id, access] : after.access) {
    if (access == before.AccessOf(id)) continue;
    PutPolicyDependencies(txn, id, before.AccessOf(id).policies, access.policies);
    PutRelationAccess(txn, id, access);
  }
  for (const auto& [database, all] : after.publications) {
    std::string bytes = EncodePublications(*all);
    if (bytes != EncodePublications(PublicationsOf(before, database)))
      txn->Put(kv::keys::Access(kPublicationsKind, database), std::move(bytes));
  }
}

struct OldTextFinder final : ReferenceVisitor {
  void VisitSql(const ReferenceOwner&, StoredSql* sql) override {
    found = found || sql->is_old_text();
  }
  void VisitQuery(const ReferenceOwner& owner, StoredQuery* query) override {
    VisitSql(owner, &query->text);
  }
  bool found = false;
};

}  // namespace

Task<kv::KvResult<bool>> ConvertDefinitions(kv::Txn* txn, DefinitionConverter convert,
                                            ConversionStage stage) {
  CatalogSnapshot before;
  CO_RETURN_IF_ERROR(co_await ReadDecodable(txn, &before));
  std::vector<std::string> failures;
  PutConverted(before, convert(before, stage, &failures), txn);
  for (const std::string& failure : failures) LOG_WARN("a definition stays text in {}", failure);
  co_return true;
}

std::vector<std::string> FindUnconverted(const CatalogSnapshot& catalog) {
  const auto record = catalog.comments.find({.part = CommentedObject::Part::kNameFormat});
  int format = 0;
  if (record == catalog.comments.end() || !absl::SimpleAtoi(record->second, &format) ||
      format < static_cast<int>(ClusterFormat::kNinth)) {
    return {};
  }
  std::vector<std::string> found;
  ForEachRelationList(catalog, [&](const auto& list) {
    for (const auto& one : list) {
      if (IsTemporary(one->id)) continue;
      OldTextFinder finder;
      VisitReferences(Relation(one), &finder);
      for (Policy policy : catalog.AccessOf(one->id).policies) VisitReferences(&policy, &finder);
      const auto database =
          std::ranges::find(catalog.databases, one->database_id, &DatabaseDescriptor::id);
      if (!finder.found || database == catalog.databases.end()) continue;
      found.push_back(fmt::format("{} {} of database {}", KindOf(Relation(one)),
                                  AsRoutine(Relation(one)) != nullptr
                                      ? RoutineName(*AsRoutine(Relation(one)))
                                      : std::string_view(one->name),
                                  database->name));
    }
  });
  return found;
}

}  // namespace steno::sql
