// CREATE VIEW, and what keeps a query's rows: CREATE TABLE AS, materialized views.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sql/binder/change/view_target.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/define_view.h"
#include "sql/binder/stored/open.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/temporary.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/streaming.h"
#include "sql/schema/scoped_view.h"
#include "sql/schema/table/table_options.h"
#include "sql/schema/tablespace/resolve.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/limits.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/collation_names.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

using ViewColumn = ViewDescriptor::Column;

SqlResult<ViewDescriptor::Check> CheckOptionOf(const ast::CreateViewStatement& create) {
  using Written = ast::CreateViewStatement::Check;
  using Check = ViewDescriptor::Check;
  Check check = create.check == Written::kNone    ? Check::kNone
                : create.check == Written::kLocal ? Check::kLocal
                                                  : Check::kCascaded;
  for (const ast::Option& option : create.options) {
    if (option.name == "security_barrier" || option.name == "security_invoker") continue;
    if (option.name != "check_option") {
      return errors::InvalidParameterValue(
          fmt::format("unrecognized parameter \"{}\"", option.name));
    }
    if (option.text != "local" && option.text != "cascaded") {
      return errors::InvalidParameterValue("invalid value for enum option \"check_option\": " +
                                           option.text);
    }
    check = option.text == "local" ? Check::kLocal : Check::kCascaded;
  }
  return check;
}

bool HasOption(const ast::CreateViewStatement& create, std::string_view name) {
  return std::ranges::any_of(create.options, [name](const ast::Option& option) {
    const SqlResult<Datum> value =
        TextIn(Type{TypeId::kBool}, option.text, FormatSettings::Default());
    return option.name == name && (!value.has_value() || value->as_bool());
  });
}

// The type of a column for such values: see RulesOfKeys.
Type TypeOfColumnFor(Type type) {
  if (IsCollated(type.id)) type.id = WithCollation(type.id, RulesOfKeys(CollationOf(type.id)));
  return type;
}

// Who uses the view relies on its columns: new ones can come at the end alone.
SqlStatus CheckReplacement(const ViewDescriptor& before, const std::vector<ViewColumn>& now) {
  const auto refuse = [](std::string message) {
    return errors::Make(sqlstate::kInvalidTableDefinition, std::move(message));
  };
  if (now.size() < before.columns.size()) return refuse("cannot drop columns from view");
  for (size_t i = 0; i < before.columns.size(); ++i) {
    const ViewColumn& old = before.columns[i];
    if (old.name != now[i].name) {
      return refuse(fmt::format("cannot change name of view column \"{}\" to \"{}\"", old.name,
                                now[i].name))
          .WithHint("Use ALTER VIEW ... RENAME COLUMN ... to change name of view column instead.");
    }
    if (TypeOfColumnFor(old.type) != TypeOfColumnFor(now[i].type)) {
      return refuse(fmt::format("cannot change data type of view column \"{}\" from {} to {}",
                                old.name, FormatType(old.type), FormatType(now[i].type)));
    }
  }
  return {};
}

// What CREATE OR REPLACE keeps.
void Inherit(const ViewDescriptor& before, ViewDescriptor* view) {
  view->id = before.id;
  view->version = before.version;
  view->triggers = before.triggers;
  for (size_t i = 0; i < before.columns.size(); ++i) {
    view->columns[i].default_expr = before.columns[i].default_expr;
  }
}

bool UsesItself(const ViewDescriptor& view) {
  return std::ranges::any_of(view.query.uses,
                             [&](const StoredQuery::Use& use) { return use.relation == view.id; });
}

bool UsesTemporary(const StoredQuery& query) {
  return std::ranges::any_of(query.uses,
                             [](const StoredQuery::Use& use) { return IsTemporary(use.relation); });
}

