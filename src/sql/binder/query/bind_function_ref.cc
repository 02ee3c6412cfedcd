// Functions in FROM: their rows, the columns that they have or that the query names.
#include <algorithm>
#include <optional>
#include <utility>

#include "sql/binder/expr/bind_json.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/domain.h"
#include "sql/binder/expr/known_row.h"
#include "sql/binder/expr/user_casts.h"
#include "sql/binder/query/function_columns.h"
#include "sql/binder/query_binder.h"
#include "sql/binder/result_name.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/query_log.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// One call of a FROM item, with the columns that it gives.
struct FromCall {
  ExprPtr call;
  std::vector<std::string> names;
  std::vector<DeclaredType> types;
  std::vector<DescriptorId> rows_of;  // relations whose rows they are; empty, or 0: of none
  bool named_by_alias = false;        // f() AS x has a column x
  bool plain_value = false;           // not a row of columns
  bool is_read_as_named = false;      // the query names the types, and no coercion makes the values
  DescriptorId unchecked_domain = 0;  // see RoutineResult
  DescriptorId fields_of = 0;  // the relation or composite type whose fields they are; 0: none
};

// The row type that a query names, as the last argument of functions that ask for it.
ExprPtr RowTypeOf(const FromCall& from) {
  std::vector<Datum> names;
  for (const std::string& name : from.names) names.push_back(Datum::String(name));
  auto row = std::make_shared<Expr>();
  row->kind = ExprKind::kRow;
  row->type = Type{TypeId::kRecord};
  row->value = Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(names)));
  for (const DeclaredType& type : from.types) row->args.push_back(MakeNull(type.base));
  return row;
}

// REQUIRES: `columns` is what the query names, if anything.
SqlResult<FromCall> ColumnsOf(ExprPtr call, std::string name,
                              std::vector<std::pair<std::string, DeclaredType>> columns,
                              int position) {
  FromCall out;
  const FunctionDef* function =
      call->kind == ExprKind::kFunction && !call->function->is_operator ? call->function : nullptr;
  const bool names_needed = function != nullptr && function->takes_row_type;
  if (names_needed == columns.empty()) {
    return errors::SyntaxError(
        names_needed
            ? "a column definition list is required for functions returning \"record\""
            : "a column definition list is only allowed for functions returning \"record\"",
        position);
  }
  out.is_read_as_named = names_needed;
  if (names_needed) {
    for (auto& [column, type] : columns) {
      out.names.push_back(std::move(column));
      out.types.push_back(type);
    }
    auto with_type = std::make_shared<Expr>(*call);
    with_type->args.push_back(RowTypeOf(out));
    out.call = std::move(with_type);
    return out;
  }
  if (function != nullptr && !function->set_types.empty()) {
    out.names.assign(function->set_columns.begin(), function->set_columns.end());
    for (TypeId type : function->set_types) out.types.push_back({Type{type}});
  } else {
    const bool own_name = function != nullptr && !function->set_columns.empty();
    out.names.push_back(own_name ? std::string(function->set_columns[0]) : std::move(name));
    out.types.push_back(DeclaredTypeOf(*call));
    out.named_by_alias = !own_name;
    out.plain_value = true;
  }
  out.call = std::move(call);
  return out;
}

// Binds the calls of one item of FROM.
class FromCalls {
 public:
  FromCalls(BindContext* context, ExprBinder* binder, Pending* pending, int position)
      : context_(*context), binder_(*binder), pending_(*pending), position_(position) {}

  using Definitions = std::vector<ast::ColumnDefinition>;
  using Columns = std::vector<std::pair<std::string, DeclaredType>>;

