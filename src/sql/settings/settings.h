// Settings: the values of one session's settings, transactional as PostgreSQL's are: SET is undone
// by a rollback, SET LOCAL by the end of the transaction.
//
//   what holds = local overlay, else the session's value, else the startup value, else the default
//
// Settings of the transaction, such as transaction_read_only, are always local.
//
// Every change outside a transaction is final; inside it is in a log, which savepoints cut.
// Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "kv/api/cluster_settings.h"
#include "kv/api/txn.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/plan_methods.h"
#include "sql/expr/function_host.h"
#include "sql/settings/audit_settings.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct SettingDefinition;

// The settings of that name; 0: no limit.
struct Timeouts {
  int64_t statement_ms = 0;
  int64_t lock_ms = 0;
  int64_t idle_in_transaction_session_ms = 0;
  int64_t idle_session_ms = 0;
  int64_t transaction_ms = 0;
  int64_t reservation_ms = kv::kReservationTimeout.default_value;  // here 0 is no wait
};

struct PlanSettings {
  bool row_security = true;      // off refuses what policies would change
  bool restricts_views = false;  // restrict_nonsystem_relation_kind lists `view`
  // Not covered by plan_epoch, so that calling a function with a SET clause discards no plans.
  PlanMethods methods;
};

// The steno.* settings that say how and where statements run.
struct ExecutionSettings {
  bool strict = false;
  bool low_priority = false;
  int64_t max_staleness_ms = 0;
  std::string fence;
  std::string pushdown;
};

class Settings {
 public:
  // Somebody whom the session acts as.
  struct Role {
    DescriptorId id = kRootRoleId;
    bool superuser = true;
  };
  // A role that stands in for the session's own: see acting_role.h.
  struct Actor {
    Role role;
    std::string name;
    // The session's user has not asked for this code to run, so it must leave the session as it is.
    bool restricted = false;
  };
  // Finds whom SET ROLE or SET SESSION AUTHORIZATION (`setting`) names. 22023, 42501.
  using FindRole =
      std::function<SqlResult<Role>(std::string_view setting, const std::string& name)>;

  // `cluster` outlives it; null: those of the cluster have their defaults.
  explicit Settings(std::string user, const kv::ClusterSettings* cluster = nullptr);

  // Who has logged in. Before, and without it, that is root, who can be nobody else.
  void SetLogin(Role login, FindRole find);
  // Follows renames, drops and changes of SUPERUSER of the roles that the session has taken on.
  void UpdateRoles(const std::function<Actor(DescriptorId)>& describe);

  // 42704 unknown, 22023 bad value, 55P02 not changeable, 42501 not for this role.
  SqlStatus Set(std::string_view name, std::string_view value, bool local);
  // The value as it would be kept, or why it cannot be set.
  SqlResult<std::string> Check(std::string_view name, std::string_view value);
  // What the user's sessions begin with, checked when it was decided. SetStartup goes over it,
  // in whichever order they are called.
  void SetInitial(const std::string& name, const std::string& value);
  // As Set at startup: what RESET goes back to.
  SqlStatus SetStartup(std::string_view name, std::string_view value);
  SqlStatus Reset(std::string_view name, bool local = false);
  // 42501 unless the user may remove a value of the setting, which takes what setting it takes.
  // `name` is canonical. Without a value nothing changes, and only audit settings are refused.
  SqlStatus CheckMayReset(const std::string& name, bool has_value) const;
  // Returns the settings that it has reset only because the user is a superuser.
  std::vector<std::string> ResetAll();
  // Whether SET LOCAL, or the SET clause of a function, decides its value now.
  bool IsLocal(const std::string& name) const { return local_.contains(name); }
  // SHOW's text. nullopt: unknown.
  std::optional<std::string> Show(std::string_view name) const;
  std::vector<FunctionHost::Setting> All() const;
  // The names and values of those that clients are told about.
  std::vector<std::pair<std::string, std::string>> Reported() const;
  // Reported settings that changed since the last call, in whatever way. The first call returns all
  // of them.
  std::vector<std::pair<std::string, std::string>> TakeChanged();

  // --- Transactions ---
  void BeginTransaction();
  size_t Mark() const { return log_.size(); }
  // Returns false if every setting has its value of that time again.
  bool HasChangedSince(size_t mark) const;
  void RollbackTo(size_t mark);
  void Commit();
  void Rollback();

