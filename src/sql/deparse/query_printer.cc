#include "sql/deparse/query_printer.h"

#include <algorithm>
#include <utility>

#include "sql/binder/query/grouping_sets.h"
#include "sql/expr/function.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

// Without parentheses that hold nothing but another body.
const ast::QueryBody& Unwrapped(const ast::QueryBody& body) {
  if (body.kind != ast::QueryBodyKind::kNested) return body;
  const ast::Query& query = *ast::As<ast::NestedQuery>(body).query;
  const bool plain = !query.with.has_value() && query.order_by.empty() && query.limit == nullptr &&
                     query.offset == nullptr && query.locking.empty();
  return plain ? Unwrapped(*query.body) : body;
}

bool IsDescending(const ast::SortItem& item) {
  if (item.direction == ast::SortItem::Direction::kUsing) {
    return item.using_op.name.find('>') != std::string::npos;
  }
  return item.direction == ast::SortItem::Direction::kDesc;
}

bool HasSets(const ast::Select& select) {
  return std::ranges::any_of(select.group_by, [](const ast::ExprPtr& e) {
    return e->kind == ast::ExprKind::kGroupingSet;
  });
}

// Adds the key; false: it was there, and says nothing more.
bool IsNew(const ExprPtr& key, ExprList* keys) {
  const bool known =
      std::ranges::any_of(*keys, [&](const ExprPtr& other) { return Equal(*other, *key); });
  if (!known) keys->push_back(key);
  return !known;
}

std::string LabelOf(const ast::SelectItem& item, size_t i, const QueryPrinter::Heading& heading) {
  const bool given = heading.names != nullptr && i < heading.names->size();
  const std::string& name = given ? (*heading.names)[i] : item.label;
  return name.empty() ? "?column?" : name;
}

constexpr char kValuesAlias[] = "\"*VALUES*\"";

}  // namespace

QueryPrinter::Inside::Inside(QueryPrinter* printer)
    : printer_(*printer),
      level_(printer->level_),
      taken_(printer->taken_.size()),
      qualifies_(std::exchange(printer->qualifies_, true)),
      here_(std::exchange(printer->here_, {})) {}

QueryPrinter::Inside::~Inside() {
  printer_.level_ = level_;
  printer_.taken_.resize(taken_);
  printer_.qualifies_ = qualifies_;
  printer_.here_ = std::move(here_);
}

void QueryPrinter::Lines(size_t count, const std::function<void(size_t)>& write) {
  for (size_t i = 0; i < count; ++i) {
    std::string before = std::exchange(out_, "");
    write(i);
    const std::string text = std::exchange(out_, std::move(before));
    if (i > 0) out_ += ", ";
    if (text.starts_with('\n')) {
      TrimBlanks();
    } else if (i > 0) {
      Clause("", kItemIndent);
    }
    out_ += text;
  }
}

void QueryPrinter::Names(const ast::Names& names) {
  bool first = true;
  for (const std::string& name : names) {
    Add(std::exchange(first, false) ? "" : ", ", QuoteIdentifier(name));
  }
}

ExprPtr QueryPrinter::BoundOf(const ast::Expr& e) {
  const auto bound = log_.exprs.find(&e);
  if (bound != log_.exprs.end()) return bound->second;
  complete_ = false;
  return MakeNull(Type{TypeId::kText});
}

void QueryPrinter::Typed(const ExprPtr& e, bool implicit, Type type) {
  const bool open = IsConstant(*e) && e->type.id == TypeId::kUnknown;
  if (!open) return Print(*e, implicit);
  const Type wanted{type.id};
  if (e->value.is_null()) return Print(*MakeNull(wanted), implicit);
  const auto stored = log_.literals.find({std::string(e->value.as_string()), wanted.id});
  SqlResult<Datum> value =
      stored != log_.literals.end() ? stored->second : TextIn(wanted, e->value.as_string());
  complete_ = complete_ && value.has_value();
  if (value.has_value()) Print(*MakeConstant(wanted, *std::move(value)), implicit);
}