  // `name`: of the function.
  SqlStatus AddMember(const ast::Expr& member, const std::string& name,
                      const Definitions& definitions) {
    if (member.kind == ast::ExprKind::kFunctionCall) {
      const auto& function = ast::As<ast::FunctionCall>(member);
      if (name == "unnest" && function.args.size() > 1) return AddArrays(function);
      if (name == "_pg_expandarray") return AddExpanded(member);
    }
    Columns columns;
    for (const ast::ColumnDefinition& definition : definitions) {
      ASSIGN_OR_RETURN(const Type type, LookUpType(context_, definition.type));
      if (context_.log != nullptr) context_.log->defined_columns[&definition] = type;
      columns.emplace_back(definition.name, DeclaredType{type});
    }
    const bool populates = name.starts_with("json") && name.find("_populate_record") != name.npos;
    if (populates && member.kind == ast::ExprKind::kFunctionCall &&
        ast::As<ast::FunctionCall>(member).args.size() == 2) {
      return AddPopulated(ast::As<ast::FunctionCall>(member), name, std::move(columns));
    }
    ASSIGN_OR_RETURN(ExprPtr call, binder_.BindTyped(member));
    if (IsJsonTable(member)) {
      columns.clear();
      for (const auto& [column, type] : ColumnsOfJsonTable(*pending_.sets.back().call))
        columns.emplace_back(column, DeclaredType{type});
    }
    return Add(std::move(call), name, std::move(columns));
  }

  std::vector<FromCall> Take() { return std::move(calls_); }

 private:
  // Several arrays side by side.
  SqlStatus AddArrays(const ast::FunctionCall& unnest) {
    for (const ast::FunctionCall::Argument& arg : unnest.args) {
      ASSIGN_OR_RETURN(ExprPtr array, binder_.Bind(*arg.value));
      ASSIGN_OR_RETURN(ExprPtr call, binder_.MakeCall("unnest", {std::move(array)}, position_));
      RETURN_IF_ERROR(Add(std::move(call), "unnest", {}));
    }
    return {};
  }

  // `columns`: those that the query names, if any.
  SqlStatus AddPopulated(const ast::FunctionCall& call, const std::string& name, Columns columns) {
    ASSIGN_OR_RETURN(const ExprPtr row, binder_.BindTyped(*call.args[0].value));
    ASSIGN_OR_RETURN(ExprPtr document, binder_.Bind(*call.args[1].value));
    if (row->type.id == TypeId::kRecord && IsNullConstant(*row)) {
      std::string reader = name;
      reader.replace(reader.find("populate"), std::string_view("populate").size(), "to");
      ASSIGN_OR_RETURN(ExprPtr rows, binder_.MakeCall(reader, {std::move(document)}, position_));
      return Add(std::move(rows), name, std::move(columns));
    }
    ASSIGN_OR_RETURN(const auto fields, binder_.FieldsOf(row, position_));
    Columns own;
    for (const ExprBinder::NamedField& field : fields)
      own.emplace_back(field.name, DeclaredTypeOf(*field.value));
    // Only the fields of a composite type are checked.
    if (!IsComposite(row->type.id)) {
      for (auto& [column, type] : own) type.domain = 0;
    }
    const auto type_of = [](const auto& column) { return column.second.base.id; };
    if (!columns.empty() && !std::ranges::equal(columns, own, {}, type_of, type_of)) {
      return errors::DatatypeMismatch(
          "function return row and query-specified return row do not match");
    }
    ASSIGN_OR_RETURN(ExprPtr rows,
                     binder_.PopulatedRows(name, row, std::move(document), position_));
    RETURN_IF_ERROR(CheckNoSetPending());
    AddRecords(std::move(rows), columns.empty() ? own : columns);
    if (columns.empty()) calls_.back().fields_of = CompositeIdOf(DeclaredTypeIdOf(*row));
    return {};
  }

  SqlStatus CheckNoSetPending() const {
    if (!pending_.sets.empty()) return Unsupported("nested set-returning functions are", position_);
    return {};
  }

  // The two columns of the row are sets side by side.
  SqlStatus AddExpanded(const ast::Expr& call) {
    RETURN_IF_ERROR(binder_.BindTyped(call));
    const std::vector<PendingSet> sets = std::exchange(pending_.sets, {});
    for (size_t i = 0; i < sets.size(); ++i) {
      pending_.sets.push_back(sets[i]);
      RETURN_IF_ERROR(Add(context_.columns.Ref(sets[i].column), i == 0 ? "x" : "n", {}));
    }
    return {};
  }

