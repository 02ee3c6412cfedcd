// Builds the functions of SQL/JSON and IS JSON.
#include <algorithm>

#include "sql/parser/tree_builder.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using P = grammar::SqlParser;

// Clauses have letters: p PASSING, n ON NULL, u UNIQUE, r RETURNING, w WRAPPER, q QUOTES,
// e ON EMPTY, x ON ERROR.
struct JsonSyntax {
  std::string_view name;
  std::string_view clauses;
  size_t items;  // 0: any number
  bool pairs = false;
};
constexpr JsonSyntax kJsonSyntaxes[] = {{"json", "u", 1},
                                        {"json_array", "nr", 0},
                                        {"json_arrayagg", "nr", 1},
                                        {"json_exists", "px", 2},
                                        {"json_object", "nur", 0, true},
                                        {"json_objectagg", "nur", 1, true},
                                        {"json_query", "prwqex", 2},
                                        {"json_serialize", "r", 1},
                                        {"json_value", "prex", 2}};

char LetterOf(P::JsonClauseContext* c, std::string_view event) {
  if (c->passing != nullptr) return 'p';
  if (c->type != nullptr) return 'r';
  if (c->with != nullptr) return 'w';
  if (c->quotes != nullptr) return 'q';
  if (c->unique != nullptr) return 'u';
  return event == "null" ? 'n' : event == "empty" ? 'e' : event == "error" ? 'x' : '?';
}

std::unique_ptr<ast::FunctionCall> NewJsonCall(std::string name, int position) {
  auto call = MakeNode<ast::FunctionCall>(position);
  call->name = {std::move(name)};
  call->json = MakeNode<ast::JsonClauses>(position);
  return call;
}

}  // namespace

ast::ExprPtr TreeBuilder::JsonCall(P::JsonCallContext* c) {
  const JsonSyntax& syntax = *std::ranges::find(kJsonSyntaxes, Text(c->name), &JsonSyntax::name);
  if (!syntax.name.ends_with("agg") && (c->filter != nullptr || c->over != nullptr)) {
    FailNear(LexemeAfter(c->close));
  }
  if (c->body != nullptr) return JsonArrayQuery(c);
  auto node = NewJsonCall(Text(c->name), Pos(c));
  if (syntax.items != 0 && c->items.size() != syntax.items) FailNear(c->close);
  for (auto* item : c->items) {
    if (syntax.pairs != (item->pair != nullptr)) FailAfter(item->first);
    const bool is_key_or_path = syntax.pairs || (syntax.items == 2 && item != c->items.front());
    if (is_key_or_path && item->first->format != nullptr) FailNear(item->first->format->start);
    node->args.push_back(JsonArgument(item->first));
    if (item->second != nullptr) node->args.push_back(JsonArgument(item->second));
  }
  if (c->order != nullptr) {
    if (syntax.name != "json_arrayagg") FailNear(c->order->start);
    node->order_by = OrderBy(c->order);
  }
  JsonClauses(c->clauses, syntax.clauses, node->json.get());
  if (c->filter != nullptr) node->filter = Expr(c->filter);
  node->over = Over(c->over);
  return node;
}

// JSON_ARRAY(query) is (SELECT JSON_ARRAYAGG(q.a) FROM (query) q(a)).
ast::ExprPtr TreeBuilder::JsonArrayQuery(P::JsonCallContext* c) {
  const Depth depth(this, 2);
  auto column = MakeNode<ast::ColumnRef>(Pos(c));
  column->names = {"q", "a"};
  auto aggregate = NewJsonCall("json_arrayagg", Pos(c));
  aggregate->args.push_back({"", std::move(column), JsonFormat(c->format)});
  JsonClauses(c->clauses, "r", aggregate->json.get());
  aggregate->json->nulls = ast::JsonClauses::Nulls::kAbsent;
  auto rows = MakeNode<ast::SubqueryRef>(Pos(c));
  rows->query = Query(c->body);
  rows->alias = {"q", {"a"}};
  rows->one_column = true;
  auto select = MakeNode<ast::Select>(Pos(c));
  select->items.push_back({std::move(aggregate), "json_array", Pos(c)});
  select->from.push_back(std::move(rows));
  auto node = MakeNode<ast::SubqueryExpr>(Pos(c));
  node->query = MakeNode<ast::Query>(Pos(c));
  node->query->body = std::move(select);
  return node;
}

ast::TableRefPtr TreeBuilder::JsonTable(P::JsonTableContext* c) {
  auto call = NewJsonCall("json_table", Pos(c));
  call->args.push_back(JsonArgument(c->document));
  call->args.push_back({"", Expr(c->path)});
  const ast::Expr& path = *call->args.back().value;
  if (path.kind != ast::ExprKind::kLiteral ||
      ast::As<ast::Literal>(path).type != ast::Literal::Type::kString) {
    Fail(errors::FeatureNotSupported(
             "only string constants are supported in JSON_TABLE path specification")
             .At(Pos(c->path)));
  }
  call->json->name = OptionalWord(c->name);
  if (c->passing != nullptr) JsonPassing(c->passing, call->json.get());
  call->json->columns = JsonColumns(c->columns);
  JsonClauses(c->clauses, "x", call->json.get());
  auto node = MakeNode<ast::FunctionRef>(Pos(c));
  node->members.push_back({std::move(call), {}});
  return node;
}

