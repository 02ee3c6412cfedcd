#include "sql/session/plans/session_planner.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/standalone.h"
#include "sql/catalog/catalog_format.h"
#include "sql/catalog/temporary.h"
#include "sql/exec/quick_point.h"
#include "sql/parser/literals.h"
#include "sql/plan/partition_pruning.h"
#include "sql/services/plan_cache.h"
#include "sql/services/statistics.h"
#include "sql/session/plans/current_of.h"
#include "sql/session/retry/retry_policy.h"
#include "sql/settings/tool_settings.h"
#include "sql/types/errors.h"
#include "sql/types/identical.h"

namespace steno::sql {
namespace {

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
  PlanOptions with_keys = options;
  with_keys.row_keys = true;
  return PlanQuery(*ast::As<ast::DeclareCursorStatement>(tree).query, with_keys, view);
}

// Returns the options that the statement itself decides, if it is planned for `role`.
PlanOptions OptionsOf(const PreparedStatement& statement, DescriptorId role) {
  PlanOptions options;
  options.parameter_types = statement.declared;
  options.parameters_are_literals = statement.shared != nullptr;
  if (statement.described && !options.parameters_are_literals) {
    // The client has been told, and has bound values of these types.
    options.parameter_types.clear();
    for (const Type& type : statement.parameters) options.parameter_types.push_back(type.id);
  }
  options.parameters_allowed = statement.takes_parameters;
  options.variables = statement.variables;
  if (statement.owners.has_value()) options.granted_table = statement.owners->TableGrantedTo(role);
  return options;
}

std::string TypesInKey(const std::vector<TypeId>& types) {
  std::string key;
  for (const TypeId type : types) key += std::to_string(static_cast<uint32_t>(type)) + ' ';
  return key + '\n';
}

PlanCache::Entry EntryOf(const PreparedStatement& statement) {
  return {.parsed = statement.shared,
          .plan = statement.plan,
          .quick = statement.quick,
          .types = statement.types,
          .stats_epoch = statement.stats_epoch,
          .for_values = statement.for_values,
          .counts = statement.counts};
}

// Changes with what plans rest on although no guard proves it. Both numbers only grow.
uint64_t PlanningEpoch(const SessionServices& services) {
  return services.statistics->epoch() + services.catalog->builtins_epoch();
}

// The id of a temporary relation means another one in every session.
bool MayBeShared(const PlannedStatement& plan) {
  return plan.cacheable && std::ranges::none_of(plan.dependencies, IsTemporary, &Dependency::id);
}

// Whether its plans rest on definitions or statistics that no other transaction has.
bool PlansApart(Transaction* txn) {
  return (txn->has_kv() && txn->changes().changed) || !txn->undoable().statistics().all().empty();
}

}  // namespace

bool SessionPlanner::HasPlan(const PreparedStatement& statement) {
  const bool fresh = txn_.has_kv() && txn_.changes().changed;
  return statement.plan != nullptr && statement.plan->cacheable && !fresh &&
         statement.plan_epoch == settings_.plan_epoch() &&
         statement.planned_methods == settings_.planning().methods &&
         statement.planned_for == settings_.user().id && statement.planned_as_of == txn_.as_of() &&
         statement.planned_path == state_.function_path() &&
         statement.stats_epoch == PlanningEpoch(services_) &&
         statement.temporary_version == state_.temporary().version();
}

SqlStatus SessionPlanner::Describe(const PlannedStatement& plan, PreparedStatement* statement) {
  std::vector<ResultColumn> columns = ColumnsOf(plan);
  if (statement->described && statement->returns_rows) {
    RETURN_IF_ERROR(CheckSameColumns(columns, statement->columns));
  }
  statement->described = true;
  statement->parameters = plan.parameters;
  // DECLARE itself gives nothing.
  statement->returns_rows = plan.returns_rows && IsPlanned(*statement->statement());
  statement->columns = statement->returns_rows ? std::move(columns) : std::vector<ResultColumn>();
  return {};
}

