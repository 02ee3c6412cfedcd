#include "sql/parser/routine_reader.h"

#include <algorithm>
#include <iterator>

#include "sql/parser/parser.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using ast::Option;

// Words that begin a clause behind the type of a result.
bool BeginsClause(const Token& token) {
  constexpr std::string_view kWords[] = {
      "as",       "language", "transform", "window",  "immutable", "stable",   "volatile",
      "not",      "called",   "leakproof", "returns", "strict",    "external", "security",
      "parallel", "cost",     "rows",      "support", "set",       "return",   "begin"};
  return token.kind == Token::Kind::kWord && std::ranges::count(kWords, token.text) > 0;
}

Option MakeOption(std::string name, Option::Value value, std::string text) {
  Option option;
  option.name = std::move(name);
  option.value = value;
  option.text = std::move(text);
  return option;
}

SqlResult<ast::StatementPtr> Done(std::unique_ptr<ast::Statement> statement) {
  return ast::StatementPtr(std::move(statement));
}

}  // namespace

std::string RoutineReader::Placed(std::string_view piece) const {
  // The piece is a part of the text.
  const auto begin = static_cast<size_t>(piece.data() - in_.text().data());
  const auto is_first = [](char c) { return (c & 0xC0) != 0x80; };
  const auto before = std::ranges::count_if(in_.text().substr(0, begin), is_first);
  return std::string(static_cast<size_t>(before), ' ') + std::string(piece);
}

SqlResult<ast::ExprPtr> RoutineReader::Expression(std::string_view piece) {
  if (piece.empty()) return in_.Unexpected();
  return ParseExpression(Placed(piece));
}

SqlResult<ast::TypeName> RoutineReader::Type(std::string_view piece) {
  if (piece.empty()) return in_.Unexpected();
  return ParseTypeName(Placed(piece));
}

SqlResult<ast::QualifiedName> RoutineReader::Qualified() {
  ast::QualifiedName name;
  name.position = in_.Peek().position;
  ASSIGN_OR_RETURN(name.name, in_.Name());
  for (std::string* part : {&name.schema, &name.catalog}) {
    if (!in_.TakeSymbol(".")) return name;
    if (part == &name.catalog) name.catalog = std::move(name.schema);
    name.schema = std::move(name.name);
    ASSIGN_OR_RETURN(name.name, in_.Name());
  }
  return name;
}

SqlResult<ast::Names> RoutineReader::NameList() {
  ast::Names names;
  do {
    ASSIGN_OR_RETURN(names.emplace_back(), in_.Name());
  } while (in_.TakeSymbol(","));
  return names;
}

SqlResult<std::string> RoutineReader::Role() {
  in_.Take("group");
  return in_.Name();
}

SqlResult<std::string> RoutineReader::Value() {
  const std::string sign = in_.TakeSymbol("-") ? "-" : "";
  const Token& token = in_.Peek();
  const bool number = token.kind == Token::Kind::kInteger || token.kind == Token::Kind::kNumber;
  const bool plain = sign.empty() && (token.is_name() || token.kind == Token::Kind::kString);
  if (!number && !plain) return in_.Unexpected();
  return sign + in_.Next().text;
}

SqlResult<std::string> RoutineReader::Source(int* position) {
  const Token token = in_.Peek();
  if (token.kind != Token::Kind::kString) return in_.Unexpected();
  // Quotes are as long in characters as in bytes, but for tags that nobody writes so.
  const std::string_view written = in_.text().substr(token.begin, token.end - token.begin);
  const size_t quote = written[0] == '$' ? written.find('$', 1) + 1 : 1;
  const bool as_is = written.substr(quote).starts_with(token.text);
  *position = as_is ? token.position + static_cast<int>(quote) : 0;
  return in_.Next().text;
}

SqlStatus RoutineReader::End() {
  in_.TakeSymbol(";");
  if (!in_.AtEnd()) return in_.Unexpected();
  return {};
}

ast::DropBehavior RoutineReader::Behavior() {
  if (in_.Take("cascade")) return ast::DropBehavior::kCascade;
  return in_.Take("restrict") ? ast::DropBehavior::kRestrict : ast::DropBehavior::kDefault;
}

