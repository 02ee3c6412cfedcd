#include "sql/binder/upgrade/upgrade_definition.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "sql/binder/binder.h"
#include "sql/binder/check_access.h"
#include "sql/binder/coerce.h"
#include "sql/binder/routine/check_routine.h"
#include "sql/binder/stored/define_expression.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/open.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/references.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"

namespace steno::sql {
namespace {

SqlError MeaningWouldChange() {
  return errors::FeatureNotSupported("its tree would not mean the same");
}

// Null stands for a node.
void AddExpressionsOf(const LogicalNode* node, ExprList* all) {
  if (node == nullptr) return;
  all->push_back(nullptr);
  ForEachExpr(*node, [all](const ExprPtr& one) { all->push_back(one); });
  for (const LogicalPtr& input : node->inputs) AddExpressionsOf(input.get(), all);
}

ExprList ExpressionsOfPlan(const LogicalStatement& plan) {
  ExprList all;
  AddExpressionsOf(plan.root.get(), &all);
  for (const LogicalInitPlan& one : plan.init_plans) AddExpressionsOf(one.plan.get(), &all);
  for (const LogicalCte& one : plan.ctes) AddExpressionsOf(one.plan.get(), &all);
  return all;
}

bool HaveSameMeaning(const LogicalStatement& a, const LogicalStatement& b) {
  const auto same = [](const ExprPtr& x, const ExprPtr& y) {
    return x == nullptr || y == nullptr ? x == y : Equal(*x, *y);
  };
  return std::ranges::equal(a.output, b.output, {}, &OutputColumn::type, &OutputColumn::type) &&
         std::ranges::equal(ExpressionsOfPlan(a), ExpressionsOfPlan(b), same);
}

struct ExpressionToUpgrade {
  DefinitionPlace place;
  Type type;  // that its place converts it to
  CatalogView* view;
};

// Also returns StoredSql::Tree::text.
SqlResult<std::pair<ExprPtr, std::string>> BindInPlace(const ast::Expr& opened,
                                                       const ExpressionToUpgrade& what,
                                                       TextMode::Purpose purpose,
                                                       ResolutionLog* log = nullptr) {
  BindContext context = ContextOfStored(what.view, purpose);
  context.user = context.invoker = kRootRoleId;
  context.resolutions = log;
  PlacedExpressionBinder binder(what.place, &context);
  if (log != nullptr) log->SetOwnRows(&binder.scope());
  ASSIGN_OR_RETURN(ExprPtr bound, binder.Bind(opened, kStoredConstruct));
  const TypeId type = Uncollated(what.type.id);
  if (!IsPolymorphic(type) && type != TypeId::kRecord && Uncollated(bound->type.id) != type) {
    ASSIGN_OR_RETURN(const ExprPtr converted,
                     TryCoerce(context, bound, what.type, CastContext::kAssignment, true));
    if (converted != nullptr) bound = converted;
  }
  if (log != nullptr) log->SetOwnRows(nullptr);
  return std::pair(bound, purpose == TextMode::Purpose::kRewrite ? binder.TextOf(bound) : "");
}

// The result has its own columns by name.
SqlResult<StoredSql> UpgradeExpression(const StoredSql& text, const ExpressionToUpgrade& what) {
  using Purpose = TextMode::Purpose;
  const std::optional<Relation>& owner = what.place.owner;
  ASSIGN_OR_RETURN(const ast::ExprPtr parsed,
                   OpenExpression(owner.has_value() ? WithColumnNames(text, *owner) : text));
  ResolutionLog log;
  RETURN_IF_ERROR(BindInPlace(*parsed, what, Purpose::kInspect, &log));
  ASSIGN_OR_RETURN(const auto printed, BindInPlace(*parsed, what, Purpose::kRewrite));
  log.NoteTargetType(printed.first->type);
  ASSIGN_OR_RETURN(StoredSql tree, log.Encode(StoredSql::Form::kExpression,
                                              {.expression = parsed.get()}, printed.second));
  ASSIGN_OR_RETURN(const ast::ExprPtr decoded, OpenExpression(tree));
  ASSIGN_OR_RETURN(const auto before, BindInPlace(*parsed, what, Purpose::kInspect));
  ASSIGN_OR_RETURN(const auto after, BindInPlace(*decoded, what, Purpose::kInspect));
  if (!Equal(*before.first, *after.first)) return MeaningWouldChange();
  return tree;
}

// The result has its own columns by name.
SqlResult<StoredSql> UpgradePolicyQuery(const StoredSql& text, const TableDescriptor& table,
                                        OwnAliases aliases, CatalogView* view) {
  const FormatSettings& settings = FormatSettings::Default();
  ASSIGN_OR_RETURN(const ast::QueryPtr query, OpenPolicy(text, table, view, aliases));
  const auto& select = ast::As<ast::Select>(*query->body);
  const ast::Expr& condition = *select.items[0].expr;
  const std::string& alias =
      select.from[0]->alias.name.empty() ? table.name : select.from[0]->alias.name;
  ResolutionLog log;
  RETURN_IF_ERROR(BindPolicyForTree(condition, table, alias, settings, view, &log));
  ASSIGN_OR_RETURN(StoredSql tree, log.Encode(StoredSql::Form::kQuery, {.expression = &condition}));
  ASSIGN_OR_RETURN(const ast::ExprPtr decoded, OpenExpression(tree));
  ASSIGN_OR_RETURN(const auto before,
                   BindPolicyForTree(condition, table, alias, settings, view, nullptr));
  ASSIGN_OR_RETURN(const auto after,
                   BindPolicyForTree(*decoded, table, table.name, settings, view, nullptr));
  if (!HaveSameMeaning(before, after)) return MeaningWouldChange();
  return tree;
}

SqlResult<StoredQuery> TreeOfQuery(const StoredQuery& query, OwnAliases aliases,
                                   CatalogView* view) {
  const auto bind = [view](const ast::Query& opened, ResolutionLog* log) {
    BindOptions options;
    options.parameters_allowed = options.checks_access = options.may_inline = false;
    options.resolutions = log;
    return BindQueryStatement(opened, options, view);
  };
  ASSIGN_OR_RETURN(const ast::QueryPtr parsed, OpenQuery(query, view, aliases));
  ResolutionLog log;
  RETURN_IF_ERROR(bind(*parsed, &log));
  ASSIGN_OR_RETURN(StoredSql tree, log.Encode(StoredSql::Form::kQuery, {.query = parsed.get()}));
  StoredQuery converted = WithUses(std::move(tree));
  ASSIGN_OR_RETURN(const ast::QueryPtr old_query, OpenQuery(query, view));
  ASSIGN_OR_RETURN(const ast::QueryPtr new_query, OpenQuery(converted, view));
  ASSIGN_OR_RETURN(const LogicalStatement before, bind(*old_query, nullptr));
  ASSIGN_OR_RETURN(const LogicalStatement after, bind(*new_query, nullptr));
  if (!HaveSameMeaning(before, after)) return MeaningWouldChange();
  return converted;
}

SqlResult<StoredSql> TreeOfBody(const Routine& routine, std::string_view name, OwnAliases aliases,
                                CatalogView* view) {
  if (IsLateBound(routine.body)) return MeaningWouldChange();
  const FormatSettings& settings = FormatSettings::Default();
  ASSIGN_OR_RETURN(const OpenedBody parsed, OpenBody(routine, view, aliases));
  ResolutionLog log;
  RETURN_IF_ERROR(BindBodyForTree(routine, name, parsed, settings, view, &log));
  Routine converted = routine;
  ASSIGN_OR_RETURN(converted.body, log.Encode(StoredSql::Form::kBody, RootsOfBody(parsed)));
  ASSIGN_OR_RETURN(const OpenedBody old_body, OpenBody(routine, view));
  ASSIGN_OR_RETURN(const OpenedBody new_body, OpenBody(converted, view));
  ASSIGN_OR_RETURN(const auto before,
                   BindBodyForTree(routine, name, old_body, settings, view, nullptr));
  ASSIGN_OR_RETURN(const auto after,
                   BindBodyForTree(converted, name, new_body, settings, view, nullptr));
  if (!std::ranges::equal(before, after, HaveSameMeaning)) return MeaningWouldChange();
  return std::move(converted.body);
}

// Old text gives each relation an alias. The tree needs them only if names have come to collide.
template <typename Convert>
auto WithFewestAliases(const Convert& convert) {
  auto tree = convert(OwnAliases::kRemoved);
  return tree.has_value() || IsNeedsLoading(tree.error()) ? tree : convert(OwnAliases::kKept);
}

// Binds against a snapshot. The few names that old text has are looked for in the schema of the
// definition, and in `public`.
class SnapshotBinder {
 public:
  explicit SnapshotBinder(const CatalogSnapshot* catalog) : catalog_(*catalog) {
    for (const SchemaDescriptor& schema : catalog_.schemas) schemas_[schema.id] = &schema;
    ForEachRelationList(catalog_, [this](const auto& list) {
      for (const auto& one : list) {
        by_id_[one->id] = one;
        by_name_[{one->database_id, SchemaName(one->schema_id), one->name}] = one;
        names_.emplace(one->database_id, one->name);
      }
    });
  }

