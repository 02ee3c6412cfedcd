#include "sql/binder/stored/define_view.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "absl/strings/str_replace.h"
#include "sql/binder/binder.h"
#include "sql/binder/query/select_parts.h"
#include "sql/binder/stored/name_log.h"
#include "sql/binder/stored/own_names.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/routine_calls.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Kind = Reference::Kind;

std::string ColumnMarker(const StoredColumn& column) {
  return ToMarker({Kind::kColumn, column.relation, column.number});
}

ast::ExprPtr LiteralOf(ast::Literal::Type type, std::string text) {
  auto literal = std::make_unique<ast::Literal>();
  literal->type = type;
  literal->text = std::move(text);
  return literal;
}

// Puts the position of its item in the place of `*key`, or of the keys of a grouping set, if it is
// in `items`; and takes it out of these.
void NumberKeys(ast::ExprPtr* key, std::map<const ast::Expr*, size_t>* items) {
  if (const auto item = items->extract(key->get())) {
    *key = LiteralOf(ast::Literal::Type::kInteger, std::to_string(item.mapped() + 1));
  } else if ((*key)->kind == ast::ExprKind::kGroupingSet) {
    for (ast::ExprPtr& one : static_cast<ast::GroupingSet&>(**key).args) NumberKeys(&one, items);
  } else if ((*key)->kind == ast::ExprKind::kRow) {
    for (ast::ExprPtr& one : static_cast<ast::RowExpr&>(**key).fields) NumberKeys(&one, items);
  }
}

// Puts markers in the place of names in a tree that this file has parsed for it, and so may change;
// the binder, which noted where they stand, sees it as constant.
class Marker {
 public:
  explicit Marker(const NameLog* log) : log_(*log) {}

  void Run() {
    for (const NameLog::Column& one : log_.columns) MarkColumn(one);
    for (const NameLog::Star& one : log_.stars) MarkStar(one);
    for (const NameLog::Field& one : log_.fields) {
      const_cast<ast::Indirection*>(one.ref)->steps[one.step].field = ColumnMarker(one.column);
    }
    // A member of WITH may have been bound several times.
    std::set<const std::vector<ast::SelectItem>*> marked;
    for (const NameLog::List& list : log_.lists) {
      if (marked.insert(list.written).second) MarkList(list);
    }
    for (const NameLog::Relation& one : log_.relations) {
      auto* ref = const_cast<ast::TableName*>(one.ref);
      if (ref->alias.name.empty()) ref->alias.name = ToMarker({Kind::kOwnName, one.id});
      // A query that is stored again still must not see the columns that were added since.
      uint32_t last = ref->name.schema == kByIdSchema ? LastColumnIn(ref->name.name) : 0;
      if (last == 0 && !one.columns.empty()) last = std::ranges::max(one.columns);
      ref->name = {};
      ref->name.name = ToMarker({Kind::kRelation, one.id, last});
    }
    for (const NameLog::NaturalJoin& one : log_.natural_joins) {
      auto* const join = const_cast<ast::Join*>(one.join);
      join->natural = false;
      join->using_columns = one.columns;
      if (one.columns.empty()) join->on = LiteralOf(ast::Literal::Type::kBool, "true");
    }
    for (const NameLog::Name& one : log_.others) {
      *const_cast<std::string*>(one.written) = ToMarker(one.stored);
    }
    MarkKeys();
    MarkTargets();
    MarkRoutines();
    MarkOperatorsAndCasts();
    for (const NameLog::Function& one : log_.functions) MarkEndsOfRows(one);
    for (const NameLog::Value& one : log_.values) {
      auto* const literal = const_cast<ast::Literal*>(one.literal);
      literal->text = one.text;
      const auto cast = log_.missing_casts.find(literal);
      if (cast == log_.missing_casts.end()) continue;
      // The log cannot replace a node, but the text of a number is printed as it is.
      literal->type = ast::Literal::Type::kNumeric;
      literal->text = "'" + one.text + "'::" + FormatType(cast->second);
    }
    for (const NameLog::Type& one : log_.types) {
      auto* type = const_cast<ast::TypeName*>(one.ref);
      if (one.names_array) type->array_bounds.push_back(-1);
      type->names = {ToMarker({Kind::kType, one.id})};
    }
    for (const NameLog::Collation& one : log_.collations) {
      const_cast<ast::CollateExpr*>(one.ref)->collation = {
          ToMarker({Kind::kCollation, one.id, static_cast<uint32_t>(one.rules)})};
    }
    for (const ast::ExprPtr* const argument : log_.collated_as_c) {
      auto& slot = const_cast<ast::ExprPtr&>(*argument);
      auto collate = std::make_unique<ast::CollateExpr>();
      collate->collation = {"pg_catalog", "C"};
      collate->operand = std::move(slot);
      slot = std::move(collate);
    }
  }

