#include "sql/plpgsql/statement_parser.h"

#include <algorithm>
#include <utility>

#include "sql/types/errors.h"

namespace steno::sql::plpgsql {
namespace {

// Blocks and loops in each other.
constexpr int kDepthMax = 200;

SqlError Wrong(std::string message, const Token& at) {
  return errors::SyntaxError(std::move(message), at.position);
}

}  // namespace

SqlResult<Function> Parse(std::string_view source, const Signature& signature) {
  ASSIGN_OR_RETURN(std::vector<Token> tokens, Tokenize(source));
  return StatementParser(source, std::move(tokens), signature).Run();
}

int Function::Find(int scope, const std::string& name) const {
  for (int at = scope; at >= 0; at = scopes[static_cast<size_t>(at)].parent) {
    const auto& names = scopes[static_cast<size_t>(at)].names;
    const auto found = std::find_if(names.rbegin(), names.rend(),
                                    [&](const auto& entry) { return entry.first == name; });
    if (found != names.rend()) return found->second;
  }
  return -1;
}

int Function::FindLabelled(int scope, const std::string& label, const std::string& name) const {
  constexpr auto kName = &std::pair<std::string, int>::first;
  // The name of a SQL function takes precedence over its parameters.
  const bool is_sql = numbered.has_value();
  for (int at = scope; at >= 0; at = scopes[static_cast<size_t>(at)].parent) {
    const Scope& one = scopes[static_cast<size_t>(at)];
    if (!is_sql && std::ranges::count(one.names, label, kName) > 0) return -1;
    if (one.label != label) continue;
    const auto named = std::ranges::find(one.names, name, kName);
    if (named != one.names.end()) return named->second;
  }
  return -1;
}

// --- Scopes ---

int StatementParser::AddVariable(Variable variable) {
  out_.variables.push_back(std::move(variable));
  return static_cast<int>(out_.variables.size()) - 1;
}

void StatementParser::OpenScope(std::string label) {
  out_.scopes.push_back({scope_, std::move(label), {}});
  scope_ = static_cast<int>(out_.scopes.size()) - 1;
}

void StatementParser::DeclareSpecial() {
  OpenScope(signature_.name);
  for (const std::string& name : signature_.variables) {
    const int variable = AddVariable({.name = name});
    if (!name.empty()) AddName(name, variable);
  }
  out_.found = AddVariable({.name = "found", .type = "boolean"});
  AddName("found", out_.found);
}

SqlResult<Function> StatementParser::Run() {
  DeclareSpecial();
  RETURN_IF_ERROR(Options());
  RETURN_IF_ERROR(Labelled(&out_.body));
  if (out_.body.kind != Kind::kBlock) return in_.Unexpected();
  in_.TakeSymbol(";");
  if (!in_.AtEnd()) return in_.Unexpected();
  return std::move(out_);
}

// --- Pieces of SQL ---

int StatementParser::Line(const Token& token) {
  if (token.begin < counted_) {
    counted_ = 0;
    lines_ = 1;
  }
  for (; counted_ < token.begin; ++counted_) lines_ += in_.text()[counted_] == '\n' ? 1 : 0;
  return lines_;
}

Sql StatementParser::MakeSql(const Token& first, std::string text, bool is_expression) {
  return {std::move(text), scope_, out_.pieces++, is_expression, first.position};
}

bool StatementParser::IsOneOf(const Token& token, std::initializer_list<std::string_view> ends) {
  return std::ranges::any_of(
      ends, [&](std::string_view end) { return token.Is(end) || token.IsSymbol(end); });
}

SqlResult<Sql> StatementParser::Expression(std::initializer_list<std::string_view> ends) {
  const Token first = in_.Peek();
  const std::string_view text =
      in_.Until([&](const Token& token) { return token.IsSymbol(";") || IsOneOf(token, ends); });
  if (text.empty())
    return first.kind == Token::Kind::kEnd
               ? in_.Unexpected()
               : Wrong("missing expression" + std::string(" at or near \"") + first.text + "\"",
                       first);
  if (in_.AtEnd()) return Wrong("missing \";\" at end of SQL expression", first);
  return MakeSql(first, std::string(text), true);
}

SqlResult<std::vector<Sql>> StatementParser::Expressions(
    std::initializer_list<std::string_view> ends) {
  std::vector<Sql> out;
  do {
    const Token first = in_.Peek();
    const std::string_view text = in_.Until([&](const Token& token) {
      return token.IsSymbol(";") || token.IsSymbol(",") || IsOneOf(token, ends);
    });
    if (text.empty()) return in_.Unexpected(first);
    out.push_back(MakeSql(first, std::string(text), true));
  } while (in_.TakeSymbol(","));
  return out;
}

// --- Statements ---

SqlStatus StatementParser::Statements(std::initializer_list<std::string_view> ends,
                                      std::vector<Statement>* out) {
  while (!IsOneOf(in_.Peek(), ends)) {
    if (in_.AtEnd()) return in_.Unexpected();
    if (++depth_ > kDepthMax) return errors::StatementTooComplex();
    RETURN_IF_ERROR(One(&out->emplace_back()));
    --depth_;
  }
  return {};
}

bool StatementParser::BeginsAssignment() const {
  const Token& name = in_.Peek();
  const Token& next = in_.Peek(1);
  if (name.kind == Token::Kind::kParameter) return true;
  if (!name.is_name()) return false;
  if (next.IsSymbol(":=")) return true;
  if (!next.IsSymbol("=") && !next.IsSymbol(".") && !next.IsSymbol("[")) return false;
  if (out_.Find(scope_, name.text) >= 0) return true;
  return std::ranges::any_of(out_.scopes, [&](const Scope& scope) {
    return !scope.label.empty() && scope.label == name.text;
  });
}

SqlStatus StatementParser::One(Statement* out) {
  const Token first = in_.Peek();
  out->line = Line(first);
  if (BeginsAssignment()) return Assignment(out);
  if (first.IsSymbol("<<") || first.Is("declare") || first.Is("begin") || first.Is("loop") ||
      first.Is("while") || first.Is("for") || first.Is("foreach")) {
    return Labelled(out);
  }
  using Reader = SqlStatus (StatementParser::*)(Statement*);
  static constexpr std::pair<std::string_view, Reader> kReaders[] = {
      {"if", &StatementParser::If},           {"case", &StatementParser::Case},
      {"exit", &StatementParser::Leave},      {"continue", &StatementParser::Leave},
      {"return", &StatementParser::Return},   {"raise", &StatementParser::Raise},
      {"assert", &StatementParser::Assert},   {"perform", &StatementParser::Perform},
      {"execute", &StatementParser::Execute}, {"get", &StatementParser::Diagnostics},
      {"open", &StatementParser::Open},       {"fetch", &StatementParser::Fetch},
      {"move", &StatementParser::Fetch},      {"call", &StatementParser::Call}};
  for (const auto& [word, reader] : kReaders) {
    if (first.Is(word)) return (this->*reader)(out);
  }
  if (in_.Take("null")) return Semicolon();
  if (in_.Take("close")) {
    out->kind = Kind::kClose;
    RETURN_IF_ERROR(CursorName(out));
    return Semicolon();
  }
  if (first.Is("commit") || first.Is("rollback")) {
    out->kind = first.Is("commit") ? Kind::kCommit : Kind::kRollback;
    in_.Next();
    out->flag = in_.Take({"and", "chain"});
    if (!out->flag) in_.Take({"and", "no", "chain"});
    return Semicolon();
  }
  if (!first.is_name() && !first.IsSymbol("(")) return in_.Unexpected();
  return PlainSql(out);
}

// A block or a loop, perhaps with a label before it.
SqlStatus StatementParser::Labelled(Statement* out) {
  out->line = Line(in_.Peek());
  if (in_.TakeSymbol("<<")) {
    ASSIGN_OR_RETURN(out->label, in_.Name());
    RETURN_IF_ERROR(in_.ExpectSymbol(">>"));
    out->line = Line(in_.Peek());
  }
  const Token first = in_.Peek();
  const bool block = first.Is("declare") || first.Is("begin");
  labels_.push_back(out->label);
  loops_.push_back(!block);
  SqlStatus read;
  if (block) {
    read = Block(out);
  } else if (first.Is("for")) {
    read = For(out);
  } else if (first.Is("foreach")) {
    read = ForEach(out);
  } else if (first.Is("loop") || first.Is("while")) {
    read = Loop(out);
  } else {
    return in_.Unexpected();
  }
  labels_.pop_back();
  loops_.pop_back();
  return read;
}

SqlStatus StatementParser::EndLabel(const std::string& label) {
  if (!in_.Peek().is_name()) return {};
  const Token name = in_.Next();
  if (label.empty()) {
    return Wrong("end label \"" + name.text + "\" specified for unlabeled block", name);
  }
  if (name.text == label) return {};
  return Wrong("end label \"" + name.text + "\" differs from block's label \"" + label + "\"",
               name);
}

SqlStatus StatementParser::Block(Statement* out) {
  out->kind = Kind::kBlock;
  OpenScope(out->label);
  while (in_.Take("declare")) RETURN_IF_ERROR(Declarations(&out->variables));
  UnhideOuterNames(out->variables);
  out->line = Line(in_.Peek());
  RETURN_IF_ERROR(in_.Expect("begin"));
  RETURN_IF_ERROR(Statements({"end", "exception"}, &out->body));
  if (in_.Take("exception")) RETURN_IF_ERROR(Handlers(out));
  RETURN_IF_ERROR(in_.Expect("end"));
  CloseScope();
  RETURN_IF_ERROR(EndLabel(out->label));
  // The outermost one may go without.
  if (depth_ > 0) return Semicolon();
  return {};
}

SqlStatus StatementParser::Handlers(Statement* out) {
  // SQLSTATE and SQLERRM are variables of the handlers.
  OpenScope("");
  for (const char* name : {"sqlstate", "sqlerrm"}) {
    const int variable = AddVariable({.name = name, .type = "pg_catalog.text"});
    AddName(name, variable);
    out->variables.push_back(variable);
  }
  out->flag = true;
  if (!in_.Peek().Is("when")) return in_.Unexpected();
  while (in_.Peek().Is("when")) {
    Branch& handler = out->branches.emplace_back();
    handler.line = Line(in_.Next());
    do {
      const Token condition = in_.Next();
      std::string name = condition.text;
      if (condition.Is("sqlstate")) {
        if (in_.Peek().kind != Token::Kind::kString) return in_.Unexpected();
        name = "'" + in_.Next().text + "'";
        if (StatesOf(name).empty()) return Wrong("invalid SQLSTATE code", condition);
      } else if (!condition.is_name()) {
        return in_.Unexpected(condition);
      } else if (name != "others" && StatesOf(name).empty()) {
        return errors::Make(sqlstate::kUndefinedObject,
                            "unrecognized exception condition \"" + name + "\"")
            .At(condition.position);
      }
      handler.conditions.push_back(std::move(name));
    } while (in_.Take("or"));
    RETURN_IF_ERROR(in_.Expect("then"));
    RETURN_IF_ERROR(Statements({"when", "end"}, &handler.body));
  }
  CloseScope();
  return {};
}

int StatementParser::ParameterOf(const Token& number) const {
  const int variable = number.text.size() > 3 ? -1 : std::stoi(number.text) - 1;
  return variable < std::ssize(signature_.variables) ? variable : -1;
}

SqlResult<Target> StatementParser::ReadTarget() {
  const Token first = in_.Peek();
  std::string name;
  Target target;
  if (first.kind == Token::Kind::kParameter) {
    name = "$" + in_.Next().text;
    target.variable = ParameterOf(first);
  } else {
    ASSIGN_OR_RETURN(name, in_.Name());
    target.variable = out_.Find(scope_, name);
  }
  // A label may stand before the variable.
  if (in_.Peek().IsSymbol(".")) {
    const int labelled = out_.FindLabelled(scope_, name, in_.Peek(1).text);
    if (labelled >= 0) {
      in_.Next();
      ASSIGN_OR_RETURN(name, in_.Name());
      target.variable = labelled;
    }
  }
  if (target.variable < 0) return Wrong("\"" + name + "\" is not a known variable", first);
  if (out_.variables[static_cast<size_t>(target.variable)].constant) {
    return errors::Make("22005", "variable \"" + name + "\" is declared CONSTANT")
        .At(first.position);
  }
  if (in_.TakeSymbol(".")) {
    ASSIGN_OR_RETURN(target.field, in_.Name());
  }
  for (;;) {
    if (in_.TakeSymbol(".")) {
      ASSIGN_OR_RETURN(target.parts.emplace_back().field, in_.Name());
    } else if (in_.Peek().IsSymbol("[")) {
      ASSIGN_OR_RETURN(target.parts.emplace_back(), Subscripts());
    } else {
      return target;
    }
  }
}

SqlResult<Part> StatementParser::Subscripts() {
  const auto bound = [&] {
    const Token begin = in_.Peek();
    const std::string_view text =
        in_.Until([](const Token& t) { return t.IsSymbol("]") || t.IsSymbol(":"); });
    return text.empty() ? Sql() : MakeSql(begin, std::string(text), true);
  };
  Part part;
  std::vector<Sql> bounds;
  while (in_.TakeSymbol("[")) {
    const Sql index = bound();
    const bool slice = in_.TakeSymbol(":");
    if (!slice && index.text.empty()) return in_.Unexpected();
    // Beside a slice, [n] is [1:n].
    bounds.push_back(slice ? index : Sql{.text = "1"});
    bounds.push_back(slice ? bound() : index);
    part.subscripts.push_back(index);
    part.slice = part.slice || slice;
    RETURN_IF_ERROR(in_.ExpectSymbol("]"));
  }
  if (!part.slice) return part;
  for (Sql& one : bounds) {
    if (one.id < 0 && !one.text.empty()) one = MakeSql(in_.Peek(), one.text, true);
  }
  part.subscripts = std::move(bounds);
  return part;
}

SqlResult<std::vector<Target>> StatementParser::Targets() {
  std::vector<Target> out;
  do {
    ASSIGN_OR_RETURN(out.emplace_back(), ReadTarget());
  } while (in_.TakeSymbol(","));
  return out;
}

SqlStatus StatementParser::Assignment(Statement* out) {
  out->kind = Kind::kAssign;
  ASSIGN_OR_RETURN(out->targets.emplace_back(), ReadTarget());
  if (!in_.TakeSymbol(":=")) RETURN_IF_ERROR(in_.ExpectSymbol("="));
  ASSIGN_OR_RETURN(out->sql, Expression({}));
  const Target& target = out->targets[0];
  if (target.field.empty() && target.parts.empty()) out->sql.assigned_to = target.variable;
  return Semicolon();
}

SqlStatus StatementParser::If(Statement* out) {
  out->kind = Kind::kIf;
  RETURN_IF_ERROR(in_.Expect("if"));
  for (;;) {
    Branch& branch = out->branches.emplace_back();
    branch.line = Line(in_.Peek());
    ASSIGN_OR_RETURN(branch.condition, Expression({"then"}));
    RETURN_IF_ERROR(in_.Expect("then"));
    RETURN_IF_ERROR(Statements({"elsif", "elseif", "else", "end"}, &branch.body));
    if (!in_.Take("elsif") && !in_.Take("elseif")) break;
  }
  if (in_.Take("else")) RETURN_IF_ERROR(Statements({"end"}, &out->branches.emplace_back().body));
  RETURN_IF_ERROR(in_.Expect({"end", "if"}));
  return Semicolon();
}

SqlStatus StatementParser::Case(Statement* out) {
  out->kind = Kind::kCase;
  RETURN_IF_ERROR(in_.Expect("case"));
  std::string operand;
  if (!in_.Peek().Is("when")) {
    // The operand is computed once, into a variable that the branches are compared with.
    ASSIGN_OR_RETURN(out->sql, Expression({"when"}));
    operand = "__Case__Variable_" + std::to_string(++cases_) + "__";
    const int variable = AddVariable({.name = operand});
    AddName(operand, variable);
    out->targets.push_back({.variable = variable});
  }
  while (in_.Take("when")) {
    Branch& branch = out->branches.emplace_back();
    ASSIGN_OR_RETURN(branch.condition, Expression({"then"}));
    if (!operand.empty()) {
      branch.condition.text = "\"" + operand + "\" IN (" + branch.condition.text + ")";
    }
    RETURN_IF_ERROR(in_.Expect("then"));
    RETURN_IF_ERROR(Statements({"when", "else", "end"}, &branch.body));
  }
  if (out->branches.empty()) return in_.Unexpected();
  if (in_.Take("else")) RETURN_IF_ERROR(Statements({"end"}, &out->branches.emplace_back().body));
  RETURN_IF_ERROR(in_.Expect({"end", "case"}));
  return Semicolon();
}

SqlStatus StatementParser::LoopBody(Statement* out) {
  RETURN_IF_ERROR(in_.Expect("loop"));
  RETURN_IF_ERROR(Statements({"end"}, &out->body));
  RETURN_IF_ERROR(in_.Expect({"end", "loop"}));
  RETURN_IF_ERROR(EndLabel(out->label));
  return Semicolon();
}

SqlStatus StatementParser::Loop(Statement* out) {
  out->kind = Kind::kLoop;
  if (in_.Take("while")) {
    out->kind = Kind::kWhile;
    ASSIGN_OR_RETURN(out->sql, Expression({"loop"}));
  }
  return LoopBody(out);
}

SqlStatus StatementParser::For(Statement* out) {
  const int line = Line(in_.Peek());
  RETURN_IF_ERROR(in_.Expect("for"));
  const Token name = in_.Peek();
  if (!name.is_name()) return in_.Unexpected();
  // FOR i IN 1 .. 10: the variable is the loop's own.
  const size_t before = in_.at();
  if (in_.Peek(1).Is("in")) {
    in_.Next();
    in_.Next();
    bool numbers = in_.Peek().Is("reverse");
    if (!numbers) {
      in_.Until([&](const Token& token) {
        numbers = token.IsSymbol("..");
        return numbers || token.Is("loop") || token.IsSymbol(";");
      });
    }
    in_.GoTo(before);
    if (numbers) return ForNumbers(out, name.text, line);
    if (BeginsForCursor()) return ForCursor(out, name.text, line);
  }
  ASSIGN_OR_RETURN(out->targets, Targets());
  RETURN_IF_ERROR(in_.Expect("in"));
  RETURN_IF_ERROR(ForRows(out));
  return LoopBody(out);
}

SqlStatus StatementParser::ForNumbers(Statement* out, std::string name, int line) {
  out->kind = Kind::kForNumbers;
  in_.Next();
  RETURN_IF_ERROR(in_.Expect("in"));
  out->flag = in_.Take("reverse");
  ASSIGN_OR_RETURN(out->sql, Expression({".."}));
  RETURN_IF_ERROR(in_.ExpectSymbol(".."));
  ASSIGN_OR_RETURN(out->arguments.emplace_back(), Expression({"by", "loop"}));
  if (in_.Take("by")) {
    ASSIGN_OR_RETURN(out->arguments.emplace_back(), Expression({"loop"}));
  }
  OpenScope(out->label);
  const int variable = AddVariable({.name = name, .type = "integer", .line = line});
  AddName(std::move(name), variable);
  out->targets.push_back({.variable = variable});
  RETURN_IF_ERROR(LoopBody(out));
  CloseScope();
  return {};
}

// FOR r IN cursor: behind FOR.
bool StatementParser::BeginsForCursor() const {
  const Token& name = in_.Peek(2);
  const int cursor = name.is_name() ? out_.Find(scope_, name.text) : -1;
  if (cursor < 0 || out_.variables[static_cast<size_t>(cursor)].query.text.empty()) return false;
  return in_.Peek(3).Is("loop") || in_.Peek(3).IsSymbol("(");
}

// The rows' variable is the loop's own.
SqlStatus StatementParser::ForCursor(Statement* out, std::string name, int line) {
  in_.Next();
  RETURN_IF_ERROR(in_.Expect("in"));
  RETURN_IF_ERROR(ForRows(out));
  OpenScope(out->label);
  const int variable = AddVariable({.name = name, .type = "record", .line = line});
  AddName(std::move(name), variable);
  out->targets.push_back({.variable = variable});
  RETURN_IF_ERROR(LoopBody(out));
  CloseScope();
  return {};
}

// Behind FOR r IN.
SqlStatus StatementParser::ForRows(Statement* out) {
  out->kind = Kind::kForQuery;
  if (in_.Take("execute")) {
    out->flag = true;
    ASSIGN_OR_RETURN(out->sql, Expression({"using", "loop"}));
    if (in_.Take("using")) {
      ASSIGN_OR_RETURN(out->arguments, Expressions({"loop"}));
    }
    return {};
  }
  const Token name = in_.Peek();
  const int variable = name.is_name() ? out_.Find(scope_, name.text) : -1;
  const bool cursor = variable >= 0 && (in_.Peek(1).Is("loop") || in_.Peek(1).IsSymbol("("));
  if (cursor) {
    out->kind = Kind::kForCursor;
    out->variable = variable;
    in_.Next();
    if (!in_.TakeSymbol("(") || in_.TakeSymbol(")")) return {};
    RETURN_IF_ERROR(CursorArguments(variable, &out->arguments));
    return in_.ExpectSymbol(")");
  }
  ASSIGN_OR_RETURN(out->sql, Expression({"loop"}));
  out->sql.is_expression = false;
  return {};
}

SqlStatus StatementParser::ForEach(Statement* out) {
  out->kind = Kind::kForEach;
  RETURN_IF_ERROR(in_.Expect("foreach"));
  ASSIGN_OR_RETURN(out->targets, Targets());
  if (in_.Take("slice")) {
    const Token count = in_.Next();
    if (count.kind != Token::Kind::kInteger || count.text.size() > 1) return in_.Unexpected(count);
    out->number = count.text[0] - '0';
  }
  RETURN_IF_ERROR(in_.Expect({"in", "array"}));
  ASSIGN_OR_RETURN(out->sql, Expression({"loop"}));
  return LoopBody(out);
}

SqlStatus StatementParser::Leave(Statement* out) {
  const Token verb = in_.Next();
  out->kind = verb.Is("exit") ? Kind::kExit : Kind::kContinue;
  const bool labelled = in_.Peek().is_name() && !in_.Peek().Is("when");
  if (labelled) {
    const Token label = in_.Next();
    out->name = label.text;
    const auto found = std::ranges::find(labels_, out->name);
    if (found == labels_.end()) {
      return Wrong("there is no label \"" + out->name +
                       "\" attached to any block or loop enclosing this statement",
                   label);
    }
    const auto place = static_cast<size_t>(found - labels_.begin());
    if (out->kind == Kind::kContinue && !loops_[place]) {
      return Wrong("block label \"" + out->name + "\" cannot be used in CONTINUE", label);
    }
  } else if (std::ranges::count(loops_, true) == 0) {
    return Wrong(std::string(out->kind == Kind::kExit
                                 ? "EXIT cannot be used outside a loop, unless it has a label"
                                 : "CONTINUE cannot be used outside a loop"),
                 verb);
  }
  if (in_.Take("when")) {
    ASSIGN_OR_RETURN(out->sql, Expression({}));
  }
  return Semicolon();
}

}  // namespace steno::sql::plpgsql
