// What stands before BEGIN.
#include <algorithm>
#include <cctype>

#include "sql/plpgsql/statement_parser.h"
#include "sql/types/errors.h"

namespace steno::sql::plpgsql {
namespace {

// Takes "[]", "[3]" or "ARRAY" from behind %TYPE or %ROWTYPE.
void TakeArrayBounds(Variable* variable) {
  std::string lower = variable->type;
  for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  const size_t percent = lower.rfind('%');
  const size_t word = lower.find("type", percent);
  if (word == std::string::npos) return;
  const size_t end = word + std::string_view("type").size();
  std::string bounds = lower.substr(end);
  std::erase_if(bounds, [](unsigned char c) { return std::isspace(c) || std::isdigit(c); });
  std::string_view rest = bounds;
  if (rest.starts_with("array")) rest.remove_prefix(std::string_view("array").size());
  while (rest.starts_with("[]")) rest.remove_prefix(2);
  if (bounds.empty() || !rest.empty()) return;
  variable->is_array = !std::string_view(lower).substr(0, end).ends_with("rowtype");
  // A table's name stands for the type of its rows.
  variable->type.resize(variable->is_array ? end : percent);
  if (!variable->is_array) variable->type += "[]";
}

}  // namespace

SqlStatus StatementParser::Options() {
  while (in_.TakeSymbol("#")) {
    const Token option = in_.Next();
    const Token value = in_.Next();
    if (!value.is_name()) return in_.Unexpected(value);
    if (option.Is("variable_conflict")) {
      constexpr std::string_view kValues[] = {"error", "use_column", "use_variable"};
      if (std::ranges::count(kValues, value.text) == 0) return in_.Unexpected(value);
      out_.conflict = value.text;
    } else if (!option.Is("print_strict_params") && !option.Is("option")) {
      return in_.Unexpected(option);
    }
  }
  return {};
}

SqlStatus StatementParser::Declarations(std::vector<int>* variables) {
  while (!in_.Peek().Is("begin") && !in_.Peek().Is("declare")) {
    if (in_.AtEnd()) return in_.Unexpected();
    RETURN_IF_ERROR(Declaration(variables));
  }
  return {};
}

void StatementParser::UnhideOuterNames(const std::vector<int>& variables) {
  const int outer_scope = out_.scopes[static_cast<size_t>(scope_)].parent;
  int scope = scope_;
  for (auto number = variables.rbegin(); number != variables.rend(); ++number) {
    Variable& variable = out_.variables[static_cast<size_t>(*number)];
    if (const int hidden = out_.Find(outer_scope, variable.name); hidden >= 0) {
      out_.scopes.push_back({scope, "", {{variable.name, hidden}}});
      scope = static_cast<int>(out_.scopes.size()) - 1;
    }
    if (!variable.value.text.empty()) variable.value.scope = scope;
    // A cursor's query has a scope of its own, for its parameters.
    if (!variable.query.text.empty()) {
      out_.scopes[static_cast<size_t>(variable.query.scope)].parent = scope;
    }
  }
}

SqlResult<std::string> StatementParser::TypeText(std::initializer_list<std::string_view> ends) {
  const Token first = in_.Peek();
  const std::string_view text =
      in_.Until([&](const Token& token) { return token.IsSymbol(";") || IsOneOf(token, ends); });
  if (text.empty()) {
    return errors::SyntaxError("missing data type declaration at or near \"" + first.text + "\"",
                               first.position);
  }
  return std::string(text);
}

SqlStatus StatementParser::Declaration(std::vector<int>* variables) {
  const Token first = in_.Peek();
  Variable variable;
  variable.line = Line(first);
  ASSIGN_OR_RETURN(variable.name, in_.Name());
  const auto& names = out_.scopes[static_cast<size_t>(scope_)].names;
  const bool twice =
      std::ranges::any_of(names, [&](const auto& name) { return name.first == variable.name; });
  if (twice)
    return errors::SyntaxError("duplicate declaration at or near \"" + first.text + "\"",
                               first.position);
  if (in_.Take({"alias", "for"})) {
    const Token of = in_.Next();
    int found = -1;
    if (of.kind == Token::Kind::kParameter) {
      found = ParameterOf(of);
    } else if (of.is_name()) {
      found = out_.Find(scope_, of.text);
    }
    if (found < 0) {
      return errors::SyntaxError("variable \"" + of.text + "\" does not exist", of.position);
    }
    AddName(variable.name, found);
    return Semicolon();
  }
  in_.Take({"no", "scroll"});
  in_.Take("scroll");
  if (in_.Take("cursor")) {
    RETURN_IF_ERROR(Cursor(&variable));
  } else {
    variable.constant = in_.Take("constant");
    const Token other = in_.Peek();
    ASSIGN_OR_RETURN(variable.type, TypeText({":=", "=", "default", "not", "collate"}));
    TakeArrayBounds(&variable);
    const size_t percent = variable.type.find('%');
    const bool same = percent != std::string::npos && other.is_name() &&
                      variable.type.find('.') == std::string::npos;
    if (same) variable.like = out_.Find(scope_, other.text);
    if (in_.Take("collate")) {
      do {
        ASSIGN_OR_RETURN(variable.collation.emplace_back(), in_.Name());
      } while (in_.TakeSymbol("."));
    }
    variable.not_null = in_.Take({"not", "null"});
    if (in_.Take("default") || in_.TakeSymbol(":=") || in_.TakeSymbol("=")) {
      ASSIGN_OR_RETURN(variable.value, Expression({}));
    }
    if (variable.not_null && variable.value.text.empty()) {
      return errors::Make(sqlstate::kNullValueNotAllowed,
                          "variable \"" + variable.name +
                              "\" must have a default value, since it's declared NOT NULL")
          .At(first.position);
    }
  }
  const std::string name = variable.name;
  const int added = AddVariable(std::move(variable));
  AddName(name, added);
  variables->push_back(added);
  return Semicolon();
}

// CURSOR [(a int, ..)] FOR query.
SqlStatus StatementParser::Cursor(Variable* variable) {
  variable->type = "refcursor";
  OpenScope("");
  if (in_.TakeSymbol("(")) {
    do {
      Variable parameter;
      ASSIGN_OR_RETURN(parameter.name, in_.Name());
      ASSIGN_OR_RETURN(parameter.type, TypeText({",", ")"}));
      const std::string name = parameter.name;
      const int added = AddVariable(std::move(parameter));
      AddName(name, added);
      variable->parameters.push_back(added);
    } while (in_.TakeSymbol(","));
    RETURN_IF_ERROR(in_.ExpectSymbol(")"));
  }
  if (!in_.Take("for")) RETURN_IF_ERROR(in_.Expect("is"));
  ASSIGN_OR_RETURN(variable->query, Expression({}));
  variable->query.is_expression = false;
  CloseScope();
  return {};
}

}  // namespace steno::sql::plpgsql