 private:
  void MarkKeys() const {
    std::map<const ast::Expr*, size_t> items;
    for (const NameLog::Key& one : log_.keys) items.emplace(one.written, one.item);
    for (const NameLog::Key& one : log_.keys) {
      if (!items.contains(one.written)) continue;
      auto* const select = const_cast<ast::Select*>(one.select);
      for (ast::ExprPtr& key : select->group_by) NumberKeys(&key, &items);
      for (ast::ExprPtr& key : select->distinct_on) NumberKeys(&key, &items);
      if (one.tail == nullptr) continue;
      for (ast::SortItem& key : const_cast<ast::Query*>(one.tail)->order_by) {
        NumberKeys(&key.expr, &items);
      }
    }
  }

  void MarkTargets() const {
    for (const NameLog::Target& one : log_.targets) {
      if (one.alias->empty())
        *const_cast<std::string*>(one.alias) = ToMarker({Kind::kOwnName, one.id});
      auto* const name = const_cast<ast::QualifiedName*>(one.name);
      const uint32_t last = name->schema == kByIdSchema ? LastColumnIn(name->name) : 0;
      *name = {};
      name->name = ToMarker({Kind::kRelation, one.id, last != 0 ? last : one.last_column});
    }
    for (const NameLog::TargetColumn& one : log_.target_columns) {
      const_cast<ast::TargetColumn*>(one.ref)->name = ColumnMarker(one.column);
    }
    for (const NameLog::Insert& one : log_.inserts) {
      auto& columns = const_cast<ast::InsertStatement*>(one.statement)->columns;
      columns.resize(one.columns.size());
      for (size_t i = 0; i < columns.size(); ++i) columns[i].name = ColumnMarker(one.columns[i]);
    }
  }

  void MarkRoutines() const {
    std::map<const ast::Expr*, std::string> names;
    for (const NameLog::Routine& one : log_.routines) {
      auto* const ref = const_cast<ast::FunctionCall*>(one.ref);
      names.emplace(ref, ref->name.back());
      ref->name = {ToMarker({one.oid == 0 ? Kind::kType : Kind::kRoutine, one.all, one.oid})};
    }
    // In FROM the function's name is an alias, too.
    for (const NameLog::Function& one : log_.functions) {
      const auto is_own = [&](const ast::FunctionRef::Member& member) {
        return names.contains(member.call.get());
      };
      if (std::ranges::none_of(one.ref->members, is_own)) continue;
      auto* const ref = const_cast<ast::FunctionRef*>(one.ref);
      const auto first = names.find(ref->members[0].call.get());
      if (ref->alias.name.empty() && first != names.end()) ref->alias.name = first->second;
      if (ref->members.size() > 1) ref->alias.columns = one.columns;
    }
  }

