#include "sql/binder/routine/check_routine.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_replace.h"
#include "sql/binder/binder.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/routine/variables.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/define_view.h"
#include "sql/binder/stored/name_log.h"
#include "sql/binder/stored/whole_rows.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"
#include "sql/parser/tree_walk.h"
#include "sql/types/coercion.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// The parameters of a function by their types alone.
class ParameterNames final : public VariableNames {
 public:
  ParameterNames(std::string function, std::vector<RoutineField> parameters,
                 std::vector<std::vector<RoutineField>> rows)
      : function_(std::move(function)),
        parameters_(std::move(parameters)),
        rows_(std::move(rows)) {}

  SqlResult<ExprPtr> Find(const ast::Names& names) override {
    const size_t at = PlaceIn(names);
    const auto found = std::ranges::find(parameters_, names[at], &RoutineField::name);
    if (found == parameters_.end()) return ExprPtr();
    const ExprPtr value = ValueOf(static_cast<size_t>(found - parameters_.begin()));
    if (names.size() == at + 1) return value;
    const auto& fields = rows_[static_cast<size_t>(found - parameters_.begin())];
    const auto field = std::ranges::find(fields, names[at + 1], &RoutineField::name);
    if (field == fields.end() || names.size() > at + 2) return ExprPtr();
    if (search_ != nullptr) RETURN_IF_ERROR(search_->Note(*value, names[at + 1], nullptr));
    return value->args[static_cast<size_t>(field - fields.begin())];
  }
  SqlResult<ExprPtr> FindParameter(int number) override {
    const auto place = static_cast<size_t>(number - 1);
    return place < parameters_.size() ? ValueOf(place) : ExprPtr();
  }
  Conflict conflict() const override { return Conflict::kColumn; }

  void set_search(FieldSearch* search) { search_ = search; }

  // Puts a marker in place of the parameter's name, which a column could get later. REQUIRES: Find
  // has found `names`.
  void Mark(ast::Names* names) const {
    const size_t at = PlaceIn(*names);
    const auto found = std::ranges::find(parameters_, (*names)[at], &RoutineField::name);
    // A member of WITH may have been bound several times.
    if (found == parameters_.end()) return;
    const auto number = static_cast<DescriptorId>(found - parameters_.begin() + 1);
    (*names)[at] = ToMarker({Reference::Kind::kParameter, number});
    if (at > 0) names->erase(names->begin());
  }

 private:
  // The function's name may stand before that of the parameter.
  size_t PlaceIn(const ast::Names& names) const {
    return names.size() > 1 && names[0] == function_ ? 1 : 0;
  }

  ExprPtr ValueOf(size_t place) const {
    int index = 0;
    for (size_t i = 0; i < place; ++i) {
      index += rows_[i].empty() ? 1 : static_cast<int>(rows_[i].size());
    }
    if (rows_[place].empty())
      return DeclaredAs(MakeParameter(index, parameters_[place].type),
                        parameters_[place].declared());
    auto row = std::make_shared<Expr>();
    row->kind = ExprKind::kRow;
    row->type = Type{TypeId::kRecord};
    row->index = static_cast<int>(parameters_[place].type.id);
    row->domain = parameters_[place].domain;
    std::vector<Datum> names;
    for (const RoutineField& field : rows_[place]) {
      row->args.push_back(DeclaredAs(MakeParameter(index++, field.type), field.declared()));
      names.push_back(Datum::String(field.name));
    }
    row->value = Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(names)));
    return row;
  }

  const std::string function_;
  const std::vector<RoutineField> parameters_;
  const std::vector<std::vector<RoutineField>> rows_;
  FieldSearch* search_ = nullptr;
};

SqlError Mismatch(const Routine& routine, std::string detail) {
  return errors::Make("42P13", "return type mismatch in function declared to return " +
                                   FormatType(routine.result.id))
      .WithDetail(std::move(detail));
}