SqlResult<ast::StatementPtr> RoutineReader::Read() {
  const int position = in_.Peek().position;
  SqlResult<ast::StatementPtr> read = [&]() -> SqlResult<ast::StatementPtr> {
    const bool defines = in_.Peek().Is("create") || in_.Peek().Is("alter") || in_.Peek().Is("drop");
    if (defines && in_.Peek(1).Is("publication")) return Publication();
    if (defines && in_.Peek(1).Is("subscription")) return Subscription();
    if (in_.Take({"create", "collation"})) return CreateCollation();
    if (in_.Take({"drop", "collation"})) return DropCollation();
    if (in_.Take({"alter", "collation"})) return AlterCollation();
    if (in_.Take("create")) return Create();
    if (in_.Take("reindex")) return Reindex();
    if (in_.Take("check")) return Check();
    if (in_.Take("do")) return Do();
    if (in_.Take("call")) return Call();
    if (in_.Take({"comment", "on"})) return Comment();
    if (in_.Take("grant")) return Grant(false);
    if (in_.Take("revoke")) return Grant(true);
    if (in_.Take({"drop", "trigger"})) return DropTrigger();
    if (in_.Take("drop")) return DropRoutine();
    if (in_.Take({"alter", "trigger"})) return AlterTrigger();
    if (in_.Take({"alter", "table"})) return SwitchTrigger();
    RETURN_IF_ERROR(in_.Expect("alter"));
    return AlterRoutine();
  }();
  if (!read.has_value()) return read;
  RETURN_IF_ERROR(End());
  (*read)->position = position;
  return read;
}

SqlResult<ast::StatementPtr> RoutineReader::Create() {
  const bool or_replace = in_.Take({"or", "replace"});
  if (in_.Take("function")) return CreateRoutine(or_replace, false);
  if (in_.Take("procedure")) return CreateRoutine(or_replace, true);
  if (in_.Take("aggregate")) return CreateAggregate(or_replace);
  const bool constraint = in_.Take("constraint");
  RETURN_IF_ERROR(in_.Expect("trigger"));
  return CreateTrigger(or_replace, constraint);
}

// --- Functions ---

// The type in a piece of the text: t, SETOF t, t.a%TYPE.
SqlResult<ast::RoutineType> RoutineReader::TypeUntil(std::string_view piece) {
  ast::RoutineType out;
  constexpr std::string_view kType = "%type";
  const auto lower = [](char c) { return static_cast<char>(c >= 'A' && c <= 'Z' ? c | 0x20 : c); };
  std::string end;
  size_t cut = piece.size();
  // Blanks may stand around the sign.
  while (cut > 0 && end.size() < kType.size()) {
    const char c = piece[--cut];
    if (c != ' ' && c != '\n' && c != '\t' && c != '\r') end.insert(end.begin(), lower(c));
  }
  if (end == kType) {
    out.of_column = true;
    piece = piece.substr(0, cut);
  }
  ASSIGN_OR_RETURN(out.type, Type(piece));
  if (out.of_column && out.type.names.size() < 2) return in_.Unexpected();
  return out;
}

SqlResult<ast::RoutineParameter> RoutineReader::Parameter() {
  using Mode = ast::RoutineParameter::Mode;
  ast::RoutineParameter out;
  out.position = in_.Peek().position;
  const auto take_mode = [&] {
    // Each may also be a name, or the type itself.
    const Token& next = in_.Peek(1);
    if (next.IsSymbol(",") || next.IsSymbol(")")) return false;
    if (in_.Take({"in", "out"}) || in_.Take("inout")) {
      out.mode = Mode::kInOut;
    } else if (in_.Take("out")) {
      out.mode = Mode::kOut;
    } else if (in_.Take("variadic")) {
      out.mode = Mode::kVariadic;
    } else {
      return in_.Take("in");
    }
    return true;
  };
  const bool mode_first = take_mode();
  const auto ends = [](const Token& token) {
    return token.IsSymbol(",") || token.IsSymbol(")") || token.IsSymbol("=") || token.Is("default");
  };
  // A name stands before the type; some types have names of several words.
  const size_t first = in_.at();
  std::string_view piece = in_.Until(ends);
  const size_t last = in_.at();
  SqlResult<ast::RoutineType> type = TypeUntil(piece);
  if (!type.has_value() && last > first + 1) {
    in_.GoTo(first);
    ASSIGN_OR_RETURN(out.name, in_.Name());
    if (!mode_first) take_mode();
    piece = in_.Until(ends);
    type = TypeUntil(piece);
  }
  ASSIGN_OR_RETURN(out.type, std::move(type));
  if (in_.Take("default") || in_.TakeSymbol("=")) {
    const std::string_view value =
        in_.Until([](const Token& token) { return token.IsSymbol(",") || token.IsSymbol(")"); });
    ASSIGN_OR_RETURN(out.value, Expression(value));
  }
  return out;
}

