#include "backup/restore_table.h"

#include <memory>
#include <utility>

#include "backup/table_definition.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"

namespace steno::backup {
namespace {

constexpr size_t kCopyChunkBytes = 64 << 10;

class TableRestorer {
 public:
  TableRestorer(const std::string& table, const std::string& as, shell::ConnectionOptions options)
      : wanted_(table), as_(as), options_(std::move(options)) {}

  // Cancelled: there is nothing more to come.
  absl::Status Add(const kv::KeyVersion& version) {
    if (!version.key.starts_with(kv::keys::kTablePrefix)) {
      const bool read = kv::keys::AllAccess().Contains(version.key) ||
                        kv::keys::Comments().Contains(version.key) ||
                        kv::keys::Descriptors().Contains(version.key);
      if (read) catalog_.emplace_back(version.key, *version.value);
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
    result_.name = tables_[0]->name();
    for (const auto& table : tables_) {
      for (const std::string& statement : table->After()) RETURN_IF_ERROR(Run(statement));
      const std::string whose = table == tables_[0] ? "" : "partition " + table->name() + ": ";
      for (const std::string& remark : table->remarks()) result_.remarks.push_back(whose + remark);
    }
    RETURN_IF_ERROR(Run("COMMIT"));
    return result_;
  }

 private:
  absl::Status Begin() {
    ASSIGN_OR_RETURN(tables_, TableDefinition::Find(catalog_, wanted_, as_));
    options_.database = tables_[0]->database();
    const std::string error = connection_.Open(options_);
    if (!error.empty()) return absl::UnavailableError(error);
    RETURN_IF_ERROR(Run("BEGIN"));
    for (const auto& table : tables_) {
      for (const std::string& statement : table->before()) RETURN_IF_ERROR(Run(statement));
    }
    return absl::OkStatus();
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
    if (PQresultStatus(copied.get()) != PGRES_COMMAND_OK) return Failed();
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

  const std::string& wanted_;
  const std::string& as_;
  shell::ConnectionOptions options_;
  shell::Connection connection_;
  CatalogEntries catalog_;
  TableDefinition::Tree tables_;              // once the catalog has been read
  kv::Key prefix_;                            // of the last key
  const TableDefinition* copying_ = nullptr;  // the table whose COPY is open
  std::string rows_;
  RestoredTable result_;
};

}  // namespace

absl::StatusOr<RestoredTable> RestoreTable(Place* place, const Chain& chain,
                                           const std::string& table, const std::string& as,
                                           shell::ConnectionOptions connection,
                                           const std::function<void(int64_t)>& on_bytes) {
  TableRestorer restorer(table, as, std::move(connection));
  const absl::Status read = ReadChain(
      place, chain, [&](const kv::KeyVersion& version) { return restorer.Add(version); }, on_bytes);
  if (!read.ok() && !absl::IsCancelled(read)) return read;
  return restorer.Finish();
}

}  // namespace steno::backup
