// What functions may ask about the world outside their arguments: the session, and the catalog.
// Implemented by sql/session and sql/catalog; tests have their own.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/cluster_format.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class DefinitionTexts;  // catalog/describe/definition_texts.h
struct BackendInfo;     // server_view.h
struct DdlEvent;
class RelationFacts;  // relation_facts.h

// Thread-compatible: belongs to one session. Times are microseconds since 2000-01-01 UTC.
class FunctionHost {
 public:
  virtual ~FunctionHost() = default;
  virtual std::string database() const = 0;
  virtual uint32_t database_id() const = 0;
  // The role whose privileges apply.
  virtual uint32_t user_id() const = 0;
  // The names that the roles have now, for display only. 42704 if the role has been dropped.
  virtual SqlResult<std::string> current_user() const = 0;
  virtual SqlResult<std::string> session_user() const = 0;
  // The schemas that the setting lists, with "$user" replaced. Only for sql/catalog/names.
  virtual std::vector<std::string> search_path() const = 0;
  virtual int32_t process_id() const = 0;
  virtual int64_t transaction_time() const = 0;  // now()
  virtual int64_t statement_time() const = 0;
  virtual int64_t clock_time() const = 0;
  virtual int64_t server_start_time() const { return clock_time(); }
  // The format that the cluster is known to have. It lags after a start and after finalizing.
  virtual ClusterFormat cluster_format() const { return kOldestServedFormat; }
  // How many transactions the session has committed.
  virtual uint64_t commit_count() const { return 0; }
  // The text of a setting; none: 42704.
  virtual std::optional<std::string> setting(std::string_view name) const = 0;
  // 57P03 if that text is only a default, because the node has not read the cluster's value yet.
  virtual SqlStatus CheckSettingIsRead(std::string_view name) const = 0;
  // set_config().
  virtual SqlStatus SetSetting(std::string_view name, std::string_view value, bool local) = 0;
  // As RESET, or as SET LOCAL .. TO DEFAULT.
  virtual SqlStatus ResetSetting(std::string_view name, bool local) = 0;
  // Only what FormatSettings::TakeStyles takes is valid.
  virtual FormatSettings styles() const = 0;
  virtual uint64_t Random64() = 0;
  // For random() and its kin. After SetSeed() these bits are predictable; Random64() never is.
  virtual uint64_t SeededRandom64() { return Random64(); }
  virtual void SetSeed(uint64_t /*seed*/) {}
  // The node's hybrid time (kv/hlc/timestamp.h), later with each call; 0: there is none.
  virtual uint64_t HybridTime() { return 0; }
  // A number that no other call, on any node, ever gives: the hidden key of tables without one.
  virtual int64_t NextRowId() = 0;

  struct Setting {
    std::string name, value, unit, category, description, context, vartype, boot_value;
    bool is_read = true;  // see CheckSettingIsRead
  };
  // For pg_settings, ordered by name.
  virtual std::vector<Setting> AllSettings() const = 0;

  struct PreparedInfo {
    std::string name, statement;
    int64_t prepare_time = 0;
    std::vector<TypeId> parameter_types;
    bool from_sql = false;
  };
  // For pg_prepared_statements, ordered by name.
  virtual std::vector<PreparedInfo> PreparedStatements() const { return {}; }

  struct CursorInfo {
    std::string name, statement;
    bool holdable = false;
    int64_t creation_time = 0;
  };
  // For pg_cursors, ordered by name.
  virtual std::vector<CursorInfo> Cursors() const { return {}; }

  // For pg_cancel_backend() and pg_terminate_backend(). Returns false if `target` was on this node
  // and has ended. Fails with 42501 if the user may not signal it.
  virtual SqlResult<bool> SignalBackend(const BackendInfo& /*target*/, bool /*terminates*/) {
    return false;
  }
  // pg_stat_statements_reset(), on all nodes; 0 stands for any.
  virtual void ResetStatements(uint32_t /*user*/, uint32_t /*database*/, int64_t /*query*/) {}

  // An advisory lock that a session holds, as pg_locks names it.
  struct LockInfo {
    int32_t process_id = 0;
    uint32_t database_id = 0;
    uint32_t class_id = 0;
    uint32_t object_id = 0;
    int16_t object_part = 0;
    bool shared = false;
  };

  // Who asks, and what for, as pg_stat_activity has it. No address: not over a network.
  struct Client {
    std::string address;
    int32_t port = 0;
    std::string query;
    std::string server_address = {};  // "127.0.0.1:5433" or "[::1]:5433"
    std::string system_user = {};     // empty without authentication
  };
  virtual Client client() const { return {}; }
  // How many triggers run, each fired by what the one before does.
  virtual int trigger_depth() const { return 0; }
  // The event of the innermost running event trigger; null if there is none.
  virtual const DdlEvent* ddl_event() const { return nullptr; }

  // Tells the client beside the statement's result.
  virtual void Warn(SqlError /*warning*/) {}

