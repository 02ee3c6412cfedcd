#include "sql/expr/expr_printer.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "fmt/format.h"
#include "sql/expr/collate.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/expr/functions/derived_functions.h"
#include "sql/expr/object_literals.h"
#include "sql/expr/range_constructors.h"
#include "sql/expr/routine_calls.h"
#include "sql/expr/sql_json.h"
#include "sql/expr/stored_relations.h"
#include "sql/parser/parser.h"
#include "sql/types/bit_string.h"
#include "sql/types/extension_types.h"
#include "sql/types/io.h"
#include "sql/types/network/network.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/own_types.h"
#include "sql/types/string_types.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/text_search.h"
#include "sql/types/values.h"

namespace steno::sql {

// Without quotes, bit would be read back as bit(1), and so would character as character(1).
std::string TypeInExpression(Type type) {
  const bool bits = type.id == kBitType || type.id == kBitArrayType;
  if (bits && type.typmod < 0) return type.id == kBitType ? "\"bit\"" : "\"bit\"[]";
  std::string name = FormatType(type);
  if (name == "character") return "bpchar";
  if (name == "character[]") return "bpchar[]";
  return name;
}
std::string TypeInExpression(TypeId type) {
  return TypeInExpression(Type{type});
}

namespace {

constexpr char kCatalogPrefix[] = "pg_catalog.";
constexpr int kPartIndent = 4;
constexpr int kDeepest = 40;  // deeper levels begin at the margin again

std::string Quoted(std::string_view text) {
  std::string out = "'";
  for (char c : text) {
    if (c == '\'') out += c;
    out += c;
  }
  return out + "'";
}

std::string UpperCase(std::string_view name) {
  std::string out(name);
  for (char& c : out) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return out;
}

const char* NotPrefix(const Expr& e) {
  return e.negated ? "NOT " : "";
}

bool IsPart(const Expr& e) {
  return e.name.starts_with(kWrittenPart);
}

// The checks of such a cast have the domain as their name.
bool IsCastToDomain(const Expr& e) {
  return StoredSql::Name(e.name).Find(Reference::Kind::kType).has_value();
}

// The signs that PostgreSQL knows the priorities of: 1 for + and -, 2 for *, / and %, else 0.
int PriorityOf(const Expr& e) {
  const bool binary =
      e.kind == ExprKind::kFunction && e.function->is_operator && e.args.size() == 2;
  if (!binary || e.function->name.size() != 1) return 0;
  const char sign = e.function->name[0];
  return sign == '+' || sign == '-' ? 1 : sign == '*' || sign == '/' || sign == '%' ? 2 : 0;
}

// What the condition compares the operand of its CASE with.
const Expr& Tested(const Expr& condition) {
  return condition.args.size() == 2 ? *condition.args[1] : condition;
}

// A value of another type that is taken as it is: varchar as text.
bool IsRelabeled(const Expr& e) {
  return e.kind == ExprKind::kCast && e.implicit && e.cast.fn == nullptr &&
         e.args[0]->type.id != e.type.id;
}

// What makes the sides of a comparison alike: nobody wrote it, and the collations say it anyway.
bool OnlyChangesRules(const Expr& e) {
  return IsRelabeled(e) && Uncollated(e.args[0]->type.id) == Uncollated(e.type.id);
}

// PostgreSQL compares dates and timestamps without a cast, which would rule out an index.
bool AlignsTimesFor(const Expr& call, const Expr& arg) {
  if (call.kind != ExprKind::kFunction || call.type.id != TypeId::kBool) return false;
  if (arg.kind != ExprKind::kCast || !arg.implicit) return false;
  const auto is_time = [](const ExprPtr& one) {
    const TypeId type = one->type.id;
    return type == TypeId::kDate || type == TypeId::kTimestamp || type == TypeId::kTimestampTz;
  };
  return is_time(arg.args[0]) && std::ranges::all_of(call.args, is_time);
}

// Members of IN have one type, and only then that of the comparison: for varchar, text. The type
// that they had before; kInvalid: the same.
TypeId TypeBefore(const Expr& in) {
  const TypeId type = IsRelabeled(*in.args[0]) ? in.args[0]->args[0]->type.id : TypeId::kInvalid;
  const bool all = std::all_of(in.args.begin() + 1, in.args.end(), [&](const ExprPtr& member) {
    return IsRelabeled(*member) && member->args[0]->type.id == type;
  });
  return all ? type : TypeId::kInvalid;
}

}  // namespace

bool CastsByFunction(const Expr& cast) {
  const TypeId from = cast.args[0]->type.id;
  const TypeId to = cast.type.id;
  if (cast.type.typmod >= 0 || from == to) return true;  // a length
  if (cast.cast.fn == nullptr || IsTrueArray(to) || IsOwnType(from) || IsOwnType(to)) return false;
  if (IsStringType(from) && IsStringType(to)) return true;
  if (IsStringType(to)) {
    return from == TypeId::kBool || from == kInetType || from == kCidrType;
  }
  if (IsStringType(from)) return to == TypeId::kRegClass;
  return from != TypeId::kJson && to != TypeId::kJson;
}

std::string ExprPrinter::Named(std::string_view token) const {
  return SessionNames() == nullptr ? std::string(token) : ShownSql(token, *SessionNames());
}

std::string ExprPrinter::NameOfType(Type type) const {
  if (SessionNames() == nullptr) return TypeInExpression(type);
  std::string name = Named(TypeInExpression(type));
  if (IsOwnType(type.id)) return name;
  const auto oid = static_cast<uint32_t>(Uncollated(type.id));
  const bool is_hidden =
      SessionNames()->NameOf(TypeId::kRegType, oid).value_or("").starts_with(kCatalogPrefix);
  if (is_hidden) return kCatalogPrefix + name;
  return ExtensionPrefix(ExtensionOfType(type.id), *SessionNames()) + name;
}

std::string ExprPrinter::PrefixOf(const FunctionDef& function, const ExprList& args) const {
  if (SessionNames() == nullptr) return "";
  // The bare name of a function of citext means that of text to PostgreSQL.
  const std::string_view extension = ExtensionOfFunction(function);
  const bool is_member = function.of_extension || extension == "citext";
  return PrefixOf({.name = function.name, .extension = is_member ? extension : ""}, args,
                  function.params);
}

std::string ExprPrinter::PrefixOf(BuiltInCall call, const ExprList& args,
                                  std::span<const TypeId> params) const {
  if (SessionNames() == nullptr) return "";
  const RegNames& names = *SessionNames();
  for (const ExprPtr& arg : args) call.arguments.push_back(Uncollated(arg->type.id));
  call.is_exact = std::ranges::equal(call.arguments, params) &&
                  std::ranges::none_of(args, [](const ExprPtr& arg) { return arg->domain != 0; });
  std::string prefix = ExtensionPrefix(call.extension, names);
  if (!prefix.empty() || !names.IsHidden(call)) return prefix;
  if (call.extension.empty()) return kCatalogPrefix;
  const ExtensionPlace place = names.PlaceOfExtension(call.extension);
  return place.created ? QuoteIdentifier(place.schema) + "." : kCatalogPrefix;
}

void ExprPrinter::Parameter(const Expr& e) {
  Add(fmt::format("${}", e.index + 1));
}

bool ExprPrinter::IsColumn(const Expr& e) const {
  return IsPart(e) ? KindOfPart(e) == PartKind::kColumn : e.kind == ExprKind::kColumn;
}

void ExprPrinter::TrimBlanks() {
  out_.erase(out_.find_last_not_of(' ') + 1);
}

void ExprPrinter::Break(std::string_view words, int before, int after, int more) {
  if (style_.on_lines) {
    level_ += before;
    const int level = std::max(level_, 0);
    const int shown =
        level < kDeepest ? level : (kDeepest + (level - kDeepest) / kPartIndent) % kDeepest;
    TrimBlanks();
    out_ += '\n';
    out_.append(static_cast<size_t>(shown + more), ' ');
    level_ = std::max(level_ + after, 0);
  }
  out_ += words;
}

ExprPrinter::Shape ExprPrinter::ShapeOf(const Expr& e) const {
  if (IsPart(e)) return ShapeOfPart(e);
  if (OnlyChangesRules(e)) return ShapeOf(*e.args[0]);
  if (JsonConstructOf(e) == JsonConstruct::kTest) return Shape::kTest;
  if (IsCollate(e)) return Shape::kOther;
  switch (e.kind) {
    case ExprKind::kFunction:
    case ExprKind::kRoutine:
      return e.function->is_operator || e.name.starts_with(kOperatorCall) ? Shape::kOperator
                                                                          : Shape::kWord;
    case ExprKind::kCast:
      return e.flag || CastsByFunction(e) || IsSimple(e, *e.args[0]) ? Shape::kWord : Shape::kOther;
    case ExprKind::kIsDistinct:
      return e.negated ? Shape::kLogic : Shape::kTest;
    case ExprKind::kIsNull:
    case ExprKind::kIsBool:
      return Shape::kTest;
    case ExprKind::kAnd:
    case ExprKind::kOr:
    case ExprKind::kNot:
      return Shape::kLogic;
    case ExprKind::kField:
      return Shape::kField;
    case ExprKind::kInList:
    case ExprKind::kArrayOp:
    case ExprKind::kRowCompare:
      return Shape::kOther;
    default:
      return Shape::kWord;
  }
}

// PostgreSQL's isSimpleNode(): it has more parentheses than SQL needs, and all want the same text.
bool ExprPrinter::IsSimple(const Expr& around, const Expr& e) const {
  const bool in_logic = around.kind == ExprKind::kAnd || around.kind == ExprKind::kOr ||
                        around.kind == ExprKind::kNot;
  switch (ShapeOf(e)) {
    case Shape::kWord:
      return true;
    case Shape::kField:
      return around.kind != ExprKind::kField;
    case Shape::kOperator: {
      const int own = PriorityOf(e);
      const int other = PriorityOf(around);
      if (own == 0 || other == 0) return in_logic;
      return own > other || (own == other && around.args[0].get() == &e);
    }
    case Shape::kTest:
      return in_logic;
    case Shape::kLogic:
      if (around.kind == ExprKind::kAnd) return e.kind != ExprKind::kOr;
      return around.kind == ExprKind::kOr;
    case Shape::kOther:
      return false;
  }
  return false;
}

void ExprPrinter::PrintIn(const Expr& around, const Expr& e, bool implicit) {
  const bool group = style_.pretty && !IsSimple(around, e);
  if (group) out_ += '(';
  Print(e, implicit);
  if (group) out_ += ')';
}

void ExprPrinter::PrintList(const ExprList& list, bool implicit) {
  bool first = true;
  for (const ExprPtr& e : list) {
    if (!std::exchange(first, false)) out_ += ", ";
    Print(*e, implicit);
  }
}

void ExprPrinter::Call(std::string_view name, const Expr& e) {
  Add(name, "(");
  PrintList(e.args, true);
  out_ += ')';
}

void ExprPrinter::Print(const Expr& e, bool implicit) {
  if (IsPart(e)) return PrintPart(e);
  if (OnlyChangesRules(e)) return Print(*e.args[0], implicit);
  if (const ExprPtr kept = WithCollationKept(e)) return Print(*kept, implicit);
  switch (e.kind) {
    case ExprKind::kConstant:
      return Constant(e, true);
    case ExprKind::kColumn:
      return Add(e.name.empty() ? fmt::format("#{}", e.index) : e.name);
    case ExprKind::kParameter:
      return Parameter(e);
    case ExprKind::kExecParam:
      return Add(fmt::format("${}", e.index));
    case ExprKind::kFunction:
    case ExprKind::kRoutine:
      if (e.name.starts_with(kOperatorCall)) return Operator(e);
      if (IsRoutineCall(e)) return Routine(e);
      return e.function->is_operator ? Operator(e) : Function(e);
    case ExprKind::kCast:
      return Cast(e, implicit);
    case ExprKind::kAnd:
    case ExprKind::kOr:
    case ExprKind::kNot:
      return Logic(e);
    case ExprKind::kIsNull:
    case ExprKind::kIsBool:
    case ExprKind::kIsDistinct:
      return Test(e);
    case ExprKind::kCase:
      return Case(e);
    case ExprKind::kCaseTest:
      return Add("CASE_TEST_EXPR");
    case ExprKind::kCheckParts:
      return IsCastToDomain(e) ? Case(e) : Print(*e.args[0], implicit);
    case ExprKind::kCoalesce:
      return Call("COALESCE", e);
    case ExprKind::kNullIf:
      return Call("NULLIF", e);
    case ExprKind::kMinMax:
      return Call(e.flag ? "GREATEST" : "LEAST", e);
    case ExprKind::kInList:
      return InList(e);
    case ExprKind::kArrayOp:
      return ArrayOperator(e);
    case ExprKind::kArray:
      Add("ARRAY[");
      PrintList(e.args, true);
      return Add("]", e.args.empty() ? "::" + NameOfType(e.type) : "");
    case ExprKind::kSubscript:
    case ExprKind::kSlice:
      return Subscripts(e);
    case ExprKind::kField: {
      const ExprKind of = e.args[0]->kind;
      const bool plain = of == ExprKind::kField || of == ExprKind::kSubscript;
      if (!plain) out_ += '(';
      Print(*e.args[0], true);
      return Add(plain ? "." : ").", QuoteIdentifier(e.name));
    }
    case ExprKind::kRow:
      return e.name.empty() ? Fields(e.args, 0, 1) : Add(e.name);
    case ExprKind::kRowCompare:
      return CompareRows(e);
  }
}

// `typed`: with its type, where its text alone does not tell it.
void ExprPrinter::Constant(const Expr& e, bool typed) {
  if (e.value.is_null()) return Add("NULL", typed ? "::" + NameOfType(e.type) : "");
  // A modifier belongs to the cast around a constant, which is not shown; but those of intervals
  // say how they were read.
  const bool interval = e.type.id == TypeId::kInterval;
  const std::string type = typed ? "::" + NameOfType(interval ? e.type : Type{e.type.id}) : "";
  if (e.type.id == TypeId::kBpchar) {
    return Add(Quoted(StripTrailingBlanks(e.value.as_string())), typed ? "::bpchar" : "");
  }
  // A constant that names a user-defined object brings its text.
  const bool names_object =
      IsSearchName(e.type.id) || IsReg(e.type.id) || IsReg(ElementOf(e.type.id));
  if (names_object && !e.name.empty() && e.name != kLeftOut)
    return Add(Named(Quoted(e.name) + type));
  const std::string text = TextForMessage(e.type, e.value);
  switch (e.type.id) {
    case TypeId::kBool:
      return Add(e.value.as_bool() ? "true" : "false");
    case TypeId::kInt4:
      if (text[0] != '-') return Add(text);
      break;
    case TypeId::kNumeric:
      if (text[0] != '-' && e.type.typmod < 0 &&
          std::isdigit(static_cast<unsigned char>(text[0])) &&
          text.find('.') != std::string::npos) {
        return Add(text);
      }
      break;
    case TypeId::kUnknown:
      return Add(Named(Quoted(text)));
    default:
      break;
  }
  Add(Named(Quoted(text) + type));
}

std::string ExprPrinter::NameOfOperator(std::string_view name, std::string_view extension,
                                        const ExprList& operands,
                                        std::span<const TypeId> params) const {
  std::string prefix =
      PrefixOf({.name = name, .extension = extension, .is_operator = true}, operands, params);
  if (SessionNames() == nullptr && !extension.empty() && !style_.folded) prefix = "public.";
  return prefix.empty() ? std::string(name) : fmt::format("OPERATOR({}{})", prefix, name);
}

std::string ExprPrinter::NameOfOperator(const Expr& e) const {
  if (e.name.starts_with(kOperatorCall)) return Named(e.name);
  ExprList operands = e.args;
  operands.resize(e.function->params.size());
  if (e.kind == ExprKind::kArrayOp) operands[1] = MakeNull(Type{ElementOf(e.args[1]->type.id)});
  return NameOfOperator(e.function->name, ExtensionOfFunction(*e.function), operands,
                        e.function->params);
}

void ExprPrinter::Operator(const Expr& e) {
  const auto operand = [&](const Expr& arg) {
    // Stored text must stay equal to that of earlier releases.
    PrintIn(e, SessionNames() != nullptr && AlignsTimesFor(e, arg) ? *arg.args[0] : arg, true);
  };
  Open();
  if (e.args.size() == 2) {
    operand(*e.args[0]);
    out_ += ' ';
  }
  Add(NameOfOperator(e), " ");
  operand(*e.args.back());
  Close();
}

void ExprPrinter::Routine(const Expr& e) {
  Add(Named(e.name), "(");
  size_t count = e.args.size();
  while (!style_.folded && count > 0 && e.args[count - 1]->name == kLeftOut) --count;
  for (size_t i = 0; i < count; ++i) {
    if (i > 0) out_ += ", ";
    if (e.routine.is_variadic && i + 1 == e.args.size()) out_ += "VARIADIC ";
    const bool is_query = i == 0 && IsRoutineCall(e) &&
                          (e.routine.oid == kPolicyCall || e.routine.oid == kPresentPolicyCall);
    Print(is_query ? *MakeConstant(e.args[0]->type,
                                   Datum::String(TextOfRowQuery(e.args[0]->value.as_string())))
                   : *e.args[i],
          true);
  }
  out_ += ')';
  // The binder's own calls take SQL with the catalog's private names, and no text has a zero byte.
  if (IsRoutineCall(e) && e.routine.oid <= kPresentPolicyCall) std::erase(out_, '\0');
}

void ExprPrinter::Function(const Expr& e) {
  if (SqlJson(e)) return;
  if (e.function == OwnRangeConstructor() || e.function == OwnMultirangeConstructor()) {
    Expr call = e;
    call.name = FormatType(e.type);
    call.routine.is_variadic = e.args.size() == 1 && IsTrueArray(e.args[0]->type.id);
    return Routine(call);
  }
  if (TakesVariadicArray(*e.function)) {
    Expr call = e;
    call.name = PrefixOf(*e.function, e.args) + std::string(e.function->name);
    call.routine.is_variadic = true;
    return Routine(call);
  }
  if (e.flag && SqlSyntax(e)) return;
  Call(PrefixOf(*e.function, e.args) + QuoteIdentifier(e.function->name), e);
}

// A call as the SQL standard writes it; false for functions that it does not know.
bool ExprPrinter::SqlSyntax(const Expr& e) {
  const std::string_view name = e.function->name;
  // Words and arguments in turn.
  const auto write = [&](std::string_view before, size_t arg, std::string_view after = "") {
    out_ += before;
    Print(*e.args[arg], false);
    out_ += after;
  };
  if (e.args.empty()) {
    Add(UpperCase(name));
  } else if (name == "extract" && IsConstant(*e.args[0]) && !e.args[0]->value.is_null()) {
    Add("EXTRACT(", QuoteIdentifier(e.args[0]->value.as_string()));
    write(" FROM ", 1, ")");
  } else if (name == "position") {
    write("POSITION((", 1);
    write(") IN (", 0, "))");
  } else if (name == "substring" && e.args[1]->type.id == TypeId::kInt4) {
    write("SUBSTRING(", 0);
    write(" FROM ", 1);
    if (e.args.size() > 2) write(" FOR ", 2);
    out_ += ')';
  } else if (name == "overlay") {
    write("OVERLAY(", 0);
    write(" PLACING ", 1);
    write(" FROM ", 2);
    if (e.args.size() > 3) write(" FOR ", 3);
    out_ += ')';
  } else if (name == "timezone" && e.args.size() == 1) {
    out_ += '(';
    PrintIn(e, *e.args[0], false);
    out_ += " AT LOCAL)";
  } else if (name == "timezone") {
    out_ += '(';
    PrintIn(e, *e.args[1], false);
    out_ += " AT TIME ZONE ";
    PrintIn(e, *e.args[0], false);
    out_ += ')';
  } else if (name == "btrim" || name == "ltrim" || name == "rtrim") {
    Add("TRIM(", name == "btrim" ? "BOTH" : name == "ltrim" ? "LEADING" : "TRAILING");
    if (e.args.size() > 1) write(" ", 1);
    write(" FROM ", 0, ")");
  } else {
    return false;
  }
  return true;
}

void ExprPrinter::Cast(const Expr& e, bool implicit) {
  const Expr& arg = *e.args[0];
  if (IsCollate(e)) {
    Open();
    PrintIn(e, arg, true);
    Add(" COLLATE ", Named(CollationNameIn(e)));
    return Close();
  }
  if (IsObjectLiteral(e))
    return Add(Named(Quoted(arg.value.as_string()) + "::" + NameOfType(e.type)));
  if (e.implicit && !implicit) return PrintIn(e, arg, false);
  if (e.flag) return Add(UpperCase(arg.function->name), fmt::format("({})", e.type.typmod));
  if (!e.name.empty())
    return Call(PrefixOf({.name = e.name, .extension = ""}, e.args) + Named(e.name), e);
  if (IsConstant(arg) && arg.type.id == e.type.id) {
    Constant(arg, false);
  } else if (SessionNames() != nullptr && arg.kind == ExprKind::kRow && !IsPart(arg) &&
             IsComposite(e.type.id)) {
    Print(arg, false);
  } else {
    Open();
    PrintIn(e, arg, false);
    Close();
  }
  Add("::", NameOfType(e.type));
}

void ExprPrinter::Logic(const Expr& e) {
  Open();
  if (e.kind == ExprKind::kNot) out_ += "NOT ";
  for (size_t i = 0; i < e.args.size(); ++i) {
    if (i > 0) out_ += e.kind == ExprKind::kAnd ? " AND " : " OR ";
    PrintIn(e, *e.args[i], false);
  }
  Close();
}

void ExprPrinter::Test(const Expr& e) {
  if (e.kind == ExprKind::kIsDistinct) {
    Open();
    if (e.negated) {
      out_ += "NOT ";
      Open();
    }
    PrintIn(e, *e.args[0], true);
    out_ += " IS DISTINCT FROM ";
    PrintIn(e, *e.args[1], true);
    if (e.negated) Close();
    return Close();
  }
  const bool null = e.kind == ExprKind::kIsNull;
  const char* const what = null ? (e.flag ? "UNKNOWN" : "NULL") : e.flag ? "TRUE" : "FALSE";
  Open();
  PrintIn(e, *e.args[0], null && !e.flag);
  Add(" IS ", NotPrefix(e), what);
  Close();
}

void ExprPrinter::Case(const Expr& e) {
  if (IsCastToDomain(e)) {
    out_ += '(';
    Print(*e.args[0], false);
    return Add(")::", Named(e.name));
  }
  size_t first = 0;
  if (e.flag && e.args.back()->kind == ExprKind::kCaseTest) {
    out_ += "NULLIF(";
    Print(*e.args[0], true);
    out_ += ", ";
    Print(Tested(*e.args[1]), true);
    return Add(")");
  }
  const auto part = [&](std::string_view word) {
    if (!style_.on_lines) out_ += ' ';
    Break(word, 0, 0, 0);
  };
  Break("CASE", 0, kPartIndent, 0);
  if (e.flag) {
    out_ += ' ';
    Print(*e.args[first++], true);
  }
  for (size_t i = first; i + 1 < e.args.size(); i += 2) {
    part("WHEN ");
    Print(e.flag ? Tested(*e.args[i]) : *e.args[i], false);
    out_ += " THEN ";
    Print(*e.args[i + 1], true);
  }
  part("ELSE ");
  Print(*e.args.back(), true);
  if (!style_.on_lines) out_ += ' ';
  Break("END", -kPartIndent, 0, 0);
}

// As PostgreSQL rewrites it: = ANY of an array.
void ExprPrinter::InList(const Expr& e) {
  Open();
  PrintIn(e, *e.args[0], true);
  const TypeId element = e.args[1]->type.id;
  Add(" ",
      NameOfOperator(e.negated ? "<>" : "=", ExtensionOfType(element), {e.args[0], e.args[1]}));
  Add(e.negated ? " ALL (" : " ANY (");
  const TypeId array = ArrayOf(element);
  std::vector<Datum> values;
  for (size_t i = 1; style_.folded && i < e.args.size(); ++i) {
    if (IsConstant(*e.args[i]) && e.args[i]->type.id == element) {
      values.push_back(e.args[i]->value);
    }
  }
  const TypeId before = style_.folded ? TypeId::kInvalid : TypeBefore(e);
  if (array != TypeId::kInvalid && values.size() == e.args.size() - 1) {
    Constant(*MakeConstant(Type{array}, Datum::FromArray(ArrayValue::Of(element, values))), true);
  } else {
    if (before != TypeId::kInvalid) Open();
    out_ += "ARRAY[";
    for (size_t i = 1; i < e.args.size(); ++i) {
      if (i > 1) out_ += ", ";
      Print(before == TypeId::kInvalid ? *e.args[i] : *e.args[i]->args[0], true);
    }
    out_ += ']';
    if (before != TypeId::kInvalid) {
      Close();
      Add("::", NameOfType(Type{array}));
    }
  }
  out_ += ')';
  Close();
}

void ExprPrinter::ArrayOperator(const Expr& e) {
  Open();
  PrintIn(e, *e.args[0], true);
  Add(" ", NameOfOperator(e), e.flag ? " ALL (" : " ANY (");
  const Expr& array = *e.args[1];
  PrintIn(e, array, true);
  // Else ANY would look for the value among the rows, and not in the array that is the only one.
  if (IsPart(array) && KindOfPart(array) == PartKind::kValueQuery) {
    Add("::", NameOfType(array.type));
  }
  out_ += ')';
  Close();
}

void ExprPrinter::Subscripts(const Expr& e) {
  const Expr& array = *e.args[0];
  const bool plain = IsColumn(array) || array.kind == ExprKind::kField;
  if (!plain) out_ += '(';
  Print(array, true);
  if (!plain) out_ += ')';
  const bool slice = e.kind == ExprKind::kSlice;
  for (size_t i = 1; i < e.args.size(); ++i) {
    const bool opens = !slice || i % 2 == 1;
    out_ += opens ? '[' : ':';
    const bool left_out = slice && (e.index >> (i - 1) & 1) != 0;
    if (!left_out) Print(*e.args[i], !slice || opens);
    if (!slice || !opens) out_ += ']';
  }
}

void ExprPrinter::Fields(const ExprList& args, size_t first, size_t step) {
  out_ += "ROW(";
  for (size_t i = first; i < args.size(); i += step) {
    if (i > first) out_ += ", ";
    PrintField(*args[i]);
  }
  out_ += ')';
}

void ExprPrinter::CompareRows(const Expr& e) {
  out_ += '(';
  Fields(e.args, 0, 2);
  // SQL has one name for the operators of all fields, so it can have a schema only if all do.
  const std::string_view extension = ExtensionOfType(e.args[0]->type.id);
  const bool is_uniform = std::ranges::all_of(
      e.args, [&](const ExprPtr& field) { return ExtensionOfType(field->type.id) == extension; });
  const bool qualifies = is_uniform && SessionNames() != nullptr;
  Add(" ",
      qualifies ? NameOfOperator(e.function->name, extension, {e.args[0], e.args[1]})
                : std::string(e.function->name),
      " ");
  Fields(e.args, 1, 2);
  out_ += ')';
}

std::string ToPgText(const Expr& e) {
  ExprPrinter printer({.folded = true});
  printer.Print(e, false);
  return printer.Take();
}

}  // namespace steno::sql