  void MarkOperatorsAndCasts() const {
    for (const NameLog::Operator& one : log_.operators) {
      const_cast<ast::OperatorName*>(one.ref)->schema =
          ToMarker({Kind::kRoutine, one.all, one.oid});
    }
    std::set<const ast::TypeCast*> marked;
    for (const NameLog::Cast& one : log_.casts) {
      if (!marked.insert(one.ref).second) continue;
      ast::ExprPtr& operand = const_cast<ast::TypeCast*>(one.ref)->operand;
      if (one.function.empty()) {
        auto text = std::make_unique<ast::TypeCast>();
        text->type.names = {"pg_catalog", "text"};
        if (one.by_element) text->type.array_bounds.push_back(-1);
        text->operand.swap(operand);
        operand = std::move(text);
        continue;
      }
      auto call = std::make_unique<ast::FunctionCall>();
      call->name = one.function;
      call->args.emplace_back().value.swap(operand);
      operand = std::move(call);
    }
  }

  static void MarkEndsOfRows(const NameLog::Function& one) {
    if (one.widths.empty()) return;
    ast::Alias& alias = const_cast<ast::FunctionRef*>(one.ref)->alias;
    if (alias.name.empty()) return;
    alias.columns = one.columns;
    auto at = alias.columns.begin();
    for (const size_t width : one.widths) {
      at =
          alias.columns.insert(at + static_cast<ptrdiff_t>(width), ToMarker({Kind::kEndOfRow})) + 1;
    }
  }

  static std::string Qualifier(const std::string& table, const StoredColumn& column) {
    return column.by_own_name ? ToMarker({Kind::kOwnName, column.relation}) : table;
  }

  static void MarkColumn(const NameLog::Column& one) {
    ast::Names& names = const_cast<ast::ColumnRef*>(one.ref)->names;
    if (one.row) {
      names = {Qualifier(one.table, one.column)};
      return;
    }
    const std::string table = names.size() > 1 ? names[names.size() - 2] : one.table;
    const std::string name = names.back();
    names.clear();
    if (!table.empty()) names.push_back(Qualifier(table, one.column));
    names.push_back(one.column.number == 0 ? name : ColumnMarker(one.column));
  }

  static ast::Names StoredNamesOf(const ScopeColumn& column) {
    ast::Names names;
    if (!column.table.empty()) names.push_back(Qualifier(column.table, column.source));
    names.push_back(column.source.number == 0 ? column.name : ColumnMarker(column.source));
    return names;
  }

  // The star's node becomes the first column, because the log may name it again.
  static void MarkStar(const NameLog::Star& one) {
    auto* const first = const_cast<ast::ColumnRef*>(one.ref);
    if (!std::exchange(first->star, false)) return;
    first->names = StoredNamesOf(one.columns[0]);
    auto& row = const_cast<ast::ExprList&>(*one.row);
    auto at = std::ranges::find_if(row, [&](const ast::ExprPtr& e) { return e.get() == first; });
    for (size_t i = 1; i < one.columns.size(); ++i) {
      auto ref = std::make_unique<ast::ColumnRef>();
      ref->names = StoredNamesOf(one.columns[i]);
      at = row.insert(at + 1, std::move(ref));
    }
  }

  // Writes stars out, and gives each item the name that it has now.
  static void MarkList(const NameLog::List& list) {
    auto& written = const_cast<std::vector<ast::SelectItem>&>(*list.written);
    std::vector<ast::SelectItem> items;
    for (size_t i = 0; i < written.size(); ++i) {
      const NameLog::Item& logged = list.items[i];
      if (logged.star.empty()) {
        items.push_back(std::move(written[i]));
        if (logged.name != "?column?") items.back().label = logged.name;
        continue;
      }
      for (const ScopeColumn& column : logged.star) {
        auto ref = std::make_unique<ast::ColumnRef>();
        ref->names = StoredNamesOf(column);
        ast::SelectItem& item = items.emplace_back();
        item.expr = std::move(ref);
        item.label = column.name;
      }
    }
    written = std::move(items);
  }

  const NameLog& log_;
};