void QueryPrinter::Untyped(const ExprPtr& e) {
  if (IsNullConstant(*e) && e->type.id == TypeId::kUnknown) return Add("NULL");
  if (IsConstant(*e) && e->type.id == TypeId::kUnknown) {
    // The text that was written may depend on settings, or have a label that was renamed since.
    const auto typed = log_.typed_literals.find({e.get(), std::string(e->value.as_string())});
    if (typed != log_.typed_literals.end()) return Print(*typed->second, false);
  }
  Print(*e, false);
}

void QueryPrinter::Indent() {
  if (!style_.on_lines) return;
  level_ += kIndent;
  out_ += ' ';
}

void QueryPrinter::Statement(const ast::Statement& statement, const Heading& heading) {
  complete_ = complete_ && statement.kind == ast::StatementKind::kSelect;
  if (complete_) Query(*ast::As<ast::SelectStatement>(statement).query, heading);
}

void QueryPrinter::Query(const ast::Query& query, const Heading& heading) {
  const Inside inside(this);
  if (query.body->kind == ast::QueryBodyKind::kSelect) {
    const auto& select = ast::As<ast::Select>(*query.body);
    NameTables(select.from);
    qualifies_ = heading.always_qualifies || here_.size() != 1;
    for (size_t i = 0; !qualifies_ && i < select.items.size(); ++i)
      outputs_.emplace_back(LabelOf(select.items[i], i, heading), BoundOf(*select.items[i].expr));
  }
  if (query.with.has_value()) With(*query.with);
  Body(*query.body, heading);
  Tail(query);
}

void QueryPrinter::With(const ast::WithClause& with) {
  Indent();
  bool first = true;
  for (const ast::CommonTableExpr& member : with.ctes) {
    Add(!std::exchange(first, false) ? ", " : with.recursive ? "WITH RECURSIVE " : "WITH ");
    Member(member);
  }
  if (!style_.on_lines) return Add(" ");
  level_ -= kIndent;
  Break("", 0, 0, 0);
}

void QueryPrinter::Member(const ast::CommonTableExpr& member) {
  using Materialized = ast::CommonTableExpr::Materialized;
  out_ += QuoteIdentifier(member.name);
  if (!member.columns.empty()) {
    out_ += '(';
    Names(member.columns);
    out_ += ')';
  }
  Add(" AS ",
      member.materialized == Materialized::kAlways  ? "MATERIALIZED "
      : member.materialized == Materialized::kNever ? "NOT MATERIALIZED "
                                                    : "",
      "(");
  Break("", 0, 0, 0);
  Statement(*member.statement, {});
  Break("", 0, 0, 0);
  out_ += ')';
  if (member.search.has_value()) {
    Add(" SEARCH ", member.search->depth_first ? "DEPTH" : "BREADTH", " FIRST BY ");
    Names(member.search->columns);
    Add(" SET ", QuoteIdentifier(member.search->sequence));
  }
  if (!member.cycle.has_value()) return;
  out_ += " CYCLE ";
  Names(member.cycle->columns);
  Add(" SET ", QuoteIdentifier(member.cycle->mark));
  if (member.cycle->value != nullptr) {
    out_ += " TO ";
    CycleMark(*member.cycle->value);
    out_ += " DEFAULT ";
    CycleMark(*member.cycle->otherwise);
  }
  Add(" USING ", QuoteIdentifier(member.cycle->path));
}

// PostgreSQL prints 'y'::text here, which its own grammar refuses.
void QueryPrinter::CycleMark(const ast::Expr& value) {
  if (value.kind == ast::ExprKind::kLiteral) return Add(ToSql(value));
  const ExprPtr bound = BoundOf(value);
  const bool is_constant = IsConstant(*bound) && !bound->value.is_null();
  if (is_constant && !IsTrueArray(bound->type.id)) {
    Add(NameOfType(Type{bound->type.id}), " ");
    const Datum text = Datum::String(TextForMessage(bound->type, bound->value));
    return Print(*MakeConstant(Type{TypeId::kUnknown}, text), false);
  }
  out_ += '(';
  Typed(bound, false);
  out_ += ')';
}