// A recursive view shows a member of WITH that has its name. Empty: it is none.
SqlResult<std::vector<ParsedStatement>> RecursiveQuery(const ast::CreateViewStatement& create) {
  if (!create.recursive) return std::vector<ParsedStatement>();
  std::string columns;
  for (const std::string& name : create.columns) {
    columns += (columns.empty() ? "" : ", ") + QuoteIdentifier(name);
  }
  const std::string name = QuoteIdentifier(create.name.name);
  return Parse(fmt::format("WITH RECURSIVE {} ({}) AS ({}) SELECT {} FROM {}", name, columns,
                           ToSql(*create.query), columns, name),
               TextOrigin::kInternal);
}

SqlStatus MakeTemporary(const std::string& view, SchemaContext* context) {
  const SqlError notice =
      errors::Make("00000", fmt::format("view \"{}\" will be a temporary view", view));
  context->notice("NOTICE", notice);
  ASSIGN_OR_RETURN(context->db, context->host->BeginTemporary());
  return {};
}

Task<SqlResult<ViewDefinition>> Define(const ast::Query* query, ast::Names names,
                                       SchemaContext* context) {
  ViewDefinition definition;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(definition,
                     DefineView(*query, names, *context->eval->settings, context->view));
    return {};
  };
  SqlStatus bound = co_await BindNames(std::move(bind), context);
  CO_RETURN_IF_ERROR(bound);
  co_return definition;
}

// AS OF SYSTEM TIME can return domains and collations that have been dropped since.
Task<SqlStatus> ForgetDroppedDomains(std::vector<ViewColumn>* columns, SchemaContext* context) {
  for (ViewColumn& column : *columns) {
    if (column.collation >= kFirstUserId) {
      CO_ASSIGN_OR_RETURN(const CatalogView::Loaded collation,
                          co_await context->catalog->LoadRelation(context->txn, column.collation));
      if (!collation.relation.has_value()) column.collation = 0;
    }
    if (column.domain < kFirstUserId) continue;
    CO_ASSIGN_OR_RETURN(
        const CatalogView::Loaded domain,
        co_await context->catalog->LoadRelation(context->txn, StoredDomainOf(column.domain)));
    if (!domain.relation.has_value()) column.domain = 0;
  }
  co_return SqlStatus();
}

Task<SqlStatus> StoreSecurityOptions(DescriptorId view, const ast::CreateViewStatement* create,
                                     SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RelationAccess before, co_await ReadRelationAccess(context->txn, view));
  RelationAccess access = before;
  access.as_invoker = HasOption(*create, "security_invoker");
  access.set_barrier(HasOption(*create, "security_barrier"));
  if (access != before) PutRelationAccess(context->txn, view, access);
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> ChangeViewOptions(const ast::AlterTableAction* action, DescriptorId view_id,
                                  SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(view_id, context));
  ViewDescriptor view = *AsView(relation);
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, view_id));
  ast::CreateViewStatement given;
  if (action->type == ast::AlterTableAction::Type::kSetOptions) given.options = action->options;
  CO_ASSIGN_OR_RETURN(const ViewDescriptor::Check check, CheckOptionOf(given));
  for (const ast::Option& option : action->options) {
    if (option.name == "check_option") view.check = check;
    if (option.name == "security_invoker") access.as_invoker = HasOption(given, option.name);
    if (option.name == "security_barrier") access.set_barrier(HasOption(given, option.name));
  }
  if (view.check != ViewDescriptor::Check::kNone && !view.updatable) {
    co_return errors::FeatureNotSupported(
        "WITH CHECK OPTION is supported only on automatically updatable views");
  }
  PutRelationAccess(context->txn, view_id, access);
  PutChanged(std::make_shared<const ViewDescriptor>(std::move(view)), context);
  co_return SqlStatus();
}

