// CHECK and REINDEX: which tables they take, and what they report. REINDEX repairs an index in
// place, so it is always concurrent, and writes only the entries that are wrong. Only a table with
// keys of another version of ICU is rewritten.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "sql/binder/expr/collations.h"
#include "sql/catalog/access/role_rules.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/temporary.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/index/outdated_keys.h"
#include "sql/schema/index/table_check.h"
#include "sql/schema/index/vector_upkeep.h"
#include "sql/schema/scoped_view.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

struct UpkeepTarget {
  TablePtr table;
  std::string prefix;       // its schema, quoted, and a dot
  DescriptorId index = 0;   // OID; 0: all
  bool is_foreign = false;  // see HasPowerOfOwner

  std::string Name(const std::string& name) const { return prefix + QuoteIdentifier(name); }
};

// Resolves what a statement names, and checks that its role may look at all of that.
class UpkeepTargets {
 public:
  explicit UpkeepTargets(SchemaContext* context) : context_(*context) {}

  Task<SqlStatus> Find(ast::ObjectType object, ast::QualifiedName name) {
    SchemaStep step = [&]() -> Task<SqlStatus> {
      found_.clear();
      if (catalog_ == nullptr) {
        CO_ASSIGN_OR_RETURN(catalog_, co_await context_.catalog->LoadSnapshot(context_.txn));
      }
      CO_ASSIGN_OR_RETURN(maintains_, co_await MaintainsAll(&context_));
      const bool relation = object == ast::ObjectType::kTable || object == ast::ObjectType::kIndex;
      co_return co_await (relation ? FindOne(object, &name) : FindAll(object, &name.name));
    };
    const bool temporary = context_.scope.path.has_temporary();
    SqlStatus found = co_await RunUpkeepStep(std::move(step), temporary, &context_);
    all.insert(all.end(), found_.begin(), found_.end());
    co_return found;
  }

  // Finds the database's tables whose outdated keys may be made by these rules.
  Task<SqlStatus> FindUsersOf(Collation rules) {
    CO_ASSIGN_OR_RETURN(catalog_, co_await context_.catalog->LoadSnapshot(context_.txn));
    for (const TablePtr& table : catalog_->tables) {
      const auto is_user = [&](const IndexDescriptor& index) {
        if (HasCurrentKeys(*table, index)) return false;
        return std::ranges::any_of(table->columns, [&](const ColumnDescriptor& column) {
          return column.only_in_indexes() || CollationOf(column.type.id) == rules;
        });
      };
      if (table->database_id != context_.scope.database_id) continue;
      if (std::ranges::none_of(table->indexes, is_user)) continue;
      CO_RETURN_IF_ERROR(co_await CheckMayChange(table, kToMaintain, &context_));
      Add(table, 0);
    }
    all = std::move(found_);
    co_return SqlStatus();
  }

  // REQUIRES: a search has succeeded.
  const CatalogSnapshot& catalog() const { return *catalog_; }

  std::vector<UpkeepTarget> all;

 private:
  void Add(TablePtr table, DescriptorId index) {
    const auto schema =
        std::ranges::find(catalog_->schemas, table->schema_id, &SchemaDescriptor::id);
    const bool named = schema != catalog_->schemas.end();
    found_.push_back({std::move(table), named ? QuoteIdentifier(schema->name) + "." : "", index});
    const CatalogScope& scope = context_.scope;
    found_.back().is_foreign = !HasPowerOfOwner(*catalog_->roles, scope.user,
                                                found_.back().table->owner, scope.database_id);
  }

  void AddWithPartitions(const TablePtr& table, DescriptorId index) {
    Add(table, index);
    for (const TablePtr& other : catalog_->tables) {
      if (other->partition_of != table->id) continue;
      const auto attached =
          std::ranges::find(other->indexes, index, &IndexDescriptor::inherited_from);
      if (index == 0) {
        AddWithPartitions(other, 0);
      } else if (attached != other->indexes.end()) {
        AddWithPartitions(other, attached->oid);
      }
    }
  }

