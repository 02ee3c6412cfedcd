#include "sql/deparse/definition_printer.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "base/scoped_value.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/parser/parser.h"
#include "sql/stored/resolved.h"

namespace steno::sql {
namespace {

std::string_view OverridingWords(const ast::InsertStatement& insert) {
  static constexpr std::string_view kWords[] = {"", "OVERRIDING SYSTEM VALUE",
                                                "OVERRIDING USER VALUE"};
  return kWords[static_cast<int>(insert.overriding)];
}

// Returns null unless the query is only a list of rows, which may have DEFAULT.
const ast::Values* PlainRowsOf(const ast::Query& source) {
  const bool plain = source.body->kind == ast::QueryBodyKind::kValues && !source.with.has_value() &&
                     source.order_by.empty() && source.limit == nullptr && source.offset == nullptr;
  return plain ? &ast::As<ast::Values>(*source.body) : nullptr;
}

}  // namespace

PrintedSql DefinitionPrinter::Expression(DefinitionPlace::Kind place, bool as_key) {
  in_domain_ = place == DefinitionPlace::Kind::kValue;
  qualifies_ = place == DefinitionPlace::Kind::kOldAndNew;
  if (qualifies_) taken_ = {"old", "new"};
  if (bound_.query != nullptr) NameTables(ast::As<ast::Select>(*bound_.query->body).from);
  const ast::Expr* written = bound_.expression;
  std::string collation;
  if (as_key && written->kind == ast::ExprKind::kCollate) {
    collation = " COLLATE " + NameOfCollation(ast::As<ast::CollateExpr>(*written).collation);
    written = ast::As<ast::CollateExpr>(*written).operand.get();
  }
  const ExprPtr e = BoundOf(*written);
  const bool group = as_key && !IsBareKey(*e);
  if (group) out_ += '(';
  Untyped(e);
  if (group) out_ += ')';
  return {Take(), std::move(collation)};
}

bool DefinitionPrinter::IsBareKey(const Expr& e) const {
  if (e.name.starts_with(kWrittenPart)) {
    const Part& part = log_.PartOf(e);
    return !part.column.empty() || part.written->kind == ast::ExprKind::kFunctionCall;
  }
  switch (e.kind) {
    case ExprKind::kCast:
      return e.implicit && IsBareKey(*e.args[0]);
    case ExprKind::kCase:
      return e.flag && e.args.back()->kind == ExprKind::kCaseTest;  // NULLIF
    case ExprKind::kCoalesce:
    case ExprKind::kNullIf:
    case ExprKind::kMinMax:
      return true;
    default:
      return IsAnyCall(e) && ShapeOf(e) == Shape::kWord;
  }
}

void DefinitionPrinter::PrintPart(const Expr& part) {
  if (in_domain_ && KindOfPart(part) == PartKind::kColumn) return Add("VALUE");
  QueryPrinter::PrintPart(part);
}

PrintedSql DefinitionPrinter::StandardBody(const sql::Routine& routine, std::string_view function) {
  function_ = function;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (IsInput(routine, parameter)) parameters_.push_back(parameter.name);
  }
  if (bound_.expression != nullptr) {
    out_ += "RETURN ";
    const ExprPtr value = BoundOf(*bound_.expression);
    // The result's type may have to read a literal.
    IsStringType(routine.result.id) ? Typed(value, true) : Untyped(value);
    return {Take()};
  }
  out_ += "BEGIN ATOMIC\n";
  for (const ParsedStatement& one : bound_.statements) {
    level_ = 1;
    const bool is_result = &one == &bound_.statements.back() && !IsStringType(routine.result.id);
    Statement(*one.statement, {.shown = false, .leaves_open = is_result});
    out_ += ";\n";
  }
  out_ += "END";
  return {Take()};
}