// In parentheses.
SqlStatus RoutineReader::Parameters(std::vector<ast::RoutineParameter>* out) {
  RETURN_IF_ERROR(in_.ExpectSymbol("("));
  if (in_.TakeSymbol(")")) return {};
  do {
    ASSIGN_OR_RETURN(out->emplace_back(), Parameter());
  } while (in_.TakeSymbol(","));
  return in_.ExpectSymbol(")");
}

SqlStatus RoutineReader::Returns(ast::CreateRoutineStatement* create) {
  if (in_.Take("table")) {
    std::vector<ast::RoutineParameter> columns;
    RETURN_IF_ERROR(Parameters(&columns));
    for (ast::RoutineParameter& column : columns) {
      const bool plain = column.mode == ast::RoutineParameter::Mode::kIn && !column.name.empty() &&
                         column.value == nullptr;
      if (!plain) return in_.Unexpected();
      column.mode = ast::RoutineParameter::Mode::kTable;
      create->parameters.push_back(std::move(column));
    }
    return {};
  }
  const bool set = in_.Take("setof");
  ASSIGN_OR_RETURN(create->result, TypeUntil(in_.Until(BeginsClause)));
  create->result->set = set;
  return {};
}

SqlStatus RoutineReader::SetOption(Option* option) {
  option->name = "set";
  option->value = Option::Value::kList;
  ASSIGN_OR_RETURN(std::string name, in_.Name());
  while (in_.TakeSymbol(".")) {
    ASSIGN_OR_RETURN(const std::string part, in_.Name());
    name += "." + part;
  }
  if (name == "time" && in_.Take("zone")) {
    name = "timezone";
  } else if (in_.Take({"from", "current"})) {
    return errors::FeatureNotSupported("SET .. FROM CURRENT is not supported");
  } else if (!in_.Take("to")) {
    RETURN_IF_ERROR(in_.ExpectSymbol("="));
  }
  option->list = {std::move(name)};
  if (in_.Take("default")) return {};
  std::string text;
  do {
    ASSIGN_OR_RETURN(const std::string value, Value());
    // A list of names is one value, and is read as such again.
    const bool names = option->list[0] == "search_path" && !value.empty();
    text += (text.empty() ? "" : ", ") + (names ? QuoteIdentifier(value) : value);
  } while (in_.TakeSymbol(","));
  option->list.push_back(std::move(text));
  return {};
}

SqlResult<bool> RoutineReader::TakeOption(std::vector<Option>* options) {
  using Value = Option::Value;
  const auto add = [&](std::string name, std::string word) {
    options->push_back(MakeOption(std::move(name), Value::kWord, std::move(word)));
    return true;
  };
  for (const std::string_view word : {"immutable", "stable", "volatile"}) {
    if (in_.Take(word)) return add("volatility", std::string(word));
  }
  if (in_.Take("strict") || in_.Take({"returns", "null", "on", "null", "input"})) {
    return add("strict", "true");
  }
  if (in_.Take({"called", "on", "null", "input"})) return add("strict", "false");
  if (in_.Take("leakproof")) return add("leakproof", "true");
  if (in_.Take({"not", "leakproof"})) return add("leakproof", "false");
  const size_t before = in_.at();
  in_.Take("external");
  if (in_.Take({"security", "definer"})) return add("security_definer", "true");
  if (in_.Take({"security", "invoker"})) return add("security_definer", "false");
  in_.GoTo(before);
  for (const std::string_view word : {"parallel", "cost", "rows"}) {
    if (!in_.Take(word)) continue;
    ASSIGN_OR_RETURN(const std::string value, this->Value());
    return add(std::string(word), value);
  }
  if (in_.Take("set")) {
    RETURN_IF_ERROR(SetOption(&options->emplace_back()));
    return true;
  }
  if (!in_.Take("reset")) return false;
  Option& reset = options->emplace_back(MakeOption("set", Value::kList, ""));
  if (in_.Take("all")) return true;
  ASSIGN_OR_RETURN(reset.list.emplace_back(), in_.Name());
  return true;
}