  TablePtr FindTable(DescriptorId id) const {
    const auto found = by_id_.find(id);
    return found == by_id_.end() ? nullptr : AsTable(found->second);
  }

  // `*is_by_name`: whether some search path would find an object of users for one of its names.
  SqlResult<StoredSql> Bind(const Relation& owner,
                            const std::function<SqlResult<StoredSql>(CatalogView*)>& bind,
                            bool* is_by_name = nullptr) const {
    CatalogScope scope{.user = kRootRoleId};
    std::visit(
        [&](const auto& one) {
          scope.database_id = one->database_id;
          scope.path = SearchPath(std::vector<std::string>{SchemaName(one->schema_id), "public"});
        },
        owner);
    CatalogView view(std::move(scope));
    for (;;) {
      view.BeginAttempt();
      SqlResult<StoredSql> result = bind(&view);
      if (result.has_value() || !IsNeedsLoading(result.error())) return result;
      for (const auto& [schema, name] : view.needed_names()) {
        if (is_by_name != nullptr && schema != kDatabaseScope &&
            names_.contains({view.scope().database_id, name}))
          *is_by_name = true;
      }
      if (!Load(&view))
        return errors::FeatureNotSupported("its meaning depends on the age of a name");
    }
  }

 private:
  std::string SchemaName(DescriptorId id) const {
    const auto found = schemas_.find(id);
    return found == schemas_.end() ? std::string(kDatabaseScope) : found->second->name;
  }

