// Auditor: writes a session's statements to the audit log, as the pgaudit.* settings select them.
//
//   StatementRunner ──► Begin .. End     each statement, also within functions
//   QueryRunner ──────► RecordPlan       the relations of whatever plan the statement opens
//   RoutineRunner ────► RecordCall       functions and triggers
//
// An entry is written before its statement has any effect, so that failing or disconnecting does
// not hide it. Only pgaudit.log_rows delays entries until End. Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/audit/classify.h"
#include "sql/audit/relations.h"
#include "sql/redact/redact.h"
#include "sql/session/plans/session_catalog.h"
#include "sql/session/run/statement_call.h"
#include "sql/session/state/lookups/initial_settings_reader.h"

namespace steno::sql {

// Returns the statement without the others of its message. REQUIRES: it has a syntax tree.
std::string OwnTextOf(const PreparedStatement& statement);

class Auditor {
 public:
  // All outlive it.
  Auditor(SessionState* state, SessionCatalog* catalog, const PreparedStatements* statements)
      : state_(*state), catalog_(*catalog), statements_(*statements) {}

  // If it is false, callers skip the methods below.
  bool enabled() const { return state_.settings().audit().enabled() || awaits_settings(); }

  // For a session of root that has started without its current settings. Each of its statements
  // first asks `reader` for them, until that succeeds.
  void AwaitSettings(InitialSettingsReader reader) {
    reader_ = std::make_unique<InitialSettingsReader>(std::move(reader));
  }
  bool awaits_settings() const { return reader_ != nullptr; }

  // `tag`: of the statement's row in the statement table. End follows even if it fails.
  Task<SqlStatus> Begin(const StatementCall* call, std::string_view tag);
  void End();

  Task<SqlStatus> RecordPlan(const PlannedStatement* plan, const std::vector<Datum>* parameters);
  Task<SqlStatus> RecordCopyFrom(TablePtr table);
  // Once for each function and statement.
  Task<SqlStatus> RecordCall(RoutinePtr routines, DescriptorId oid);
  // Before the statements of a function run.
  void NoteCode(const Routine& routine);
  void NoteRows(int64_t rows) {
    if (!frames_.empty()) frames_.back().statement.rows = rows;
  }

  // A retry takes back the statement's notices, but does not write their entries again. So it sends
  // again those that came after `mark`.
  size_t notice_mark() const { return frames_.empty() ? 0 : frames_.back().notices.size(); }
  void ResendNotices(size_t mark);

 private:
  struct Notice {
    std::string severity;
    std::string line;
  };
  // A statement that is running.
  struct Frame {
    AuditSettings settings;  // as of its start, so that it cannot turn its own entries off
    AuditEntry own;          // by its syntax
    AuditedStatement statement;
    PreparedPtr executed;  // what its EXECUTE names
    SecretInputs secret_inputs;
    std::set<std::string> secret_values;  // which it may pass on to the functions that it calls
    const StatementVariables* variables = nullptr;
    // It, a function that it has called, or a statement around it handles secrets.
    bool in_secret_code = false;
    std::set<DescriptorId> examined;  // the functions that NoteCode has seen
    bool has_literals = false;  // its plan has parameters in place of the constants of its text
    bool awaits_plan = false;   // `own` is written only if it fails before it has a plan
    bool has_plan = false;
    bool has_written = false;  // for pgaudit.log_statement_once
    std::string changed;       // see NameOfChanged
    std::set<DescriptorId> called;
    std::vector<AuditEntry> added;  // so that a retry of the statement repeats none
    std::vector<AuditEntry> delayed;
    std::vector<Notice> notices;  // sent to the client
  };

  Task<void> TryApplySettings();
  Task<SqlStatus> RecordDdl(const ast::Statement* tree);
  // `whole`: the entry of the statement, unless each relation gets one.
  Task<SqlStatus> RecordRelations(AuditEntry whole, std::vector<AuditedRelation> uses,
                                  std::vector<Dependency> dependencies);
  Task<SqlResult<std::string>> FullName(DescriptorId schema, std::string name);
  RedactOptions RedactOptionsFor(bool in_secret_code) const;
  // Whether a running statement uses the value as a secret.
  bool IsKnownSecret(const std::string& value) const;
  void SetText(std::string_view text, const RedactOptions& options);
  void SetParameters(const std::vector<Type>& types, const std::vector<Datum>& values);
  void Add(AuditEntry entry);
  void Write(const AuditEntry& entry, Frame* frame);

  SessionState& state_;
  SessionCatalog& catalog_;
  const PreparedStatements& statements_;
  std::unique_ptr<InitialSettingsReader> reader_;
  std::vector<Frame> frames_;  // the innermost last
  int64_t last_id_ = 0;
  int64_t last_sub_id_ = 0;  // 0: the client's current statement has no entry yet
};

}  // namespace steno::sql