Task<SqlStatus> SessionPlanner::Prepare(PreparedStatement* statement) {
  SqlStatus planned = co_await EnsureSharedPlan(statement);
  if (planned.has_value() || planned.error().sqlstate != sqlstate::kInsufficientPrivilege) {
    co_return planned;
  }
  const SqlResult<PlanPtr> unchecked =
      co_await MakePlan(statement, /*tells=*/true, nullptr, nullptr, /*checks_access=*/false);
  co_return unchecked.has_value() ? Describe(**unchecked, statement) : planned;
}

std::string SessionPlanner::SharingKeyOf(const PreparedStatement& statement) {
  constexpr size_t kTextBytesMax = 16 << 10;
  // A text without parameters may well come only once.
  const bool is_repeated = !statement.from_sql && !statement.is_own &&
                           statement.parsed.parameter_count > 0 &&
                           statement.source->size() <= kTextBytesMax;
  const ast::Statement& tree = *statement.statement();
  if (!is_repeated || !IsPlanned(tree) || CursorOf(tree) != nullptr) return "";
  const std::optional<std::string> prefix = CacheKeyPrefix();
  if (!prefix.has_value()) return "";
  return *prefix + "parse " + TypesInKey(statement.declared) + *statement.source;
}

Task<SqlStatus> SessionPlanner::EnsureSharedPlan(PreparedStatement* statement) {
  const std::string key = SharingKeyOf(*statement);
  std::optional<PlanCache::Entry> entry;
  if (!key.empty()) entry = services_.plan_cache->Find(key);
  const bool is_known = entry.has_value();
  if (is_known && entry->plan != nullptr && entry->stats_epoch == PlanningEpoch(services_)) {
    // Partitions have their parent's columns, so the description does not depend on them.
    const PlannedStatement& plan = *entry->plan;
    std::vector<Dependency> told =
        plan.pruning != nullptr ? plan.pruning->always() : plan.dependencies;
    txn_.ExpectQuery(statement->statement()->kind == ast::StatementKind::kSelect);
    CO_ASSIGN_OR_RETURN(const bool current,
                        co_await catalog_.AreCurrent(std::move(told), plan.name_guards));
    if (current) {
      AdoptPlan(*std::move(entry), statement);
      state_.types().Restore(statement->types);
      co_return Describe(*statement->plan, statement);
    }
  }
  CO_RETURN_IF_ERROR(co_await EnsurePlan(statement, /*tells=*/true));
  if (is_known && MayBeShared(*statement->plan))
    services_.plan_cache->Keep(key, EntryOf(*statement));
  co_return SqlStatus();
}

Task<SqlStatus> SessionPlanner::EnsurePlan(PreparedStatement* statement, bool tells) {
  if (HasPlan(*statement)) {
    state_.types().Restore(statement->types);
    co_return SqlStatus();
  }
  const bool fresh = txn_.has_kv() && txn_.changes().changed;
  statement->plan = nullptr;
  statement->quick = nullptr;
  const uint64_t stats_epoch = PlanningEpoch(services_);
  ForValues for_values;
  SqlResult<PlanPtr> plan = co_await MakePlan(statement, tells, nullptr, &for_values.useful);
  CO_RETURN_IF_ERROR(plan);
  if (for_values.useful) for_values.Expect(**plan);
  statement->for_values = for_values;
  CO_RETURN_IF_ERROR(Describe(**plan, statement));
  statement->plan = *std::move(plan);
  statement->types = state_.types().UsedBy(statement->plan->dependencies);
  if (statement->takes_parameters && IsPlanned(*statement->statement())) {
    statement->quick = QuickPoint::Of(*statement->plan);
  }
  // A plan over the transaction's own changes must not outlive it.
  // Nor one for the row that a cursor is on its next move.
  const bool once = fresh || CursorOf(*statement->statement()) != nullptr;
  statement->plan_epoch = once ? 0 : settings_.plan_epoch();
  statement->planned_methods = settings_.planning().methods;
  statement->planned_for = settings_.user().id;
  statement->planned_as_of = txn_.as_of();
  statement->planned_path = state_.function_path();
  statement->stats_epoch = stats_epoch;
  statement->temporary_version = state_.temporary().version();
  co_return SqlStatus();
}

