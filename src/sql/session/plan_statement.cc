// From statement to plan, with the plan kept in the prepared statement.
#include <algorithm>
#include <set>

#include "kv/api/keys.h"
#include "sql/deparse/view_texts.h"
#include "sql/exec/quick_point.h"
#include "sql/session/current_of.h"
#include "sql/session/function_variables.h"
#include "sql/session/session_impl.h"
#include "sql/session/system_time.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

// Rounds of loading and binding: each makes progress, so more than a few is a bug.
constexpr int kLoadRoundsMax = 1000;
constexpr int64_t kSharedCatalogMicrosMax = 500'000;

bool SameShape(const std::vector<ResultColumn>& a, const std::vector<ResultColumn>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](const ResultColumn& x, const ResultColumn& y) {
                      return x.name == y.name && x.type == y.type;
                    });
}

// A row by its whole key is read in one way, whatever the table holds.
bool RestsOnStatistics(const PhysicalNode& node) {
  if (node.kind == PhysicalKind::kLookupJoin) return true;
  if (node.kind == PhysicalKind::kScan) {
    const auto& scan = As<ScanNode>(node);
    return !scan.points || scan.ranges.size() != 1 || scan.array_column >= 0;
  }
  return std::ranges::any_of(node.inputs,
                             [](const PhysicalPtr& input) { return RestsOnStatistics(*input); });
}

bool RestsOnStatistics(const PlannedStatement& plan) {
  return RestsOnStatistics(*plan.root) ||
         std::ranges::any_of(plan.init_plans,
                             [](const InitPlan& init) { return RestsOnStatistics(*init.plan); }) ||
         std::ranges::any_of(plan.ctes, [](const CtePlan& cte) {
           return cte.plan != nullptr && RestsOnStatistics(*cte.plan);
         });
}

const ast::Statement* PlannedPart(const ast::Statement* tree) {
  if (tree->kind == ast::StatementKind::kExplain) {
    tree = ast::As<ast::ExplainStatement>(*tree).statement.get();
  }
  if (tree->kind != ast::StatementKind::kCreateTableAs) return tree;
  return ast::As<ast::CreateTableAsStatement>(*tree).source.get();
}

SqlResult<PlanPtr> PlanTree(const ast::Statement& tree, const PlanOptions& options,
                            CatalogView* view) {
  if (tree.kind != ast::StatementKind::kDeclareCursor) return PlanStatement(tree, options, view);
  return PlanQuery(*ast::As<ast::DeclareCursorStatement>(tree).query, options, view);
}

}  // namespace

std::vector<ResultColumn> SessionImpl::ColumnsOf(const PlannedStatement& plan) {
  std::vector<ResultColumn> columns;
  for (const OutputColumn& column : plan.columns) {
    ResultColumn& out = columns.emplace_back();
    out.name = column.name;
    out.type = column.type;
    out.table_oid = column.table;
    out.column_number = static_cast<int16_t>(column.column_number);
  }
  return columns;
}

bool SessionImpl::IsPlanned(const ast::Statement& statement) {
  switch (statement.kind) {
    case ast::StatementKind::kSelect:
    case ast::StatementKind::kInsert:
    case ast::StatementKind::kUpdate:
    case ast::StatementKind::kDelete:
    case ast::StatementKind::kMerge:
    case ast::StatementKind::kCall:
      return true;
    default:
      return false;
  }
}

CatalogScope SessionImpl::Scope() const {
  CatalogScope scope;
  scope.database_id = database_.id;
  scope.database = database_.name;
  scope.search_path = acting_path_.value_or(settings_.search_path());
  // Where the path does not say when temporary relations come, they come first.
  std::vector<std::string>& path = scope.search_path;
  const auto named = std::ranges::find(path, kTemporarySchema);
  if (!temporary_.is_open() && named != path.end()) path.erase(named);
  if (temporary_.is_open() && named == path.end()) path.insert(path.begin(), kTemporarySchema);
  scope.user = settings_.user().id;
  scope.row_security = settings_.row_security();
  return scope;
}