  // Fails once the statement is to end. For functions that may take long for one row.
  virtual SqlStatus CheckCancel() { return {}; }
};

// The catalog as functions see it: complete, as of the statement, without waiting. Present in an
// EvalContext only if the plan said that it needs it (PlannedStatement::needs_system_catalog).
class SystemCatalog : public RegNames {
 public:
  // pg_table_is_visible and its kin: found first under its bare name.
  virtual bool IsVisible(uint32_t relation_oid) const = 0;
  // pg_get_indexdef; column 0: the whole. nullopt: no such index.
  virtual std::optional<std::string> IndexDefinition(uint32_t index_oid, int column,
                                                     bool pretty) const = 0;
  virtual std::optional<std::string> ConstraintDefinition(uint32_t constraint_oid,
                                                          bool pretty) const = 0;
  // The same of types.
  virtual bool IsTypeVisible(uint32_t type_oid) const = 0;
  // The same of operators, and of text search configurations and dictionaries.
  virtual bool IsDefinitionVisible(uint32_t /*oid*/) const { return true; }
  // pg_get_viewdef; `pretty`: with no more parentheses than it takes. nullopt: no such view.
  virtual std::optional<std::string> ViewDefinition(uint32_t oid, bool pretty) const = 0;
  // pg_get_ruledef. nullopt: there is no such rule; views have theirs.
  virtual std::optional<std::string> RuleDefinition(uint32_t /*oid*/, bool /*pretty*/) const {
    return std::nullopt;
  }
  // A part of the text that defines a function, as pg_get_functiondef and its kin give it. nullopt:
  // there is no such function.
  enum class RoutinePart { kDefinition, kArguments, kIdentity, kResult, kBody, kSignature };
  virtual std::optional<std::string> RoutineText(uint32_t /*oid*/, RoutinePart /*part*/) const {
    return std::nullopt;
  }
  // pg_get_triggerdef. nullopt: there is no such trigger.
  virtual std::optional<std::string> TriggerDefinition(uint32_t /*oid*/, bool /*pretty*/) const {
    return std::nullopt;
  }
  virtual std::optional<std::string> RoleName(uint32_t oid) const = 0;
  virtual std::optional<std::string> DatabaseName(uint32_t oid) const = 0;
  // The comment on an object of the catalog named so (any: empty), or on one of its columns.
  virtual std::optional<std::string> Comment(uint32_t oid, std::string_view catalog,
                                             int column) const = 0;
  // pg_get_serial_sequence: 42P01, 42703; nullopt where the column has none.
  virtual SqlResult<std::optional<std::string>> SerialSequence(std::string_view table,
                                                               std::string_view column) const = 0;
  // The schemas of the search path that exist, and that the role may use.
  virtual std::vector<std::string> CurrentSchemas(bool with_implicit) const = 0;
  // Names are quoted. All but `kind` is empty for an object that does not exist.
  struct ObjectIdentity {
    std::string kind = {};
    std::string schema = {};
    std::string name = {};  // empty unless it is unique in the schema
    std::string identity = {};
    std::string description = {};
    TypeId base_type = TypeId::kInvalid;  // what a domain is based on; any other type itself
  };
  virtual SqlResult<ObjectIdentity> Identify(uint32_t /*catalog*/, uint32_t /*oid*/,
                                             uint32_t /*column*/) const {
    return ObjectIdentity();
  }
  // pg_get_expr. nullopt: the expression is gone.
  virtual std::optional<std::string> ExpressionText(std::string_view /*tree*/,
                                                    bool /*pretty*/) const {
    return std::nullopt;
  }
  // These are null only in tests.
  virtual const RelationFacts* relation_facts() const { return nullptr; }
  virtual const DefinitionTexts* definition_texts() const { return nullptr; }

  // --- Who may do what ---
  // has_table_privilege() and its kin.
  struct PrivilegeQuestion {
    // As pg_default_acl and acldefault() call kinds of objects: r table, s sequence, d database,
    // n schema, f function, T type; c: a column of a table.
    char kind = 'r';
    std::optional<uint32_t> role;  // none: the current user
    std::string object;            // by name; empty: by `oid`
    uint32_t oid = 0;
    std::string column;  // by name; empty: by `column_number`, 0 for any
    int column_number = 0;
    std::string privileges;  // "SELECT, INSERT WITH GRANT OPTION": one of them is enough
  };
  // nullopt: there is no object with that OID.
  virtual SqlResult<std::optional<bool>> HasPrivilege(const PrivilegeQuestion& /*question*/) const {
    return std::optional<bool>();
  }
  // pg_has_role(): `how` is MEMBER or USAGE, with or without an option.
  virtual SqlResult<bool> HasRole(std::optional<uint32_t> /*role*/, uint32_t /*of*/,
                                  std::string_view /*how*/) const {
    return false;
  }
  virtual std::optional<uint32_t> RoleOid(std::string_view /*name*/) const { return std::nullopt; }
};

}  // namespace steno::sql