Task<SqlStatus> SessionPlanner::EnsureCurrentPlan(PreparedStatement* statement) {
  for (int replans = 0; replans <= kReplansMax; ++replans) {
    CO_RETURN_IF_ERROR(co_await EnsurePlan(statement, /*tells=*/true));
    const PlanPtr plan = statement->plan;
    if (plan->dependencies.empty() || txn_.is_historical()) co_return SqlStatus();
    CO_ASSIGN_OR_RETURN(const bool current,
                        co_await catalog_.AreCurrent(plan->dependencies, plan->name_guards));
    if (current) co_return SqlStatus();
    statement->plan = nullptr;
  }
  co_return errors::SerializationFailure("the schema changed while the statement was planned");
}

Task<SqlResult<PlanPtr>> SessionPlanner::MakePlan(const PreparedStatement* statement, bool tells,
                                                  const std::vector<Datum>* values,
                                                  bool* misses_values, bool checks_access) {
  const FormatSettings settings = state_.PlanningFormat();
  PlanOptions options = OptionsOf(*statement, settings_.user().id);
  options.settings = &settings;
  options.methods = settings_.planning().methods;
  options.checks_access = checks_access;
  std::set<TableKeyId> unseen;
  bool waits = true;
  options.stats = [&](TableKeyId table) {
    if (StatsPtr own = txn_.undoable().statistics().Find(table.id)) return own;
    if (IsTemporary(table.id)) return state_.temporary().StatsOf(table.id);
    return services_.statistics->Find(table, waits ? &unseen : nullptr);
  };
  EvalContext known = state_.NewEval(&settings);
  if (values != nullptr) known.parameters = *values;
  options.values = &known;
  options.misses_values = misses_values;
  PlanPtr plan;
  const ast::Statement* tree = PlannedPart(statement->statement());
  // Parse begins the KV transaction, if it has to read the catalog.
  if (tells) txn_.ExpectQuery(statement->statement()->kind == ast::StatementKind::kSelect);
  CurrentRow current_row(statement->variables);
  const Portal* cursor = nullptr;
  if (const std::string* const name = CursorOf(*tree)) {
    cursor = portals_.Find(*name);
    if (cursor == nullptr || cursor->plan == nullptr) co_return errors::UndefinedCursor(*name);
    options.variables = &current_row;
  }
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    if (statement->owners.has_value()) RETURN_IF_ERROR(statement->owners->CheckUnchanged(view));
    const ast::Statement* planned = tree;
    if (cursor != nullptr) {
      ASSIGN_OR_RETURN(planned, current_row.Rewrite(*tree, *cursor, txn_.writers().moves(), view));
    }
    ASSIGN_OR_RETURN(plan, PlanTree(*planned, options, view));
    return cursor != nullptr ? current_row.CheckSameRows(view) : SqlStatus();
  };
  const bool explains = statement->statement()->kind == ast::StatementKind::kExplain;
  std::function<bool()> is_told = [&] { return tells && (plan->returns_rows || explains); };
  SqlStatus bound = co_await catalog_.Bind(bind, is_told);
  // A stale catalog may lack what the statement needs, and nobody retries a Parse or PREPARE.
  // A statement with side effects runs in the present, so it must be described there too.
  if ((!bound.has_value() || plan->has_side_effects) && tells && txn_.reads_past()) {
    txn_.ExpectQuery(false);
    co_await txn_.AlignIsolation();
    bound = co_await catalog_.Bind(bind, is_told);
  }
  CO_RETURN_IF_ERROR(bound);
  if (unseen.empty()) co_return plan;
  // A node that has just started knows no statistics yet, and a plan without may take a hundred
  // times as long.
  if (!RestsOnStatistics(*plan)) {
    for (const TableKeyId table : unseen) (void)services_.statistics->Find(table);
    co_return plan;
  }
  waits = false;
  const bool any = co_await services_.statistics->LookFirst(std::move(unseen));
  if (!any) co_return plan;
  bound = co_await catalog_.Bind(std::move(bind), std::move(is_told));
  CO_RETURN_IF_ERROR(bound);
  co_return plan;
}