// Whether they are what the transaction reads.
Task<SqlResult<bool>> SessionImpl::AreCurrent(std::vector<Dependency> dependencies) {
  std::vector<kv::Key> keys;
  keys.reserve(dependencies.size());
  for (const Dependency& one : dependencies) keys.push_back(GuardedKey(one.id));
  if (keys.empty()) co_return true;
  auto got = co_await txn_.BeginKvIfNeeded()->MultiGet(std::move(keys), kv::GetOptions());
  if (!got.has_value()) co_return FromKvError(got.error());
  for (size_t i = 0; i < dependencies.size(); ++i) {
    if ((*got)[i].version != dependencies[i].version) co_return false;
  }
  co_return true;
}

Task<SqlStatus> SessionImpl::BindLoop(std::function<SqlStatus(CatalogView*)> bind,
                                      std::function<bool()> is_told) {
  CatalogScope scope = Scope();
  // Equal intervals in one statement mean the same time.
  scope.now = services_->db->Now();
  scope.resolve_time = [this, now = scope.now](const ast::Expr& time) {
    FormatSettings format = settings_.format();
    format.now_micros = txn_.start_micros();
    return ResolveSystemTime(time, now, format, this, services_->cluster_settings);
  };
  CatalogView view(scope);
  CatalogView* const loading = &view;
  const SessionTypes::Following following(&types_, &loading);
  for (int round = 0; round < kLoadRoundsMax; ++round) {
    view.BeginAttempt();
    SqlStatus bound = [&] {
      const EvaluationScope evaluation;
      return bind(&view);
    }();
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
    CO_RETURN_IF_ERROR(co_await Catalog::LoadPast(services_->db, &view));
  }
  co_return errors::Internal("the catalog does not come to rest");
}

Task<SqlResult<PlanPtr>> SessionImpl::MakePlan(const PreparedStatement* statement, bool tells,
                                               const std::vector<Datum>* values,
                                               bool* misses_values) {
  FormatSettings settings = settings_.format();
  settings.now_micros = txn_.start_micros();
  PlanOptions options;
  options.parameter_types = statement->declared;
  options.parameters_are_literals = statement->shared != nullptr;
  if (statement->described && !options.parameters_are_literals) {
    // The client has been told, and has bound values of these types.
    options.parameter_types.clear();
    for (const Type& type : statement->parameters) options.parameter_types.push_back(type.id);
  }
  options.parameters_allowed = statement->takes_parameters;
  options.settings = &settings;
  options.variables = statement->variables;
  std::set<DescriptorId> unseen;
  bool waits = true;
  options.stats = [&](DescriptorId table) {
    return services_->statistics->Find(table, waits ? &unseen : nullptr);
  };
  EvalContext known;
  known.settings = &settings;
  known.session = this;
  if (values != nullptr) known.parameters = *values;
  options.values = &known;
  options.misses_values = misses_values;
  PlanPtr plan;
  const ast::Statement* tree = PlannedPart(statement->statement());
  // Parse begins the KV transaction, if it has to read the catalog.
  if (tells) txn_.ExpectQuery(statement->statement()->kind == ast::StatementKind::kSelect);
  std::vector<ParsedStatement> at_cursor;
  if (const std::string* const name = CursorOf(*tree)) {
    const auto cursor = portals_.find(*name);
    if (cursor == portals_.end() || cursor->second.plan == nullptr) {
      co_return errors::UndefinedCursor(*name);
    }
    CO_ASSIGN_OR_RETURN(
        at_cursor, WithCurrentRow(*tree, *cursor->second.plan, cursor->second.current, settings));
    tree = at_cursor[0].statement.get();
  }
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    ASSIGN_OR_RETURN(plan, PlanTree(*tree, options, view));
    return {};
  };
  std::function<bool()> is_told = [&] { return tells && plan->returns_rows; };
  SqlStatus bound = co_await BindLoop(bind, is_told);
  // A stale catalog may lack what the statement needs, and nobody retries a Parse or PREPARE.
  if (!bound.has_value() && tells && txn_.reads_past()) {
    txn_.ExpectQuery(false);
    co_await txn_.AlignIsolation();
    bound = co_await BindLoop(bind, is_told);
  }
  CO_RETURN_IF_ERROR(bound);
  if (unseen.empty()) co_return plan;
  // A node that has just started knows no statistics yet, and a plan without may take a hundred
  // times as long.
  if (!RestsOnStatistics(*plan)) {
    for (const DescriptorId table : unseen) (void)services_->statistics->Find(table);
    co_return plan;
  }
  waits = false;
  const bool any = co_await services_->statistics->LookFirst(std::move(unseen));
  if (!any) co_return plan;
  bound = co_await BindLoop(std::move(bind), std::move(is_told));
  CO_RETURN_IF_ERROR(bound);
  co_return plan;
}