void QueryPrinter::Body(const ast::QueryBody& body, const Heading& heading) {
  switch (body.kind) {
    case ast::QueryBodyKind::kSelect:
      return Select(ast::As<ast::Select>(body), heading);
    case ast::QueryBodyKind::kValues:
      return Values(ast::As<ast::Values>(body), heading);
    case ast::QueryBodyKind::kSetOperation:
      return SetOperation(ast::As<ast::SetOperation>(body), heading);
    case ast::QueryBodyKind::kNested:
      return Query(*ast::As<ast::NestedQuery>(body).query, heading);
  }
}

void QueryPrinter::Side(const ast::QueryBody& body, const Heading& heading) {
  if (body.kind == ast::QueryBodyKind::kSetOperation) return Body(body, heading);
  const Inside inside(this);
  const bool nested = body.kind == ast::QueryBodyKind::kNested;
  if (body.kind == ast::QueryBodyKind::kSelect) NameTables(ast::As<ast::Select>(body).from);
  if (nested) out_ += '(';
  Body(body, heading);
  if (nested) out_ += ')';
}

void QueryPrinter::SetOperation(const ast::SetOperation& operation, const Heading& heading) {
  static constexpr std::string_view kWords[] = {"UNION ", "INTERSECT ", "EXCEPT "};
  const ast::QueryBody& left = Unwrapped(*operation.left);
  const ast::QueryBody& right = Unwrapped(*operation.right);
  bool nested = false;
  if (left.kind == ast::QueryBodyKind::kSetOperation) {
    const auto& inner = ast::As<ast::SetOperation>(left);
    nested = inner.op != operation.op || inner.all != operation.all;
  }
  if (nested) {
    out_ += '(';
    Break("", kIndent, 0, 0);
  }
  Side(left, {.names = heading.names, .shown = heading.shown});
  if (!nested && !style_.on_lines) out_ += ' ';
  Break(nested ? ") " : "", nested ? -kIndent : 0, 0, 0);
  Add(kWords[static_cast<int>(operation.op)], operation.all ? "ALL " : "");
  nested = right.kind == ast::QueryBodyKind::kSetOperation;
  if (nested) out_ += '(';
  Break("", nested ? kIndent : 0, 0, 0);
  Side(right, {.names = heading.names, .shown = false});
  if (nested) Break(")", -kIndent, 0, 0);
}

void QueryPrinter::Rows(const ast::Values& values) {
  const auto rows = log_.rows.find(&values);
  complete_ = complete_ && rows != log_.rows.end();
  if (!complete_) return;
  out_ += "VALUES ";
  for (size_t i = 0; i < rows->second.size(); ++i) {
    out_ += i == 0 ? "(" : ", (";
    bool first = true;
    for (const ExprPtr& value : rows->second[i]) {
      if (!std::exchange(first, false)) out_ += ',';
      log_.IsWholeRow(*value) ? PrintField(*value) : Typed(value, false);
    }
    out_ += ')';
  }
}

// VALUES alone names its columns by itself; under other names it is a table.
void QueryPrinter::Values(const ast::Values& values, const Heading& heading) {
  Indent();
  const size_t width = values.rows[0].size();
  const auto own_name = [](size_t i) { return "column" + std::to_string(i + 1); };
  bool renamed = false;
  for (size_t i = 0; heading.names != nullptr && i < width; ++i) {
    renamed = renamed || (*heading.names)[i] != own_name(i);
  }
  if (!renamed) return Rows(values);
  out_ += "SELECT ";
  Lines(width, [&](size_t i) {
    Add(kValuesAlias, ".", own_name(i));
    const std::string& name = (*heading.names)[i];
    if (name != own_name(i)) Add(" AS ", QuoteIdentifier(name));
  });
  Clause(" FROM ", 2);
  out_ += '(';
  Rows(values);
  Add(") ", kValuesAlias);
}

void QueryPrinter::Select(const ast::Select& select, const Heading& heading) {
  Indent();
  out_ += "SELECT";
  Distinct(select);
  out_ += ' ';
  const auto types = log_.types.find(&select);
  Lines(select.items.size(), [&](size_t i) {
    Item(select.items[i], i, heading,
         types == log_.types.end() ? Type{TypeId::kText} : types->second[i]);
  });
  From(select.from);
  if (select.where != nullptr) {
    Clause(" WHERE ", 1);
    Written(*select.where, false);
  }
  if (!select.group_by.empty()) GroupBy(select);
  if (select.having != nullptr) {
    Clause(" HAVING ", 0);
    Written(*select.having, false);
  }
  Windows(select);
}

