#include <fmt/format.h>

#include "sql/plpgsql/parser.h"

namespace steno::sql::plpgsql {
namespace {

using Kind = Statement::Kind;

constexpr std::string_view kNames[] = {
    "block",   "assign",          "if",        "case",        "loop",
    "while",   "for-numbers",     "for-query", "for-cursor",  "for-each",
    "exit",    "continue",        "return",    "return-next", "return-query",
    "raise",   "assert",          "sql",       "call",        "perform",
    "execute", "get-diagnostics", "open",      "fetch",       "move",
    "close",   "commit",          "rollback",  "null"};

class Printer {
 public:
  explicit Printer(const Function& function) : function_(function) {}

  void Print(const Statement& s, int indent) {
    Line(indent, fmt::format("{} {}", s.line, kNames[static_cast<size_t>(s.kind)]));
    Word("label", s.label);
    Word("name", s.name);
    Word("level", s.level);
    Word("direction", s.direction == "next" ? "" : s.direction);
    if (s.has_format) Word("format", "'" + s.format + "'");
    if (s.flag) out_ += " flag";
    if (s.strict) out_ += " strict";
    if (s.number != 0) out_ += fmt::format(" number={}", s.number);
    if (s.variable >= 0) Word("variable", NameOf(s.variable));
    for (const Target& target : s.targets) {
      Word("target", NameOf(target.variable) + (target.field.empty() ? "" : "." + target.field));
      for (const Part& part : target.parts) {
        if (!part.field.empty()) out_ += "." + part.field;
        for (const Sql& index : part.subscripts) out_ += "[" + index.text + "]";
      }
    }
    for (const std::string& item : s.items) Word("item", item);
    Piece("", s.sql);
    for (const Sql& argument : s.arguments) Piece("argument", argument);
    for (const Option& option : s.options) Piece(option.name, option.value);
    out_ += '\n';
    for (const int variable : s.variables) Declare(variable, indent + 1);
    for (const Statement& inner : s.body) Print(inner, indent + 1);
    for (const Branch& branch : s.branches) {
      Line(indent + 1,
           branch.conditions.empty() && branch.condition.text.empty() ? "else" : "when");
      for (const std::string& condition : branch.conditions) out_ += " " + condition;
      Piece("", branch.condition);
      out_ += '\n';
      for (const Statement& inner : branch.body) Print(inner, indent + 2);
    }
  }

  std::string Take() { return std::move(out_); }

 private:
  std::string NameOf(int variable) const {
    return variable < 0 ? "-" : function_.variables[static_cast<size_t>(variable)].name;
  }
  void Line(int indent, std::string_view text) {
    out_.append(static_cast<size_t>(indent) * 2, ' ');
    out_ += text;
  }
  void Word(std::string_view name, std::string_view value) {
    if (!value.empty()) out_ += fmt::format(" {}={}", name, value);
  }
  void Piece(std::string_view name, const Sql& sql) {
    if (sql.text.empty()) return;
    out_ += fmt::format(" {}{}{{{}}}", name, name.empty() ? "" : "=", sql.text);
  }
  void Declare(int number, int indent) {
    const Variable& variable = function_.variables[static_cast<size_t>(number)];
    Line(indent, fmt::format("variable {}: {}", variable.name, variable.type));
    if (variable.constant) out_ += " constant";
    if (variable.not_null) out_ += " not-null";
    Piece("", variable.value);
    Piece("query", variable.query);
    out_ += '\n';
  }

  const Function& function_;
  std::string out_;
};

}  // namespace

std::string DebugString(const Function& function) {
  Printer printer(function);
  printer.Print(function.body, 0);
  return printer.Take();
}

}  // namespace steno::sql::plpgsql