bool SessionImpl::HasPlan(const PreparedStatement& statement) {
  const bool fresh = txn_.has_kv() && txn_.changes().changed;
  return statement.plan != nullptr && statement.plan->cacheable && !fresh &&
         statement.plan_epoch == settings_.plan_epoch() &&
         statement.planned_for == settings_.user().id && statement.planned_as_of == txn_.as_of() &&
         statement.stats_epoch == services_->statistics->epoch() &&
         statement.temporary_version == temporary_.version();
}

// Makes the statement's plan, or keeps the one that it has where it still holds. That the schema
// is still the same is proven by the guards when it runs.
Task<SqlStatus> SessionImpl::EnsurePlan(PreparedStatement* statement, bool tells) {
  if (HasPlan(*statement)) co_return SqlStatus();
  const bool fresh = txn_.has_kv() && txn_.changes().changed;
  statement->plan = nullptr;
  statement->quick = nullptr;
  const uint64_t stats_epoch = services_->statistics->epoch();
  ForValues for_values;
  SqlResult<PlanPtr> plan = co_await MakePlan(statement, tells, nullptr, &for_values.useful);
  CO_RETURN_IF_ERROR(plan);
  if (for_values.useful) for_values.Expect(**plan);
  statement->for_values = for_values;
  std::vector<ResultColumn> columns = ColumnsOf(**plan);
  if (statement->described && statement->returns_rows && !SameShape(columns, statement->columns)) {
    co_return errors::FeatureNotSupported("cached plan must not change result type");
  }
  statement->described = true;
  statement->parameters = (*plan)->parameters;
  // DECLARE itself gives nothing.
  statement->returns_rows = (*plan)->returns_rows && IsPlanned(*statement->statement());
  statement->columns = statement->returns_rows ? std::move(columns) : std::vector<ResultColumn>();
  statement->plan = *std::move(plan);
  if (statement->takes_parameters && IsPlanned(*statement->statement())) {
    statement->quick = QuickPoint::Of(*statement->plan);
  }
  // A plan over the transaction's own changes must not outlive it.
  // Nor one for the row that a cursor is on its next move.
  const bool once = fresh || CursorOf(*statement->statement()) != nullptr;
  statement->plan_epoch = once ? 0 : settings_.plan_epoch();
  statement->planned_for = settings_.user().id;
  statement->planned_as_of = txn_.as_of();
  statement->stats_epoch = stats_epoch;
  statement->temporary_version = temporary_.version();
  co_return SqlStatus();
}

SqlResult<std::vector<ResultColumn>> SessionImpl::NamedColumns(
    const ast::Statement& statement) const {
  if (statement.kind == ast::StatementKind::kExecute) {
    ASSIGN_OR_RETURN(const PreparedPtr inner,
                     FindStatement(ast::As<ast::ExecuteStatement>(statement).name));
    return inner->columns;
  }
  const auto& fetch = ast::As<ast::FetchStatement>(statement);
  const auto cursor = portals_.find(fetch.cursor);
  if (cursor == portals_.end()) return errors::UndefinedCursor(fetch.cursor);
  if (fetch.move) return std::vector<ResultColumn>();
  return cursor->second.columns();
}

