#include "backup/restore_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "backup/changed_meanings.h"
#include "backup/counter_repair.h"
#include "backup/job_pause.h"
#include "backup/needed_tablespaces.h"
#include "backup/table_definition.h"
#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "sql/catalog/objects/cron_objects.h"
#include "sql/parser/parser.h"

namespace steno::backup {
namespace {

constexpr size_t kCopyChunkBytes = 64 << 10;

constexpr char kNamesOfRelations[] = R"(
    SELECT format('%s.%s', nspname, relname)
      FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace)";

// {0}: the restored tables.
constexpr char kRevokeDefaultPrivileges[] = R"(
    SELECT DISTINCT format('REVOKE ALL ON %s %s FROM %s',
             CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, c.oid::regclass,
             CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
      FROM pg_class c, aclexplode(relacl)
     WHERE grantee <> relowner AND (c.oid IN ({0})
           OR relkind = 'S' AND c.oid IN (SELECT objid FROM pg_depend WHERE refobjid IN ({0}))))";

// The constraints of a table have the same SQLSTATEs, but name no type.
bool ViolatesDomain(const PGresult* result) {
  return PQresultErrorField(result, PG_DIAG_DATATYPE_NAME) != nullptr;
}

class TableRestorer {
 public:
  TableRestorer(const TableRestore& request, shell::ConnectionOptions options, Domains domains)
      : wanted_(request.table),
        as_(request.as),
        keeps_placement_(!request.ignores_placement),
        keeps_results_(!request.accepts_changed_results),
        options_(std::move(options)),
        domains_(domains) {}

  // Whether it has failed because a domain refuses a value of the backup.
  bool violates_domain() const { return violates_domain_; }

  // Cancelled: there is nothing more to come.
  absl::Status Add(const kv::KeyVersion& version) {
    counters_.Add(version);
    if (!version.key.starts_with(kv::keys::kTablePrefix)) {
      const bool read = kv::keys::AllAccess().Contains(version.key) ||
                        kv::keys::Comments().Contains(version.key) ||
                        kv::keys::Descriptors().Contains(version.key);
      if (read) catalog_.emplace_back(version.key, *version.value);
      if (version.key == kv::keys::Setting(kv::kFormat.name)) format_ = *version.value;
      return absl::OkStatus();
    }
    if (tables_.empty()) RETURN_IF_ERROR(Begin());
    if (kv::keys::IndexPrefixOf(version.key) != prefix_) RETURN_IF_ERROR(EnterIndex(version));
    if (copying_ == nullptr) return absl::OkStatus();
    ASSIGN_OR_RETURN(const std::string row, copying_->RowOf(version.key, *version.value));
    rows_ += row;
    ++result_.rows;
    return rows_.size() < kCopyChunkBytes ? absl::OkStatus() : SendRows();
  }

  absl::StatusOr<RestoredTable> Finish() {
    if (tables_.empty()) RETURN_IF_ERROR(Begin());
    RETURN_IF_ERROR(EndCopy());
    RETURN_IF_ERROR(StatusOf(connection_.UseBuiltInPath()));
    for (const std::string& statement : back_to_root_) RETURN_IF_ERROR(Run(statement));
    result_.name = tables_[0]->name();
    RaiseSequences();
    for (const auto& table : tables_) {
      for (const std::string& statement : table->After()) RETURN_IF_ERROR(Run(statement));
      const std::string whose = table == tables_[0] ? "" : "partition " + table->name() + ": ";
      for (const std::string& remark : table->remarks()) result_.remarks.push_back(whose + remark);
    }
    RETURN_IF_ERROR(RevokeDefaultPrivileges());
    // Last, so that other errors leave the jobs running.
    ASSIGN_OR_RETURN(const bool paused, PauseActiveJobs(options_));
    const absl::Status committed = Run("COMMIT");
    if (!committed.ok()) return paused ? WithPausedJobsRemark(committed) : committed;
    if (paused) result_.remarks.emplace_back(sql::kCronPausedRemark);
    return result_;
  }