  // The call itself where `bound` is the column of a set that it gives.
  SqlStatus Add(ExprPtr bound, std::string name, Columns columns) {
    const bool set = !pending_.sets.empty() && bound->kind == ExprKind::kColumn &&
                     bound->index == pending_.sets.back().column;
    if (set) {
      bound = pending_.sets.back().call;
      pending_.sets.pop_back();
    }
    RETURN_IF_ERROR(CheckNoSetPending());
    if (IsRoutineCall(*bound)) {
      ASSIGN_OR_RETURN(FromCall routine,
                       OfRoutine(std::move(bound), std::move(name), std::move(columns)));
      calls_.push_back(std::move(routine));
      return {};
    }
    if (name == "unnest" && columns.empty() && IsComposite(bound->type.id)) {
      return AddRows(*bound);
    }
    ASSIGN_OR_RETURN(FromCall call,
                     ColumnsOf(std::move(bound), std::move(name), std::move(columns), position_));
    calls_.push_back(std::move(call));
    return {};
  }

  // The elements of an array of a composite type are rows.
  SqlStatus AddRows(const Expr& unnest) {
    // The type of a variable has not been looked up before.
    const auto id = static_cast<DescriptorId>(EnumOf(unnest.type.id));
    ASSIGN_OR_RETURN(const TypePtr type, context_.view->FindType(id));
    if (type == nullptr) return errors::Internal("an array of an unknown type");
    Columns columns;
    for (const TypeField& field : type->fields) columns.emplace_back(field.name, field.declared());
    AddRecords(unnest.args[0], columns);
    calls_.back().fields_of = id;
    return {};
  }

  void AddRecords(ExprPtr array, const Columns& columns) {
    FromCall out;
    for (const auto& [name, type] : columns) {
      out.names.push_back(name);
      out.types.push_back(type);
    }
    const auto width = static_cast<int64_t>(out.names.size());
    out.call = MakeFunction(
        RecordRowsFunction(), Type{TypeId::kRecord},
        {std::move(array), MakeConstant(Type{TypeId::kInt8}, Datum::Int(width))}, position_);
    calls_.push_back(std::move(out));
  }

  // Which of the columns are rows of relations.
  static void NoteRows(const RoutineDescriptor& all, uint32_t oid, FromCall* out) {
    const auto routine = std::ranges::find(all.routines, oid, &Routine::oid);
    if (routine == all.routines.end()) return;
    if (std::ranges::none_of(routine->parameters, IsOutput)) {
      out->fields_of = routine->result.id == TypeId::kRecord ? routine->result_row_of
                                                             : CompositeIdOf(routine->result.id);
    }
    for (const Routine::Parameter& parameter : routine->parameters) {
      if (!IsOutput(parameter)) continue;
      const bool row = parameter.type.id == TypeId::kRecord;
      out->rows_of.push_back(row ? parameter.row_of : 0);
    }
    if (out->rows_of.size() != out->names.size()) out->rows_of.clear();
  }

  // Describes a function that users made.
  SqlResult<FromCall> OfRoutine(ExprPtr call, std::string name,
                                std::vector<std::pair<std::string, DeclaredType>> columns) const {
    const RoutineResult& result = context_.routine_results.at(call->routine.oid);
    // Stored queries call it by its number.
    ASSIGN_OR_RETURN(const RoutinePtr all, context_.view->FindRoutines(call->routine.descriptor));
    if (all != nullptr) name = RoutineName(*all);
    if (result.is_open == columns.empty()) {
      return errors::SyntaxError(
          result.is_open
              ? "a column definition list is required for functions returning \"record\""
              : "a column definition list is only allowed for functions returning \"record\"",
          position_);
    }
    FromCall out;
    for (auto& [column, type] : columns) {
      out.names.push_back(std::move(column));
      out.types.push_back(type);
    }
    for (const RoutineField& field : result.fields) {
      out.names.push_back(field.name.empty() ? name : field.name);
      out.types.push_back(result.is_row ? field.declared() : DeclaredTypeOf(*call));
    }
    if (all != nullptr && result.is_row) NoteRows(*all, call->routine.oid, &out);
    // Only the call knows the type of a polymorphic result.
    if (result.is_row && out.fields_of == 0) out.fields_of = CompositeIdOf(call->type.id);
    out.plain_value = !result.is_row;
    if (out.plain_value) out.unchecked_domain = result.unchecked_domain;
    out.is_read_as_named = result.is_open;
    out.named_by_alias = out.plain_value && result.fields[0].name.empty();
    if (result.is_open) {
      auto with_type = std::make_shared<Expr>(*call);
      with_type->args.push_back(RowTypeOf(out));
      call = std::move(with_type);
    }
    out.call = std::move(call);
    return out;
  }