// Like CollectColumns, but skips whole rows that only become text or JSON, because these work with
// whatever columns their table has. `printed`: `e` is the input of such a conversion.
void CollectNeeded(const Expr& e, bool printed, std::set<int>* ids) {
  if (printed && e.kind == ExprKind::kRow && !e.value.is_null()) return;
  if (e.kind == ExprKind::kColumn) ids->insert(e.index);
  const TypeId type = e.type.id;
  const bool converts = e.kind == ExprKind::kCast || e.kind == ExprKind::kFunction;
  const bool prints = converts && e.args.size() == 1 &&
                      (IsStringType(type) || type == TypeId::kJson || type == TypeId::kJsonb);
  // An outer join wraps the row in a CASE, which may be cast to record.
  const bool passes = printed && (e.kind == ExprKind::kCase ||
                                  (e.kind == ExprKind::kCast && type == TypeId::kRecord));
  for (const ExprPtr& arg : e.args) CollectNeeded(*arg, prints || passes, ids);
}

// The columns of tables that the expressions of a plan use, but for those that projections only
// pass on: whoever looks at these has a name for them.
void CollectUses(const LogicalNode& node, const ColumnTable& columns,
                 std::map<DescriptorId, std::set<uint32_t>>* uses) {
  ForEachColumnExpr(node, [&](const ExprPtr& e) {
    const bool passed_on =
        node.kind == LogicalKind::kProject && e != nullptr && e->kind == ExprKind::kColumn;
    if (e == nullptr || passed_on) return;
    std::set<int> ids;
    CollectNeeded(*e, /*printed=*/false, &ids);
    for (const int id : ids) {
      const ColumnInfo& info = columns.Get(id);
      const auto use = uses->find(info.table_id);
      if (use != uses->end()) use->second.insert(static_cast<uint32_t>(info.column_number));
    }
  });
  for (const LogicalPtr& input : node.inputs) CollectUses(*input, columns, uses);
}

// Returns the objects that the query names, each with the columns or overloads that it uses.
// Columns that have an alias may be missing.
std::map<DescriptorId, std::set<uint32_t>> NamedUsesOf(const NameLog& log,
                                                       const LogicalStatement& plan) {
  std::map<DescriptorId, std::set<uint32_t>> uses;
  for (const NameLog::Relation& relation : log.relations) uses[relation.id];
  for (const NameLog::Type& type : log.types) uses[type.id];
  for (const NameLog::Collation& collation : log.collations) uses[collation.id];
  for (const DescriptorId constant : log.constants) uses[constant];
  for (const auto& [all, oid] : log.routine_constants) uses[all].insert(oid);
  for (const NameLog::Routine& routine : log.routines) {
    auto& parts = uses[routine.all];
    if (routine.oid != 0) parts.insert(routine.oid);
  }
  for (const NameLog::Operator& op : log.operators) uses[op.all].insert(op.oid);
  const auto add = [&](const StoredColumn& column) {
    if (column.number != 0) uses[column.relation].insert(column.number);
  };
  for (const NameLog::Column& column : log.columns) {
    if (!column.row) add(column.column);
  }
  for (const NameLog::Field& field : log.fields) add(field.column);
  for (const NameLog::Star& star : log.stars) {
    for (const ScopeColumn& column : star.columns) add(column.source);
  }
  for (const NameLog::Function& function : log.functions)
    std::ranges::for_each(function.sources, add);
  for (const NameLog::NaturalJoin& join : log.natural_joins)
    std::ranges::for_each(join.sources, add);
  for (const NameLog::List& list : log.lists) {
    for (const NameLog::Item& item : list.items) {
      for (const ScopeColumn& column : item.star) add(column.source);
    }
  }
  // Columns that no name stands for alone, such as those of USING.
  CollectUses(*plan.root, plan.columns, &uses);
  for (const LogicalInitPlan& init : plan.init_plans) CollectUses(*init.plan, plan.columns, &uses);
  for (const LogicalCte& cte : plan.ctes) {
    if (cte.plan != nullptr) CollectUses(*cte.plan, plan.columns, &uses);
  }
  return uses;
}

