#include "sql/catalog/upgrade/steps.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/numbers.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "kv/api/tablespace_records.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/catalog/rows/index_build.h"
#include "sql/catalog/upgrade/name_formats.h"
#include "sql/catalog/upgrade/old_spellings.h"
#include "sql/catalog/upgrade/pattern_users.h"

namespace steno::sql {
namespace {

Task<kv::KvResult<bool>> RecordAgesOfNames(kv::Txn* txn, CatalogUpgrade upgrade) {
  if (upgrade.restored_names != nullptr) {
    upgrade.restored_names->Record(upgrade.to, txn);
    co_return true;
  }
  NameFormats names;
  CO_RETURN_IF_ERROR(co_await names.TakeAll(txn));
  names.Record(upgrade.to, txn);
  co_return true;
}

// Releases before 0.5 stored only some of the entries.
Task<kv::KvResult<bool>> AddMissingDependencies(kv::Txn* txn, CatalogUpgrade) {
  return PutMissingDependencies(txn);
}

// Turns the empty GIN indexes into inverted ones that are not read yet, and records builds that any
// node may take up.
void ScheduleGinBuildsOf(const TableDescriptor& before, kv::Txn* txn) {
  TableDescriptor table = before;
  for (IndexDescriptor& index : table.indexes) {
    if (!IsEmptyGinIndex(table, index)) continue;
    index.inverted = true;
    index.predicate_column = 0;
    index.state = ElementState::kWriteOnly;
    const IndexBuild build = {
        .database = table.database_id, .table = table.id, .index = index.oid, .user = table.owner};
    txn->Put(IndexBuildKey(build), EncodeIndexBuild(build));
  }
  DropUnusedComputed(&table);
  ++table.version;
  PutRelation(txn, RelationOf(before), *RelationOf(std::move(table)));
}

Task<kv::KvResult<bool>> ScheduleGinBuilds(kv::Txn* txn, CatalogUpgrade) {
  std::vector<TableDescriptor> tables;
  std::function<void(kv::KeyView, std::string_view)> visit = [&tables](kv::KeyView,
                                                                       std::string_view bytes) {
    std::optional<Descriptor> descriptor = DecodeDescriptor(bytes);
    auto* const table =
        descriptor.has_value() ? std::get_if<TableDescriptor>(&*descriptor) : nullptr;
    if (table == nullptr) return;
    const auto is_empty = [table](const IndexDescriptor& i) { return IsEmptyGinIndex(*table, i); };
    if (std::ranges::any_of(table->indexes, is_empty)) tables.push_back(std::move(*table));
  };
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn, kv::keys::Descriptors(), std::move(visit)));
  for (const TableDescriptor& table : tables) ScheduleGinBuildsOf(table, txn);
  co_return true;
}

// Until now, streams have inferred the changes of tables with regions from row versions. The log's
// maintenance removes the marks that no slot needs.
Task<kv::KvResult<bool>> LogTablesWithRegions(kv::Txn* txn, CatalogUpgrade) {
  CO_ASSIGN_OR_RETURN(const kv::TablespaceRecords tablespaces,
                      co_await kv::ReadTablespaceRecords(txn));
  std::vector<TableDescriptor> tables;
  std::function<void(kv::KeyView, std::string_view)> visit = [&](kv::KeyView,
                                                                 std::string_view bytes) {
    std::optional<Descriptor> descriptor = DecodeDescriptor(bytes);
    auto* const table =
        descriptor.has_value() ? std::get_if<TableDescriptor>(&*descriptor) : nullptr;
    if (table == nullptr || table->tablespace == kv::kDefaultTablespace) return;
    const auto own = tablespaces.find(table->tablespace);
    if (own == tablespaces.end() || own->second.goal.regions.empty()) return;
    if (IsPublishable(*table) && !table->is_partitioned()) tables.push_back(std::move(*table));
  };
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn, kv::keys::Descriptors(), std::move(visit)));
  for (const TableDescriptor& before : tables) {
    CO_ASSIGN_OR_RETURN(const kv::GetResult capture,
                        co_await txn->Get(CaptureKey(before.database_id), {}));
    if (!capture.value.has_value()) continue;
    TableDescriptor table = before;
    table.streamed = table.logs_in_tablespace = true;
    ++table.version;
    PutRelation(txn, RelationOf(before), *RelationOf(std::move(table)));
  }
  co_return true;
}