  BindContext& context_;
  ExprBinder& binder_;
  Pending& pending_;
  const int position_;
  std::vector<FromCall> calls_;
};

// Returns the aliases by position. In old text, a column that a row type has gained since
// gets a name that the query does not use.
SqlResult<ast::Names> AliasesOfCalls(const ast::Names& written,
                                     const std::vector<FromCall>& calls) {
  ast::Names aliases;
  size_t first = 0;
  auto call = calls.begin();
  for (const std::string& alias : written) {
    if (alias != kEndOfRowAlias) {
      aliases.push_back(alias);
      continue;
    }
    if (call == calls.end() || aliases.size() - first > call->names.size()) {
      return errors::Make(sqlstate::kUndefinedColumn,
                          "a column that the stored query reads from a function was dropped");
    }
    while (aliases.size() - first < call->names.size()) {
      std::string name = call->names[aliases.size() - first];
      while (std::ranges::count(written, name) + std::ranges::count(aliases, name) > 0)
        name += "_1";
      aliases.push_back(std::move(name));
    }
    first = aliases.size();
    ++call;
  }
  return aliases;
}

// Coerces the polymorphic results among the plan's columns to the domains of their arguments.
SqlStatus CheckPolymorphicResults(const std::vector<FromCall>& calls, BindContext* context,
                                  LogicalPtr* plan) {
  if (std::ranges::none_of(calls, &FromCall::unchecked_domain)) return {};
  auto project = std::make_unique<LogicalProject>();
  project->columns = (*plan)->columns;
  for (const ColumnId id : project->columns) project->exprs.push_back(context->columns.Ref(id));
  size_t next = 0;
  for (const FromCall& call : calls) {
    const size_t at = std::exchange(next, next + call.names.size());
    if (call.unchecked_domain == 0) continue;
    ExprPtr& value = project->exprs[at];
    const DeclaredType type{value->type, call.unchecked_domain};
    ASSIGN_OR_RETURN(value, CoerceToDomain(*context, value, type));
    project->columns[at] =
        context->columns.Add(ColumnOfType(call.names[0], DeclaredTypeOf(*value)));
  }
  project->inputs.push_back(std::move(*plan));
  *plan = std::move(project);
  return {};
}

// Columns that a call takes over from an untyped row go by position, so all of that row must stay.
void NoteRowArguments(const BindContext& context, const FromCall& call) {
  if (call.fields_of != 0 || call.plain_value) return;
  AnyNode(*call.call, [&context](const Expr& node) {
    if (!IsWholeRowReference(node)) return false;
    for (const ExprPtr& field : node.args) {
      if (field->kind == ExprKind::kColumn) NoteColumnUse(context, field->index);
    }
    return false;
  });
}

// Returns the origin of each column of the item, as NameColumns takes them.
SqlResult<std::vector<NamedOrigin>> OriginsOfCalls(const std::vector<FromCall>& calls,
                                                   bool has_ordinality, CatalogView* view) {
  using enum Reference::Kind;
  std::vector<NamedOrigin> all;
  uint32_t number = 0;
  for (const FromCall& call : calls) {
    std::vector<Reference> fields;
    if (call.fields_of != 0) {
      ASSIGN_OR_RETURN(const Relation owner, view->FindRelation(call.fields_of));
      fields = OriginsOfColumns(owner);
    }
    for (uint32_t i = 0; i < call.names.size(); ++i)
      all.push_back({i < fields.size() ? fields[i] : Reference{kPlace, i}, {kName, 0, number}});
    ++number;
  }
  if (has_ordinality) all.push_back({{kPlace}, {kName, 0, number}});
  return all;
}

}  // namespace