Task<SqlStatus> ChangeViewDefault(const ast::AlterTableAction* action, DescriptorId view_id,
                                  SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(view_id, context));
  ViewDescriptor view = *AsView(relation);
  const auto found = std::ranges::find(view.columns, action->name, &ViewColumn::name);
  if (found == view.columns.end())
    co_return errors::UndefinedColumnOfRelation(action->name, view.name);
  StoredSql& text = found->default_expr;
  text.clear();
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    if (action->expr == nullptr) return {};
    ColumnDescriptor column;
    column.name = found->name;
    column.type = found->type;
    RETURN_IF_ERROR(
        BindDefault(*action->expr, column, *context->eval->settings, context->view, &text));
    return {};
  };
  SqlStatus bound = co_await BindNames(std::move(bind), context);
  CO_RETURN_IF_ERROR(bound);
  PutChanged(std::make_shared<const ViewDescriptor>(std::move(view)), context);
  co_return SqlStatus();
}

namespace {

// A cast to a domain needs USAGE on it, whether or not the new column keeps the domain.
Task<SqlStatus> CheckMayUseDomains(const ast::Query* query, SchemaContext* context) {
  if (context->scope.user == kRootRoleId || query->body->kind != ast::QueryBodyKind::kSelect)
    co_return SqlStatus();
  AskedTypes domains;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    for (const ast::SelectItem& item : ast::As<ast::Select>(*query->body).items) {
      if (item.expr->kind != ast::ExprKind::kTypeCast) continue;
      TypePtr domain;
      const SqlResult<Type> type =
          BindType(ast::As<ast::TypeCast>(*item.expr).type, context->view, &domain);
      if (!type.has_value() && IsNeedsLoading(type.error())) return type.error();
      if (domain != nullptr) AddAskedType(Type(), domain->id, &domains);
    }
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
  co_return co_await CheckMayUse(std::move(domains), context);
}

// A view is updatable only if its source is, which has just been replaced.
Task<SqlStatus> UpdateViewsOver(DescriptorId source, SchemaContext* context) {
  std::vector<DescriptorId> changed = {source};
  for (size_t i = 0; i < changed.size(); ++i) {
    CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, changed[i]));
    for (const DependencyEntry& entry : entries) {
      if (entry.kind != DependencyKind::kView) continue;
      CO_ASSIGN_OR_RETURN(const Relation user, co_await LockRelation(entry.dependent, context));
      if (AsView(user) == nullptr) continue;
      ViewDescriptor view = *AsView(user);
      ScopedView catalog(context);
      const CatalogView::ActingAs unchecked(catalog.get(), kRootRoleId);
      std::function<SqlStatus()> inspect = [&]() -> SqlStatus {
        const auto target = InspectViewTarget(view, *context->eval->settings, context->view);
        if (!target.has_value() && IsNeedsLoading(target.error())) return target.error();
        view.updatable = target.has_value();
        return {};
      };
      CO_RETURN_IF_ERROR(co_await BindNames(std::move(inspect), context));
      if (view.updatable == AsView(user)->updatable) continue;
      changed.push_back(view.id);
      PutChanged(std::make_shared<const ViewDescriptor>(std::move(view)), context);
    }
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlResult<std::string>> CreateView(const ast::CreateViewStatement* create,
                                        SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const std::vector<ParsedStatement> recursive, RecursiveQuery(*create));
  const ast::Query* const query =
      recursive.empty() ? create->query.get()
                        : ast::As<ast::SelectStatement>(*recursive[0].statement).query.get();
  ViewDescriptor view;
  view.name = create->name.name;
  view.database_id = context->scope.database_id;
  view.owner = context->scope.user;
  CO_ASSIGN_OR_RETURN(view.check, CheckOptionOf(*create));
  CO_ASSIGN_OR_RETURN(view.schema_id, co_await SchemaToCreateIn(create->name, context));
  CO_ASSIGN_OR_RETURN(ViewDefinition definition, co_await Define(query, create->columns, context));
  CO_RETURN_IF_ERROR(co_await CheckMayUseDomains(query, context));
  view.query = std::move(definition.query);
  view.columns = std::move(definition.columns);
  CO_RETURN_IF_ERROR(co_await ForgetDroppedDomains(&view.columns, context));
  if (UsesTemporary(view.query) && !context->host->creates_temporary()) {
    CO_RETURN_IF_ERROR(MakeTemporary(view.name, context));
    CO_ASSIGN_OR_RETURN(view.schema_id, co_await SchemaToCreateIn(create->name, context));
  }
  CO_ASSIGN_OR_RETURN(const auto taken, co_await Catalog::FindEntry(context->txn, view.schema_id,
                                                                    view.name, /*lock=*/true));
  if (!taken.has_value() || !create->or_replace) {
    SqlStatus free = co_await CheckNameIsFree(view.schema_id, view.name, context);
    CO_RETURN_IF_ERROR(free);
    CO_ASSIGN_OR_RETURN(view.id, co_await AllocateDescriptorIds(context->db, 1));
    PutNamespaceEntry(context->txn, view.schema_id, view.name,
                      {NamespaceEntry::Kind::kView, view.id, 0});
  } else {
    if (taken->kind != NamespaceEntry::Kind::kView) {
      co_return errors::WrongObjectType(view.name, "a view");
    }
    CO_ASSIGN_OR_RETURN(const Relation before, co_await LockRelation(taken->id, context));
    CO_RETURN_IF_ERROR(co_await CheckMayChange(before, 0, context));
    view.owner = OwnerOf(before);
    CO_RETURN_IF_ERROR(CheckReplacement(*AsView(before), view.columns));
    Inherit(*AsView(before), &view);
    view.updatable = AsView(before)->updatable;
    if (UsesItself(view)) {
      co_return errors::Make(
          sqlstate::kInvalidObjectDefinition,
          fmt::format("infinite recursion detected in rules for relation \"{}\"", view.name));
    }
  }
  std::function<SqlStatus()> see = [&]() -> SqlStatus {
    const SqlResult<ViewTarget> target =
        InspectViewTarget(view, *context->eval->settings, context->view);
    if (!target.has_value() && IsNeedsLoading(target.error())) return target.error();
    view.updatable = target.has_value();
    if (view.updatable || view.check == ViewDescriptor::Check::kNone) return {};
    return errors::FeatureNotSupported(
               "WITH CHECK OPTION is supported only on automatically updatable views")
        .WithHint(target.error().detail);
  };
  const bool was_updatable = view.updatable;
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(see), context));
  const auto made = std::make_shared<const ViewDescriptor>(std::move(view));
  PutChanged(made, context);
  SqlStatus given = co_await (taken.has_value() ? CheckMayUse(AskedTypesOf(made), context)
                                                : PutNewAccess(made, context));
  CO_RETURN_IF_ERROR(given);
  CO_RETURN_IF_ERROR(co_await StoreSecurityOptions(made->id, create, context));
  if (taken.has_value() && made->updatable != was_updatable) {
    CO_RETURN_IF_ERROR(co_await UpdateViewsOver(made->id, context));
  }
  co_return std::string("CREATE VIEW");
}