// RETURN expression, or BEGIN ATOMIC statements END.
SqlStatus RoutineReader::Body(ast::CreateRoutineStatement* create) {
  const size_t first = in_.at();
  if (in_.Take("return")) {
    RETURN_IF_ERROR(Expression(in_.Until([](const Token& token) { return token.IsSymbol(";"); })));
  } else {
    RETURN_IF_ERROR(in_.Expect({"begin", "atomic"}));
    // Until() counts its END as that of a CASE.
    for (int depth = 1; depth > 0; in_.Next()) {
      if (in_.AtEnd()) return in_.Unexpected();
      if (in_.Peek().Is("case")) ++depth;
      if (in_.Peek().Is("end")) --depth;
    }
  }
  create->body = in_.Between(first, in_.at());
  return {};
}

SqlResult<ast::StatementPtr> RoutineReader::CreateRoutine(bool or_replace, bool procedure) {
  auto create = std::make_unique<ast::CreateRoutineStatement>();
  create->or_replace = or_replace;
  create->procedure = procedure;
  ASSIGN_OR_RETURN(create->name, Qualified());
  RETURN_IF_ERROR(Parameters(&create->parameters));
  const bool returns = !procedure && in_.Peek().Is("returns") && !in_.Peek(1).Is("null");
  if (returns) {
    in_.Next();
    RETURN_IF_ERROR(Returns(create.get()));
  }
  for (;;) {
    if (in_.Take("language")) {
      ASSIGN_OR_RETURN(std::string language, Value());
      create->options.push_back(MakeOption("language", Option::Value::kWord, std::move(language)));
    } else if (in_.Take("as")) {
      ASSIGN_OR_RETURN(create->source, Source(&create->source_position));
      if (!in_.TakeSymbol(",")) continue;
      // A function of a library.
      if (in_.Peek().kind != Token::Kind::kString) return in_.Unexpected();
      return errors::FeatureNotSupported("functions in C are not supported");
    } else if (in_.Peek().Is("return") || in_.Peek().Is("begin")) {
      RETURN_IF_ERROR(Body(create.get()));
      return Done(std::move(create));
    } else if (in_.Take("window") || in_.Take("support") || in_.Take("transform")) {
      return errors::FeatureNotSupported("WINDOW, SUPPORT and TRANSFORM are not supported");
    } else {
      ASSIGN_OR_RETURN(const bool taken, TakeOption(&create->options));
      if (!taken) return Done(std::move(create));
    }
  }
}

SqlResult<ast::RoutineRef> RoutineReader::Ref() {
  ast::RoutineRef ref;
  ASSIGN_OR_RETURN(ref.name, Qualified());
  if (!in_.Peek().IsSymbol("(")) return ref;
  std::vector<ast::RoutineParameter> parameters;
  RETURN_IF_ERROR(AggregateParameters(&parameters));
  ref.arguments.emplace();
  for (ast::RoutineParameter& parameter : parameters) {
    if (parameter.value != nullptr || parameter.type.of_column) return in_.Unexpected();
    if (parameter.mode == ast::RoutineParameter::Mode::kOut) continue;
    ref.arguments->push_back(std::move(parameter.type.type));
  }
  return ref;
}

SqlResult<std::vector<ast::RoutineRef>> RoutineReader::Refs() {
  std::vector<ast::RoutineRef> refs;
  do {
    ASSIGN_OR_RETURN(refs.emplace_back(), Ref());
  } while (in_.TakeSymbol(","));
  return refs;
}