SqlStatus CheckOutput(const Routine& routine, const std::vector<OutputColumn>& output,
                      CatalogView* view) {
  ASSIGN_OR_RETURN(RoutineResult result, ResultOf(routine, view));
  if (result.is_open) return {};
  // Several columns are the fields of the only output parameter.
  if (!result.is_row && output.size() > 1 && IsComposite(routine.result.id)) {
    ASSIGN_OR_RETURN(const TypePtr type,
                     view->FindType(static_cast<DescriptorId>(EnumOf(routine.result.id))));
    if (type != nullptr) result = {.is_row = true, .fields = FieldsOf(Relation(type))};
  }
  const bool whole = result.is_row && output.size() == 1 && IsRowType(output[0].type.id);
  if (whole) return {};
  if (output.size() != result.fields.size()) {
    return Mismatch(routine, result.is_row ? output.size() < result.fields.size()
                                                 ? "Final statement returns too few columns."
                                                 : "Final statement returns too many columns."
                                           : "Final statement must return exactly one column.");
  }
  for (size_t i = 0; i < output.size(); ++i) {
    const TypeId wanted = result.fields[i].type.id;
    const TypeId given = output[i].type.id;
    const bool fits = given == wanted || IsPolymorphic(wanted) || IsPolymorphic(given) ||
                      CanCoerce(given, wanted, CastContext::kAssignment);
    if (fits) continue;
    return Mismatch(routine, result.is_row ? "Final statement returns " + FormatType(given) +
                                                 " instead of " + FormatType(wanted) +
                                                 " at column " + std::to_string(i + 1) + "."
                                           : "Actual return type is " + FormatType(given) + ".");
  }
  return {};
}

SqlResult<std::vector<RoutineField>> FieldsOfParameter(const Routine::Parameter& parameter,
                                                       CatalogView* view) {
  if (IsComposite(parameter.type.id)) {
    ASSIGN_OR_RETURN(const TypePtr type,
                     view->FindType(static_cast<DescriptorId>(EnumOf(parameter.type.id))));
    return type == nullptr ? std::vector<RoutineField>() : FieldsOf(Relation(type));
  }
  if (parameter.type.id != TypeId::kRecord || parameter.row_of == 0)
    return std::vector<RoutineField>();
  ASSIGN_OR_RETURN(const Relation relation, view->FindRelation(parameter.row_of));
  return FieldsOf(relation);
}

// The statements of a function, and the options to bind them with.
struct SqlBody {
  std::vector<ParsedStatement> statements;
  std::unique_ptr<ParameterNames> names;
  BindOptions options;
  bool is_polymorphic = false;  // then only a call can bind it
};

SqlResult<SqlBody> ReadSqlBody(const Routine& routine, std::string_view name,
                               const FormatSettings& settings, CatalogView* view) {
  SqlBody body;
  std::vector<RoutineField> parameters;
  std::vector<std::vector<RoutineField>> rows;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (!IsInput(routine, parameter)) continue;
    parameters.push_back(
        {parameter.name, parameter.type, DomainOfSignature(parameter.type, parameter.row_of)});
    body.is_polymorphic = body.is_polymorphic || IsPolymorphic(parameter.type.id);
    ASSIGN_OR_RETURN(rows.emplace_back(), FieldsOfParameter(parameter, view));
    if (parameter.type.id == TypeId::kRecord && !rows.back().empty())
      parameters.back().type.id = DeclaredTypeId(parameter.type, parameter.row_of);
    // Parameters that it does not use have a type all the same.
    if (rows.back().empty()) body.options.parameter_types.push_back(parameter.type.id);
    for (const RoutineField& field : rows.back())
      body.options.parameter_types.push_back(field.type.id);
  }
  ASSIGN_OR_RETURN(const std::string text, SqlOf(routine, view));
  ASSIGN_OR_RETURN(body.statements, Parse(text, OriginOf(routine)));
  body.names =
      std::make_unique<ParameterNames>(std::string(name), std::move(parameters), std::move(rows));
  body.options.settings = &settings;
  body.options.parameters_allowed = false;
  body.options.variables = body.names.get();
  body.options.checks_access = false;
  return body;
}