std::vector<StoredQuery::Use> UsesOf(const NameLog& log, const LogicalStatement& plan) {
  std::map<DescriptorId, std::set<uint32_t>> uses = NamedUsesOf(log, plan);
  for (const NameLog::Relation& relation : log.relations) {
    // Column aliases go by position, so dropping one of these columns would shift them.
    const size_t aliased = std::min(relation.ref->alias.columns.size(), relation.columns.size());
    const std::span<const uint32_t> columns = std::span(relation.columns).first(aliased);
    uses[relation.id].insert(columns.begin(), columns.end());
  }
  std::vector<StoredQuery::Use> out;
  for (const auto& [relation, ids] : uses) {
    // Relations of the system are always there.
    if (relation < kFirstUserId) continue;
    out.push_back({relation, std::vector<uint32_t>(ids.begin(), ids.end())});
  }
  return out;
}

SqlResult<std::vector<ViewDescriptor::Column>> ColumnsOf(const LogicalStatement& plan,
                                                         const ast::Names& names) {
  if (names.size() > plan.output.size()) {
    return errors::Make(sqlstate::kSyntaxError,
                        "CREATE VIEW specifies more column names than columns");
  }
  std::vector<ViewDescriptor::Column> columns;
  std::set<std::string> seen;
  for (size_t i = 0; i < plan.output.size(); ++i) {
    const std::string& name = i < names.size() ? names[i] : plan.output[i].name;
    if (!seen.insert(name).second) return errors::DuplicateColumn(name);
    if (plan.output[i].type.id == TypeId::kRecord) {
      return errors::Make(sqlstate::kInvalidTableDefinition,
                          "column \"" + name + "\" has pseudo-type record");
    }
    const OutputColumn& one = plan.output[i];
    columns.push_back(
        {.name = name, .type = one.type, .domain = one.domain, .collation = one.collation});
  }
  return columns;
}

// Subqueries do not count, because their columns have fixed names.
bool IsOperand(const ast::TableRef& table, const ast::TableRef& of) {
  if (of.kind != ast::TableRefKind::kJoin) return &table == &of;
  const auto& join = ast::As<ast::Join>(of);
  return IsOperand(table, *join.left) || IsOperand(table, *join.right);
}

// Whether USING or NATURAL looks for a column `name` in `table`.
bool IsJoinedBy(const ast::TableRef& table, const std::string& name, const NameLog& log) {
  return std::ranges::any_of(log.natural_joins, [&](const NameLog::NaturalJoin& one) {
    return std::ranges::count(one.columns, name) > 0 && IsOperand(table, *one.join);
  });
}

// Replaces each (row).* with its fields, so that the query keeps its columns if the type gains one.
// Returns whether there was any. The log has inner lists first, and is invalid afterwards.
SqlResult<bool> ExpandFields(const NameLog& log) {
  bool expanded = false;
  std::set<const std::vector<ast::SelectItem>*> seen;
  for (const NameLog::List& list : log.lists) {
    if (!seen.insert(list.written).second) continue;
    auto& items = const_cast<std::vector<ast::SelectItem>&>(*list.written);
    std::vector<ast::SelectItem> written = std::exchange(items, {});
    for (size_t i = 0; i < written.size(); ++i) {
      if (!ShowsAllFields(*written[i].expr)) {
        items.push_back(std::move(written[i]));
        continue;
      }
      expanded = true;
      ast::Indirection::Step& last = static_cast<ast::Indirection&>(*written[i].expr).steps.back();
      last.type = ast::Indirection::Step::Type::kField;
      for (const std::string& field : list.items[i].fields) {
        last.field = field;
        ASSIGN_OR_RETURN(items.emplace_back().expr,
                         ParseExpression(ToSql(*written[i].expr), TextOrigin::kInternal));
      }
    }
  }
  return expanded;
}