  // Returns false if it could do nothing.
  bool Load(CatalogView* view) const {
    const auto ids = view->needed_ids();
    const auto names = view->needed_names();
    const bool loads =
        !ids.empty() || !names.empty() || view->needs_roles() || view->needs_snapshot();
    for (const DescriptorId id : ids) {
      CatalogView::Loaded loaded;
      if (const auto found = by_id_.find(id); found != by_id_.end())
        loaded.relation = found->second;
      if (const auto of = by_id_.find(RelationOfRowType(id)); of != by_id_.end()) {
        if (const TypePtr type = RowTypeOf(of->second)) loaded.relation = type;
      }
      view->Provide(id, std::move(loaded));
    }
    for (const CatalogView::RelationName& name : names) {
      CatalogView::Loaded loaded;
      const auto found = by_name_.find({view->scope().database_id, name.first, name.second});
      if (found != by_name_.end()) loaded.relation = found->second;
      view->Provide(name, std::move(loaded));
    }
    if (view->needs_roles()) view->ProvideRoles(catalog_.roles, /*cached=*/false);
    if (view->needs_snapshot()) view->ProvideSnapshot({std::shared_ptr<void>(), &catalog_});
    return loads;
  }

  const CatalogSnapshot& catalog_;
  std::map<DescriptorId, const SchemaDescriptor*> schemas_;
  std::map<DescriptorId, Relation> by_id_;
  std::map<std::tuple<DescriptorId, std::string, std::string>, Relation> by_name_;
  std::set<std::pair<DescriptorId, std::string>> names_;  // with their databases
};

// Converts the definitions of one descriptor, or the policies or row filters of one table.
class TreeMaker final : public ReferenceVisitor {
 public:
  TreeMaker(const SnapshotBinder* binder, Relation owner, std::vector<std::string>* failures)
      : binder_(*binder), owner_(std::move(owner)), failures_(*failures) {}

  bool has_changed() const { return has_changed_; }

  // A default or a computed column is visited right after its type.
  void VisitType(const ReferenceOwner&, Type* type, DescriptorId*) override { type_ = *type; }

  void VisitSql(const ReferenceOwner& part, StoredSql* sql) override {
    if (!sql->is_old_text()) return;
    Take(binder_.Bind(owner_, [&](CatalogView* view) { return TreeOf(part, *sql, view); }), sql);
  }

  void VisitQuery(const ReferenceOwner&, StoredQuery* query) override {
    if (!query->text.is_old_text()) return;
    const auto convert = [query](CatalogView* view) -> SqlResult<StoredSql> {
      ASSIGN_OR_RETURN(StoredQuery converted, UpgradeQuery(*query, view));
      return std::move(converted.text);
    };
    if (Take(binder_.Bind(owner_, convert), &query->text)) *query = WithUses(query->text);
  }

 private:
  bool Take(SqlResult<StoredSql> tree, StoredSql* sql) {
    if (!tree.has_value()) {
      failures_.push_back(fmt::format("{} {} ({}): {}", KindOf(owner_), NameOf(owner_),
                                      IdOf(owner_), tree.error().message));
      return false;
    }
    *sql = *std::move(tree);
    return has_changed_ = true;
  }