bool RoutineReader::TakeObject(ast::RoutineKind* kind) {
  const Token object = in_.Peek();
  *kind = object.Is("aggregate")   ? ast::RoutineKind::kAggregate
          : object.Is("procedure") ? ast::RoutineKind::kProcedure
          : object.Is("routine")   ? ast::RoutineKind::kRoutine
                                   : ast::RoutineKind::kFunction;
  return in_.Take("function") || in_.Take("procedure") || in_.Take("routine") ||
         in_.Take("aggregate");
}

SqlResult<ast::StatementPtr> RoutineReader::DropRoutine() {
  auto drop = std::make_unique<ast::RoutineStatement>();
  if (!TakeObject(&drop->object)) return in_.Unexpected();
  drop->if_exists = in_.Take({"if", "exists"});
  ASSIGN_OR_RETURN(drop->routines, Refs());
  drop->behavior = Behavior();
  return Done(std::move(drop));
}

SqlResult<ast::StatementPtr> RoutineReader::AlterRoutine() {
  using Op = ast::RoutineStatement::Op;
  auto alter = std::make_unique<ast::RoutineStatement>();
  alter->op = Op::kAlter;
  if (!TakeObject(&alter->object)) return in_.Unexpected();
  ASSIGN_OR_RETURN(alter->routines.emplace_back(), Ref());
  const auto to = [&](Op op) -> SqlResult<ast::StatementPtr> {
    alter->op = op;
    ASSIGN_OR_RETURN(alter->to, in_.Name());
    return Done(std::move(alter));
  };
  if (in_.Take({"rename", "to"})) return to(Op::kRename);
  if (in_.Take({"owner", "to"})) return to(Op::kOwner);
  if (in_.Take({"set", "schema"})) return to(Op::kSetSchema);
  for (;;) {
    ASSIGN_OR_RETURN(const bool taken, TakeOption(&alter->options));
    if (!taken) break;
  }
  if (alter->options.empty()) return in_.Unexpected();
  in_.Take("restrict");
  return Done(std::move(alter));
}

SqlResult<ast::StatementPtr> RoutineReader::Grant(bool revoke) {
  size_t at = 0;
  while (!in_.Peek(at).Is("on") && in_.Peek(at).kind != Token::Kind::kEnd) ++at;
  const bool by_names = in_.Peek(at + 1).Is("language") || in_.Peek(at + 1).Is("all");
  return by_names ? GrantOnNames(revoke) : GrantRoutine(revoke);
}

// ON LANGUAGE, and ON ALL PROCEDURES or ROUTINES IN SCHEMA.
SqlResult<ast::StatementPtr> RoutineReader::GrantOnNames(bool revoke) {
  auto grant = std::make_unique<ast::GrantStatement>();
  grant->object = ast::ObjectType::kLanguage;
  grant->revoke = revoke;
  if (revoke) grant->option_only = in_.Take({"grant", "option", "for"});
  do {
    ASSIGN_OR_RETURN(grant->privileges.emplace_back().name, in_.Name());
    if (grant->privileges.back().name == "all") in_.Take("privileges");
  } while (in_.TakeSymbol(","));
  grant->all_in_schema = in_.Take({"on", "all"});
  if (grant->all_in_schema) {
    grant->object = ast::ObjectType::kFunction;
    grant->routines = in_.Next().text;
    RETURN_IF_ERROR(in_.Expect({"in", "schema"}));
  } else {
    RETURN_IF_ERROR(in_.Expect({"on", "language"}));
  }
  do {
    const int position = in_.Peek().position;
    ast::QualifiedName& name = grant->names.emplace_back();
    name.position = position;
    ASSIGN_OR_RETURN(name.name, in_.Name());
  } while (in_.TakeSymbol(","));
  RETURN_IF_ERROR(in_.Expect(revoke ? "from" : "to"));
  do {
    ASSIGN_OR_RETURN(grant->roles.emplace_back(), Role());
  } while (in_.TakeSymbol(","));
  if (!revoke) grant->with_option = in_.Take({"with", "grant", "option"});
  if (in_.Take({"granted", "by"})) RETURN_IF_ERROR(Role());
  if (revoke) grant->behavior = Behavior();
  return Done(std::move(grant));
}

