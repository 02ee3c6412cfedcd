#include "sql/session/plans/session_catalog.h"

#include <algorithm>
#include <utility>

#include "sql/binder/expr/object_names.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/deparse/view_texts.h"
#include "sql/plan/partition_pruning.h"
#include "sql/session/plans/system_time.h"
#include "sql/session/state/lookups/server_inspector.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

// Rounds of loading and binding: each makes progress, so more than a few is a bug.
constexpr int kLoadRoundsMax = 1000;
constexpr int64_t kSharedCatalogMicrosMax = 500'000;

// A READ ONLY transaction keeps the definitions of its snapshot, but no privilege that is revoked.
kv::Guard::IfChanged RuleForReadOnly(const Dependency& dependency, bool is_superuser) {
  if (dependency.kind == Dependency::Kind::kRoles) return kv::Guard::IfChanged::kFail;
  return is_superuser ? kv::Guard::IfChanged::kKeep : kv::Guard::IfChanged::kAsk;
}

}  // namespace

Task<SqlStatus> SessionCatalog::Bind(std::function<SqlStatus(CatalogView*)> bind,
                                     std::function<bool()> is_told) {
  CatalogScope scope = state_.Scope();
  // Equal intervals in one statement mean the same time.
  const PresentTime present = ReadPresentTime(services_.db);
  scope.now = present.now;
  scope.resolve_time = [this, present](const ast::Expr& time) {
    return ResolveSystemTime(time, present, state_.PlanningFormat(), state_.host(), services_.db,
                             services_.cluster_settings);
  };
  CatalogView view(scope);
  // Nearly every statement of an ordinary role asks for them, so this saves it a round of binding.
  if (scope.user != kRootRoleId &&
      !(txn_.has_kv() && txn_.kv()->HasBufferedWriteIn(CatalogSpan()))) {
    if (RolesPtr roles = txn_.catalog()->CachedRolesUnlessOld())
      view.ProvideRoles(std::move(roles), /*cached=*/true);
  }
  CatalogView* const loading = &view;
  const SessionTypes::Following following(&state_.types(), &loading);
  for (int round = 0; round < kLoadRoundsMax; ++round) {
    view.BeginAttempt();
    SqlStatus bound = [&] {
      const EvaluationScope evaluation;
      return bind(&view);
    }();
    if (bound.has_value() && !txn_.is_historical())
      bound = state_.types().in_temporary_tables().Check(&view, state_.temporary());
    if (bound.has_value() || !view.has_needs()) {
      const std::vector<Dependency> cached = view.cached_dependencies();
      if (cached.empty()) co_return bound;
      if (bound.has_value()) {
        if (is_told == nullptr || !is_told()) co_return bound;
        CO_ASSIGN_OR_RETURN(const bool current, co_await AreCurrent(cached));
        if (current) co_return bound;
      }
      for (const Dependency& one : cached) txn_.catalog()->Forget(one.id);
      view = CatalogView(scope);
      view.ReadAnew();
      continue;
    }
    SqlStatus loaded = co_await txn_.catalog()->Load(txn_.BeginKvIfNeeded(), &view);
    CO_RETURN_IF_ERROR(loaded);
    CO_RETURN_IF_ERROR(state_.identity().CheckNotReplaced());
    CO_RETURN_IF_ERROR(co_await Catalog::LoadPast(services_.db, &view));
  }
  co_return errors::Internal("the catalog does not come to rest");
}

Task<SqlResult<bool>> SessionCatalog::AreCurrent(std::vector<Dependency> dependencies,
                                                 std::vector<kv::Guard> names) {
  std::vector<kv::Guard> expected = std::move(names);
  for (const Dependency& one : dependencies) expected.push_back({GuardedKey(one), one.version});
  if (expected.empty()) co_return true;
  std::vector<kv::Key> keys;
  keys.reserve(expected.size());
  for (const kv::Guard& guard : expected) keys.push_back(guard.key);
  auto got = co_await txn_.BeginKvIfNeeded()->MultiGet(std::move(keys), {.recurs = true});
  if (!got.has_value()) co_return FromKvError(got.error());
  for (size_t i = 0; i < expected.size(); ++i) {
    const kv::GetResult& read = (*got)[i];
    if ((read.value.has_value() ? read.version : kv::Timestamp()) == expected[i].version) continue;
    for (const Dependency& one : dependencies) txn_.catalog()->Forget(one.id);
    co_return false;
  }
  co_return true;
}

void SessionCatalog::AddGuards(const std::vector<Dependency>& dependencies,
                               const PlannedStatement* plan) {
  // Its plans are its own, and rest on today's roles, which have no version at its time.
  if (txn_.is_historical()) return;
  using IfChanged = kv::Guard::IfChanged;
  const bool read_only = txn_.read_only();
  // Such a query cannot move on to the view in which a definition has changed.
  const bool stays_in_view = txn_.snapshots().keeps_view && plan != nullptr && plan->read_only;
  for (const Dependency& dependency : dependencies) {
    if (dependency.version.empty()) continue;
    SessionTxn* const kv = txn_.BeginKvIfNeeded();
    // The partitions' own versions cover the rows that it writes (schema/table_locking.h).
    const bool is_followed = dependency.kind == Dependency::Kind::kPartitionedTable &&
                             state_.tables().uses()->follows_partitions();
    const bool for_statement =
        txn_.looks_again() && (plan != nullptr ? is_followed || !MustLast(*plan, dependency)
                                               : !dependency.constrains_rows());
    const IfChanged rule = read_only || (stays_in_view && for_statement)
                               ? RuleForReadOnly(dependency, state_.settings().user().superuser)
                               : IfChanged::kFail;
    kv->AddGuard({GuardedKey(dependency), dependency.version, for_statement, rule});
  }
  // A statement without dependencies need not reach any range.
  if (plan == nullptr || dependencies.empty()) return;
  for (const kv::Guard& name : plan->name_guards) {
    txn_.BeginKvIfNeeded()->AddGuard({name.key, name.version, txn_.looks_again(),
                                      read_only ? IfChanged::kKeep : IfChanged::kFail});
  }
}