namespace {

SqlStatus AddColumns(const std::vector<ViewColumn>& columns, const ast::Names& names,
                     TableDescriptor* table) {
  if (names.size() > columns.size()) {
    return errors::Make(sqlstate::kSyntaxError, "too many column names were specified");
  }
  if (columns.size() > static_cast<size_t>(kColumnsMax)) {
    return errors::Make("54011", "tables can have at most 1600 columns");
  }
  for (size_t i = 0; i < columns.size(); ++i) {
    ColumnDescriptor column;
    column.id = table->next_column_id++;
    column.name = i < names.size() ? names[i] : columns[i].name;
    column.domain = columns[i].domain;
    column.collation = columns[i].collation;
    if (column.collation == 0 && CollationOf(columns[i].type.id) == kCCollation)
      column.collation = kCCollationOid;
    column.type = TypeOfColumnFor(columns[i].type);
    RETURN_IF_ERROR(CheckColumnType(column));
    if (table->FindColumn(column.name) != nullptr) return errors::DuplicateColumn(column.name);
    table->columns.push_back(std::move(column));
  }
  return {};
}

// A query with AS OF SYSTEM TIME can return types that have been dropped since.
Task<SqlStatus> CheckTypesExist(const TableDescriptor* table, SchemaContext* context) {
  for (const ColumnDescriptor& column : table->columns) {
    if (!IsOwnType(column.type.id)) continue;
    const DescriptorId rows_of = RelationOfRowType(static_cast<uint32_t>(column.type.id));
    if (IsTemporary(rows_of) && !context->host->creates_temporary()) {
      co_return Unsupported("a permanent column with the row type of a temporary table");
    }
    const auto id = rows_of != 0 ? rows_of : static_cast<DescriptorId>(EnumOf(column.type.id));
    CO_ASSIGN_OR_RETURN(const CatalogView::Loaded type,
                        co_await context->catalog->LoadRelation(context->txn, id));
    if (type.relation.has_value()) continue;
    co_return errors::Make(sqlstate::kUndefinedObject,
                           fmt::format("the type of column \"{}\" has been dropped", column.name))
        .WithHint("Cast the column to text in the query.");
  }
  co_return SqlStatus();
}

Task<SqlStatus> InsertRows(const ast::Statement* source, DescriptorId table, SchemaContext* context,
                           int64_t* rows) {
  CO_ASSIGN_OR_RETURN(*rows, co_await context->host->InsertQuery(source, table));
  co_return SqlStatus();
}

// Runs the query into the table. Returns the number of rows.
Task<SqlResult<int64_t>> Populate(const ast::Statement* source, DescriptorId table,
                                  DescriptorId owner, SchemaContext* context) {
  int64_t rows = 0;
  std::function<Task<SqlStatus>()> insert = [&] {
    return InsertRows(source, table, context, &rows);
  };
  SqlStatus inserted = co_await RunAsOwner(owner, std::move(insert), context);
  CO_RETURN_IF_ERROR(inserted);
  co_return rows;
}

Task<SqlResult<int64_t>> PopulateFromStored(StoredQuery query, DescriptorId table,
                                            DescriptorId owner, SchemaContext* context) {
  ast::SelectStatement source;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(source.query, OpenQuery(query, context->view));
    return {};
  };
  SqlStatus bound = co_await BindNames(std::move(bind), context);
  CO_RETURN_IF_ERROR(bound);
  co_return co_await Populate(&source, table, owner, context);
}