bool IsBindable(const ast::Statement& statement) {
  using Kind = ast::StatementKind;
  return statement.kind == Kind::kSelect || statement.kind == Kind::kInsert ||
         statement.kind == Kind::kUpdate || statement.kind == Kind::kDelete ||
         statement.kind == Kind::kMerge;
}

// The binder takes a target's alias that repeats its name for none.
struct RepeatedAliasRemover : TreeWalk<RepeatedAliasRemover> {
  template <typename T>
  bool Enter(const T& node) {
    if constexpr (requires { node.alias == node.table.name; }) {
      if (node.alias == node.table.name) const_cast<T&>(node).alias.clear();
    }
    return true;
  }
};

std::string TextOfBody(const Routine& routine, const SqlBody& body) {
  if (IsReturnBody(routine)) {
    const ast::Query& query = *ast::As<ast::SelectStatement>(*body.statements[0].statement).query;
    return "RETURN " + ToSql(*ast::As<ast::Select>(*query.body).items[0].expr);
  }
  std::string text = "BEGIN ATOMIC\n";
  for (const ParsedStatement& one : body.statements) text += " " + ToSql(*one.statement) + ";\n";
  return text + "END";
}

// Returns the body unchanged if it names no object, and nullopt if it names a temporary one, whose
// id other sessions reuse. `search` may be null; otherwise its field gets the new name.
SqlResult<std::optional<StoredSql>> WithMarkers(const Routine& routine, SqlBody body,
                                                FieldSearch* search, CatalogView* view) {
  bool is_rewritten = false;
  for (const ParsedStatement& one : body.statements) {
    if (!IsBindable(*one.statement)) continue;
    RepeatedAliasRemover().Look(*one.statement);
    NameLog log;
    BindOptions options = body.options;
    options.names = &log;
    RETURN_IF_ERROR(BindStatement(*one.statement, options, view));
    if (search != nullptr) search->Rename(one.statement.get());
    for (const ast::ColumnRef* const variable : log.variables) {
      body.names->Mark(&const_cast<ast::ColumnRef*>(variable)->names);
    }
    RETURN_IF_ERROR(PutMarkers(log));
    QualifyBuiltIns(one.statement.get());
    const bool is_qualified = QualifyAmbiguousTypes(one.statement.get());
    is_rewritten = is_rewritten || is_qualified || !log.values.empty() || !log.casts.empty();
  }
  StoredSql marked = StoredSql::Body(absl::StrReplaceAll(
      WithoutMarkerQuotes(TextOfBody(routine, body)),
      {{QuoteIdentifier(kBuiltInSchema), ToMarker({Reference::Kind::kBuiltIn})}}));
  const std::vector<Reference> names = marked.References();
  if (std::ranges::any_of(names, IsTemporary, &Reference::id)) return std::optional<StoredSql>();
  if (names.empty() && !is_rewritten && search == nullptr) return std::optional(routine.body);
  return std::optional(std::move(marked));
}

// Whether the body has markers in place of its names.
bool HasMarkedNames(const StoredSql& body) {
  return std::ranges::any_of(body.References(), [](const Reference& one) {
    using enum Reference::Kind;
    return one.kind != kOid && one.kind != kLabel && one.kind != kLateBound;
  });
}

SqlResult<SqlBody> ReadToSearch(const Routine& routine, std::string_view name, FieldSearch* search,
                                const FormatSettings& settings, CatalogView* view) {
  ASSIGN_OR_RETURN(SqlBody body, ReadSqlBody(routine, name, settings, view));
  body.names->set_search(search);
  body.options.field_search = search;
  if (IsLateBound(routine)) return body;
  for (const ParsedStatement& one : body.statements) MarkStored(one.statement.get());
  return body;
}

