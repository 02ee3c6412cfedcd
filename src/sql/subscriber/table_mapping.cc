#include "sql/subscriber/table_mapping.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "absl/strings/numbers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

Task<SqlResult<DescriptorId>> ReadTableId(kv::Txn* txn, DescriptorId database,
                                          std::string schema_name, std::string name) {
  CO_ASSIGN_OR_RETURN(const auto schema, co_await Catalog::FindSchema(txn, database, schema_name));
  if (!schema.has_value()) co_return DescriptorId{0};
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(txn, schema->id, name, /*lock=*/false));
  const bool is_table = entry.has_value() && entry->kind == NamespaceEntry::Kind::kTable;
  co_return is_table ? entry->id : DescriptorId{0};
}

}  // namespace

Task<SqlResult<const Subscription::Table*>> TableMapping::Find(uint32_t remote_id,
                                                               const RemoteRelation* remote) {
  const Name name(remote->schema, remote->name);
  CO_ASSIGN_OR_RETURN(auto named, co_await FindByName(name));
  if (!named.has_value()) {
    const std::pair key(remote_id, name);
    if (!found_at_publisher_.contains(key)) {
      CO_ASSIGN_OR_RETURN(const auto* const entry, co_await FindAtPublisher(remote_id, name));
      found_at_publisher_[key] = entry;
    }
    named = found_at_publisher_[key];
  }
  if (*named == FindBySource(remote_id)) co_return *named;
  const std::tuple key(remote_id, name, *named);
  if (!reconciled_.contains(key)) {
    CO_ASSIGN_OR_RETURN(const auto* const entry, co_await Reconcile(remote_id, name, *named));
    reconciled_[key] = entry;
  }
  co_return reconciled_[key];
}

const Subscription::Table* TableMapping::FindBySource(uint32_t remote_id) const {
  const auto found = std::ranges::find(tables_, remote_id, &Subscription::Table::source_id);
  return found == tables_.end() ? nullptr : &*found;
}

Task<SqlResult<const Subscription::Table*>> TableMapping::Reconcile(
    uint32_t remote_id, Name name, const Subscription::Table* named) const {
  const Subscription::Table* const fed = FindBySource(remote_id);
  if (fed == nullptr && named->source_id == 0) co_return named;
  // Renamed only here, or here first.
  if (fed != nullptr && name == Name(fed->schema, fed->name)) co_return fed;
  CO_ASSIGN_OR_RETURN(const auto published, co_await ReadPublished());
  if (fed == nullptr) {
    // A table that the publisher has dropped and created again takes the place of the old one.
    const auto old = published.find(named->source_id);
    if (old == published.end() || old->second == name) co_return named;
    co_return errors::Make(
        sqlstate::kObjectNotInPrerequisiteState,
        fmt::format("the publisher has renamed \"{}.{}\" to \"{}.{}\", and given its name to "
                    "another table",
                    name.first, name.second, old->second.first, old->second.second))
        .WithHint("Do the same here, and use ALTER SUBSCRIPTION ... REFRESH PUBLICATION.");
  }
  CO_ASSIGN_OR_RETURN(const LocalTable local, co_await job_.FindTable(*fed));
  const Name here(local.schema, local.table->name);
  // The change is from before a rename that both ends have made.
  const auto now = published.find(remote_id);
  if (now != published.end() && now->second == here) co_return fed;
  co_return errors::Make(
      sqlstate::kObjectNotInPrerequisiteState,
      fmt::format("the publisher has renamed \"{}.{}\" to \"{}.{}\", which is another table here",
                  here.first, here.second, name.first, name.second))
      .WithHint("Rename the tables here too.");
}

Task<SqlResult<DescriptorId>> TableMapping::FindLocalId(Name name) const {
  const std::unique_ptr<kv::Txn> txn =
      job_.env.db->Begin({.label = "subscription", .read_only = true});
  const auto id =
      co_await ReadTableId(txn.get(), job_.subscription.database, name.first, name.second);
  co_await txn->Rollback();
  co_return id;
}

Task<SqlResult<std::optional<const Subscription::Table*>>> TableMapping::FindByName(
    Name name) const {
  CO_ASSIGN_OR_RETURN(const DescriptorId id, co_await FindLocalId(name));
  const auto current = std::ranges::find(tables_, id, &Subscription::Table::id);
  const auto former = std::ranges::find_if(tables_, [&](const Subscription::Table& table) {
    return table.schema == name.first && table.name == name.second;
  });
  std::optional<const Subscription::Table*> found;
  if (current != tables_.end()) {
    found = &*current;
  } else if (former != tables_.end() && id != 0) {
    co_return errors::Make(
        sqlstate::kObjectNotInPrerequisiteState,
        fmt::format("table \"{}.{}\" is not the one that the subscription had under this name",
                    name.first, name.second))
        .WithHint("Use ALTER SUBSCRIPTION ... REFRESH PUBLICATION.");
  } else if (former != tables_.end()) {
    found = &*former;  // renamed only here, or here first
  } else if (id != 0) {
    found = nullptr;
  }
  co_return found;
}

Task<SqlResult<std::map<uint32_t, TableMapping::Name>>> TableMapping::ReadPublished() const {
  std::function<SqlStatus()> check = [this] { return job_.CheckStop(); };
  CO_ASSIGN_OR_RETURN(const auto source, co_await job_.Connect(/*replication=*/false, check));
  std::string query = fmt::format(
      "SELECT c.oid, schemaname, tablename FROM pg_publication_tables "
      "JOIN pg_namespace n ON n.nspname = schemaname "
      "JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = tablename WHERE pubname IN ({})",
      QuotedTexts(job_.subscription.publications));
  CO_ASSIGN_OR_RETURN(const SourceRows rows, co_await source->Query(std::move(query)));
  std::map<uint32_t, Name> published;
  for (const auto& row : rows) {
    uint32_t oid = 0;
    if (!absl::SimpleAtoi(row.at(0).value_or(""), &oid)) {
      co_return errors::Make(sqlstate::kProtocolViolation, "the publisher sent an invalid OID");
    }
    published[oid] = {row.at(1).value_or(""), row.at(2).value_or("")};
  }
  co_return published;
}

// Tells a new table from a subscribed one that the publisher has renamed.
Task<SqlResult<const Subscription::Table*>> TableMapping::FindAtPublisher(uint32_t remote_id,
                                                                          Name name) const {
  CO_ASSIGN_OR_RETURN(const auto published, co_await ReadPublished());
  if (const auto now = published.find(remote_id); now != published.end()) {
    CO_ASSIGN_OR_RETURN(const auto renamed, co_await FindByName(now->second));
    if (renamed.has_value()) co_return *renamed;
  }
  std::set<Name> names;
  for (const auto& [oid, one] : published) names.insert(one);
  for (const Subscription::Table& table : tables_) {
    if (names.contains({table.schema, table.name})) continue;
    CO_ASSIGN_OR_RETURN(const LocalTable local, co_await job_.FindTable(table));
    if (names.contains({local.schema, local.table->name})) continue;
    co_return errors::UndefinedTable(name.first + "." + name.second)
        .WithDetail(
            fmt::format("The publisher may have renamed \"{}.{}\".", table.schema, table.name))
        .WithHint(
            "Rename the table here too, or create the new one and use ALTER SUBSCRIPTION ... "
            "REFRESH PUBLICATION.");
  }
  const Subscription::Table* const none = nullptr;
  co_return none;
}

}  // namespace steno::sql