SqlResult<ast::StatementPtr> RoutineReader::GrantRoutine(bool revoke) {
  auto grant = std::make_unique<ast::RoutineStatement>();
  grant->op = revoke ? ast::RoutineStatement::Op::kRevoke : ast::RoutineStatement::Op::kGrant;
  if (revoke) grant->with_option = in_.Take({"grant", "option", "for"});
  if (in_.Take("all")) {
    in_.Take("privileges");
  } else if (!in_.Take("execute")) {
    const Token& other = in_.Peek();
    if (!other.is_name()) return in_.Unexpected();
    return errors::Make("0LP01", "invalid privilege type " + other.text + " for function");
  }
  RETURN_IF_ERROR(in_.Expect("on"));
  if (!TakeObject(&grant->object)) return in_.Unexpected();
  ASSIGN_OR_RETURN(grant->routines, Refs());
  RETURN_IF_ERROR(in_.Expect(revoke ? "from" : "to"));
  do {
    ASSIGN_OR_RETURN(grant->roles.emplace_back(), Role());
  } while (in_.TakeSymbol(","));
  if (!revoke) grant->with_option = in_.Take({"with", "grant", "option"});
  if (in_.Take({"granted", "by"})) RETURN_IF_ERROR(Role());
  if (revoke) grant->behavior = Behavior();
  return Done(std::move(grant));
}

SqlResult<ast::StatementPtr> RoutineReader::Comment() {
  const auto text = [&](std::optional<std::string>* out) -> SqlStatus {
    RETURN_IF_ERROR(in_.Expect("is"));
    if (in_.Take("null")) return {};
    if (in_.Peek().kind != Token::Kind::kString) return in_.Unexpected();
    *out = in_.Next().text;
    return {};
  };
  if (in_.Take("trigger")) {
    auto comment = std::make_unique<ast::TriggerStatement>();
    comment->op = ast::TriggerStatement::Op::kComment;
    ASSIGN_OR_RETURN(comment->name, in_.Name());
    RETURN_IF_ERROR(in_.Expect("on"));
    ASSIGN_OR_RETURN(comment->table, Qualified());
    RETURN_IF_ERROR(text(&comment->text));
    return Done(std::move(comment));
  }
  if (const bool collation = in_.Take("collation"); collation || in_.Take("publication")) {
    auto comment = std::make_unique<ast::CommentStatement>();
    comment->object = collation ? ast::ObjectType::kCollation : ast::ObjectType::kPublication;
    if (collation) {
      ASSIGN_OR_RETURN(comment->name, Qualified());
    } else {
      ASSIGN_OR_RETURN(comment->name.name, in_.Name());
    }
    RETURN_IF_ERROR(text(&comment->text));
    return Done(std::move(comment));
  }
  auto comment = std::make_unique<ast::RoutineStatement>();
  comment->op = ast::RoutineStatement::Op::kComment;
  if (!TakeObject(&comment->object)) return in_.Unexpected();
  ASSIGN_OR_RETURN(comment->routines.emplace_back(), Ref());
  RETURN_IF_ERROR(text(&comment->text));
  return Done(std::move(comment));
}

// --- Blocks and calls ---

SqlResult<ast::StatementPtr> RoutineReader::Do() {
  auto block = std::make_unique<ast::DoStatement>();
  bool has_source = false;
  for (;;) {
    if (in_.Take("language")) {
      ASSIGN_OR_RETURN(block->language, Value());
    } else if (in_.Peek().kind == Token::Kind::kString && !has_source) {
      ASSIGN_OR_RETURN(block->source, Source(&block->source_position));
      has_source = true;
    } else {
      break;
    }
  }
  if (!has_source) return in_.Unexpected();
  return Done(std::move(block));
}

SqlResult<ast::StatementPtr> RoutineReader::Call() {
  auto statement = std::make_unique<ast::CallStatement>();
  const Token first = in_.Peek();
  ASSIGN_OR_RETURN(statement->call,
                   Expression(in_.Until([](const Token& token) { return token.IsSymbol(";"); })));
  if (statement->call->kind != ast::ExprKind::kFunctionCall) return in_.Unexpected(first);
  return Done(std::move(statement));
}

}  // namespace steno::sql