// `rename`: if not null, `query` is a stored one, and gets the field's new name.
SqlResult<StoredQuery> StoredQueryOf(const ast::Query& query, BindOptions options,
                                     CatalogView* view, const FieldRename* rename = nullptr) {
  const std::string written = ToSql(query);
  RETURN_IF_ERROR(CheckNoMarker(written));
  ASSIGN_OR_RETURN(const std::vector<ParsedStatement> own, Parse(written, TextOrigin::kInternal));
  auto* tree = static_cast<ast::SelectStatement*>(own[0].statement.get())->query.get();
  NameLog log;
  log.expands_fields = true;
  options.names = &log;
  FieldSearch search{rename};
  options.field_search = rename == nullptr ? nullptr : &search;
  if (rename != nullptr) MarkStored(own[0].statement.get());
  ASSIGN_OR_RETURN(const LogicalStatement plan, BindQueryStatement(*tree, options, view));
  ASSIGN_OR_RETURN(const bool expanded, ExpandFields(log));
  if (expanded) return StoredQueryOf(*tree, options, view, rename);
  if (rename != nullptr) search.Rename(tree);
  StoredQuery out;
  out.uses = UsesOf(log, plan);
  RETURN_IF_ERROR(PutMarkers(log));
  QualifyAmbiguousTypes(own[0].statement.get());
  // A query that is stored again has these qualifiers, which ParseStoredQuery adds.
  const std::string text =
      absl::StrReplaceAll(ToSql(*tree), {{QuoteIdentifier(kBuiltInSchema) + ".", ""}});
  // An OID is enough for an object that has its own descriptor, unlike a function or an index.
  out.text = StoredSql::Query(WithoutMarkerQuotes(text)).Mapped([](Reference* name) {
    if (name->kind == Kind::kObject && name->id == name->part) *name = {Kind::kOid, name->part};
  });
  return out;
}

struct LoggedQuery {
  ast::QueryPtr tree;
  NameLog log;  // points into `tree`
  LogicalStatement plan;
};

SqlResult<LoggedQuery> BindWithLog(const StoredQuery& query, CatalogView* view) {
  LoggedQuery out;
  ASSIGN_OR_RETURN(out.tree, ParseStoredQuery(query, view));
  BindOptions options;
  options.checks_access = false;
  options.names = &out.log;
  ASSIGN_OR_RETURN(out.plan, BindQueryStatement(*out.tree, options, view));
  return out;
}

}  // namespace

std::vector<uint32_t> ColumnNumbersOf(const Relation& relation) {
  std::vector<uint32_t> numbers;
  if (IdOf(relation) < kFirstUserId) return numbers;
  if (const TablePtr table = AsTable(relation)) {
    for (const ColumnDescriptor& column : table->columns) {
      if (!column.hidden && column.state == ElementState::kPublic) numbers.push_back(column.id);
    }
  } else if (const ViewPtr view = AsView(relation)) {
    for (uint32_t number = 1; number <= view->columns.size(); ++number) numbers.push_back(number);
  }
  return numbers;
}

SqlStatus PutMarkers(const NameLog& log) {
  // These names get into the text without having been written.
  for (const NameLog::List& list : log.lists) {
    for (const NameLog::Item& item : list.items) {
      for (const ScopeColumn& column : item.star) RETURN_IF_ERROR(CheckNoMarker(column.name));
    }
  }
  for (const NameLog::NaturalJoin& join : log.natural_joins) {
    for (const std::string& name : join.columns) RETURN_IF_ERROR(CheckNoMarker(name));
  }
  for (const NameLog::Function& function : log.functions) {
    for (const std::string& name : function.columns) RETURN_IF_ERROR(CheckNoMarker(name));
  }
  Marker(&log).Run();
  return {};
}

