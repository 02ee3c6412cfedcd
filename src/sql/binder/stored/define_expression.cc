#include "sql/binder/stored/define_expression.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr/known_row.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/stored/new_syntax.h"
#include "sql/binder/stored/open.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/binder/upgrade/stored_names.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/expr/expr_printer.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"
#include "sql/types/text/collation.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Returns a composite constant as ROW(..)::type, and an array of them as ARRAY[..]. Stored text is
// read without the fields of composite types, which their literals would need.
ExprPtr WithRowConstructors(const ExprPtr& e) {
  if (!IsConstant(*e) || e->value.is_null()) return e;
  auto made = std::make_shared<Expr>();
  made->type = e->type;
  if (IsTrueArray(e->type.id) && IsComposite(ElementOf(e->type.id))) {
    const ArrayValue& array = e->value.as_array();
    if (array.dimensions.size() != 1 || array.dimensions[0].lower_bound != 1) return e;
    made->kind = ExprKind::kArray;
    for (const Datum& element : array.elements)
      made->args.push_back(WithRowConstructors(MakeConstant(Type{ElementOf(e->type.id)}, element)));
    return made;
  }
  if (!IsComposite(e->type.id)) return e;
  const RecordValue& record = e->value.as_record();
  auto row = std::make_shared<Expr>();
  row->kind = ExprKind::kRow;
  row->type = Type{TypeId::kRecord};
  for (size_t i = 0; i < record.values.size(); ++i) {
    row->args.push_back(
        WithRowConstructors(MakeConstant(Uncollated(record.types[i]), record.values[i])));
  }
  made->kind = ExprKind::kCast;
  made->args.push_back(std::move(row));
  return made;
}

// `tableoid` is stored by name, because partitions and restored tables have other OIDs.
ExprPtr WithTableOidAsColumn(const ExprPtr& e) {
  if (!IsTableOid(*e)) return nullptr;
  return MakeColumn(0, e->type, e->name);
}

std::string PrintedWithCasts(const ExprPtr& e) {
  ExprPrinter printer({});
  printer.Print(*Rewrite(Rewrite(e, WithRowConstructors), WithTableOidAsColumn),
                /*implicit=*/false);
  return printer.Take();
}

// Returns null if the expression sees no columns.
TablePtr RowOfPlace(const DefinitionPlace& place) {
  if (place.kind == DefinitionPlace::Kind::kAlone) return nullptr;
  if (const TypePtr domain = AsType(*place.owner))
    return std::make_shared<TableDescriptor>(ValueTable(TypeOfValueIn(*domain)));
  if (const ViewPtr view = AsView(*place.owner)) return TableOfView(*view);
  return AsTable(*place.owner);
}

// Returns the first column if the row has all columns of one of the scope's tables, by their names.
const ScopeColumn* FirstOfWholeRow(const Expr& row, const Scope& scope) {
  if (row.kind != ExprKind::kRow || row.value.is_null() || row.args.empty()) return nullptr;
  std::set<const ScopeColumn*> columns;
  for (size_t i = 0; i < row.args.size(); ++i) {
    const auto column = std::ranges::find(scope.columns(), row.args[i]->index, &ScopeColumn::id);
    if (row.args[i]->kind != ExprKind::kColumn || column == scope.columns().end() ||
        column->name != FieldName(row, i)) {
      return nullptr;
    }
    columns.insert(&*column);
  }
  return columns.size() * scope.tables().size() == scope.columns().size() ? *columns.begin()
                                                                          : nullptr;
}

BindContext ContextOfDefinition(const FormatSettings& settings, CatalogView* view,
                                ResolutionLog* log) {
  BindContext context(view);
  context.settings = &settings;
  context.mode.purpose = TextMode::Purpose::kDefine;
  context.resolutions = log;
  return context;
}

SqlError NeedsTrees(std::string_view what) {
  SqlError error = NeedsFormat(ClusterFormat::kNinth, what);
  error.message = std::string(what) + " needs cluster format 9";
  return error;
}