void SessionCatalog::AddGuards(const PlannedStatement& plan, const std::vector<Datum>& parameters) {
  if (plan.pruning == nullptr) return AddGuards(plan.dependencies, &plan);
  AddGuards(DependenciesOf(plan, parameters), &plan);
}

std::vector<Dependency> SessionCatalog::DependenciesOf(const PlannedStatement& plan,
                                                       const std::vector<Datum>& parameters) {
  if (plan.pruning == nullptr) return plan.dependencies;
  EvalContext eval = state_.NewEval();
  eval.parameters = parameters;
  SqlResult<std::vector<Dependency>> pruned = [&] {
    const EvaluationScope evaluation;
    return plan.pruning->DependenciesOf(eval);
  }();
  // The execution reports the error, if it gets to that expression.
  if (!pruned.has_value()) return plan.dependencies;
  return *std::move(pruned);
}

Task<bool> SessionCatalog::IsOutdated(const PlannedStatement* plan) {
  SessionTxn* const kv = txn_.BeginKvIfNeeded();
  if (kv->error().has_value() || kv->dead()) co_return false;
  if (state_.interrupt().reason() != Interrupt::Reason::kNone) co_return false;
  for (const Dependency& dependency : plan->dependencies) {
    if (dependency.version.empty()) continue;
    kv::Key key = GuardedKey(dependency);
    const auto got = co_await kv->Get(std::move(key), kv::GetOptions());
    co_return !got.has_value();
  }
  co_return false;
}

Task<SqlResult<LoadedCatalogPtr>> SessionCatalog::Load() {
  // Where each statement sees what others have committed, a function that waits for a table finds
  // it soon.
  const bool old =
      txn_.looks_again() && state_.Now() - shared_catalog_.read_micros > kSharedCatalogMicrosMax;
  if (old) Unload();
  const std::vector<std::string>& path = state_.search_path();
  const bool shared = shared_catalog_.loaded != nullptr;
  if (shared && shared_catalog_.search_path == path) co_return shared_catalog_.loaded;
  auto loaded = std::make_shared<LoadedCatalog>();
  if (shared) {
    loaded->snapshot = shared_catalog_.loaded->snapshot;
  } else {
    const int64_t now = state_.Now();
    CO_ASSIGN_OR_RETURN(loaded->snapshot, co_await txn_.LoadSnapshot());
    shared_catalog_.read_micros = now;
  }
  loaded->functions = MakeSystemCatalog(loaded->snapshot.get(), state_.host(), &MakeQueryTexts);
  shared_catalog_.loaded = std::move(loaded);
  shared_catalog_.search_path = path;
  co_return shared_catalog_.loaded;
}

Task<SqlResult<LoadedCatalogPtr>> SessionCatalog::LoadNames() {
  CO_ASSIGN_OR_RETURN(LoadedCatalogPtr loaded, co_await Load());
  state_.set_names(loaded);
  co_return loaded;
}

Task<SqlResult<Lookups>> SessionCatalog::LoadLookups(LookupNeeds needs) {
  Lookups lookups;
  if (needs.catalog) {
    CO_ASSIGN_OR_RETURN(lookups.catalog, co_await LoadNames());
  }
  if (needs.topics != 0) {
    CO_ASSIGN_OR_RETURN(ServerView view, co_await InspectServers(&state_, needs.topics));
    lookups.server = std::make_shared<const ServerView>(std::move(view));
  }
  co_return lookups;
}

Task<SqlStatus> SessionCatalog::LoadNamesFor(std::vector<Type> types) {
  bool named = std::ranges::any_of(
      types, [this](const Type& type) { return HoldsObjectIds(type.id, &state_.types()); });
  if (!named && std::ranges::any_of(types, HoldsSearchNames, &Type::id)) {
    std::function<SqlStatus(CatalogView*)> look = [&](CatalogView* view) -> SqlStatus {
      ASSIGN_OR_RETURN(const auto list,
                       view->FindDefinitions(DefinitionClass::kSearchList, kDatabaseScope, ""));
      named = !list.empty();
      return {};
    };
    CO_RETURN_IF_ERROR(co_await Bind(std::move(look)));
  }
  if (named) CO_RETURN_IF_ERROR(co_await LoadNames());
  co_return SqlStatus();
}

Task<SqlStatus> SessionCatalog::RefreshTypes(std::vector<Type> types) {
  std::erase_if(types, [](const Type& type) { return !IsOwnType(type.id); });
  if (types.empty()) co_return SqlStatus();
  std::function<SqlStatus(CatalogView*)> load = [&](CatalogView* view) -> SqlStatus {
    for (const Type& type : types) {
      RETURN_IF_ERROR(view->FindType(static_cast<DescriptorId>(EnumOf(type.id))));
    }
    return {};
  };
  std::function<bool()> is_told = [] { return true; };
  co_return co_await Bind(std::move(load), std::move(is_told));
}

}  // namespace steno::sql