// Before format 9, every role could use locks, elections and logs.
Task<kv::KvResult<bool>> GrantCoordinationToAll(kv::Txn* txn, CatalogUpgrade) {
  std::vector<RoleDescriptor> roles;
  std::function<void(kv::KeyView, std::string_view)> visit = [&roles](kv::KeyView,
                                                                      std::string_view bytes) {
    std::optional<RoleDescriptor> role = DecodeRole(bytes);
    if (role.has_value() && role->id >= kFirstUserId && !role->superuser &&
        std::ranges::count(role->member_of, kCoordinationRole, &Membership::role) == 0)
      roles.push_back(*std::move(role));
  };
  kv::Span span{kv::keys::Access(catalog_records::kRole, 0),
                kv::keys::Access(catalog_records::kRole, UINT64_MAX)};
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn, std::move(span), std::move(visit)));
  for (RoleDescriptor& role : roles) {
    Membership membership{.role = kCoordinationRole};
    if (!role.inherits) membership.inherit = true;
    role.member_of.push_back(membership);
    PutRole(txn, role);
  }
  // Nodes reload the roles once this version changes. No plan depends on the new membership.
  if (!roles.empty()) txn->Put(GuardedKey({.id = catalog_records::kRoleAdditionsId}), "");
  co_return true;
}

// The new version shuts out the writers that follow the old rules.
template <typename Described>
void PutIfMarked(const Relation& before, Described after, kv::Txn* txn) {
  if (after == *std::get<std::shared_ptr<const Described>>(before)) return;
  ++after.version;
  PutRelation(txn, before, std::make_shared<const Described>(std::move(after)));
}

void RetireOldPatternsOf(const Relation& relation, const PatternUsers& users, kv::Txn* txn) {
  WordBoundaryRespeller respeller;
  if (const TypePtr type = AsType(relation)) {
    TypeDescriptor domain = *type;
    VisitReferences(&domain, &respeller);
    MarkPatternChanges(users, &domain);
    PutIfMarked(relation, std::move(domain), txn);
  } else if (const TablePtr stored = AsTable(relation)) {
    TableDescriptor table = *stored;
    VisitReferences(&table, &respeller);
    for (const DescriptorId index : MarkPatternChanges(users, &table)) {
      const IndexDescriptor& stale =
          *std::ranges::find(table.indexes, index, &IndexDescriptor::oid);
      // Writers wait for the index of a constraint, and the oldest record is taken up first.
      const bool is_urgent =
          stale.unique ||
          std::ranges::count(table.constraints, stale.id, &ConstraintDescriptor::index_id) > 0;
      const IndexBuild build = {.database = table.database_id,
                                .table = table.id,
                                .index = index,
                                .user = table.owner,
                                .seen_us = is_urgent ? 0 : 1,
                                .repairs = true};
      txn->Put(IndexBuildKey(build), EncodeIndexBuild(build));
    }
    PutIfMarked(relation, std::move(table), txn);
  }
}

Task<kv::KvResult<bool>> RetireOldPatterns(kv::Txn* txn, CatalogUpgrade) {
  std::vector<Relation> all;
  std::function<void(kv::KeyView, std::string_view)> visit = [&all](kv::KeyView,
                                                                    std::string_view bytes) {
    std::optional<Descriptor> descriptor = DecodeDescriptor(bytes);
    if (!descriptor.has_value()) return;
    if (auto relation = RelationOf(*std::move(descriptor))) all.push_back(*std::move(relation));
  };
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn, kv::keys::Descriptors(), std::move(visit)));
  const PatternUsers users(all);
  for (const Relation& relation : all) RetireOldPatternsOf(relation, users, txn);
  co_return true;
}