// What the catalog is about to store must mean the same when it is read: else every later statement
// on the table would fail, or test another column.
SqlStatus CheckReadsAlike(const StoredSql& stored, const DefinitionPlace& place,
                          CatalogView* view) {
  const StoredSql named = place.owner.has_value() ? WithColumnNames(stored, *place.owner) : stored;
  BindContext context = ContextOfStored(view, TextMode::Purpose::kInspect);
  context.invoker = kRootRoleId;
  PlacedExpressionBinder binder(place, &context);
  const SqlResult<ast::ExprPtr> opened = OpenExpression(named);
  const SqlResult<ExprPtr> read = opened.has_value() ? binder.BindStored(**opened) : opened.error();
  if (read.has_value()) return {};
  if (IsNeedsLoading(read.error())) return read.error();
  return errors::FeatureNotSupported("an expression that is stored as " + SqlForMessage(named) +
                                     " is not supported")
      .WithDetail(read.error().message);
}

}  // namespace

PlacedExpressionBinder::PlacedExpressionBinder(const DefinitionPlace& place, BindContext* context)
    : kind_(place.kind), context_(*context), table_(RowOfPlace(place)) {
  context_.parameters.allowed = false;
  if (kind_ != DefinitionPlace::Kind::kOldAndNew) {
    if (table_ != nullptr)
      AddRowToScope(*table_, table_->name, AddRowColumns(context, *table_, table_->name), &scope_);
    return;
  }
  for (const char* const alias : {"old", "new"}) {
    Scope row;
    AddRowToScope(*table_, alias, AddRowColumns(context, *table_, alias), &row);
    // These rows have no system columns, and no bare names.
    scope_.AddTable({.alias = alias});
    for (const ScopeColumn& column : row.columns())
      scope_.Add({.name = column.name, .table = alias, .id = column.id, .bare = false});
  }
}

SqlResult<ExprPtr> PlacedExpressionBinder::Bind(const ast::Expr& written,
                                                std::string_view construct) {
  // The caller's conversion belongs to the tree too.
  context_.mode.tree = written.resolved.get();
  if (written.resolved != nullptr) context_.mode.in_stored_text = written.is_stored;
  Pending pending;
  const Scope* const scope = table_ == nullptr ? nullptr : &scope_;
  return ExprBinder(&context_, scope, nullptr, &pending, {.construct = construct}).Bind(written);
}

SqlResult<ExprPtr> PlacedExpressionBinder::BindStored(const ast::Expr& opened) {
  ASSIGN_OR_RETURN(ExprPtr bound, Bind(opened, kStoredConstruct));
  const std::vector<Reference>* const target = FindAnswer(context_, {Reference::Kind::kTargetType});
  if (target == nullptr || target->empty()) return bound;
  const Type type{TypeId{target->front().id}, static_cast<int32_t>(target->front().part) - 1};
  if (Uncollated(bound->type.id) == type.id) return bound;
  ASSIGN_OR_RETURN(ExprPtr converted,
                   TryCoerce(context_, bound, type, CastContext::kAssignment, true));
  return converted != nullptr ? converted : bound;
}

ExprPtr PlacedExpressionBinder::WithMarkedRows(const ExprPtr& bound, bool as_names) const {
  const auto mark = [&](const ExprPtr& e, bool is_field) -> ExprPtr {
    const ScopeColumn* const first = FirstOfWholeRow(*e, scope_);
    if (first == nullptr) return e;
    RowList list{.is_field = is_field};
    if (kind_ == DefinitionPlace::Kind::kOldAndNew)
      list.row = first->table == "old" ? RowList::Row::kOld : RowList::Row::kNew;
    const std::string marked = "ROW(" + ToMarker(list.marker()) + ")";
    auto row = std::make_shared<Expr>(*e);
    row->name = as_names ? WithWholeRowsShown(marked, QuoteIdentifier(table_->name)) : marked;
    return row;
  };
  const auto mark_arguments = [&mark](const ExprPtr& node) -> ExprPtr {
    auto parent = std::make_shared<Expr>(*node);
    const bool has_fields = node->kind == ExprKind::kRow || node->kind == ExprKind::kRowCompare;
    for (ExprPtr& arg : parent->args) arg = mark(arg, has_fields);
    return parent;
  };
  return mark(Rewrite(bound, mark_arguments), /*is_field=*/false);
}