void QueryPrinter::Distinct(const ast::Select& select) {
  if (select.distinct == ast::Select::Distinct::kNone) return;
  out_ += " DISTINCT";
  if (select.distinct != ast::Select::Distinct::kOn) return;
  for (const ast::ExprPtr& e : select.distinct_on) {
    out_ += e == select.distinct_on[0] ? " ON (" : ", ";
    Key(KeyOf(*e, select));
  }
  out_ += ')';
}

void QueryPrinter::Windows(const ast::Select& select) {
  for (const ast::NamedWindow& window : select.windows) {
    if (&window == &select.windows[0]) {
      Clause(" WINDOW ", 1);
    } else {
      out_ += ", ";
    }
    Add(QuoteIdentifier(window.name), " AS ");
    Window(window.spec, {});
  }
}

void QueryPrinter::Item(const ast::SelectItem& item, size_t i, const Heading& heading, Type type) {
  const ExprPtr e = BoundOf(*item.expr);
  // What it is called if nobody says so; a whole row and what is computed have no name.
  std::string own = heading.shown ? "" : "?column?";
  const bool column = item.expr->kind == ast::ExprKind::kColumnRef &&
                      e->name.starts_with(kWrittenPart) && IsColumn(*e);
  if (column) {
    const Part& part = log_.PartOf(*e);
    own = columns_.Of(part);
    Column(part, /*whole_type=*/true);
  } else if (heading.leaves_open && e->type.id == TypeId::kUnknown) {
    Untyped(e);
  } else {
    Typed(e, true, type);
  }
  const std::string shown = LabelOf(item, i, heading);
  if (shown != own) Add(" AS ", QuoteIdentifier(shown));
}

void QueryPrinter::Key(const ExprPtr& e) {
  if (!qualifies_ && e->name.starts_with(kWrittenPart) && IsColumn(*e)) {
    const Part& part = log_.PartOf(*e);
    qualifies_ = std::ranges::any_of(outputs_, [&](const auto& output) {
      return output.first == columns_.Of(part) && !Equal(*output.second, *e);
    });
    Column(part, /*whole_type=*/false);
    qualifies_ = false;
    return;
  }
  if (IsColumn(*e) || IsConstant(*e)) {
    Typed(e, true);
    // A plain number would name a column.
    if (IsConstant(*e) && e->type.id == TypeId::kInt4 && !out_.ends_with("::integer")) {
      out_ += "::integer";
    }
    // Other plain constants are refused there.
    if (IsConstant(*e) && e->type.id == TypeId::kBool && !out_.ends_with("::boolean")) {
      out_ += "::boolean";
    }
    if (IsConstant(*e) && e->type.id == TypeId::kNumeric && out_.back() >= '0' &&
        out_.back() <= '9') {
      out_ += "::numeric";
    }
    return;
  }
  // Else they could be taken for CUBE (..) and the like.
  const bool call = (e->name.starts_with(kWrittenPart) && ShapeOf(*e) == Shape::kWord) ||
                    (IsAnyCall(*e) && !e->function->is_operator && !(e->flag && e->args.empty())) ||
                    (e->kind == ExprKind::kCast && !e->flag && CastsByFunction(*e));
  const bool group = style_.pretty || call;
  if (group) out_ += '(';
  Print(*e, true);
  if (group) out_ += ')';
}

ExprPtr QueryPrinter::KeyOf(const ast::Expr& e, const ast::Select& select) {
  const auto item = log_.items.find(&e);
  return BoundOf(item == log_.items.end() ? e : *select.items[item->second].expr);
}

void QueryPrinter::Direction(const ast::SortItem& item) {
  const bool descending = IsDescending(item);
  if (descending) out_ += " DESC";
  if (item.nulls == ast::SortItem::Nulls::kDefault) return;
  const bool first = item.nulls == ast::SortItem::Nulls::kFirst;
  if (first != descending) out_ += first ? " NULLS FIRST" : " NULLS LAST";
}