Task<SqlResult<PlanPtr>> SessionPlanner::PlanToRun(
    PreparedStatement* statement, absl::FunctionRef<SqlResult<std::vector<Datum>>()> parameters) {
  if (HasPlan(*statement) && RestsOnOldFormat(statement->plan->name_guards)) {
    CO_ASSIGN_OR_RETURN(const bool current,
                        co_await catalog_.AreCurrent({}, statement->plan->name_guards));
    if (!current) statement->plan = nullptr;
  }
  const SqlStatus planned = co_await EnsurePlan(statement);
  // It is not retried, so its client would get the error that only asks for a retry.
  if (!planned.has_value() && planned.error().sqlstate == sqlstate::kQueryCanceled) {
    co_return planned.error();
  }
  // A stale catalog may lack what the statement needs, and then nobody knows whether it writes.
  if (!planned.has_value() || statement->plan->has_side_effects) {
    CO_RETURN_IF_ERROR(txn_.RequireFresh());
  }
  CO_RETURN_IF_ERROR(planned);
  // A statement of the plan cache gets its custom plan by running as it was written.
  if (!statement->for_values.wanted() || statement->shared != nullptr) co_return statement->plan;
  const SqlResult<std::vector<Datum>> values = parameters();
  // The caller reads them too, and reports the error in its turn.
  if (!values.has_value() || values->empty()) co_return statement->plan;
  SqlResult<PlanPtr> plan = co_await MakePlan(statement, /*tells=*/false, &*values);
  // Binding has begun to renumber the variables.
  if (!plan.has_value() && statement->variables != nullptr) statement->plan = nullptr;
  CO_RETURN_IF_ERROR(plan);
  // After a schema change, a name may no longer mean a variable, and so renumber the others.
  const bool has_same_values =
      statement->variables == nullptr ||
      std::ranges::equal(*values, statement->variables->Values(),
                         [](const Datum& a, const Datum& b) { return AreIdentical(a, b); });
  // Only the custom plan's schema versions are checked, but the generic one describes the rows.
  if (!has_same_values ||
      !CheckSameColumns(ColumnsOf(**plan), ColumnsOf(*statement->plan)).has_value()) {
    statement->plan = nullptr;
    co_return co_await PlanToRun(statement, parameters);
  }
  statement->for_values.Compare(**plan, *statement->plan);
  co_return plan;
}

Task<SqlResult<std::vector<Datum>>> SessionPlanner::ArgumentsOf(
    const ast::ExecuteStatement* execute, PreparedPtr statement) {
  if (execute->args.size() != statement->parameters.size()) {
    co_return errors::Make(
        sqlstate::kSyntaxError,
        fmt::format("wrong number of parameters for prepared statement \"{}\"", execute->name))
        .WithDetail(fmt::format("Expected {} parameters but got {}.", statement->parameters.size(),
                                execute->args.size()));
  }
  CO_RETURN_IF_ERROR(co_await catalog_.RefreshTypes(statement->parameters));
  CO_RETURN_IF_ERROR(co_await catalog_.LoadNamesFor(statement->parameters));
  std::vector<Datum> values;
  for (size_t i = 0; i < execute->args.size(); ++i) {
    ExprPtr value;
    std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
      ASSIGN_OR_RETURN(value, BindConstantExpr(*execute->args[i], statement->parameters[i],
                                               state_.format(), view));
      return {};
    };
    SqlStatus bound = co_await catalog_.Bind(std::move(bind));
    // A stale catalog may lack the argument's type.
    if (!bound.has_value()) CO_RETURN_IF_ERROR(txn_.RequireFresh());
    CO_RETURN_IF_ERROR(bound);
    const LookupNeeds needs = LookupsOf(*value);
    CO_ASSIGN_OR_RETURN(const Lookups lookups, co_await catalog_.LoadLookups(needs));
    EvalContext eval = state_.NewEval();
    lookups.AttachTo(&eval);
    CO_ASSIGN_OR_RETURN(values.emplace_back(), EvaluateConstant(*value, eval));
  }
  co_return values;
}