std::string PlacedExpressionBinder::TextOf(const ExprPtr& bound) const {
  const auto mark = [this](const ExprPtr& node) -> ExprPtr {
    const auto column = std::ranges::find(scope_.columns(), node->index, &ScopeColumn::id);
    if (node->kind != ExprKind::kColumn || column == scope_.columns().end()) return nullptr;
    auto marked = std::make_shared<Expr>(*node);
    marked->name = ToMarker(OwnColumnNamed(column->name));
    if (kind_ == DefinitionPlace::Kind::kOldAndNew) marked->name.insert(0, column->table + ".");
    if (kind_ == DefinitionPlace::Kind::kValue) marked->name = "VALUE";
    return marked;
  };
  return PrintedWithCasts(Rewrite(WithMarkedRows(bound, /*as_names=*/false), mark));
}

std::string PlacedExpressionBinder::ParsableTextOf(const ExprPtr& bound) const {
  return PrintedWithCasts(WithMarkedRows(bound, /*as_names=*/true));
}

ExpressionDefiner::ExpressionDefiner(const DefinitionPlace& place, const FormatSettings& settings,
                                     CatalogView* view)
    : place_(place),
      context_(ContextOfDefinition(settings, view, &log_)),
      binder_(place, &context_) {
  log_.SetOwnRows(&binder_.scope());
}

SqlResult<StoredSql> ExpressionDefiner::TreeOf(const ast::Expr& written, const ExprPtr& bound) {
  log_.NoteTargetType(bound->type);
  return log_.Encode(StoredSql::Form::kExpression, {.expression = &written}, binder_.TextOf(bound));
}

SqlResult<StoredSql> ExpressionDefiner::ForCluster(const StoredSql& tree) {
  CatalogView* const view = context_.view;
  // Text also keeps the meaning that a temporary table's expression has until finalizing.
  ASSIGN_OR_RETURN(const bool is_early,
                   view == nullptr ? SqlResult<bool>(false) : FollowsOldNames(view));
  const bool has_row = tree.Find(Reference::Kind::kWholeRow).has_value();
  const bool needs_text = is_early || !CheckMayStoreTrees(view, "").has_value();
  // LIKE could copy the tree of a temporary table to a permanent one.
  if (has_row && needs_text) return NeedsTrees("a whole row in a definition");
  StoredSql stored = needs_text ? tree.AsText() : tree;
  RETURN_IF_ERROR(CheckReadsAlike(stored, place_, view));
  return stored;
}

SqlResult<StoredSql> ExpressionDefiner::ConditionForCluster(const StoredSql& tree) {
  return ForCluster(WithColumnIds(tree, *place_.owner));
}

Type TypeOfValueIn(const TypeDescriptor& domain) {
  const bool is_own_c = CollationOf(domain.base.id) == kCCollation && domain.base_domain == 0;
  return is_own_c ? Uncollated(domain.base) : domain.base;
}

SqlStatus CheckMayStoreTrees(const CatalogView* view, std::string_view what) {
  if (view == nullptr || view->scope().usable_format >= ClusterFormat::kNinth) return {};
  return NeedsTrees(what);
}

SqlResult<ast::ExprPtr> Reprinted(const StoredSql& stored, const TableDescriptor& table,
                                  CatalogView* view) {
  if (!stored.is_tree()) return OpenExpression(stored);
  ASSIGN_OR_RETURN(const ast::ExprPtr opened, OpenExpression(stored));
  BindContext context = ContextOfStored(view, TextMode::Purpose::kRewrite);
  context.invoker = kRootRoleId;
  PlacedExpressionBinder binder(DefinitionPlace::In(table), &context);
  ASSIGN_OR_RETURN(const ExprPtr bound, binder.BindStored(*opened));
  return ParseStoredExpression(StoredSql::Expression(binder.ParsableTextOf(bound)),
                               opened->is_stored);
}

}  // namespace steno::sql
