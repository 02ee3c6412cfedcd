#include "sql/session/state/session_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "sql/activity/deadlock_watch.h"
#include "sql/catalog/name_list.h"
#include "sql/session/state/lookups/find_sequence.h"
#include "sql/session/state/transaction_modes.h"
#include "sql/settings/ignored_settings.h"
#include "sql/settings/settings_table.h"
#include "sql/settings/tool_settings.h"
#include "sql/types/datetime/epoch.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

std::string LabelOf(const SessionOptions& options) {
  const auto name = options.settings.find("application_name");
  return fmt::format(
      "{} (pid {})",
      name == options.settings.end() || name->second.empty() ? "session" : name->second,
      options.process_id);
}

// The session as others see it, before its first statement.
BackendInfo DescribeSession(const SessionOptions& options, const DatabaseDescriptor& database,
                            DescriptorId login, int64_t now) {
  BackendInfo info;
  info.process_id = options.process_id;
  info.database_id = database.id;
  info.database = database.name;
  info.user = {login, options.user};
  const auto name = options.settings.find("application_name");
  if (name != options.settings.end()) info.application_name = name->second;
  // 127.0.0.1:5433, or [::1]:5433
  std::string_view address = options.client_address;
  const size_t colon = address.rfind(':');
  if (colon != std::string_view::npos &&
      absl::SimpleAtoi(std::string(address.substr(colon + 1)), &info.client_port)) {
    address = address.substr(0, colon);
  }
  if (address.starts_with('[') && address.ends_with(']')) {
    address = address.substr(1, address.size() - 2);
  }
  info.client_address = address;
  info.tls_version = options.encryption.version;
  info.tls_cipher = options.encryption.cipher;
  info.tls_bits = options.encryption.bits;
  info.certificate_of = options.encryption.certificate_of;
  info.backend_start = now;
  info.state_change = now;
  return info;
}

bool IsHiddenBy(const std::optional<FunctionPath>& path, std::string_view setting) {
  return path.has_value() && CanonicalSettingName(std::string(setting)) == "search_path";
}

// It follows a failed attempt, so a victim whose lock has become free gets it instead of 40P01.
Task<SqlStatus> PauseForAdvisoryLock(SessionState* state, int64_t micros) {
  CO_RETURN_IF_ERROR(state->services().deadlock_watch->Check(state->options().process_id));
  co_return co_await state->Pause(micros);
}

}  // namespace

void SetLocale(DatabaseLocale locale, SessionState* state) {
  state->settings().SetInitial("lc_collate", locale.collate);
  state->settings().SetInitial("lc_ctype", locale.ctype);
  state->settings().ForgetPlans();
  state->database().locale = std::move(locale);
}

SessionState::SessionState(const SessionServices* services, SessionOptions options,
                           DatabaseDescriptor database, Settings::Role login, Rng rng,
                           Callbacks callbacks)
    : services_(*services),
      options_(std::move(options)),
      database_(std::move(database)),
      rng_(rng),
      interrupt_(std::make_shared<Interrupt>()),
      deadline_(interrupt_, services->executor, Interrupt::Reason::kTimeout),
      lock_deadline_(interrupt_, services->executor, Interrupt::Reason::kLockTimeout),
      settings_(options_.user, services->cluster_settings),
      temporary_(RowStorage{services->memory, services->spill}),
      txn_(services, &settings_, interrupt_, LabelOf(options_), std::move(callbacks.before_end)),
      identity_(services, &settings_, &txn_, database_.id),
      notices_(&settings_),
      row_ids_(services->row_ids),
      exec_host_(services, &txn_, &row_ids_),
      sequences_(
          services->sequences, services->catalog,
          [this](DescriptorId id, std::string_view change, DescriptorId reader) {
            const DescriptorId user = reader != 0 ? reader : settings_.user().id;
            return FindSequence(&services_, &txn_, database_.id, user, id, change);
          },
          [this](kv::Key key) { return AwaitSequenceMove(&services_, &txn_, std::move(key)); }),
      locks_(
          services->advisory_locks, database_.id, options_.process_id,
          [this](int64_t micros) { return PauseForAdvisoryLock(this, micros); },
          [this](bool waits) { NoteLockWait(waits); }),
      coordination_(
          {.coordination = services->coordination,
           .db = services->db,
           .settings = &settings_,
           .transaction = [this] { return txn_.BeginKvIfNeeded(); },
           .database = database_.id,
           .process = options_.process_id,
           .label = LabelOf(options_),
           .wait = [this](Promise<bool> woken,
                          int64_t micros) { return Pause(micros, std::move(woken)); },
           .check_cancel = [this] { return interrupt_->Check(); },
           .check_superuser =
               [this](std::string message) { return identity_.CheckSuperuser(std::move(message)); },
           .load_roles = [this] { return identity_.LoadRoles(); },
           .cluster_settings = services->cluster_settings,
           .wake = options_.wake,
           .terminate = options_.terminate,
           .notifications = services->notifications,
           .advisory_locks = &locks_,
           .job_lease = options_.job.has_value() ? options_.job->lease.get() : nullptr}),
      calls_(
          &sequences_, &locks_, &coordination_, &txn_, &identity_,
          SessionLargeObjects(services, &settings_, &txn_, &identity_, database_.id),
          [this](SqlError warning) { notices_.Warn(std::move(warning)); },
          std::move(callbacks.new_replication)),
      tables_(services, &txn_, &settings_, interrupt_, options_.process_id),
      activity_(std::make_shared<Activity>(
          DescribeSession(options_, database_, login.id, Now()),
          Activity::Controls{[interrupt = interrupt_] { interrupt->Cancel(); }, options_.terminate,
                             options_.cancel_key})) {
  settings_.SetLogin(login, [this](std::string_view setting, const std::string& name) {
    return identity_.FindRole(setting, name);
  });
  if (!services->region.empty()) settings_.SetInitial("steno.region", services->region);
  types_.set_new_labels(&txn_.changes().new_labels);
  settings_.set_own_types(&types_);
  format_.own_types = &types_;
  txn_.Attach(
      {&coordination_, &temporary_, tables_.uses(), &sequences_, &locks_, &tables_.shape()});
  services_.activities->Add(options_.process_id, activity_);
}