  Task<SqlStatus> FindOne(ast::ObjectType object, const ast::QualifiedName* name) {
    CO_ASSIGN_OR_RETURN(const auto found, co_await FindRelation(*name, &context_));
    if (!found.has_value()) co_return errors::UndefinedTable(Dotted(*name));
    const bool index = object == ast::ObjectType::kIndex;
    using Kind = NamespaceEntry::Kind;
    if (found->entry.kind != (index ? Kind::kIndex : Kind::kTable)) {
      co_return errors::WrongObjectType(name->name,
                                        index ? "an index" : "a table or materialized view");
    }
    const auto table = std::ranges::find(catalog_->tables, found->entry.id, &TableDescriptor::id);
    if (table == catalog_->tables.end()) co_return errors::UndefinedTable(Dotted(*name));
    AddWithPartitions(*table, found->entry.index_oid);
    if (maintains_) co_return SqlStatus();
    std::string what = (index ? "index " : "table ") + name->name;
    co_return co_await CheckOwns(*table, std::move(what), &context_);
  }

  Task<SqlStatus> FindAll(ast::ObjectType object, const std::string* name) {
    const DescriptorId database = context_.scope.database_id;
    DescriptorId place = database;
    std::string what = "database " + context_.scope.database;
    if (object == ast::ObjectType::kSchema) {
      CO_ASSIGN_OR_RETURN(const auto schema,
                          co_await Catalog::FindSchema(context_.txn, database, *name));
      if (!schema.has_value()) co_return errors::UndefinedSchema(*name);
      place = schema->id;
      what = "schema " + *name;
    } else if (!name->empty() && *name != context_.scope.database) {
      co_return errors::FeatureNotSupported("can only reindex the currently open database");
    }
    for (const TablePtr& table : catalog_->tables) {
      const bool inside = place == database || table->schema_id == place;
      if (table->database_id == database && inside && !IsTemporary(table->id)) Add(table, 0);
    }
    if (maintains_) co_return SqlStatus();
    co_return co_await CheckPlace(place, std::move(what), 0, &context_);
  }

  SchemaContext& context_;
  bool maintains_ = false;
  std::shared_ptr<const CatalogSnapshot> catalog_;
  std::vector<UpkeepTarget> found_;  // by the attempt that is under way
};

// While it lives, the bodies of inlined functions are bound without the user's search_path.
class WithoutSearchPath {
 public:
  explicit WithoutSearchPath(SchemaContext* context)
      : context_(*context), path_(std::exchange(context->scope.path, {})), view_(context) {}
  ~WithoutSearchPath() { context_.scope.path = std::move(path_); }
  WithoutSearchPath(const WithoutSearchPath&) = delete;

 private:
  SchemaContext& context_;
  SearchPath path_;
  ScopedView view_;
};

// With `verbose`, reports the table every few seconds, and when it is done.
Task<SqlResult<TableCheck::Findings>> RunOnTable(const UpkeepTargets* targets, size_t number,
                                                 bool repairs, bool verbose,
                                                 SchemaContext* context) {
  constexpr int64_t kReportEveryUs = 2'000'000;
  const UpkeepTarget& target = targets->all[number];
  const auto report = [&](int64_t read, std::string_view when) {
    return context->host->Report(fmt::format("[{}/{}] {}: {} rows and index entries read{}",
                                             number + 1, targets->all.size(),
                                             target.Name(target.table->name), read, when));
  };
  int64_t reported_us = context->db->Now().wall_us();
  TableCheck::Options options{.repairs = repairs, .index = target.index, .progress = {}};
  options.progress = [&](int64_t read) -> Task<SqlStatus> {
    const int64_t now_us = context->db->Now().wall_us();
    if (!verbose || now_us - reported_us < kReportEveryUs) co_return SqlStatus();
    reported_us = now_us;
    co_return co_await report(read, " so far");
  };
  TableCheck check(*target.table, std::move(options), context);
  SqlResult<TableCheck::Findings> findings = co_await check.Run();
  if (findings.has_value() && verbose) {
    SqlStatus reported = co_await report(check.read(), "");
    CO_RETURN_IF_ERROR(reported);
  }
  co_return findings;
}