void QueryPrinter::GroupBy(const ast::Select& select) {
  Clause(" GROUP BY ", 1);
  if (select.group_by_distinct) out_ += "DISTINCT ";
  const bool sets = HasSets(select);
  for (const ast::ExprPtr& e : select.group_by) {
    if (e != select.group_by[0]) out_ += ", ";
    if (sets) {
      GroupingSet(*e, select, /*bare=*/true);
    } else {
      GroupKeys(*e, select);
    }
  }
}

void QueryPrinter::GroupKeys(const ast::Expr& e, const ast::Select& select) {
  bool first = true;
  for (const ast::Expr* key : GroupKeysOf(e)) {
    if (!std::exchange(first, false)) out_ += ", ";
    Key(KeyOf(*key, select));
  }
}

// `bare`: a single key needs no parentheses.
void QueryPrinter::GroupingSet(const ast::Expr& e, const ast::Select& select, bool bare) {
  if (e.kind != ast::ExprKind::kGroupingSet) {
    const bool is_list = !bare || GroupKeysOf(e).size() > 1;
    if (is_list) out_ += '(';
    GroupKeys(e, select);
    if (is_list) out_ += ')';
    return;
  }
  const auto& set = ast::As<ast::GroupingSet>(e);
  static constexpr std::string_view kWords[] = {"(", "ROLLUP(", "CUBE(", "GROUPING SETS ("};
  out_ += kWords[static_cast<int>(set.type)];
  const bool sets = set.type == ast::GroupingSet::Type::kSets;
  for (const ast::ExprPtr& member : set.args) {
    if (member != set.args[0]) out_ += ", ";
    GroupingSet(*member, select, !sets);
  }
  out_ += ')';
}

void QueryPrinter::Tail(const ast::Query& query) {
  const bool plain = query.body->kind == ast::QueryBodyKind::kSelect;
  ExprList keys;
  for (const ast::SortItem& item : query.order_by) {
    if (plain && !IsNew(KeyOf(*item.expr, ast::As<ast::Select>(*query.body)), &keys)) continue;
    if (&item == &query.order_by[0]) {
      Clause(" ORDER BY ", 1);
    } else {
      out_ += ", ";
    }
    if (plain) {
      Key(keys.back());
    } else {
      const auto column = log_.items.find(item.expr.get());
      complete_ = complete_ && column != log_.items.end();
      if (!complete_) return;
      const bool values = query.body->kind == ast::QueryBodyKind::kValues;
      if (values) Add(kValuesAlias, ".column");
      Add(std::to_string(column->second + 1));
    }
    Direction(item);
  }
  if (query.offset != nullptr) {
    Clause(" OFFSET ", 0);
    Written(*query.offset, false);
  }
  if (query.with_ties) {
    Clause(" FETCH FIRST (", 0);
    query.limit != nullptr ? Written(*query.limit, false) : Add("1");
    out_ += ") ROWS WITH TIES";
  } else if (query.limit != nullptr) {
    Clause(" LIMIT ", 0);
    Written(*query.limit, false);
  }
  if (!query.locking.empty() && plain) Locking(query);
}

void QueryPrinter::Locking(const ast::Query& query) {
  static constexpr std::string_view kStrengths[] = {" FOR UPDATE", " FOR NO KEY UPDATE",
                                                    " FOR SHARE", " FOR KEY SHARE"};
  static constexpr std::string_view kWaits[] = {"", " NOWAIT", " SKIP LOCKED"};
  const auto refs = MembersOfFrom(ast::As<ast::Select>(*query.body).from);
  for (const ast::LockingClause& clause : query.locking) {
    for (const ast::TableRef* const ref : refs) {
      const auto names = [&](const ast::QualifiedName& name) {
        const auto member = log_.members.find(ref);
        return member != log_.members.end() && name.name == member->second.stored_alias;
      };
      const bool locked = clause.of.empty() ? ref->kind != ast::TableRefKind::kFunction
                                            : std::ranges::any_of(clause.of, names);
      if (!locked) continue;
      Clause(kStrengths[static_cast<int>(clause.strength)], 0);
      Add(" OF ", QuoteIdentifier(aliases_[ref]), kWaits[static_cast<int>(clause.wait)]);
    }
  }
}

}  // namespace steno::sql
