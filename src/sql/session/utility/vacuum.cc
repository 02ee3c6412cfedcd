// ANALYZE reads tables for the planner's statistics. VACUUM and CHECKPOINT are accepted, since
// versions are collected without them; the tables that they name must exist.
#include <algorithm>
#include <memory>
#include <span>

#include "kv/api/keys.h"
#include "sql/binder/change/partitions.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/services/statistics.h"
#include "sql/session/utility/handlers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlStatus CheckOptions(const ast::VacuumStatement& vacuum) {
  static constexpr std::string_view kOptions[] = {"verbose",
                                                  "skip_locked",
                                                  "buffer_usage_limit",
                                                  "analyze",
                                                  "full",
                                                  "freeze",
                                                  "disable_page_skipping",
                                                  "index_cleanup",
                                                  "process_toast",
                                                  "truncate",
                                                  "parallel",
                                                  "process_main",
                                                  "skip_database_stats",
                                                  "only_database_stats"};
  // ANALYZE has the first three.
  const auto options = std::span(kOptions).first(vacuum.vacuum ? std::size(kOptions) : 3);
  for (const ast::Option& option : vacuum.options) {
    if (std::find(options.begin(), options.end(), option.name) != options.end()) continue;
    return errors::SyntaxError(std::string("unrecognized ") +
                                   (vacuum.vacuum ? "VACUUM" : "ANALYZE") + " option \"" +
                                   option.name + "\"",
                               option.position);
  }
  return {};
}

bool Analyzes(const ast::VacuumStatement& vacuum) {
  return !vacuum.vacuum || std::ranges::any_of(vacuum.options, [](const ast::Option& option) {
    return option.name == "analyze" && option.text != "off" && option.text != "false" &&
           option.text != "0";
  });
}

// The tables that the statement names; of a statement that names none and analyzes, all of the
// database.
Task<SqlResult<std::vector<TablePtr>>> TablesOf(const ast::VacuumStatement* vacuum,
                                                DescriptorId database, SessionCatalog* catalog) {
  std::vector<TablePtr> tables;
  if (vacuum->tables.empty() && Analyzes(*vacuum)) {
    CO_ASSIGN_OR_RETURN(const auto loaded, co_await catalog->Load());
    for (const TablePtr& table : loaded->snapshot->tables) {
      if (table->database_id == database) tables.push_back(table);
    }
  }
  for (const ast::VacuumStatement::Table& table : vacuum->tables) {
    TablePtr found;
    std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
      ASSIGN_OR_RETURN(found,
                       view->FindTable(table.name.catalog, table.name.schema, table.name.name));
      ASSIGN_OR_RETURN(found, WithPartitions(found, view));
      return {};
    };
    SqlStatus bound = co_await catalog->Bind(std::move(bind), [] { return true; });
    CO_RETURN_IF_ERROR(bound);
    for (const std::string& column : table.columns) {
      if (found->FindColumn(column) != nullptr) continue;
      co_return errors::UndefinedColumnOfRelation(column, found->name);
    }
    if (found->is_virtual) continue;
    if (found->tree == nullptr) {
      tables.push_back(std::move(found));
      continue;
    }
    for (const PartitionTree::Leaf& leaf : found->tree->leaves()) tables.push_back(leaf.table);
  }
  co_return tables;
}

// Whether only the transaction itself can see the table as it is now.
bool HasChangedTable(const kv::Txn& txn, const TableDescriptor& table) {
  const kv::Key descriptor = kv::keys::Descriptor(table.id);
  return txn.HasBufferedWriteIn({descriptor, descriptor + '\0'}) ||
         txn.HasBufferedWriteIn(kv::keys::TableSpan(table.key_id()));
}

Task<SqlStatus> AnalyzeTable(TablePtr table, SessionState* state) {
  Statistics& statistics = *state->services().statistics;
  std::function<SqlStatus()> go_on = [state] { return state->CheckGoOn(); };
  kv::Txn* const txn = state->txn().BeginKvIfNeeded();
  if (!IsTemporary(table->id) && !HasChangedTable(*txn, *table)) {
    co_return co_await statistics.Gather(table, std::move(go_on));
  }
  state->txn().UseView();
  const int64_t changes = statistics.ChangesOf(table->id);
  CO_ASSIGN_OR_RETURN(TableStats stats, co_await statistics.Measure(table, std::move(go_on), txn));
  state->txn().undoable().statistics().Keep(
      std::move(table), std::make_shared<const TableStats>(std::move(stats)), changes);
  state->settings().ForgetPlans();
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> RunVacuum(const ast::VacuumStatement* vacuum, const StatementCall* call,
                          SessionState* state, SessionCatalog* catalog) {
  CO_RETURN_IF_ERROR(CheckOptions(*vacuum));
  CO_ASSIGN_OR_RETURN(std::vector<TablePtr> tables,
                      co_await TablesOf(vacuum, state->database().id, catalog));
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await state->identity().LoadRoles());
  std::erase_if(tables, [&](const TablePtr& table) {
    const DescriptorId user = state->settings().user().id;
    if (InheritsInDatabase(*roles, table->database_id, user, table->owner) ||
        roles->Inherits(user, kMaintainRole))
      return false;
    state->notices().Send(
        call->out, "WARNING",
        errors::Make("01000", "skipping \"" + table->name +
                                  "\" --- only table or database owner can " +
                                  (vacuum->vacuum ? "vacuum" : "analyze") + " it"));
    return true;
  });
  if (!Analyzes(*vacuum)) co_return SqlStatus();
  for (const TablePtr& table : tables) CO_RETURN_IF_ERROR(co_await AnalyzeTable(table, state));
  co_return SqlStatus();
}

Task<SqlStatus> RunCheckpoint(const ast::Statement* statement, const StatementCall* call,
                              Identity* identity) {
  return identity->CheckSuperuser(
      "must be superuser or have privileges of pg_checkpoint to do CHECKPOINT", kCheckpointRole);
}

}  // namespace steno::sql