// For a column whose values are rows of the relation.
static SqlStatus KeepShapeOfRelation(BindContext* context, DescriptorId id, ColumnId column) {
  ASSIGN_OR_RETURN(const Relation relation, context->view->FindRelation(id));
  std::vector<RowField>& shape = context->row_shapes[column];
  for (const RoutineField& field : FieldsOf(relation))
    shape.push_back({field.name, field.declared()});
  if (context->resolutions != nullptr)
    context->resolutions->record_fields()[column] = OriginsOfColumns(relation);
  return {};
}

SqlResult<BoundFrom> QueryBinder::BindFunctionRef(const ast::FunctionRef& ref,
                                                  const Scope* lateral) {
  Pending pending;
  ExprBinder binder(&context_, lateral, this, &pending,
                    {.construct = "functions in FROM", .allow_sets = true, .in_from = true});
  const bool is_procedure = context_.calls_procedure;
  FromCalls members(&context_, &binder, &pending, ref.position);
  std::string table = ref.alias.name;
  for (const ast::FunctionRef::Member& member : ref.members) {
    const bool function = member.call->kind == ast::ExprKind::kFunctionCall;
    const std::string name =
        function ? ast::As<ast::FunctionCall>(*member.call).name.back() : ResultName(*member.call);
    if (table.empty()) table = name;
    RETURN_IF_ERROR(
        members.AddMember(*member.call, name, ref.columns.empty() ? member.columns : ref.columns));
  }
  std::vector<FromCall> calls = members.Take();
  ASSIGN_OR_RETURN(
      const ast::Names aliases,
      AliasesOfCalls(ref.resolved != nullptr ? ast::Names() : ref.alias.columns, calls));
  bool plain_value = calls.size() == 1 && calls[0].plain_value && !ref.ordinality;
  auto scan = std::make_unique<LogicalFunctionScan>();
  std::vector<std::string> names;
  ExprList exprs;
  std::vector<ColumnId> unchecked;
  for (FromCall& call : calls) {
    exprs.push_back(call.call);
    if (context_.resolutions != nullptr) NoteRowArguments(context_, call);
    const bool by_alias = call.named_by_alias && calls.size() == 1 && !ref.alias.name.empty();
    if (by_alias) call.names[0] = ref.alias.name;
    for (size_t i = 0; i < call.names.size(); ++i) {
      scan->columns.push_back(
          context_.columns.Add(ColumnOfType(call.names[i], call.types[i], table)));
      if (call.is_read_as_named) unchecked.push_back(scan->columns.back());
      if (i >= call.rows_of.size() || call.rows_of[i] == 0) continue;
      RETURN_IF_ERROR(KeepShapeOfRelation(&context_, call.rows_of[i], scan->columns.back()));
    }
    scan->calls.push_back({std::move(call.call), static_cast<int>(call.names.size())});
    names.insert(names.end(), call.names.begin(), call.names.end());
  }
  if (ref.ordinality) {
    scan->ordinality = true;
    names.push_back("ordinality");
    scan->columns.push_back(
        context_.columns.Add({.name = "ordinality", .table = table, .type = Type{TypeId::kInt8}}));
  }

  scan->alias = table;
  BoundQuery rows{std::move(scan), std::move(names)};
  RETURN_IF_ERROR(CheckFieldsOfColumns(&context_, unchecked, &rows.plan));
  RETURN_IF_ERROR(CheckPolymorphicResults(calls, &context_, &rows.plan));
  // In the text of earlier releases, such a row is one column.
  if (calls.size() == 1 && calls[0].plain_value && !is_procedure &&
      !ref.members[0].call->is_stored) {
    ASSIGN_OR_RETURN(const bool is_row,
                     ExpandRowColumn(&context_, binder, *exprs[0], table, &rows));
    plain_value = plain_value && !is_row;
  }
  RETURN_IF_ERROR(AttachBefore(&pending, &rows.plan, exprs));
  ASSIGN_OR_RETURN(BoundFrom out, Derived(std::move(rows), table, aliases, ref.position));
  if (plain_value) out.scope.SetPlainValue();
  if (!KeepsColumnNames(context_, ref.resolved)) return out;
  ASSIGN_OR_RETURN(auto origins, OriginsOfCalls(calls, ref.ordinality, context_.view));
  RETURN_IF_ERROR(
      NameColumns(context_, ref.resolved, std::move(origins), aliases.size(), &out.scope));
  return out;
}

}  // namespace steno::sql