  // --- What the session looks at, kept decoded ---
  const FormatSettings& format() const { return format_; }
  // Who knows the types that users made.
  void set_own_types(const OwnTypes* types) { format_.own_types = types; }
  const Timeouts& timeouts() const { return timeouts_; }
  // log_min_duration_statement; -1: nothing is logged.
  int64_t log_min_duration_ms() const;
  // transaction_read_only.
  bool read_only() const { return read_only_; }
  // transaction_isolation.
  kv::Isolation isolation() const { return isolation_; }
  // The schemas that search_path lists, with "$user" replaced.
  const std::vector<std::string>& search_path() const { return search_path_; }
  // CURRENT_USER, the acting role that every privilege check reads, and SESSION_USER.
  const Role& user() const { return actor_ == nullptr ? user_ : actor_->role; }
  const std::string& user_name() const { return actor_ == nullptr ? user_name_ : actor_->name; }
  bool restricted() const { return actor_ != nullptr && actor_->restricted; }
  DescriptorId login_id() const { return login_id_; }
  const Role& session_user() const { return session_user_; }
  const PlanSettings& planning() const { return planning_; }
  // session_replication_role = replica.
  bool replica() const { return replica_; }
  // steno.max_staleness; 0: reads are fresh.
  int64_t max_staleness_ms() const { return execution_.max_staleness_ms; }
  // steno.fence.
  const std::string& fence() const { return execution_.fence; }
  // steno.pushdown.
  const std::string& pushdown() const { return execution_.pushdown; }
  // steno.strict.
  bool strict() const { return execution_.strict; }
  // steno.priority = low.
  bool low_priority() const { return execution_.low_priority; }
  const AuditSettings& audit() const { return audit_; }
  // Grows when something changes that plans depend on.
  uint64_t plan_epoch() const { return plan_epoch_; }
  // The session's plans are made anew before they are used again.
  void ForgetPlans() { ++plan_epoch_; }
  bool ShowsNotice(std::string_view severity) const;

 private:
  friend class ActingRole;
  friend class CarriedSettings;
  friend class CustomSettings;
  friend class SetClauses;
  using Values = std::map<std::string, std::string>;  // by canonical name
  struct Change {
    bool local;
    std::string name;
    std::optional<std::string> before;
  };

  const std::string* Find(const std::string& name) const;
  // The name and value as they are kept.
  SqlResult<std::pair<std::string, std::string>> Canonical(std::string_view name,
                                                           std::string_view value, bool startup);
  // 42501 if only superusers may change it, and the user is none.
  SqlStatus CheckPrivilege(const SettingDefinition& setting) const;
  SqlStatus CheckMayChangeRole(const std::string& name) const;
  // Returns the key in roles_.
  std::string RememberRole(Role role, std::string name);
  void TakeIdentity();
  std::string ValueOf(const SettingDefinition& setting) const;
  void MakeKnown(const std::string& name);
  bool IsCustom(const std::string& name) const;
  // `name` and `value` are as Canonical returns them.
  void Store(const std::string& name, std::string value, bool local);
  void Put(bool local, const std::string& name, std::optional<std::string> value);
  void Apply(const std::string& name);

  DescriptorId login_id_ = kRootRoleId;
  FindRole find_role_;
  // By id in decimal, which is what `role` and `session_authorization` hold: a name may pass to
  // another role while the session lives.
  std::map<std::string, Actor> roles_;
  Role user_;
  std::string user_name_;
  const Actor* actor_ = nullptr;
  DescriptorId calling_role_ = 0;  // the user before the innermost ActingRole; 0 without one
  Role session_user_;
  PlanSettings planning_;
  bool replica_ = false;
  ExecutionSettings execution_;
  bool in_transaction_ = false;
  bool reported_changed_ = true;  // perhaps
  const kv::ClusterSettings* const cluster_;
  Values startup_;
  std::vector<std::string> set_by_client_;  // the names in `startup_` that SetInitial leaves alone
  Values session_;
  Values local_;
  std::vector<std::string> custom_names_;  // in the order in which they became known
  std::vector<Change> log_;
  std::vector<std::pair<std::string, std::string>> told_;  // as TakeChanged has left it

  FormatSettings format_;
  Timeouts timeouts_;
  AuditSettings audit_;
  std::optional<int64_t> own_log_min_duration_ms_;  // none: the cluster's
  bool default_read_only_ = false;
  bool read_only_ = false;
  // Empty: it is SERIALIZABLE, and the client has not named it. So transaction_isolation is local
  // in a SERIALIZABLE transaction only if the client has asked for that level.
  std::string default_isolation_;
  kv::Isolation isolation_ = kv::Isolation::kSerializable;
  std::string min_messages_ = "notice";
  std::vector<std::string> written_path_;  // with "$user"
  std::vector<std::string> search_path_;
  uint64_t plan_epoch_ = 0;
};

// Whether the setting lasts for one transaction only. `name` is canonical.
bool IsOfTransaction(std::string_view name);

// Names of search_path and its kin as one text, quoted where needed.
std::string JoinNames(const std::vector<std::string>& names);

// Replaces "$user" in a search path.
std::vector<std::string> PathForUser(std::vector<std::string> path, const std::string& user);

}  // namespace steno::sql