// The other names of a body that is stored as it was written stay names.
SqlResult<StoredSql> RenameInWrittenBody(const Routine& routine, std::string_view name,
                                         const FieldRename& rename, const FormatSettings& settings,
                                         CatalogView* view) {
  FieldSearch search{&rename};
  ASSIGN_OR_RETURN(const SqlBody body, ReadToSearch(routine, name, &search, settings, view));
  bool changed = false;
  for (const ParsedStatement& one : body.statements) {
    if (body.is_polymorphic || !IsBindable(*one.statement)) continue;
    const SqlResult<LogicalStatement> bound = BindStatement(*one.statement, body.options, view);
    // Its names may need another search path. The uses that were found before an error still count.
    if (!bound.has_value() && IsNeedsLoading(bound.error())) return bound.error();
    changed = search.Rename(one.statement.get()) || changed;
  }
  if (!changed) return routine.body;
  const StoredSql renamed = StoredSql::Body(TextOfBody(routine, body));
  return IsLateBound(routine) ? AsLateBound(renamed) : renamed;
}

}  // namespace

SqlResult<std::optional<StoredSql>> BindStandardBody(const Routine& routine, std::string_view name,
                                                     const FormatSettings& settings,
                                                     CatalogView* view) {
  ASSIGN_OR_RETURN(SqlBody body, ReadSqlBody(routine, name, settings, view));
  if (body.is_polymorphic) return std::optional<StoredSql>();
  // An escape in a name can spell a marker that the source does not show.
  for (const ParsedStatement& one : body.statements)
    RETURN_IF_ERROR(CheckNoMarker(ToSql(*one.statement)));
  ASSIGN_OR_RETURN(auto marked, WithMarkers(routine, std::move(body), nullptr, view));
  if (!marked.has_value() || *marked == routine.body) return marked;
  Routine stored = routine;
  stored.body = *marked;
  RETURN_IF_ERROR(CheckSqlBody(stored, name, settings, view));
  return marked;
}

SqlResult<StoredSql> RenameInBody(const Routine& routine, std::string_view name,
                                  const FieldRename& rename, const FormatSettings& settings,
                                  CatalogView* view) {
  if (!HasMarkedNames(routine.body))
    return RenameInWrittenBody(routine, name, rename, settings, view);
  if (!rename.MayAffect(routine.body)) return routine.body;
  Routine plain = routine;
  plain.body = WithoutOwnAliases(routine.body);
  FieldSearch search{&rename};
  ASSIGN_OR_RETURN(SqlBody body, ReadToSearch(plain, name, &search, settings, view));
  bool changed = false;
  for (const ParsedStatement& one : body.statements) {
    if (!IsBindable(*one.statement)) continue;
    NameLog log;
    BindOptions options = body.options;
    options.names = &log;
    RETURN_IF_ERROR(BindStatement(*one.statement, options, view));
    changed = KeepColumnNames(log, rename) || search.IsIn(*one.statement) || changed;
  }
  if (!changed) return routine.body;
  ASSIGN_OR_RETURN(const auto marked, WithMarkers(routine, std::move(body), &search, view));
  return marked.value_or(routine.body);
}

SqlResult<bool> ShiftsAliasOfBody(const Routine& routine, std::string_view name,
                                  const DroppedField& field, CatalogView* view) {
  ASSIGN_OR_RETURN(SqlBody body, ReadSqlBody(routine, name, FormatSettings::Default(), view));
  NameLog log;
  body.options.names = &log;
  for (const ParsedStatement& one : body.statements) {
    if (!IsBindable(*one.statement)) continue;
    if (!IsLateBound(routine)) MarkStored(one.statement.get());
    RETURN_IF_ERROR(BindStatement(*one.statement, body.options, view));
  }
  return ShiftsUsedAlias(log, field, view);
}

SqlStatus CheckSqlBody(const Routine& routine, std::string_view name,
                       const FormatSettings& settings, CatalogView* view) {
  ASSIGN_OR_RETURN(const SqlBody body, ReadSqlBody(routine, name, settings, view));
  if (body.is_polymorphic) return {};
  const bool is_void = routine.result.id == TypeId::kVoid;
  std::vector<OutputColumn> output;
  bool gives = false;
  for (const ParsedStatement& one : body.statements) {
    if (one.statement->kind == ast::StatementKind::kTransaction) {
      return errors::Make("42P13", "transaction statements are not allowed in a SQL function");
    }
    gives = false;
    if (!IsBindable(*one.statement)) continue;
    ASSIGN_OR_RETURN(const LogicalStatement statement,
                     BindStatement(*one.statement, body.options, view));
    gives = statement.returns_rows;
    output = statement.output;
  }
  if (is_void) return {};
  if (gives) return CheckOutput(routine, output, view);
  return Mismatch(routine,
                  "Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.");
}