// Returns the problem in words, and how to repair it.
std::pair<std::string, std::string> ExplainDamage(const UpkeepTarget& target,
                                                  const std::string& object, Damage::Kind kind) {
  const IndexDescriptor* const index = target.table->FindIndex(std::string_view(object));
  // The index of a foreign key has no name that statements can use.
  const std::string reindex = index != nullptr && target.table->IsNamed(*index)
                                  ? "REINDEX INDEX " + target.Name(object)
                                  : "REINDEX TABLE " + target.Name(target.table->name);
  switch (kind) {
    case Damage::Kind::kStrayEntry:
      return {"index entry without a matching row", reindex};
    case Damage::Kind::kMissingEntry:
      return {"row without an index entry", reindex};
    case Damage::Kind::kDuplicateKey:
      return {"duplicate unique key", "delete or change the surplus rows, then " + reindex};
    case Damage::Kind::kOrphan:
      return {"foreign key without a referenced row",
              "repair the indexes of the referenced table if they are damaged; otherwise insert "
              "the referenced rows, or delete or change these"};
    case Damage::Kind::kUnreadableRow:
      break;
  }
  return {"unreadable row", "restore the table from a backup"};
}

// Reports the expressions that StoredSql::WithBpcharCasts cannot correct, because their values are
// stored.
void ReportCutValues(const UpkeepTarget& target, SchemaHost* host) {
  const TableDescriptor& table = *target.table;
  const auto report = [&](const std::string& object, const std::string& repair) {
    host->AddResultRow({target.Name(table.name), object, "cast that cuts values to one character",
                        "1", "::character", repair + ", with bpchar in place of character"});
  };
  for (const ColumnDescriptor& column : table.columns) {
    if (column.default_expr == column.default_expr.WithBpcharCasts()) continue;
    if (!column.hidden) {
      report(column.name, "define the column again by ALTER COLUMN .. SET EXPRESSION");
      continue;
    }
    for (const IndexDescriptor& index : table.indexes) {
      if (index.predicate_column == column.id ||
          std::ranges::count(index.columns, column.id, &IndexColumn::column_id) > 0)
        report(index.name, "drop the index and create it again");
    }
    if (std::ranges::count(table.partitioning.column_ids, column.id) > 0)
      report("partition key", "copy the rows into a new table");
  }
}

Task<SqlStatus> RebuildOutdated(const UpkeepTargets* targets, SchemaContext* context) {
  for (const UpkeepTarget& target : targets->all) {
    if (!HasOutdatedKeys(*target.table)) continue;
    std::optional<WithoutSearchPath> confined;
    if (target.is_foreign) confined.emplace(context);
    CO_RETURN_IF_ERROR(co_await RebuildOutdatedKeys(target.table->id, context));
    context->notice("NOTICE", errors::Make("00000", "rebuilt " + target.Name(target.table->name) +
                                                        " with this node's version of ICU"));
  }
  co_return SqlStatus();
}

Task<SqlResult<std::string>> RefreshDatabaseVersion(ast::QualifiedName name,
                                                    SchemaContext* context) {
  UpkeepTargets targets(context);
  CO_RETURN_IF_ERROR(co_await targets.Find(ast::ObjectType::kDatabase, std::move(name)));
  CO_RETURN_IF_ERROR(co_await RebuildOutdated(&targets, context));
  for (const CollationPtr& collation : targets.catalog().collations) {
    if (collation->database_id != context->scope.database_id) continue;
    CO_RETURN_IF_ERROR(co_await RefreshRulesVersion(collation->id, context));
  }
  co_return std::string("ALTER DATABASE");
}

Task<SqlResult<std::string>> RefreshCollationVersion(ast::QualifiedName name,
                                                     SchemaContext* context) {
  ast::Names names = {name.name};
  if (!name.schema.empty()) names.insert(names.begin(), name.schema);
  FoundCollation found;
  std::function<SqlStatus()> find = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(found, FindCollation(names, context->view));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(find), context));
  std::string what = "collation " + name.name;
  if (found.oid < kFirstUserId) {
    CO_RETURN_IF_ERROR(co_await CheckActsAs(kRootRoleId, std::move(what), context));
  } else {
    CO_ASSIGN_OR_RETURN(Relation collation, co_await LockRelation(found.oid, context));
    CO_RETURN_IF_ERROR(co_await CheckOwns(std::move(collation), std::move(what), context));
    CO_RETURN_IF_ERROR(co_await RefreshRulesVersion(found.oid, context));
  }
  if (!ComparesBytes(found.rules)) {
    UpkeepTargets targets(context);
    CO_RETURN_IF_ERROR(co_await targets.FindUsersOf(found.rules));
    CO_RETURN_IF_ERROR(co_await RebuildOutdated(&targets, context));
  }
  co_return std::string("ALTER COLLATION");
}

}  // namespace