SessionState::~SessionState() {
  services_.deadlock_watch->End(options_.process_id);
  services_.activities->Remove(options_.process_id);
}

int64_t SessionState::TransactionEnd() const {
  const int64_t timeout_ms = settings_.timeouts().transaction_ms;
  if (timeout_ms == 0) return 0;
  return (txn_.state() == Transaction::State::kIdle ? Now() : txn_.start_micros()) +
         timeout_ms * 1000;
}

void SessionState::StartDeadline() {
  last_transaction_end_ = TransactionEnd();
  deadline_.Start(WithinTransactionTimeout(settings_.timeouts().statement_ms));
}

int64_t SessionState::WithinTransactionTimeout(int64_t limit_ms) const {
  const int64_t end = TransactionEnd();
  if (end == 0) return limit_ms;
  const int64_t left_ms = std::max<int64_t>(end - Now(), 0) / 1000 + 1;
  return limit_ms == 0 ? left_ms : std::min(limit_ms, left_ms);
}

bool SessionState::TransactionTimedOut() const {
  // A failed statement may have ended its transaction, and undone a SET LOCAL of the timeout.
  const bool open = txn_.state() == Transaction::State::kExplicit;
  const int64_t end = open ? TransactionEnd() : last_transaction_end_;
  return end != 0 && Now() >= end;
}

int64_t SessionState::Now() const {
  return services_.db->TimeOfDayUs() - kPostgresEpochUs;
}

Task<SqlStatus> SessionState::Pause(int64_t micros, Promise<bool> woken) {
  const TimerId timer = services_.executor->PostAfter(micros * 1000, [woken] { woken.Set(true); });
  const Interrupt::WakerId waker = interrupt_->AddWaker([woken] { woken.Set(false); });
  co_await woken.GetFuture();
  interrupt_->RemoveWaker(waker);
  services_.executor->CancelTimer(timer);
  co_return interrupt_->Check();
}

void SessionState::NoteLockWait(bool waits) {
  if (!waits) {
    services_.deadlock_watch->End(options_.process_id);
    lock_deadline_.Stop();
    return activity_->SetWantedLock(std::nullopt);
  }
  lock_deadline_.Start(settings_.timeouts().lock_ms);
  const auto& [lock, shared] = locks_.wanted();
  activity_->SetWantedLock(ServerLock{.process_id = options_.process_id,
                                      .database_id = lock.database,
                                      .class_id = lock.class_id,
                                      .object_id = lock.object_id,
                                      .object_part = lock.object_part,
                                      .shared = shared,
                                      .granted = false});
  // A transaction that has locked a row also uses its table.
  if (!locks_.empty() || !tables_.uses()->List().empty()) {
    services_.deadlock_watch->Begin(options_.process_id);
  }
}

SqlStatus SessionState::SetSetting(std::string_view name, std::string_view value, bool local) {
  RETURN_IF_ERROR(CheckModeChange(name, value, this));
  RETURN_IF_ERROR(CheckIgnorable(name, value));
  identity_.ClaimIfPrivileged(name);
  if (IsHiddenBy(function_path_, name)) {
    ASSIGN_OR_RETURN(std::string text, settings_.Check(name, value));
    ChangeFunctionPath(std::move(text), local);
    // Only a plain SET outlasts the function.
    if (local) return {};
  }
  RETURN_IF_ERROR(settings_.Set(name, value, local));
  RefreshFormat();
  if (std::optional<SqlError> warning = WarningIfIgnored(name, value)) {
    notices_.Warn(*std::move(warning));
  }
  return {};
}