SqlResult<ViewDefinition> DefineView(const ast::Query& query, const ast::Names& names,
                                     const FormatSettings& settings, CatalogView* view) {
  BindOptions options;
  options.settings = &settings;
  options.parameters_allowed = false;
  options.checks_access = false;
  ViewDefinition out;
  {
    ASSIGN_OR_RETURN(const LogicalStatement plan, BindQueryStatement(query, options, view));
    if (std::ranges::any_of(plan.ctes, &LogicalCte::changes)) {
      return errors::FeatureNotSupported(
          "views must not contain data-modifying statements in WITH");
    }
    ASSIGN_OR_RETURN(out.columns, ColumnsOf(plan, names));
  }
  ASSIGN_OR_RETURN(out.query, StoredQueryOf(query, options, view));
  return out;
}

SqlResult<std::set<DescriptorId>> TablesGroupedByKey(const StoredQuery& query, CatalogView* view) {
  if (query.text.bytes().find("GROUP BY") == std::string::npos) return std::set<DescriptorId>();
  ASSIGN_OR_RETURN(LoggedQuery bound, BindWithLog(query, view));
  return std::move(bound.log.grouped_by_key);
}

SqlResult<bool> QueryReadsColumn(const StoredQuery& query, DescriptorId relation, uint32_t column,
                                 CatalogView* view) {
  ASSIGN_OR_RETURN(const LoggedQuery bound, BindWithLog(query, view));
  return NamedUsesOf(bound.log, bound.plan)[relation].contains(column) ||
         std::ranges::count(bound.plan.reads.columns, std::pair(relation, column)) > 0;
}

SqlResult<bool> ShiftsAliasOfQuery(const StoredQuery& query, const DroppedField& field,
                                   CatalogView* view) {
  ASSIGN_OR_RETURN(const LoggedQuery bound, BindWithLog(query, view));
  return ShiftsUsedAlias(bound.log, field, view);
}

// Gives the function's first `count` columns their present names as aliases.
static void AliasColumnsOf(const NameLog::Function& function, ptrdiff_t count) {
  ast::Alias& alias = const_cast<ast::FunctionRef*>(function.ref)->alias;
  const ast::Expr& call = *function.ref->members[0].call;
  if (alias.name.empty() && call.kind == ast::ExprKind::kFunctionCall)
    alias.name = ast::As<ast::FunctionCall>(call).name.back();
  alias.columns.assign(function.columns.begin(), function.columns.begin() + count);
}

// The columns of a function in FROM have the names of its type's fields.
static bool AliasFunctionColumns(const NameLog& log, const std::string& field) {
  bool changed = false;
  for (const NameLog::Function& one : log.functions) {
    if (!one.has_fields || std::ranges::count(one.columns, field) == 0 ||
        std::ranges::count(one.ref->alias.columns, field) > 0)
      continue;
    AliasColumnsOf(one, std::ssize(one.columns));
    changed = true;
  }
  return changed;
}

// For functions that return the rows of the relation.
static bool AliasJoinedFunctionColumns(const NameLog& log, const FieldRename& rename) {
  if (rename.only_finds || !rename.relation.has_value()) return false;
  const auto is_renamed = [&rename](const StoredColumn& source) {
    return source.relation == IdOf(*rename.relation) && source.number == rename.column;
  };
  bool changed = false;
  for (const NameLog::Function& one : log.functions) {
    const ptrdiff_t position = std::ranges::find(one.columns, rename.from) - one.columns.begin();
    if (position == std::ssize(one.columns) || position < std::ssize(one.ref->alias.columns))
      continue;
    const auto joins_by_it = [&](const NameLog::NaturalJoin& join) {
      return IsOperand(*one.ref, *join.join) && std::ranges::any_of(join.sources, is_renamed);
    };
    if (std::ranges::none_of(log.natural_joins, joins_by_it)) continue;
    AliasColumnsOf(one, position + 1);
    changed = true;
  }
  return changed;
}