Task<SqlResult<std::string>> CheckTables(const ast::CheckStatement* check, SchemaContext* context) {
  UpkeepTargets targets(context);
  SqlStatus found;
  if (check->tables.empty()) found = co_await targets.Find(ast::ObjectType::kDatabase, {});
  CO_RETURN_IF_ERROR(found);
  for (const ast::QualifiedName& name : check->tables) {
    found = co_await targets.Find(ast::ObjectType::kTable, name);
    CO_RETURN_IF_ERROR(found);
  }
  for (size_t i = 0; i < targets.all.size(); ++i) {
    const UpkeepTarget& target = targets.all[i];
    // The examples show values, which the owner of the database may have no right to read.
    SqlStatus allowed = co_await CheckMayChange(target.table, 0, context);
    CO_RETURN_IF_ERROR(allowed);
    CO_ASSIGN_OR_RETURN(
        const TableCheck::Findings findings,
        co_await RunOnTable(&targets, i, /*repairs=*/false, check->verbose, context));
    ReportCutValues(target, context->host);
    for (const auto& [about, finding] : findings) {
      const auto [problem, repair] = ExplainDamage(target, about.first, about.second);
      context->host->AddResultRow({target.Name(target.table->name), about.first, problem,
                                   std::to_string(finding.count), finding.example, repair});
    }
  }
  co_return std::string("CHECK");
}

Task<SqlResult<std::string>> Reindex(const ast::ReindexStatement* reindex, SchemaContext* context) {
  if (reindex->refreshes_version) {
    const bool of_database = reindex->object == ast::ObjectType::kDatabase;
    co_return co_await (of_database ? RefreshDatabaseVersion(reindex->name, context)
                                    : RefreshCollationVersion(reindex->name, context));
  }
  UpkeepTargets targets(context);
  SqlStatus found =
      co_await targets.Find(reindex->object.value_or(ast::ObjectType::kDatabase), reindex->name);
  CO_RETURN_IF_ERROR(found);
  if (!reindex->object.has_value()) {
    context->notice("NOTICE", errors::Make("00000", "system catalogs have no indexes to rebuild"));
    targets.all.clear();
  }
  for (size_t i = 0; i < targets.all.size(); ++i) {
    if (HasOutdatedKeys(*targets.all[i].table)) continue;
    std::optional<WithoutSearchPath> confined;
    if (targets.all[i].is_foreign) confined.emplace(context);
    CO_ASSIGN_OR_RETURN(
        const TableCheck::Findings findings,
        co_await RunOnTable(&targets, i, /*repairs=*/true, reindex->verbose, context));
    const UpkeepTarget& target = targets.all[i];
    // Other transactions do this work, and would not see what the caller's has written.
    if (context->alone && context->txn->buffered_bytes() == 0 && !IsTemporary(target.table->id)) {
      CO_RETURN_IF_ERROR(co_await TendAllCells(target.table.get(), target.index, context));
    }
    for (const auto& [about, finding] : findings) {
      const bool stray = about.second == Damage::Kind::kStrayEntry;
      context->notice(
          "NOTICE", errors::Make("00000", fmt::format("index \"{}\": {} entries {}: {}",
                                                      about.first, stray ? "stray" : "missing",
                                                      stray ? "removed" : "added", finding.count)));
    }
  }
  // Last, because once the transaction has written, repairs cannot take short steps beside it.
  CO_RETURN_IF_ERROR(co_await RebuildOutdated(&targets, context));
  co_return std::string("REINDEX");
}

}  // namespace steno::sql