SqlStatus SessionImpl::CheckDescribed(const StatementCall& run,
                                      const std::vector<ResultColumn>& columns) {
  if (run.portal == nullptr || SameShape(columns, run.portal->columns())) return {};
  return errors::FeatureNotSupported("cached plan must not change result type");
}

// The columns of statements that have no plan.
SqlStatus SessionImpl::Describe(PreparedStatement* statement) {
  const Type text{TypeId::kText};
  const auto add = [&](std::string name) {
    ResultColumn& column = statement->columns.emplace_back();
    column.name = std::move(name);
    column.type = text;
  };
  statement->columns.clear();
  statement->described = true;
  switch (statement->statement()->kind) {
    case ast::StatementKind::kShow: {
      const std::string& name = ast::As<ast::ShowStatement>(*statement->statement()).name;
      if (name.empty()) {
        for (const char* column : {"name", "setting", "description"}) add(column);
      } else {
        add(CanonicalName(name));
      }
      break;
    }
    case ast::StatementKind::kCheck:
      for (const char* column : kCheckColumns) add(column);
      break;
    case ast::StatementKind::kShowRanges:
      statement->columns = RangeColumns();
      break;
    case ast::StatementKind::kExplain: {
      add("QUERY PLAN");
      // Clients read it as a document then.
      const auto& options = ast::As<ast::ExplainStatement>(*statement->statement()).options;
      const bool json = std::ranges::any_of(
          options, [](const ast::Option& o) { return o.name == "format" && o.text == "json"; });
      if (json) statement->columns[0].type = Type{TypeId::kJson};
      break;
    }
    case ast::StatementKind::kExecute:
    case ast::StatementKind::kFetch: {
      // Where there is nothing of that name yet, the statement says so when it runs.
      auto columns = NamedColumns(*statement->statement());
      if (columns.has_value()) statement->columns = *std::move(columns);
      break;
    }
    default:
      break;
  }
  statement->returns_rows = !statement->columns.empty();
  return {};
}

Task<SqlResult<std::shared_ptr<const LoadedCatalog>>> SessionImpl::LoadCatalog() {
  // Where each statement sees what others have committed, a function that waits for a table finds
  // it soon.
  const bool old =
      txn_.looks_again() && clock_time() - shared_catalog_.read_micros > kSharedCatalogMicrosMax;
  if (old) ForgetLoadedCatalog();
  const std::vector<std::string>& path = acting_path_ ? *acting_path_ : settings_.search_path();
  const bool shared = shared_catalog_.loaded != nullptr;
  if (shared && shared_catalog_.search_path == path) co_return shared_catalog_.loaded;
  auto loaded = std::make_shared<LoadedCatalog>();
  if (shared) {
    loaded->snapshot = shared_catalog_.loaded->snapshot;
  } else {
    const int64_t now = clock_time();
    CO_ASSIGN_OR_RETURN(loaded->snapshot, co_await txn_.LoadSnapshot());
    shared_catalog_.read_micros = now;
  }
  loaded->functions = MakeSystemCatalog(loaded->snapshot.get(), this, &MakeQueryTexts);
  shared_catalog_.loaded = std::move(loaded);
  shared_catalog_.search_path = path;
  co_return shared_catalog_.loaded;
}

Task<SqlResult<std::shared_ptr<const LoadedCatalog>>> SessionImpl::UseCatalog() {
  CO_ASSIGN_OR_RETURN(catalog_, co_await LoadCatalog());
  format_.reg_names = catalog_->functions.get();
  co_return catalog_;
}