std::vector<ast::JsonClauses> TreeBuilder::JsonColumns(P::JsonColumnsContext* c) {
  using Column = ast::JsonClauses::Column;
  std::vector<ast::JsonClauses> columns;
  for (auto* item : c->items) {
    ast::JsonClauses& column = columns.emplace_back();
    column.position = Pos(item);
    column.name = OptionalWord(item->name);
    if (item->path != nullptr) column.path = Constant(item->path);
    if (item->nested != nullptr) {
      column.column = Column::kNested;
      column.columns = JsonColumns(item->nested);
    } else if (item->type == nullptr) {
      column.column = Column::kOrdinality;
    } else {
      column.column = item->exists != nullptr ? Column::kExists : Column::kValue;
      column.type = Type(item->type);
      column.format = JsonFormat(item->format);
      JsonClauses(item->clauses, item->exists != nullptr ? "x" : "wqex", &column);
    }
  }
  return columns;
}

void TreeBuilder::JsonTest(P::JsonTestContext* c, ast::IsTest* test) {
  using Test = ast::IsTest::Test;
  const std::string kind = c->kind == nullptr ? "" : Text(c->kind);
  test->test = kind == "array"    ? Test::kJsonArray
               : kind == "object" ? Test::kJsonObject
               : kind == "scalar" ? Test::kJsonScalar
                                  : Test::kJson;
  test->unique_keys = c->unique != nullptr && Text(c->unique->start) == "with";
}

ast::FunctionCall::Argument TreeBuilder::JsonArgument(P::JsonValueContext* c) {
  return {"", Expr(c->value), JsonFormat(c->format)};
}

ast::JsonFormat TreeBuilder::JsonFormat(P::JsonFormatContext* c) {
  if (c == nullptr) return ast::JsonFormat::kNone;
  if (c->encoding == nullptr) return ast::JsonFormat::kJson;
  const std::string& encoding = Word(c->encoding);
  if (encoding == "utf16" || encoding == "utf32") {
    Fail(errors::FeatureNotSupported("unsupported JSON encoding")
             .WithHint("Only UTF8 JSON encoding is supported.")
             .At(Pos(c)));
  } else if (encoding != "utf8") {
    Fail(errors::InvalidParameterValue("unrecognized JSON encoding: " + encoding)
             .At(Pos(c->encoding)));
  }
  return ast::JsonFormat::kJsonUtf8;
}

void TreeBuilder::JsonPassing(P::JsonPassingContext* c, ast::JsonClauses* out) {
  for (size_t i = 0; i < c->values.size(); ++i) {
    ast::FunctionCall::Argument value = JsonArgument(c->values[i]);
    out->passing.push_back({Word(c->names[i]), std::move(value.value), value.format});
  }
}

ast::JsonBehavior TreeBuilder::JsonBehavior(P::JsonBehaviorContext* c) {
  using Type = ast::JsonBehavior::Type;
  static constexpr std::pair<std::string_view, Type> kWords[] = {
      {"error", Type::kError},     {"null", Type::kNull},       {"true", Type::kTrue},
      {"false", Type::kFalse},     {"unknown", Type::kUnknown}, {"default", Type::kDefault},
      {"empty", Type::kEmptyArray}};
  ast::JsonBehavior behavior;
  behavior.position = Pos(c);
  for (const auto& [word, type] : kWords) {
    if (Word(c) == word) behavior.type = type;
  }
  if (behavior.type == Type::kNone || Lex(c->word).quoted) FailNear(c->word);
  if (c->kind != nullptr && behavior.type != Type::kEmptyArray) FailNear(c->kind);
  if (Is(c->kind, P::IDENT)) {
    Expect(c->kind, "object");
    behavior.type = Type::kEmptyObject;
  }
  if (c->value != nullptr) behavior.value = Expr(c->value);
  return behavior;
}

void TreeBuilder::JsonClauses(const std::vector<P::JsonClauseContext*>& clauses,
                              std::string_view allowed, ast::JsonClauses* out) {
  for (auto* clause : clauses) {
    const size_t at =
        allowed.find(LetterOf(clause, clause->event == nullptr ? "" : Text(clause->event)));
    if (at == std::string_view::npos) return FailNear(clause->start);
    allowed.remove_prefix(at + 1);
    JsonClause(clause, out);
  }
}

void TreeBuilder::JsonClause(P::JsonClauseContext* c, ast::JsonClauses* out) {
  using Clauses = ast::JsonClauses;
  if (c->passing != nullptr) {
    JsonPassing(c->passing, out);
  } else if (c->type != nullptr) {
    out->type = Type(c->type);
    out->format = JsonFormat(c->format);
  } else if (c->unique != nullptr) {
    out->unique_keys = Text(c->start) == "with";
  } else if (c->with != nullptr) {
    const bool conditional = c->kind != nullptr && Text(c->kind) == "conditional";
    if (c->kind != nullptr && Is(c->with, P::K_WITHOUT)) FailNear(c->kind);
    if (c->kind != nullptr && !conditional) Expect(c->kind, "unconditional");
    out->wrapper = Is(c->with, P::K_WITHOUT) ? Clauses::Wrapper::kNone
                   : conditional             ? Clauses::Wrapper::kConditional
                                             : Clauses::Wrapper::kUnconditional;
  } else if (c->quotes != nullptr) {
    out->quotes = Text(c->quotes) == "omit" ? Clauses::Quotes::kOmit : Clauses::Quotes::kKeep;
    if (c->scalar == nullptr) return;
    Expect(c->scalar, "scalar");
    Expect(c->string, "string");
  } else if (Is(c->event, P::K_NULL)) {
    const bool absent = !Is(c->start, P::K_NULL);
    if (absent) Expect(c->start, "absent");
    if (c->behavior->stop != c->start) FailNear(c->behavior->stop);
    out->nulls = absent ? Clauses::Nulls::kAbsent : Clauses::Nulls::kNull;
  } else {
    (Text(c->event) == "empty" ? out->on_empty : out->on_error) = JsonBehavior(c->behavior);
  }
}

}  // namespace steno::sql