// Where there are tables, the function's name keeps their columns from hiding the parameter.
void DefinitionPrinter::Parameter(const Expr& e) {
  const auto index = static_cast<size_t>(e.index);
  const bool has_name = index < parameters_.size() && !parameters_[index].empty() &&
                        std::ranges::count(taken_, function_) == 0;
  if (!has_name) return QueryPrinter::Parameter(e);
  if (!taken_.empty()) Add(QuoteIdentifier(function_), ".");
  Add(QuoteIdentifier(parameters_[index]));
}

void DefinitionPrinter::Statement(const ast::Statement& statement, const Heading& heading) {
  const Inside inside(this);
  const ScopedValue outer_target(&target_names_, target_names_);
  switch (statement.kind) {
    case ast::StatementKind::kInsert:
      return Insert(ast::As<ast::InsertStatement>(statement));
    case ast::StatementKind::kUpdate:
      return Update(ast::As<ast::UpdateStatement>(statement));
    case ast::StatementKind::kDelete:
      return Delete(ast::As<ast::DeleteStatement>(statement));
    case ast::StatementKind::kMerge:
      return Merge(ast::As<ast::MergeStatement>(statement));
    default:
      return QueryPrinter::Statement(statement, heading);
  }
}

template <typename Change>
void DefinitionPrinter::Head(const Change& change, std::string_view verb, const TableRefs& from) {
  const auto target = log_.targets.find(&change.table);
  complete_ = complete_ && target != log_.targets.end();
  if (!complete_) return;
  // The columns of a stored tree know the target by the name that it had.
  const Reference* const stored = FindResolved(change.table.resolved, Reference::Kind::kRelation);
  std::string alias = change.alias.empty() ? target->second.name : change.alias;
  const std::string before = change.alias.empty() && stored != nullptr ? stored->detail : alias;
  const size_t place = taken_.size();
  taken_.push_back(alias);
  NameTables(from);
  // The alias of a join, or a row of the statement, cannot make way for today's name.
  const bool is_taken = std::ranges::count(taken_, alias) > 1 || alias == "excluded" ||
                        alias == "old" || alias == "new";
  if (is_taken) alias = taken_[place] = before;
  const ast::ReturningNames& rows = change.returning_names;
  taken_.push_back(rows.old_row.empty() ? "old" : rows.old_row);
  taken_.push_back(rows.new_row.empty() ? "new" : rows.new_row);
  if (change.with.has_value()) With(*change.with);
  target_names_ = {before, alias};
  Indent();
  out_ += verb;
  constexpr bool kInserts = std::is_same_v<Change, ast::InsertStatement>;
  if constexpr (!kInserts) out_ += change.only ? "ONLY " : "";
  out_ += names_.NameOf(TypeId::kRegClass, target->second.id).value_or(target->second.name);
  if (alias != target->second.name) Add(kInserts ? " AS " : " ", QuoteIdentifier(alias));
}

template <typename Change>
void DefinitionPrinter::Returning(const Change& change) {
  if (change.returning.empty()) return;
  Clause(" RETURNING ", 1);
  const auto& [old_row, new_row] = change.returning_names;
  if (!old_row.empty()) Add("WITH (OLD AS ", QuoteIdentifier(old_row));
  if (!new_row.empty()) Add(old_row.empty() ? "WITH (" : ", ", "NEW AS ", QuoteIdentifier(new_row));
  if (!old_row.empty() || !new_row.empty()) out_ += ") ";
  Lines(change.returning.size(),
        [&](size_t i) { Item(change.returning[i], i, {.shown = false}, Type{TypeId::kText}); });
}

void DefinitionPrinter::Insert(const ast::InsertStatement& insert) {
  Head(insert, "INSERT INTO ", {});
  out_ += ' ';
  if (!insert.columns.empty()) {
    Targets(insert.columns);
    out_ += ' ';
  }
  if (!OverridingWords(insert).empty()) Add(OverridingWords(insert), " ");
  insert.source == nullptr ? Add("DEFAULT VALUES") : InsertSource(insert);
  if (insert.on_conflict.has_value()) Conflict(*insert.on_conflict);
  Returning(insert);
}