// Where no read has proven the guards of a plan yet, one does now.
Task<bool> SessionImpl::IsOutdated(const PlannedStatement* plan) {
  SessionTxn* const kv = txn_.BeginKvIfNeeded();
  if (kv->error().has_value() || kv->dead()) co_return false;
  if (interrupt_->reason() != Interrupt::Reason::kNone) co_return false;
  for (const Dependency& dependency : plan->dependencies) {
    if (dependency.version.empty()) continue;
    kv::Key key = GuardedKey(dependency.id);
    const auto got = co_await kv->Get(std::move(key), kv::GetOptions());
    co_return !got.has_value();
  }
  co_return false;
}

// The catalog by which values of these types are read from names: that of now, not of before.
Task<SqlStatus> SessionImpl::LoadNamesFor(std::vector<Type> types) {
  const bool named = std::any_of(types.begin(), types.end(), [](const Type& type) {
    return IsReg(type.id) || IsReg(ElementOf(type.id));
  });
  if (!named) co_return SqlStatus();
  auto loaded = co_await LoadCatalog();
  CO_RETURN_IF_ERROR(loaded);
  catalog_ = *std::move(loaded);
  co_return SqlStatus();
}

void SessionImpl::AddGuards(const std::vector<Dependency>& dependencies,
                            const PlannedStatement* plan) {
  // Its plans are its own, and rest on today's roles, which have no version at its time.
  if (txn_.is_historical()) return;
  for (const Dependency& dependency : dependencies) {
    if (dependency.version.empty()) continue;
    SessionTxn* const kv = txn_.BeginKvIfNeeded();
    const bool for_statement =
        txn_.looks_again() && (plan != nullptr ? !MustLast(*plan, dependency)
                                               : dependency.kind == Dependency::Kind::kOther);
    kv->AddGuard({GuardedKey(dependency.id), dependency.version, for_statement});
  }
}

Task<SqlResult<KnownSequence>> SessionImpl::FindSequence(DescriptorId id, std::string_view change) {
  if (!change.empty() && txn_.read_only()) co_return errors::ReadOnlyTransaction(change);
  // What the transaction has changed only it can see; all else is read beside it, so that it does
  // not depend on the sequence.
  std::unique_ptr<kv::Txn> beside;
  kv::Txn* txn = nullptr;
  if (txn_.changes().changed || IsTemporary(id)) {
    txn = txn_.BeginKvIfNeeded();
  } else {
    beside = services_->db->Begin({.label = "sequence", .read_only = true});
    txn = beside.get();
  }
  auto loaded = co_await services_->catalog->LoadRelation(txn, id);
  // What changes it proves that it is as it was known to be; what only looks does so here.
  if (change.empty() && loaded.has_value() && settings_.user().id != kRootRoleId) {
    kv::Key key = kv::keys::Descriptor(id);
    const auto newest = co_await txn->Get(std::move(key), kv::GetOptions());
    if (newest.has_value() && newest->version != loaded->version) {
      services_->catalog->Forget(id);
      loaded = co_await services_->catalog->LoadRelation(txn, id);
    }
  }
  SqlStatus allowed;
  if (loaded.has_value() && loaded->relation.has_value() && AsSequence(*loaded->relation)) {
    allowed = co_await CheckMayUse(*loaded, change, txn);
  }
  if (beside != nullptr) co_await beside->Rollback();
  CO_RETURN_IF_ERROR(loaded);
  if (!loaded->relation.has_value()) {
    co_return errors::Make(sqlstate::kUndefinedTable,
                           "relation with OID " + std::to_string(id) + " does not exist");
  }
  const SequencePtr sequence = AsSequence(*loaded->relation);
  if (sequence == nullptr) {
    co_return errors::WrongObjectType(NameOf(*loaded->relation), "a sequence");
  }
  CO_RETURN_IF_ERROR(allowed);
  co_return KnownSequence{sequence, loaded->version};
}

}  // namespace steno::sql