SqlStatus SessionState::ResetSetting(std::string_view name, bool local) {
  if (const SettingDefinition* const setting = FindSettingDefinition(name)) {
    RETURN_IF_ERROR(CheckModeChange(name, setting->default_value, this));
  }
  identity_.ClaimIfPrivileged(name);
  const size_t before = settings_.Mark();
  RETURN_IF_ERROR(settings_.Reset(name, local));
  RefreshFormat();
  if (!IsHiddenBy(function_path_, name)) return {};
  ChangeFunctionPath(settings_.Show(name).value_or(""), local);
  if (local) settings_.RollbackTo(before);
  return {};
}

void SessionState::ResetAllSettings() {
  for (const std::string& name : settings_.ResetAll()) identity_.ClaimSuperuser(name);
  RefreshFormat();
  if (function_path_.has_value())
    ChangeFunctionPath(settings_.Show("search_path").value_or(""), /*local=*/false);
}

std::optional<std::string> SessionState::ShowSetting(std::string_view name) const {
  if (IsHiddenBy(function_path_, name)) return function_path_->text;
  return settings_.Show(name);
}

void SessionState::SetFunctionPath(std::string text) {
  std::vector<std::string> schemas = SplitNames(text).value_or(std::vector<std::string>());
  std::ranges::replace(schemas, std::string("$user"), settings_.user_name());
  function_path_ = FunctionPath{std::move(text), std::move(schemas)};
}

void SessionState::ChangeFunctionPath(std::string text, bool local) {
  const bool is_lasting = !local || function_path_->is_lasting;
  SetFunctionPath(std::move(text));
  function_path_->is_lasting = is_lasting;
}

CatalogScope SessionState::Scope() const {
  CatalogScope scope;
  scope.loads_format = true;
  scope.database_id = database_.id;
  scope.database = database_.name;
  scope.path = SearchPath(search_path(), temporary_.is_open());
  scope.user = settings_.user().id;
  scope.row_security = settings_.planning().row_security;
  scope.restricts_views = settings_.planning().restricts_views;
  scope.run_as_owner = settings_.Show(kRunAsOwner.name) == kRunAsOwner.value;
  return scope;
}

FormatSettings SessionState::PlanningFormat() const {
  FormatSettings format = settings_.format();
  format.now_micros = txn_.start_micros();
  return format;
}

void SessionState::RefreshFormat() {
  format_ = PlanningFormat();
  if (names_ != nullptr) format_.reg_names = names_->functions.get();
  client_format_.Follow(format_, settings_.plan_epoch());
}

void SessionState::set_names(LoadedCatalogPtr names) {
  names_ = std::move(names);
  format_.reg_names = names_ == nullptr ? nullptr : names_->functions.get();
  client_format_.set_names(format_.reg_names);
}

EvalContext SessionState::NewEval(const FormatSettings* format) {
  EvalContext eval;
  eval.settings = format != nullptr ? format : &format_;
  if (format == nullptr) eval.live_settings = &format_;
  eval.session = host_;
  return eval;
}

void SessionState::PrepareExec(ExecContext* context) {
  context->txn = txn_.BeginKvIfNeeded();
  context->host = &exec_host_;
  context->session = host_;
  context->memory.DrawOn(services_.memory);
  context->spill = services_.spill;
  context->vector_indexes = services_.vector_indexes;
  const std::string_view pushdown = settings_.pushdown();
  context->pushdown = pushdown == "off"  ? Pushdown::kOff
                      : pushdown == "on" ? Pushdown::kOn
                                         : Pushdown::kAuto;
  context->check_cancel = [this] { return CheckGoOn(); };
  context->host_calls = &calls_;
  context->routines = routines_;
  context->replica = settings_.replica();
  context->low_priority = settings_.low_priority() && services_.background != nullptr;
  context->writers = &txn_.writers();
}

SqlStatus SessionState::CheckGoOn() {
  RETURN_IF_ERROR(interrupt_->Check());
  return txn_.ChargeBuffer();
}

SqlError SessionState::ErrorForClient(SqlError error) const {
  const SqlStatus why = interrupt_->Check();
  const bool cancelled = error.sqlstate == sqlstate::kQueryCanceled;
  if (cancelled && !why.has_value()) return why.error();
  return types_.WithNames(txn_.WithNames(std::move(error)));
}

}  // namespace steno::sql
