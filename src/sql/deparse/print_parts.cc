// What stands in expressions and is no expression itself: columns, subqueries, aggregates, windows.
#include <algorithm>
#include <utility>

#include "sql/binder/expr/collations.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/stored_query.h"
#include "sql/deparse/query_printer.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/routine_calls.h"
#include "sql/expr/sql_json.h"
#include "sql/parser/parser.h"
#include "sql/types/extension_types.h"
#include "sql/types/own_types.h"
#include "sql/types/vector/vector_types.h"

namespace steno::sql {

ExprPrinter::Shape QueryPrinter::ShapeOfPart(const Expr& part) const {
  const ast::Expr& written = *log_.PartOf(part).written;
  switch (written.kind) {
    case ast::ExprKind::kSubquery:
      return part.kind == ExprKind::kNot ? Shape::kLogic : Shape::kTest;
    case ast::ExprKind::kBinaryOp:
      return Shape::kTest;
    case ast::ExprKind::kCollate:
      return Shape::kOther;
    default:
      return Shape::kWord;
  }
}

ExprPrinter::PartKind QueryPrinter::KindOfPart(const Expr& part) const {
  const ast::Expr& written = *log_.PartOf(part).written;
  if (written.kind == ast::ExprKind::kColumnRef) return PartKind::kColumn;
  const bool value = written.kind == ast::ExprKind::kSubquery &&
                     ast::As<ast::SubqueryExpr>(written).type == ast::SubqueryExpr::Type::kScalar;
  return value ? PartKind::kValueQuery : PartKind::kOther;
}

// Stored queries name those that users made by their ids.
std::string QueryPrinter::NameOfCollation(const ast::Names& name) const {
  const SqlResult<FoundCollation> found = FindCollation(name, /*view=*/nullptr);
  std::string written = QuoteIdentifier(name.back());
  if (!found.has_value()) return written;
  return names_.NameOf(TypeId::kRegCollation, found->oid).value_or(written);
}

void QueryPrinter::PrintPart(const Expr& e) {
  const Part& part = log_.PartOf(e);
  switch (part.written->kind) {
    case ast::ExprKind::kColumnRef:
    case ast::ExprKind::kRow:
      return Column(part, /*whole_type=*/false);
    case ast::ExprKind::kSubquery:
      return Subquery(part);
    case ast::ExprKind::kBinaryOp:
      return RowWithQuery(part);
    case ast::ExprKind::kCollate: {
      const auto& collate = ast::As<ast::CollateExpr>(*part.written);
      Open();
      const ExprPtr operand = BoundOf(*collate.operand);
      IsConstant(*operand) ? Typed(operand, true) : PrintIn(e, *operand, true);
      Add(" COLLATE ", NameOfCollation(collate.collation));
      return Close();
    }
    case ast::ExprKind::kTypeCast:
      return Domain(e, part);
    case ast::ExprKind::kFunctionCall: {
      const auto& call = ast::As<ast::FunctionCall>(*part.written);
      if (part.call.has_value()) return Aggregate(part, call);
      if (const auto args = log_.arguments.find(&call); args != log_.arguments.end())
        return CallAsWritten(part, args->second);
      if (part.bound->kind != ExprKind::kColumn) return Print(*part.bound, true);
      out_ += "GROUPING(";
      for (size_t i = 0; i < call.args.size(); ++i) {
        if (i > 0) out_ += ", ";
        Written(*call.args[i].value, true);
      }
      return Add(")");
    }
    default:
      complete_ = false;
  }
}

void QueryPrinter::PrintField(const Expr& e) {
  if (log_.IsWholeRow(e)) return Column(log_.PartOf(e), /*whole_type=*/true);
  if (!IsConstant(e) || e.type.id != TypeId::kUnknown || e.value.is_null()) return Print(e, true);
  const auto typed = log_.typed_literals.find({&e, std::string(e.value.as_string())});
  Print(typed == log_.typed_literals.end() ? e : *typed->second, true);
}

void QueryPrinter::CallAsWritten(const Part& part, const ExprList& args) {
  const auto& call = ast::As<ast::FunctionCall>(*part.written);
  const std::string& name = call.name.back();
  if (IsRoutineCall(*part.bound)) {
    out_ += Named(part.bound->name);
  } else {
    out_ += PrefixOf({.name = name, .extension = name == "populate_record" ? "hstore" : ""}, args);
    out_ += name == "merge_action" ? "MERGE_ACTION" : name;
  }
  out_ += '(';
  for (size_t i = 0; i < args.size(); ++i) {
    if (i > 0) out_ += ", ";
    if (call.variadic && i + 1 == args.size()) out_ += "VARIADIC ";
    if (!call.args[i].name.empty()) Add(QuoteIdentifier(call.args[i].name), " => ");
    Print(*args[i], true);
  }
  out_ += ')';
}

void QueryPrinter::Column(const Part& part, bool whole_type) {
  const auto alias = aliases_.find(part.table);
  const std::string& row = part.row == target_names_.first ? target_names_.second : part.row;
  const std::string table = QuoteIdentifier(alias != aliases_.end() ? alias->second : row);
  if (!part.column.empty()) {
    const bool has_table = alias != aliases_.end() || std::ranges::count(taken_, row) > 0;
    if (qualifies_ && has_table) Add(table, ".");
    return Add(QuoteIdentifier(columns_.Of(part)));
  }
  // By itself, t.* would stand for all of its columns.
  if (whole_type && part.table == nullptr) return Add(table);
  Add(table, ".*");
  if (!whole_type) return;
  if (part.table->kind != ast::TableRefKind::kTable) return Add("::record");
  const ast::QualifiedName& name = ast::As<ast::TableName>(*part.table).name;
  if (name.schema != kByIdSchema) return Add("::record");
  const auto oid = static_cast<uint32_t>(std::stoul(name.name));
  Add("::", names_.NameOf(TypeId::kRegClass, oid).value_or(name.name));
}

void QueryPrinter::Domain(const Expr& e, const Part& part) {
  const Expr& value = *part.bound;
  const bool cast = value.kind == ExprKind::kCast && !value.implicit && part.domain != 0 &&
                    !value.name.starts_with(kWrittenPart);
  Open();
  PrintIn(e, cast ? *value.args[0] : value, false);
  Close();
  if (part.domain == 0) return Add("::", NameOfType(value.type));
  Add("::", Named(TypeMarker(TypeId{StoredDomainOf(part.domain)})),
      IsDomainArray(part.domain) ? "[]" : "");
}

void QueryPrinter::Operand(const ast::SubqueryExpr& e, const Expr& test) {
  if (e.operand->kind != ast::ExprKind::kRow) return Print(*test.args[0], true);
  out_ += '(';
  for (size_t i = 0; i + 1 < test.args.size(); ++i) {
    if (i > 0) out_ += ", ";
    Print(*test.args[i], true);
  }
  out_ += ')';
}

void QueryPrinter::Subquery(const Part& part) {
  using Type = ast::SubqueryExpr::Type;
  const auto& e = ast::As<ast::SubqueryExpr>(*part.written);
  const bool within_not = part.bound->kind == ExprKind::kNot;
  const Expr& test = within_not ? *part.bound->args[0] : *part.bound;
  const bool negated = within_not && e.type != Type::kAll;
  if (negated) {
    Open();
    out_ += "NOT ";
  }
  out_ += e.type == Type::kArray ? "ARRAY(" : "(";
  const bool tests = e.type != Type::kScalar && e.type != Type::kArray;
  if (e.type == Type::kExists) out_ += "EXISTS ";
  if (e.operand != nullptr) {
    Operand(e, test);
    // The fields of a row may need operators of different schemas, which SQL cannot say.
    const std::string_view extension = test.function != nullptr
                                           ? ExtensionOfFunction(*test.function)
                                           : ExtensionOfType(test.args[0]->type.id);
    const std::string op = NameOfOperator(e.type == Type::kIn ? "=" : e.op.name, extension,
                                          {test.args[0], test.args[0]});
    if (e.type != Type::kAll && op == "=") {
      out_ += " IN ";
    } else {
      Add(" ", op, e.type == Type::kAll ? " ALL " : " ANY ");
    }
  }
  if (tests) out_ += '(';
  Query(*e.query, {.shown = false});
  out_ += tests ? "))" : ")";
  if (negated) Close();
}

void QueryPrinter::RowWithQuery(const Part& part) {
  const auto& e = ast::As<ast::BinaryOp>(*part.written);
  const Expr& test = *part.bound;
  const bool is_junction = test.kind == ExprKind::kAnd || test.kind == ExprKind::kOr;
  // Otherwise the arguments alternate between the two rows.
  const size_t count = is_junction ? test.args.size() : test.args.size() / 2;
  out_ += count == 1 ? "(ROW(" : "((";
  for (size_t i = 0; i < count; ++i) {
    if (i > 0) out_ += ", ";
    Print(is_junction ? *test.args[i]->args[0] : *test.args[2 * i], true);
  }
  Add(") ", NameOfOperator(is_junction ? *test.args[0] : test), " (");
  Query(*ast::As<ast::SubqueryExpr>(*e.right).query, {.shown = false});
  out_ += "))";
}

void QueryPrinter::Aggregate(const Part& part, const ast::FunctionCall& call) {
  const AggregateCall& bound = *part.call;
  const auto own = log_.aggregates.find(&call);
  const bool json = bound.aggregate != nullptr && IsJsonAggregate(bound.aggregate);
  const bool pairs = bound.aggregate == JsonAggregate(/*object=*/true);
  // Extensions have theirs where PostgreSQL does, so that it can restore a dump.
  const TypeId result = bound.aggregate == nullptr ? TypeId::kInvalid : bound.aggregate->result;
  if (own == log_.aggregates.end() && IsVectorType(result)) {
    Add(QuoteIdentifier(names_.PlaceOfExtension("vector").schema), ".");
  } else if (own == log_.aggregates.end() && !json) {
    const bool of_citext = result == kCitextType && HasCitextOverload(call.name.back());
    out_ += PrefixOf({.name = call.name.back(), .extension = of_citext ? "citext" : ""}, bound.args,
                     bound.aggregate == nullptr ? std::vector<TypeId>() : bound.aggregate->params);
  }
  Add(json                           ? std::string(bound.aggregate->name)
      : own != log_.aggregates.end() ? Named(own->second)
                                     : QuoteIdentifier(call.name.back()),
      "(", call.distinct ? "DISTINCT " : "", call.star ? "*" : "");
  const size_t args = call.within_group ? bound.direct_args() : bound.args.size() - (json ? 2 : 0);
  PrintArguments(bound.args, args, pairs);
  if (call.within_group) out_ += ") WITHIN GROUP (";
  for (size_t i = 0; i < call.order_by.size(); ++i) {
    Add(i > 0 ? ", " : call.within_group ? "ORDER BY " : " ORDER BY ");
    Key(bound.order_by[i].expr);
    Direction(call.order_by[i]);
  }
  if (json) JsonConstructorClauses(bound.args, pairs, bound.args[args]->type);
  if (bound.filter != nullptr) {
    out_ += ") FILTER (WHERE ";
    Print(*bound.filter, false);
  }
  out_ += ')';
  if (call.over == nullptr) return;
  out_ += " OVER ";
  if (call.over->plain) return Add(QuoteIdentifier(call.over->reference));
  Window(*call.over, part.frame);
}

void QueryPrinter::Window(const ast::WindowSpec& window, const WindowFrame& frame) {
  static constexpr std::string_view kUnits[] = {"ROWS ", "RANGE ", "GROUPS "};
  static constexpr std::string_view kExcludes[] = {"", " EXCLUDE CURRENT ROW", " EXCLUDE GROUP",
                                                   " EXCLUDE TIES"};
  out_ += '(';
  const char* blank = "";
  if (!window.reference.empty()) {
    out_ += QuoteIdentifier(window.reference);
    blank = " ";
  }
  for (const ast::ExprPtr& key : window.partition_by) {
    if (key == window.partition_by[0]) {
      Add(std::exchange(blank, " "), "PARTITION BY ");
    } else {
      out_ += ", ";
    }
    Key(BoundOf(*key));
  }
  for (const ast::SortItem& item : window.order_by) {
    if (&item == &window.order_by[0]) {
      Add(std::exchange(blank, " "), "ORDER BY ");
    } else {
      out_ += ", ";
    }
    Key(BoundOf(*item.expr));
    Direction(item);
  }
  if (window.frame.has_value()) {
    const ast::WindowFrame& written = *window.frame;
    Add(blank, kUnits[static_cast<int>(written.unit)], written.end.has_value() ? "BETWEEN " : "");
    Bound(written.start, frame.start_offset);
    if (written.end.has_value()) {
      out_ += " AND ";
      Bound(*written.end, frame.end_offset);
    }
    out_ += kExcludes[static_cast<int>(written.exclude)];
  }
  out_ += ')';
}

void QueryPrinter::Bound(const ast::FrameBound& bound, const ExprPtr& offset) {
  static constexpr std::string_view kWords[] = {"UNBOUNDED PRECEDING", " PRECEDING", "CURRENT ROW",
                                                " FOLLOWING", "UNBOUNDED FOLLOWING"};
  // A window that no function has is bound all the same, but nobody keeps its frame.
  if (bound.offset != nullptr) Print(offset != nullptr ? *offset : *BoundOf(*bound.offset), false);
  out_ += kWords[static_cast<int>(bound.type)];
}

}  // namespace steno::sql