std::string TagOf(const ast::CreateTableAsStatement& create, std::optional<int64_t> rows) {
  if (rows.has_value()) return fmt::format("SELECT {}", *rows);
  return create.materialized_view ? "CREATE MATERIALIZED VIEW" : "CREATE TABLE AS";
}

}  // namespace

Task<SqlResult<std::string>> CreateTableAs(const ast::CreateTableAsStatement* create,
                                           SchemaContext* context) {
  TableDescriptor table;
  table.name = create->name.name;
  table.database_id = context->scope.database_id;
  table.text_rules = CurrentTextRules();
  table.owner = context->scope.user;
  CO_ASSIGN_OR_RETURN(table.schema_id, co_await SchemaToCreateIn(create->name, context));
  SqlStatus free = co_await CheckNameIsFree(table.schema_id, table.name, context);
  if (!free.has_value()) {
    CO_RETURN_IF_ERROR(SkipOrFail(free.error(), create->if_not_exists, context));
    co_return TagOf(*create, std::nullopt);
  }
  CO_ASSIGN_OR_RETURN(table.tablespace,
                      co_await TablespaceOfNewTable(create->tablespace, nullptr, context));
  const ast::Statement* const source = create->source.get();
  std::vector<ViewColumn> columns;
  if (create->materialized_view) {
    if (source->kind != ast::StatementKind::kSelect) {
      co_return Unsupported("a materialized view of this statement");
    }
    const ast::Query* const query = ast::As<ast::SelectStatement>(*source).query.get();
    CO_ASSIGN_OR_RETURN(ViewDefinition definition,
                        co_await Define(query, create->columns, context));
    if (UsesTemporary(definition.query)) {
      co_return errors::FeatureNotSupported(
          "materialized views must not use temporary tables or views");
    }
    table.query = std::move(definition.query);
    table.populated = create->with_data;
    columns = std::move(definition.columns);
  } else {
    CO_ASSIGN_OR_RETURN(columns, co_await context->host->DescribeQuery(source));
  }
  if (source->kind == ast::StatementKind::kSelect) {
    CO_RETURN_IF_ERROR(
        co_await CheckMayUseDomains(ast::As<ast::SelectStatement>(*source).query.get(), context));
  }
  CO_RETURN_IF_ERROR(co_await ForgetDroppedDomains(&columns, context));
  CO_RETURN_IF_ERROR(AddColumns(columns, create->columns, &table));
  CO_RETURN_IF_ERROR(co_await SetTableOptions(&create->storage, &table, context));
  SqlStatus exist = co_await CheckTypesExist(&table, context);
  CO_RETURN_IF_ERROR(exist);
  CO_ASSIGN_OR_RETURN(table.id, co_await AllocateDescriptorIds(context->db, 2));
  AddHiddenKey(&table, table.id + 1);
  const DescriptorId id = table.id;
  if (context->host->creates_temporary()) context->host->SetOnCommit(id, create->on_commit);
  PutNewTable(table, context);
  const DescriptorId owner = table.owner;
  SqlStatus given =
      co_await PutNewAccess(std::make_shared<const TableDescriptor>(std::move(table)), context);
  CO_RETURN_IF_ERROR(given);
  if (!create->with_data) co_return TagOf(*create, std::nullopt);
  CO_RETURN_IF_ERROR(co_await MarkStreamedTables(context));
  // The query of a table is the caller's own, and runs without restrictions.
  Task<SqlResult<int64_t>> fill = create->materialized_view
                                      ? Populate(source, id, owner, context)
                                      : context->host->InsertQuery(source, id);
  CO_ASSIGN_OR_RETURN(const int64_t rows, co_await fill);
  co_return TagOf(*create, rows);
}