 private:
  absl::Status Begin() {
    const std::string database =
        options_.database.empty() ? sql::kDefaultDatabase : options_.database;
    ASSIGN_OR_RETURN(tables_, TableDefinition::Find(catalog_, database, wanted_, as_, {}, {}));
    options_.database = tables_[0]->database();
    const std::string error = connection_.Open(options_);
    if (!error.empty()) return absl::UnavailableError(error);
    if (keeps_results_) RETURN_IF_ERROR(CheckResultsStay());
    ASSIGN_OR_RETURN(
        const TypeChanges changes,
        FindTypeChanges(tables_[0]->descriptor(), tables_[0]->names(), domains_, &connection_));
    ASSIGN_OR_RETURN(const std::vector<std::string> in_use, Column(kNamesOfRelations));
    ASSIGN_OR_RETURN(tables_, TableDefinition::Find(catalog_, database, wanted_, as_, changes,
                                                    {in_use.begin(), in_use.end()}));
    result_.remarks = changes.remarks;
    RETURN_IF_ERROR(Run("BEGIN ISOLATION LEVEL SERIALIZABLE"));
    if (keeps_placement_) RETURN_IF_ERROR(CheckTablespaces());
    for (const auto& table : tables_) {
      for (const std::string& statement : table->Before(keeps_placement_)) {
        RETURN_IF_ERROR(Run(statement));
      }
    }
    // ALTER TABLE fails while deferred keys have yet to be checked.
    RETURN_IF_ERROR(Run("SET CONSTRAINTS ALL IMMEDIATE"));
    RETURN_IF_ERROR(LendToFormerOwners());
    // For the functions that checks, generated columns and indexes call.
    return StatusOf(connection_.UseInheritedPath());
  }

  absl::Status CheckResultsStay() {
    ASSIGN_OR_RETURN(const std::vector<std::string> format, Column("SHOW steno.format"));
    const auto is_restored = [this](const sql::Relation& relation) {
      return std::ranges::any_of(
          tables_, [&](const auto& one) { return one->descriptor().id == sql::IdOf(relation); });
    };
    return CheckMeaningsStay(tables_[0]->catalog(), {format_, format.at(0)}, is_restored);
  }

  void RaiseSequences() {
    for (const CounterRepair::Raised& raised : counters_.Finish()) {
      for (const auto& table : tables_) {
        if (!table->TakeSequence(raised.key, raised.value)) continue;
        result_.remarks.push_back(RaisedSequenceRemark(raised.sequence));
      }
    }
  }

  // Names every missing tablespace before any row is copied.
  absl::Status CheckTablespaces() {
    const sql::CatalogSnapshot& catalog = tables_[0]->catalog();
    if (catalog.tablespaces.empty()) return absl::OkStatus();
    std::set<std::string> needed;
    for (const auto& table : tables_) needed.insert(table->TablespaceName());
    shell::Table answer;
    std::string error;
    if (!connection_.Select(kOptionsOfTablespaces, &answer, &error)) return Failed();
    std::map<std::string, std::string> present;
    for (const auto& row : answer.rows) present[row[0].value_or("")] = row[1].value_or("");
    ASSIGN_OR_RETURN(const std::vector<std::string> remarks,
                     CheckNeededTablespaces(sql::TablespacesOf(catalog), needed, present));
    result_.remarks.insert(result_.remarks.end(), remarks.begin(), remarks.end());
    return Run("SET LOCAL default_tablespace = ''");
  }

  // COPY evaluates a table's expressions as its owner (sql::kRunAsOwner), which must be the role
  // that wrote them. A new role without privileges stands in for one that the cluster lacks.
  absl::Status LendToFormerOwners() {
    std::optional<std::string> stand_in;
    for (const auto& table : tables_) {
      std::optional<std::string> owner = table->FormerOwner();
      if (!owner.has_value()) continue;
      ASSIGN_OR_RETURN(const auto found, Column("SELECT 1 FROM pg_roles WHERE rolname = " +
                                                connection_.Literal(*owner)));
      if (found.empty() && !stand_in.has_value()) {
        stand_in = fmt::format("steno_restore_{}", PQbackendPID(connection_.raw()));
        RETURN_IF_ERROR(Run("CREATE ROLE " + *stand_in));
        missing_owner_ = sql::QuoteIdentifier(*owner);
      }
      const std::string role = sql::QuoteIdentifier(found.empty() ? *stand_in : *owner);
      RETURN_IF_ERROR(Run(fmt::format("ALTER TABLE {} OWNER TO {}", table->name(), role)));
      back_to_root_.push_back(fmt::format("ALTER TABLE {} OWNER TO CURRENT_USER", table->name()));
    }
    if (stand_in.has_value()) back_to_root_.push_back("DROP ROLE " + *stand_in);
    return absl::OkStatus();
  }

  // Root's default privileges may grant what the original table did not.
  absl::Status RevokeDefaultPrivileges() {
    std::string oids;
    for (const auto& table : tables_) {
      oids += fmt::format("{}{}::regclass", oids.empty() ? "" : ", ",
                          connection_.Literal(table->name()));
    }
    ASSIGN_OR_RETURN(const auto statements, Column(fmt::format(kRevokeDefaultPrivileges, oids)));
    for (const std::string& statement : statements) RETURN_IF_ERROR(Run(statement));
    return absl::OkStatus();
  }

