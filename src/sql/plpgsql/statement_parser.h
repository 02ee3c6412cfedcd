// Reads declarations and statements. Internal to the module.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "sql/parser/tokens.h"
#include "sql/plpgsql/parser.h"

namespace steno::sql::plpgsql {

// Used once.
class StatementParser {
 public:
  // Tokens are those of `source`.
  StatementParser(std::string_view source, std::vector<Token> tokens, const Signature& signature)
      : in_(source, std::move(tokens)), signature_(signature) {}

  SqlResult<Function> Run();

 private:
  using Status = SqlStatus;
  using Kind = Statement::Kind;

  // --- Scopes ---
  int AddVariable(Variable variable);
  void AddName(std::string name, int variable) {
    out_.scopes[static_cast<size_t>(scope_)].names.emplace_back(std::move(name), variable);
  }
  void OpenScope(std::string label);
  void CloseScope() { scope_ = out_.scopes[static_cast<size_t>(scope_)].parent; }
  void DeclareSpecial();

  // --- Pieces of SQL ---
  int Line(const Token& token);
  // `first`: the token that it begins with.
  Sql MakeSql(const Token& first, std::string text, bool is_expression);
  static bool IsOneOf(const Token& token, std::initializer_list<std::string_view> ends);
  // Up to one of these words or signs, or to a semicolon. 42601 where there is nothing.
  SqlResult<Sql> Expression(std::initializer_list<std::string_view> ends);
  SqlResult<std::vector<Sql>> Expressions(std::initializer_list<std::string_view> ends);
  Status Semicolon() { return in_.ExpectSymbol(";"); }

  // --- Declarations (declaration_parser.cc) ---
  Status Options();
  Status Declarations(std::vector<int>* variables);
  // An initializer sees the outer variables that its own and later declarations hide.
  void UnhideOuterNames(const std::vector<int>& variables);
  Status Declaration(std::vector<int>* variables);
  Status Cursor(Variable* variable);
  SqlResult<std::string> TypeText(std::initializer_list<std::string_view> ends);

  // --- Statements ---
  Status Statements(std::initializer_list<std::string_view> ends, std::vector<Statement>* out);
  Status One(Statement* out);
  Status Block(Statement* out);
  Status Handlers(Statement* out);
  Status Labelled(Statement* out);
  Status EndLabel(const std::string& label);
  bool BeginsAssignment() const;
  // `what` names the targets of INTO: several, or a record.
  SqlResult<Target> ReadTarget();
  // Returns the variable of $n, or -1.
  int ParameterOf(const Token& number) const;
  SqlResult<Part> Subscripts();
  SqlResult<std::vector<Target>> Targets();
  Status Assignment(Statement* out);
  Status If(Statement* out);
  Status Case(Statement* out);
  Status Loop(Statement* out);
  Status LoopBody(Statement* out);
  Status For(Statement* out);
  Status ForNumbers(Statement* out, std::string name, int line);
  bool BeginsForCursor() const;
  Status ForCursor(Statement* out, std::string name, int line);
  Status ForRows(Statement* out);
  Status ForEach(Statement* out);
  Status Leave(Statement* out);
  Status Return(Statement* out);
  Status ReturnValue(Statement* out);
  Status Raise(Statement* out);
  Status RaiseFormat(Statement* out);
  Status RaiseOptions(Statement* out);
  Status Assert(Statement* out);
  Status Perform(Statement* out);
  Status Execute(Statement* out);
  Status Using(Statement* out);
  Status Into(Statement* out);
  Status PlainSql(Statement* out);
  Status Call(Statement* out);
  Status Diagnostics(Statement* out);
  Status Open(Statement* out);
  Status Fetch(Statement* out);
  Status CursorName(Statement* out);
  Status CursorArguments(int cursor, std::vector<Sql>* out);

  TokenReader in_;
  const Signature& signature_;
  Function out_;
  int scope_ = -1;
  int depth_ = 0;
  int cases_ = 0;
  std::vector<std::string> labels_;  // of the loops and blocks around; empty: none
  std::vector<bool> loops_;          // which of them are loops
  // Line() counts on from the last token that it was asked for.
  size_t counted_ = 0;
  int lines_ = 1;
};

}  // namespace steno::sql::plpgsql