void DefinitionPrinter::InsertSource(const ast::InsertStatement& insert) {
  const ast::Query& source = *insert.source;
  const ast::Values* const values = PlainRowsOf(source);
  if (values == nullptr) return Query(source, {.shown = false, .leaves_open = true});
  const bool single = values->rows.size() == 1;
  single ? Clause("VALUES ", 2) : Add("VALUES ");
  for (const ast::ExprList& row : values->rows) {
    if (&row != &values->rows[0]) out_ += ", ";
    InsertedRow(insert, row, single ? ", " : ",");
  }
}

void DefinitionPrinter::Conflict(const ast::OnConflict& conflict) {
  out_ += " ON CONFLICT";
  qualifies_ = false;
  for (const ast::OnConflict::ArbiterItem& item : conflict.arbiter) {
    out_ += &item == &conflict.arbiter[0] ? "(" : ", ";
    Arbiter(item);
  }
  if (!conflict.arbiter.empty()) out_ += ')';
  Where(conflict.arbiter_where);
  qualifies_ = true;
  if (!conflict.constraint.empty()) Add(" ON CONSTRAINT ", QuoteIdentifier(conflict.constraint));
  if (!conflict.update) return Add(" DO NOTHING");
  taken_.emplace_back("excluded");
  out_ += " DO UPDATE SET ";
  Set(conflict.set);
  Where(conflict.where);
}

void DefinitionPrinter::Arbiter(const ast::OnConflict::ArbiterItem& item) {
  if (item.expr->kind == ast::ExprKind::kColumnRef) {
    out_ += QuoteIdentifier(ast::As<ast::ColumnRef>(*item.expr).names.back());
  } else {
    const bool group = !IsBareKey(*BoundOf(*item.expr));
    if (group) out_ += '(';
    Written(*item.expr, false);
    if (group) out_ += ')';
  }
  if (!item.collation.empty()) Add(" COLLATE ", NameOfCollation(item.collation));
  for (const std::string& name : item.operator_class)
    Add(&name == &item.operator_class[0] ? " " : ".", QuoteIdentifier(name));
}

void DefinitionPrinter::Update(const ast::UpdateStatement& update) {
  Head(update, "UPDATE ", update.from);
  out_ += " SET ";
  Set(update.set);
  From(update.from);
  Where(update.where);
  Returning(update);
}

void DefinitionPrinter::Delete(const ast::DeleteStatement& remove) {
  Head(remove, "DELETE FROM ", remove.from);
  From(remove.from, " USING ");
  Where(remove.where);
  Returning(remove);
}

void DefinitionPrinter::Merge(const ast::MergeStatement& merge) {
  Head(merge, "MERGE INTO ", merge.source);
  From(merge.source, " USING ");
  Clause(" ON ", 2);
  Typed(BoundOf(*merge.on), false, Type{TypeId::kBool});
  const bool has_by_source = std::ranges::any_of(merge.whens, &ast::MergeWhen::by_source);
  for (const ast::MergeWhen& when : merge.whens) When(when, has_by_source);
  Returning(merge);
}

void DefinitionPrinter::When(const ast::MergeWhen& when, bool has_by_source) {
  using Action = ast::MergeWhen::Action;
  Clause(" WHEN ", 2);
  out_ += when.by_source  ? "NOT MATCHED BY SOURCE"
          : when.matched  ? "MATCHED"
          : has_by_source ? "NOT MATCHED BY TARGET"
                          : "NOT MATCHED";
  if (when.condition != nullptr) {
    Clause(" AND ", 3);
    Typed(BoundOf(*when.condition), false, Type{TypeId::kBool});
  }
  Clause(" THEN ", 3);
  if (when.action == Action::kNothing) return Add("DO NOTHING");
  if (when.action == Action::kDelete) return Add("DELETE");
  if (when.action == Action::kUpdate) {
    out_ += "UPDATE SET ";
    return Set(when.set);
  }
  const ast::InsertStatement& insert = *when.insert;
  out_ += insert.columns.empty() ? "INSERT" : "INSERT ";
  Targets(insert.columns);
  if (!OverridingWords(insert).empty()) Add(" ", OverridingWords(insert));
  if (insert.source == nullptr) return Add(" DEFAULT VALUES");
  Clause(" VALUES ", 4);
  InsertedRow(insert, ast::As<ast::Values>(*insert.source->body).rows[0], ", ");
}