  absl::StatusOr<std::vector<std::string>> Column(const std::string& sql) {
    shell::Table table;
    std::string error;
    if (!connection_.Select(sql, &table, &error)) return Failed();
    std::vector<std::string> values;
    values.reserve(table.rows.size());
    for (const auto& row : table.rows) values.push_back(row[0].value_or(""));
    return values;
  }

  // `first` is the first key of an index, or the only key of a sequence. Cancelled: see Add.
  absl::Status EnterIndex(const kv::KeyVersion& first) {
    RETURN_IF_ERROR(EndCopy());
    prefix_ = kv::keys::IndexPrefixOf(first.key);
    bool is_behind = true;
    for (const auto& table : tables_) {
      is_behind = is_behind && table->IsBehind(first.key);
      table->TakeSequence(first.key, *first.value);
      if (table->IsRow(first.key)) copying_ = table.get();
    }
    if (is_behind) return absl::CancelledError();
    return copying_ == nullptr ? absl::OkStatus() : Run(copying_->Copy(), PGRES_COPY_IN);
  }

  absl::Status EndCopy() {
    if (std::exchange(copying_, nullptr) == nullptr) return absl::OkStatus();
    RETURN_IF_ERROR(SendRows());
    PGconn* const conn = connection_.raw();
    if (PQputCopyEnd(conn, nullptr) != 1) return Failed();
    const shell::Result copied(PQgetResult(conn));
    if (PQresultStatus(copied.get()) != PGRES_COMMAND_OK) {
      violates_domain_ = ViolatesDomain(copied.get());
      if (missing_owner_.empty()) return Failed();
      return absl::FailedPreconditionError(fmt::format(
          "{}\nThe table's expressions ran without privileges, because its owner {} does not "
          "exist. If they need any, create that role and grant them",
          Message(), missing_owner_));
    }
    while (shell::Result(PQgetResult(conn)) != nullptr) {
    }
    return absl::OkStatus();
  }

  absl::Status Run(const std::string& sql, ExecStatusType expected = PGRES_COMMAND_OK) {
    const shell::Result result(PQexec(connection_.raw(), sql.c_str()));
    const ExecStatusType status = PQresultStatus(result.get());
    if (status == expected || status == PGRES_TUPLES_OK) return absl::OkStatus();
    const char* const state = PQresultErrorField(result.get(), PG_DIAG_SQLSTATE);
    constexpr std::string_view kDuplicateTable = "42P07";
    if (state != nullptr && state == kDuplicateTable) {
      return absl::AlreadyExistsError(Message() + "; --as gives the table another name");
    }
    return Failed();
  }

  absl::Status SendRows() {
    const std::string rows = std::exchange(rows_, std::string());
    const int size = static_cast<int>(rows.size());
    if (size == 0 || PQputCopyData(connection_.raw(), rows.data(), size) == 1) {
      return absl::OkStatus();
    }
    return Failed();
  }

  std::string Message() {
    std::string message = PQerrorMessage(connection_.raw());
    while (message.ends_with('\n')) message.pop_back();
    return message;
  }
  absl::Status Failed() { return absl::FailedPreconditionError(Message()); }
  absl::Status StatusOf(const std::string& error) {
    return error.empty() ? absl::OkStatus() : Failed();
  }

  const std::string& wanted_;
  const std::string& as_;
  const bool keeps_placement_;
  const bool keeps_results_;
  std::string format_;  // of the backup
  shell::ConnectionOptions options_;
  const Domains domains_;
  bool violates_domain_ = false;
  shell::Connection connection_;
  CatalogEntries catalog_;
  CounterRepair counters_;
  TableDefinition::Tree tables_;              // once the catalog has been read
  kv::Key prefix_;                            // of the last key
  const TableDefinition* copying_ = nullptr;  // the table whose COPY is open
  std::vector<std::string> back_to_root_;     // statements that undo LendToFormerOwners
  std::string missing_owner_;
  std::string rows_;
  RestoredTable result_;
};

}  // namespace

absl::StatusOr<RestoredTable> RestoreTable(Place* place, const Chain& chain,
                                           const TableRestore& request,
                                           const shell::ConnectionOptions& connection,
                                           const std::function<void(int64_t)>& on_bytes) {
  for (Domains domains = Domains::kKeep;; domains = Domains::kReplace) {
    TableRestorer restorer(request, connection, domains);
    const absl::Status read = ReadChain(
        place, chain, [&](const kv::KeyVersion& version) { return restorer.Add(version); },
        on_bytes);
    absl::StatusOr<RestoredTable> restored =
        read.ok() || absl::IsCancelled(read) ? restorer.Finish() : read;
    if (!restorer.violates_domain() || domains == Domains::kReplace) return restored;
  }
}

}  // namespace steno::backup