  SqlResult<StoredSql> TreeOf(const ReferenceOwner& part, const StoredSql& text,
                              CatalogView* view) const {
    using Columns = ReferenceOwner::Columns;
    if (text.form() == StoredSql::Form::kBody)
      return UpgradeBody(*part.routine, RoutineName(*AsRoutine(owner_)), view);
    ExpressionToUpgrade what{{DefinitionPlace::Kind::kRow, owner_}, Type{TypeId::kBool}, view};
    if (part.columns == Columns::kNone) what.place = {};
    if (part.columns == Columns::kValue) what.place.kind = DefinitionPlace::Kind::kValue;
    if (part.columns == Columns::kOfOldAndNew) what.place.kind = DefinitionPlace::Kind::kOldAndNew;
    const bool is_check = !part.parts.empty() && part.parts[0].kind == DependencyKind::kCheck;
    const bool is_computed = part.columns == Columns::kByName && !is_check;
    if (is_computed || part.columns == Columns::kNone) what.type = type_;
    // Its stored values may have either of two meanings.
    if (is_computed && text != text.WithBpcharCasts()) return MeaningWouldChange();
    const auto convert_query = [&](OwnAliases aliases) {
      return UpgradePolicyQuery(text, *AsTable(owner_), aliases, view);
    };
    ASSIGN_OR_RETURN(const StoredSql tree, text.is_query() ? WithFewestAliases(convert_query)
                                                           : UpgradeExpression(text, what));
    const bool is_by_id =
        part.columns == Columns::kByMarker || part.columns == Columns::kOfOldAndNew;
    return is_by_id ? WithColumnIds(tree, owner_) : tree;
  }

  const SnapshotBinder& binder_;
  const Relation owner_;
  std::vector<std::string>& failures_;
  Type type_;
  bool has_changed_ = false;
};

// A body that finds its names at each call is in effect a string.
void MakeStringBodies(const SnapshotBinder& binder, RoutinePtr* stored) {
  RoutineDescriptor all = **stored;
  for (Routine& routine : all.routines) {
    if (!routine.body.is_old_text()) continue;
    bool is_by_name = IsLateBound(routine.body);
    if (routine.body.References().empty()) {
      const auto bind = [&](CatalogView* view) {
        return UpgradeBody(routine, RoutineName(all), view);
      };
      if (!binder.Bind(*stored, bind, &is_by_name).has_value()) is_by_name = true;
    }
    if (!is_by_name) continue;
    const SqlResult<StoredSql> text =
        binder.Bind(*stored, [&](CatalogView* view) -> SqlResult<StoredSql> {
          ASSIGN_OR_RETURN(std::string statements, StatementsOfStoredBody(routine.body, view));
          return StoredSql::Query(std::move(statements));
        });
    // No string can have an internal name.
    if (!text.has_value() || text->bytes().find('\0') != std::string::npos) continue;
    routine.source = text->bytes();
    routine.body.clear();
  }
  if (all != **stored) *stored = std::make_shared<const RoutineDescriptor>(std::move(all));
}

}  // namespace

SqlResult<StoredQuery> UpgradeQuery(const StoredQuery& query, CatalogView* view) {
  return WithFewestAliases([&](OwnAliases aliases) { return TreeOfQuery(query, aliases, view); });
}

SqlResult<StoredSql> UpgradeBody(const Routine& routine, std::string_view name, CatalogView* view) {
  return WithFewestAliases(
      [&](OwnAliases aliases) { return TreeOfBody(routine, name, aliases, view); });
}

CatalogSnapshot UpgradeDefinitions(const CatalogSnapshot& catalog, ConversionStage stage,
                                   std::vector<std::string>* failures) {
  const SnapshotBinder binder(&catalog);
  CatalogSnapshot after = catalog;
  if (stage == ConversionStage::kStringBodies) {
    for (RoutinePtr& all : after.routines) MakeStringBodies(binder, &all);
    return after;
  }
  ForEachRelationList(after, [&]<typename Ptr>(std::vector<Ptr>& list) {
    for (Ptr& one : list) {
      TreeMaker maker(&binder, one, failures);
      const Relation converted = VisitReferences(Relation(one), &maker);
      if (maker.has_changed()) one = std::get<Ptr>(converted);
    }
  });
  for (auto& [id, access] : after.access) {
    const TablePtr table = binder.FindTable(id);
    if (table == nullptr) continue;
    TreeMaker maker(&binder, table, failures);
    for (Policy& policy : access.policies) VisitReferences(&policy, &maker);
  }
  for (auto& [database, stored] : after.publications) {
    Publications all = *stored;
    for (Publication& publication : all) {
      for (Publication::Table& entry : publication.tables) {
        const TablePtr table = binder.FindTable(entry.table);
        if (table == nullptr) continue;
        TreeMaker(&binder, table, failures)
            .VisitSql({.columns = ReferenceOwner::Columns::kByMarker}, &entry.filter);
      }
    }
    stored = std::make_shared<const Publications>(std::move(all));
  }
  return after;
}

}  // namespace steno::sql