void DefinitionPrinter::Where(const ast::ExprPtr& condition) {
  if (condition == nullptr) return;
  Clause(" WHERE ", 1);
  Typed(BoundOf(*condition), false, Type{TypeId::kBool});
}

void DefinitionPrinter::Set(const std::vector<ast::Assignment>& set) {
  const char* separator = "";
  for (const ast::Assignment& assignment : set) {
    const ast::Expr& value = *assignment.value;
    if (assignment.multiple && value.kind == ast::ExprKind::kSubquery) {
      out_ += std::exchange(separator, ", ");
      Targets(assignment.columns);
      out_ += " = (";
      Query(*ast::As<ast::SubqueryExpr>(value).query, {.shown = false});
      out_ += ')';
      continue;
    }
    const auto expanded = log_.expanded.find(&value);
    for (size_t i = 0; i < assignment.columns.size(); ++i) {
      out_ += std::exchange(separator, ", ");
      Target(assignment.columns[i]);
      out_ += " = ";
      if (expanded != log_.expanded.end()) {
        Assigned(expanded->second[i]);
      } else {
        Assigned(assignment.multiple ? *ast::As<ast::RowExpr>(value).fields[i] : value);
      }
    }
  }
}

void DefinitionPrinter::Targets(const std::vector<ast::TargetColumn>& columns) {
  for (const ast::TargetColumn& column : columns) {
    out_ += &column == &columns[0] ? "(" : ", ";
    Target(column);
  }
  if (!columns.empty()) out_ += ')';
}

void DefinitionPrinter::Target(const ast::TargetColumn& column) {
  using StepType = ast::Indirection::Step::Type;
  out_ += QuoteIdentifier(column.name);
  for (const ast::Indirection::Step& step : column.steps) {
    if (step.type == StepType::kField) {
      Add(".", QuoteIdentifier(step.field));
      continue;
    }
    out_ += '[';
    if (step.index != nullptr) Untyped(BoundOf(*step.index));
    if (step.type == StepType::kSlice) out_ += ':';
    if (step.upper != nullptr) Untyped(BoundOf(*step.upper));
    out_ += ']';
  }
}

void DefinitionPrinter::InsertedRow(const ast::InsertStatement& insert, const ast::ExprList& row,
                                    std::string_view separator) {
  const bool ignores_identities = insert.overriding == ast::InsertStatement::Overriding::kUserValue;
  out_ += '(';
  std::string_view before;
  for (const ast::ExprPtr& value : row) {
    if (const auto fields = log_.expanded.find(value.get()); fields != log_.expanded.end()) {
      for (const ExprPtr& field : fields->second) {
        out_ += std::exchange(before, separator);
        Assigned(field);
      }
      continue;
    }
    out_ += std::exchange(before, separator);
    // The binder does not look at a value that the default replaces.
    ignores_identities && !log_.exprs.contains(value.get()) ? Add("DEFAULT") : Assigned(*value);
  }
  out_ += ')';
}

void DefinitionPrinter::Assigned(const ast::Expr& value) {
  value.kind == ast::ExprKind::kDefault ? Add("DEFAULT") : Assigned(BoundOf(value));
}

void DefinitionPrinter::Assigned(const ExprPtr& value) {
  log_.IsWholeRow(*value) ? PrintField(*value) : Untyped(value);
}

}  // namespace steno::sql