Task<SqlResult<std::string>> Refresh(const ast::RefreshStatement* refresh, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(auto table, co_await LockTable(refresh->name, context, kToMaintain));
  if (!table.has_value()) co_return errors::UndefinedTable(Dotted(refresh->name));
  if (!table->is_materialized_view()) {
    co_return errors::FeatureNotSupported(
        fmt::format("\"{}\" is not a materialized view", table->name));
  }
  if (refresh->concurrently && !refresh->with_data) {
    co_return errors::Make(sqlstate::kSyntaxError,
                           "CONCURRENTLY and WITH NO DATA options cannot be used together");
  }
  if (refresh->concurrently && !table->populated) {
    co_return errors::FeatureNotSupported(
        "CONCURRENTLY cannot be used when the materialized view is not populated");
  }
  const bool unique = std::ranges::any_of(table->indexes, [&](const IndexDescriptor& index) {
    return index.unique && !index.partial() && table->IsNamed(index);
  });
  if (refresh->concurrently && !unique) {
    co_return errors::Make(
        sqlstate::kObjectNotInPrerequisiteState,
        fmt::format("cannot refresh materialized view \"{}\" concurrently", table->name))
        .WithHint(
            "Create a unique index with no WHERE clause on one or more columns of the "
            "materialized view.");
  }
  SqlStatus cleared = co_await ClearRows(&*table, context);
  CO_RETURN_IF_ERROR(cleared);
  // A function in the query that reads the view must fail, and not find it empty.
  table->populated = false;
  const DescriptorId id = table->id;
  const DescriptorId owner = table->owner;
  const StoredQuery query = table->query;
  PutTable(*std::move(table), context);
  if (!refresh->with_data) co_return std::string("REFRESH MATERIALIZED VIEW");
  auto rows = co_await PopulateFromStored(query, id, owner, context);
  CO_RETURN_IF_ERROR(rows);
  CO_ASSIGN_OR_RETURN(TableDescriptor filled, co_await LockTable(id, context));
  filled.populated = true;
  PutTable(std::move(filled), context);
  co_return std::string("REFRESH MATERIALIZED VIEW");
}

}  // namespace steno::sql