const std::string& SessionPlanner::CacheScope() {
  if (!cache_scope_.empty() && cache_scope_epoch_ == settings_.plan_epoch()) return cache_scope_;
  const FormatSettings& format = settings_.format();
  const TextRules& rules = state_.database().locale.rules;
  cache_scope_ = fmt::format(
      "{} {} {}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n", state_.database().id,
      static_cast<uint32_t>(rules.order), static_cast<uint32_t>(rules.letters), settings_.user().id,
      settings_.planning().row_security, settings_.planning().restricts_views,
      JoinNames(settings_.search_path()), settings_.Show("TimeZone").value_or(""),
      format.extra_float_digits, static_cast<int>(format.bytea_output),
      static_cast<int>(format.interval_style), settings_.Show("DateStyle").value_or(""),
      settings_.Show(kRunAsOwner.name).value_or(""));
  cache_scope_epoch_ = settings_.plan_epoch();
  return cache_scope_;
}

std::optional<std::string> SessionPlanner::CacheKeyPrefix() {
  if (services_.plan_cache == nullptr || txn_.is_historical() || PlansApart(&txn_))
    return std::nullopt;
  // Temporary relations hide others. Sessions in which they hide the same share the other plans.
  const std::optional<std::string> names = state_.temporary().NamesAsKey();
  if (!names.has_value()) return std::nullopt;
  return CacheScope() + std::to_string(settings_.planning().methods.bits()) + '\n' + *names + '\n';
}

void SessionPlanner::AdoptPlan(PlanCache::Entry entry, PreparedStatement* statement) const {
  statement->plan = std::move(entry.plan);
  statement->quick = std::move(entry.quick);
  statement->types = std::move(entry.types);
  statement->plan_epoch = settings_.plan_epoch();
  statement->planned_methods = settings_.planning().methods;
  statement->planned_for = settings_.user().id;
  statement->stats_epoch = entry.stats_epoch;
  statement->for_values = entry.for_values;
  statement->temporary_version = state_.temporary().version();
}

PreparedPtr SessionPlanner::FindCached(std::shared_ptr<const std::string> source) {
  std::optional<std::string> prefix = CacheKeyPrefix();
  if (!prefix.has_value()) return nullptr;
  std::optional<WithoutLiterals> text = TakeLiteralsOut(*source);
  if (!text.has_value()) return nullptr;
  std::string cache_key = *std::move(prefix);
  cache_key += TypesInKey(text->types);
  cache_key += text->text;
  std::optional<PlanCache::Entry> entry = services_.plan_cache->Find(cache_key);
  if (!entry.has_value() || entry->refused) return nullptr;
  if (entry->parsed == nullptr) {
    // The second time that it comes.
    auto parsed = sql::Parse(text->text);
    if (!parsed.has_value() || parsed->size() != 1) return nullptr;
    entry->parsed = std::make_shared<const ParsedStatement>(std::move((*parsed)[0]));
  }
  auto statement = std::make_shared<PreparedStatement>();
  statement->source = std::move(source);
  statement->shared = std::move(entry->parsed);
  statement->cache_key = std::move(cache_key);
  statement->literals = std::move(text->literals);
  statement->counts = std::move(entry->counts);
  statement->declared = std::move(text->types);
  if (entry->plan != nullptr && entry->stats_epoch == PlanningEpoch(services_)) {
    AdoptPlan(*std::move(entry), statement.get());
    statement->parameters = statement->plan->parameters;
    statement->returns_rows = statement->plan->returns_rows;
    if (statement->returns_rows) statement->columns = ColumnsOf(*statement->plan);
  }
  return statement;
}

void SessionPlanner::KeepCached(const PreparedStatement& statement) {
  if (PlansApart(&txn_)) return;
  // A retry may have undone the creation of a temporary table since the key was made.
  if (state_.temporary().is_open()) {
    const std::optional<std::string> prefix = CacheKeyPrefix();
    if (!prefix.has_value() || !statement.cache_key.starts_with(*prefix)) return;
  }
  // The plan of a change at a cursor is for the row that this one is on.
  const bool refused = statement.plan == nullptr || !MayBeShared(*statement.plan) ||
                       CursorOf(*statement.statement()) != nullptr;
  PlanCache::Entry entry = refused ? PlanCache::Entry() : EntryOf(statement);
  entry.refused = refused;
  entry.counts = statement.counts;
  services_.plan_cache->Keep(statement.cache_key, std::move(entry));
}

}  // namespace steno::sql