// The meaning stays the same, so no plan has to be made again.
Task<kv::KvResult<bool>> RespellPatternsOfPolicies(kv::Txn* txn, CatalogUpgrade) {
  std::vector<std::pair<kv::Key, std::string>> changed;
  std::function<void(kv::KeyView, std::string_view)> visit = [&changed](kv::KeyView key,
                                                                        std::string_view bytes) {
    const std::optional<RelationAccess> before = DecodeRelationAccess(bytes);
    if (!before.has_value()) return;
    RelationAccess access = *before;
    WordBoundaryRespeller respeller;
    for (Policy& policy : access.policies) VisitReferences(&policy, &respeller);
    if (access != *before) changed.emplace_back(key, EncodeRelationAccess(access));
  };
  kv::Span span{kv::keys::Access(catalog_records::kRelation, 0),
                kv::keys::Access(catalog_records::kRelation, UINT64_MAX)};
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn, std::move(span), std::move(visit)));
  for (auto& [key, value] : changed) txn->Put(std::move(key), std::move(value));
  co_return true;
}

template <ConversionStage Stage>
Task<kv::KvResult<bool>> RunConversion(kv::Txn* txn, CatalogUpgrade upgrade) {
  return ConvertDefinitions(txn, upgrade.convert, Stage);
}

struct UpgradeStep {
  Task<kv::KvResult<bool>> (*run)(kv::Txn* txn, CatalogUpgrade upgrade);
  // Every catalog of this format has had the step.
  ClusterFormat leads_to;
  // The first format that can store what it writes. If that is an earlier one, a restore into a
  // cluster that is not finalized runs the step too.
  ClusterFormat needs = leads_to;
};

// In the order in which they run.
constexpr UpgradeStep kUpgradeSteps[] = {
    // Each format needs it anew. It is first because it reads the versions of the catalog's keys.
    {.run = RecordAgesOfNames, .leads_to = kNewestFormat, .needs = ClusterFormat::kEighth},
    {.run = AddMissingDependencies, .leads_to = ClusterFormat::kEighth},
    // Release 0.5 schedules them only minutes after it has restored an older backup.
    {.run = ScheduleGinBuilds, .leads_to = ClusterFormat::kNinth, .needs = ClusterFormat::kEighth},
    {.run = LogTablesWithRegions, .leads_to = ClusterFormat::kNinth},
    {.run = GrantCoordinationToAll, .leads_to = ClusterFormat::kNinth},
    // The next step must see which bodies will follow the new rules.
    {.run = RunConversion<ConversionStage::kStringBodies>, .leads_to = ClusterFormat::kNinth},
    {.run = RetireOldPatterns, .leads_to = ClusterFormat::kNinth},
    {.run = RespellPatternsOfPolicies, .leads_to = ClusterFormat::kNinth},
    // The steps before it read definitions as text.
    {.run = RunConversion<ConversionStage::kTrees>, .leads_to = ClusterFormat::kNinth},
};

}  // namespace

Task<kv::KvResult<bool>> RunUpgradeSteps(kv::Txn* txn, CatalogUpgrade upgrade) {
  CHECK(upgrade.to >= upgrade.from && upgrade.to >= kOldestServedFormat);
  for (const UpgradeStep& step : kUpgradeSteps) {
    if (upgrade.from >= step.leads_to || upgrade.to < step.needs) continue;
    CO_RETURN_IF_ERROR(co_await step.run(txn, upgrade));
  }
  co_return true;
}

Task<kv::KvResult<ClusterFormat>> ReadStoredFormat(kv::Txn* txn) {
  const kv::Key key = kv::keys::Setting(kv::kFormat.name);
  CO_ASSIGN_OR_RETURN(const kv::GetResult stored, co_await txn->Get(key, {}));
  // Release 0.1 has no such setting.
  auto format = static_cast<int64_t>(ClusterFormat::kFirst);
  if (stored.value.has_value() && !absl::SimpleAtoi(*stored.value, &format)) {
    co_return kv::Error{.kind = kv::ErrorKind::kInternal,
                        .message = "the setting steno.format is not a number",
                        .key = key};
  }
  co_return ClusterFormat{format};
}

Task<kv::KvResult<bool>> RaiseFormatIfBelow(ClusterFormat limit, DefinitionConverter convert,
                                            kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const ClusterFormat stored, co_await ReadStoredFormat(txn));
  if (stored >= limit) co_return false;
  const CatalogUpgrade upgrade{.from = stored, .to = kNewestFormat, .convert = convert};
  CO_RETURN_IF_ERROR(co_await RunUpgradeSteps(txn, upgrade));
  txn->Put(kv::keys::Setting(kv::kFormat.name), std::to_string(static_cast<int64_t>(upgrade.to)));
  co_return true;
}

}  // namespace steno::sql
