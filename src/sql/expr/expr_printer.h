// ExprPrinter: writes bound expressions as PostgreSQL shows them in pg_get_expr(), in EXPLAIN and,
// by who derives from it, in definitions (sql/deparse).
//
// Everything is appended to one text, as a line break takes the blanks before it away. Casts that
// the binder added show where the text would else mean something else when it is read again.
//
// Parts that only the syntax tree shows, such as subqueries, stand in an expression under a name
// that begins with kWrittenPart; who has put them there writes them. Thread-compatible.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "sql/expr/expr.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

struct PrintStyle {
  bool pretty = false;    // with no more parentheses than PostgreSQL's pretty-printing has
  bool on_lines = false;  // CASE and the parts of queries on lines of their own
  bool folded = false;    // a list of constants is one constant, as EXPLAIN shows it
};

// Begins the name of an expression that stands for something else.
inline constexpr char kWrittenPart = '\x01';
// The name of an argument that a call leaves out: it is the default.
inline constexpr char kLeftOut[] = "DEFAULT";

// As FormatType, but the parser reads the name back as the same type.
std::string TypeInExpression(Type type);
std::string TypeInExpression(TypeId type);

class ExprPrinter {
 public:
  explicit ExprPrinter(PrintStyle style) : style_(style) {}
  virtual ~ExprPrinter() = default;
  ExprPrinter(const ExprPrinter&) = delete;
  ExprPrinter& operator=(const ExprPrinter&) = delete;

  // `implicit`: with the cast, if it is one that the binder added.
  void Print(const Expr& e, bool implicit);
  std::string Take() { return std::move(out_); }

 protected:
  // What it is to an expression around it, which decides on parentheses.
  enum class Shape {
    kWord,      // a name, a constant, a call
    kField,     // (x).y
    kOperator,  // x + y
    kTest,      // x IS NULL, x IN (SELECT ..)
    kLogic,     // AND, OR, NOT
    kOther,
  };
  virtual Shape ShapeOfPart(const Expr& /*part*/) const { return Shape::kWord; }
  enum class PartKind { kColumn, kValueQuery, kOther };  // kValueQuery: a subquery for one value
  virtual PartKind KindOfPart(const Expr& /*part*/) const { return PartKind::kOther; }
  bool IsColumn(const Expr& e) const;
  virtual void PrintPart(const Expr& /*part*/) {}
  // Null if the text is not for one session, and so cannot say where the extensions are.
  virtual const RegNames* SessionNames() const { return nullptr; }
  // A field of ROW(..), where `t.*` would list the columns.
  virtual void PrintField(const Expr& e) { Print(e, true); }
  virtual void Parameter(const Expr& e);
  // Returns one name or literal with the session's name in place of its marker, if it has one.
  std::string Named(std::string_view token) const;
  std::string NameOfType(Type type) const;
  // "schema." if the session needs it to find a built-in function, else "".
  std::string PrefixOf(const FunctionDef& function, const ExprList& args) const;
  // The same by its name. `params` is empty if they are not known.
  std::string PrefixOf(BuiltInCall call, const ExprList& args,
                       std::span<const TypeId> params = {}) const;
  // `extension` is empty for an operator of pg_catalog.
  std::string NameOfOperator(std::string_view name, std::string_view extension,
                             const ExprList& operands, std::span<const TypeId> params = {}) const;
  std::string NameOfOperator(const Expr& e) const;

  Shape ShapeOf(const Expr& e) const;
  // As a part of `around`: with parentheses if it takes some.
  void PrintIn(const Expr& around, const Expr& e, bool implicit);
  void PrintList(const ExprList& list, bool implicit);
  // Puts `words` on a new line, where there are any. The level changes before and after by so many
  // columns; `more` are for this line alone.
  void Break(std::string_view words, int before, int after, int more);
  void TrimBlanks();
  template <typename... Parts>
  void Add(const Parts&... parts) {
    (out_.append(parts), ...);
  }
  // Parentheses that pretty-printing leaves away.
  void Open() {
    if (!style_.pretty) out_ += '(';
  }
  void Close() {
    if (!style_.pretty) out_ += ')';
  }

  // print_sql_json.cc. Prints the first `count` arguments; `pairs`: as keys and values.
  void PrintArguments(const ExprList& args, size_t count, bool pairs);
  void JsonConstructorClauses(const ExprList& args, bool pairs, Type result);

  const PrintStyle style_;
  std::string out_;
  int level_ = 0;

 private:
  bool IsSimple(const Expr& around, const Expr& e) const;
  void Constant(const Expr& e, bool typed);
  void Function(const Expr& e);
  bool SqlSyntax(const Expr& e);
  void Operator(const Expr& e);
  void Routine(const Expr& e);
  void Cast(const Expr& e, bool implicit);
  void Logic(const Expr& e);
  void Test(const Expr& e);
  void Case(const Expr& e);
  void InList(const Expr& e);
  void ArrayOperator(const Expr& e);
  void Subscripts(const Expr& e);
  void Fields(const ExprList& args, size_t first, size_t step);
  void CompareRows(const Expr& e);
  void Call(std::string_view name, const Expr& e);
  // print_sql_json.cc. Returns false if the call is none of SQL/JSON.
  bool SqlJson(const Expr& e);
  void JsonInput(const Expr& e, size_t step);
  void JsonPathArgument(const Expr& path);
  void JsonStepClauses(const Expr& e, size_t step);
  void JsonColumn(const Expr& e, size_t step);
  // Returns the step after the path's end.
  size_t JsonColumns(const Expr& e, size_t step);
};

// Whether PostgreSQL calls a function for the cast, and does not only take the value for another
// one or read its text.
bool CastsByFunction(const Expr& cast);

}  // namespace steno::sql