static bool AliasJoinColumns(const NameLog& log, const FieldRename& rename) {
  bool changed = false;
  for (const NameLog::Relation& use : log.relations) {
    const uint32_t last = LastColumnIn(use.ref->name.name);
    if (use.id != IdOf(*rename.relation) || (last != 0 && rename.column > last)) continue;
    if (!IsJoinedBy(*use.ref, rename.from, log) && !IsJoinedBy(*use.ref, rename.to, log)) continue;
    changed = true;
    ast::Alias& alias = const_cast<ast::TableName*>(use.ref)->alias;
    if (alias.name.empty()) alias.name = NameOf(*rename.relation);
    const auto count =
        static_cast<size_t>(std::ranges::find(use.columns, rename.column) - use.columns.begin());
    for (size_t i = alias.columns.size(); i <= count && i < use.columns.size(); ++i) {
      alias.columns.push_back(ColumnName(*rename.relation, use.columns[i]));
    }
  }
  return changed;
}

bool KeepColumnNames(const NameLog& log, const FieldRename& rename) {
  if (rename.only_finds) return false;
  return rename.relation.has_value() ? AliasJoinColumns(log, rename)
                                     : AliasFunctionColumns(log, rename.from);
}

SqlResult<StoredQuery> RenameInQuery(const StoredQuery& query, const FieldRename& rename,
                                     const FormatSettings& settings, CatalogView* view) {
  if (!rename.MayAffect(query.text)) return query;
  ASSIGN_OR_RETURN(const ast::QueryPtr tree,
                   ParseStoredQuery({WithoutOwnAliases(query.text), query.uses}, view));
  NameLog log;
  BindOptions options;
  options.settings = &settings;
  options.checks_access = false;
  options.names = &log;
  FieldSearch search{&rename};
  options.field_search = &search;
  RETURN_IF_ERROR(BindQueryStatement(*tree, options, view));
  const bool of_functions = AliasJoinedFunctionColumns(log, rename);
  if (!KeepColumnNames(log, rename) && !of_functions && !search.IsIn(*tree)) return query;
  return StoredQueryOf(*tree, options, view, &rename);
}

SqlResult<std::string> ToBindableText(const StoredQuery& query, CatalogView* view) {
  // All that is missing is asked for at once.
  std::map<DescriptorId, Relation> relations;
  bool missing = false;
  for (const StoredQuery::Use& use : query.uses) {
    SqlResult<Relation> found = view->FindRelation(use.relation);
    missing = missing || (!found.has_value() && IsNeedsLoading(found.error()));
    if (found.has_value()) {
      relations.emplace(use.relation, *std::move(found));
    } else if (!IsNeedsLoading(found.error())) {
      return std::move(found).error();
    }
  }
  if (missing) return NeedsLoading();
  const auto find = [&](DescriptorId id) -> std::optional<Relation> {
    if (const auto known = relations.find(id); known != relations.end()) return known->second;
    if (auto found = view->FindRelation(id); found.has_value()) return *found;
    return std::nullopt;
  };
  const auto name_of = [&](const Reference& name) -> std::string {
    const bool by_id = name.kind == Kind::kRelation || name.kind == Kind::kType ||
                       name.kind == Kind::kRoutine || name.kind == Kind::kCollation;
    if (by_id) return NameById(name);
    if (name.kind == Kind::kLateBound) return "";
    if (name.kind == Kind::kEndOfRow) return QuoteIdentifier(kEndOfRowAlias);
    if (name.kind == Kind::kBuiltIn) return QuoteIdentifier(kBuiltInSchema);
    if (name.kind == Kind::kLabel || name.kind == Kind::kOid) return ToMarker(name);
    if (name.kind == Kind::kObject) return std::to_string(name.part);
    if (name.kind == Kind::kParameter) return "$" + std::to_string(name.id);
    const std::optional<Relation> relation = find(name.id);
    return relation.has_value() ? NameInRelation(*relation, name) : "\"?\"";
  };
  ASSIGN_OR_RETURN(const std::string text, WithDistinctOwnNames(query.text.bytes(), find, name_of));
  return PrintReferences(text, name_of);
}

}  // namespace steno::sql