namespace {

struct RelationColumn {
  uint32_t id = 0;
  std::string name;
  Type type;
};

std::vector<RelationColumn> RelationColumns(const Relation& relation) {
  std::vector<RelationColumn> out;
  if (const TablePtr table = AsTable(relation)) {
    for (const ColumnDescriptor& column : table->columns) {
      if (column.hidden || column.state != ElementState::kPublic) continue;
      out.push_back({column.id, column.name, column.type});
    }
    return out;
  }
  uint32_t number = 0;
  for (const ViewDescriptor::Column& column : AsView(relation)->columns) {
    out.push_back({++number, column.name, column.type});
  }
  return out;
}

SqlError CannotReference(std::string_view event, std::string_view row, int position) {
  return errors::Make("42P17", std::string(event) + " trigger's WHEN condition cannot reference " +
                                   std::string(row) + " values")
      .At(position);
}

}  // namespace

SqlResult<StoredSql> BindTriggerCondition(const ast::Expr& when, const Relation& relation,
                                          const TriggerDescriptor& trigger,
                                          const FormatSettings& settings, CatalogView* view) {
  BindContext context(view);
  context.settings = &settings;
  context.mode.purpose = TextMode::Purpose::kDefine;
  context.parameters.allowed = false;
  const std::vector<RelationColumn> columns = RelationColumns(relation);
  Scope scope;
  std::map<ColumnId, std::string> texts;
  std::set<ColumnId> old_ids;
  const std::vector<RoutineField> fields = FieldsOf(relation);
  for (const char* row : {"old", "new"}) {
    scope.AddTable({.alias = row});
    for (const RelationColumn& column : columns) {
      const auto field = std::ranges::find(fields, column.name, &RoutineField::name);
      const DeclaredType type =
          field == fields.end() ? DeclaredType{column.type} : field->declared();
      const ColumnId id = context.columns.Add(ColumnOfType(column.name, type, row));
      texts[id] =
          std::string(row) + "." + ToMarker({Reference::Kind::kColumn, IdOf(relation), column.id});
      if (std::string_view(row) == "old") old_ids.insert(id);
      scope.Add({.name = column.name, .table = row, .id = id, .bare = false});
    }
  }
  Pending pending;
  ExprBinder binder(&context, &scope, nullptr, &pending, {.construct = "trigger WHEN conditions"});
  ASSIGN_OR_RETURN(ExprPtr bound, binder.BindBool(when, "WHEN"));
  std::set<int> used;
  CollectColumns(*bound, &used);
  for (const int id : used) {
    const bool old = old_ids.contains(id);
    int position = when.position;
    AnyNode(*bound, [&](const Expr& node) {
      const bool it = node.kind == ExprKind::kColumn && node.index == id;
      if (it && node.position > 0) position = node.position;
      return it;
    });
    if (!trigger.each_row) {
      return errors::Make("42P17",
                          "statement trigger's WHEN condition cannot reference column "
                          "values")
          .At(position);
    }
    if (old && trigger.inserts) return CannotReference("INSERT", "OLD", position);
    if (!old && trigger.deletes) return CannotReference("DELETE", "NEW", position);
  }
  const ExprPtr marked = Rewrite(bound, [&](const ExprPtr& node) -> ExprPtr {
    if (node->kind != ExprKind::kColumn) return nullptr;
    auto column = std::make_shared<Expr>(*node);
    column->name = texts.at(node->index);
    return column;
  });
  const TablePtr table = AsTable(relation);
  return StoredText(table != nullptr ? WithTriggerRows(marked, *table) : marked);
}

}  // namespace steno::sql
