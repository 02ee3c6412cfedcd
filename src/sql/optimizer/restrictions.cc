#include "sql/optimizer/restrictions.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/utf8.h"
#include "sql/expr/function.h"
#include "sql/types/geometry/shape.h"
#include "sql/types/network/network.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/current_rules.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// A value of one type of a family can be looked up among the keys of another.
enum class KeyFamily { kNone, kInteger, kText, kFloat, kNetwork, kSelf };

// A type with the same equality: texts under "C" have the usual one, and varchar that of text.
TypeId WithPlainKeys(TypeId type) {
  if (!IsCollated(type)) return type;
  if (ComparesBytes(CollationOf(type))) return Uncollated(type);
  return Uncollated(type) == TypeId::kVarchar ? WithCollation(TypeId::kText, CollationOf(type))
                                              : type;
}

KeyFamily FamilyOf(TypeId type) {
  if (IsInteger(type) || type == TypeId::kOid || IsReg(type)) return KeyFamily::kInteger;
  if (type == TypeId::kText || type == TypeId::kVarchar || type == TypeId::kName) {
    return KeyFamily::kText;
  }
  if (type == TypeId::kFloat4 || type == TypeId::kFloat8) return KeyFamily::kFloat;
  if (IsNetwork(type)) return KeyFamily::kNetwork;
  return KeyFamily::kSelf;
}

// Whether every value of `from` is the same one, with the same key, in `to`: wider integers, texts
// under another name. int4 and oid share their bits, not their values.
bool KeepsKeys(TypeId from, TypeId to) {
  if (!SameKeys(from, to) || !SortAlike(from, to)) return false;
  if (IsCollated(from) || IsCollated(to)) {
    from = WithPlainKeys(from);
    to = WithPlainKeys(to);
    if (from == to) return true;
  }
  switch (FamilyOf(to)) {
    case KeyFamily::kText:
      return to != TypeId::kName;
    case KeyFamily::kInteger: {
      if (!IsInteger(to)) return !IsInteger(from);
      const auto width = [](TypeId id) { return id == TypeId::kInt8 ? 8 : IsInteger(id) ? 4 : 7; };
      return to != TypeId::kInt2 && width(from) <= width(to);
    }
    case KeyFamily::kNetwork:
      return to == kInetType;
    case KeyFamily::kFloat:
    case KeyFamily::kSelf:
    case KeyFamily::kNone:
      return false;
  }
  return false;
}

std::optional<Comparison> ComparisonOf(std::string_view name) {
  if (name == "=") return Comparison::kEqual;
  if (name == "<") return Comparison::kLess;
  if (name == "<=") return Comparison::kLessEqual;
  if (name == ">") return Comparison::kGreater;
  if (name == ">=") return Comparison::kGreaterEqual;
  return std::nullopt;
}

Comparison Mirrored(Comparison c) {
  switch (c) {
    case Comparison::kEqual:
      return c;
    case Comparison::kLess:
      return Comparison::kGreater;
    case Comparison::kLessEqual:
      return Comparison::kGreaterEqual;
    case Comparison::kGreater:
      return Comparison::kLess;
    case Comparison::kGreaterEqual:
      return Comparison::kLessEqual;
  }
  return c;
}

bool IsColumn(const ExprPtr& e, int id) {
  const ExprPtr& stripped = StripRelabels(e);
  return stripped->kind == ExprKind::kColumn && stripped->index == id;
}

// A list of constants longer than that is kept as one array.
constexpr size_t kListedMax = 32;

// The first text behind all that begin with `prefix`; empty: there is none. Texts order as their
// code points do.
std::string BehindPrefix(std::string prefix) {
  while (!prefix.empty()) {
    size_t last = prefix.size() - 1;
    while (utf8::IsContinuation(prefix[last])) --last;
    uint32_t next = utf8::Decode(std::string_view(prefix).substr(last)) + 1;
    prefix.resize(last);
    if (next == 0xD800) next = 0xE000;  // surrogates are no characters
    if (next > 0x10FFFF) continue;
    utf8::Append(next, &prefix);
    return prefix;
  }
  return prefix;
}

class Matcher {
 public:
  Matcher(const ExprPtr& condition, int id, TypeId type, const IsValueFn& is_value,
          std::vector<Restriction>* out)
      : condition_(condition), id_(id), type_(type), is_value_(is_value), out_(*out) {}

  void Run() {
    const Expr& e = *condition_;
    switch (e.kind) {
      case ExprKind::kFunction:
        if (!e.function->is_operator || e.args.size() != 2) return;
        if (e.function->name == "~~") return MatchLike(e);
        return MatchComparison(e);
      case ExprKind::kIsNull:
        if (e.args[0]->kind != ExprKind::kColumn || e.args[0]->index != id_) return;
        return Add(
            {.kind = e.negated ? Restriction::Kind::kIsNotNull : Restriction::Kind::kIsNull});
      case ExprKind::kInList:
        return MatchInList(e);
      case ExprKind::kArrayOp:
        return MatchArray(e);
      default:
        return;
    }
  }

 private:
  void Add(Restriction restriction) {
    restriction.source = condition_;
    out_.push_back(std::move(restriction));
  }

  bool IsValue(const Expr& e, TypeId type) const {
    return SameKeys(type_, type) && is_value_(e) && VolatilityOf(e) != Volatility::kVolatile;
  }

  void MatchComparison(const Expr& e) {
    const std::optional<Comparison> comparison = ComparisonOf(e.function->name);
    if (!comparison.has_value()) return;
    for (size_t side = 0; side < 2; ++side) {
      const ExprPtr& value = e.args[1 - side];
      if (!IsColumn(e.args[side], id_) || !IsValue(*value, value->type.id)) continue;
      if (*comparison != Comparison::kEqual && !SortAlike(type_, value->type.id)) return;
      // A range of jsonb has more keys than are wanted (plan/scan_spans.cc). Its arrays have none.
      const bool exact = *comparison == Comparison::kEqual || HasOrderedKeys(type_);
      if (!exact && type_ != TypeId::kJsonb) return;
      return Add({.comparison = side == 0 ? *comparison : Mirrored(*comparison),
                  .value = value,
                  .exact = exact});
    }
  }

  void MatchInList(const Expr& e) {
    if (e.negated || !IsColumn(e.args[0], id_)) return;
    const ExprList members(e.args.begin() + 1, e.args.end());
    const TypeId type = members[0]->type.id;
    bool constant = true;
    for (const ExprPtr& member : members) {
      if (!IsValue(*member, member->type.id)) return;
      constant = constant && IsConstant(*member) && member->type.id == type;
    }
    const auto count = static_cast<double>(members.size());
    const TypeId array = ArrayOf(type);
    if (members.size() <= kListedMax || !constant || array == TypeId::kInvalid) {
      return Add({.kind = Restriction::Kind::kInList, .members = members, .count = count});
    }
    std::vector<Datum> elements;
    elements.reserve(members.size());
    for (const ExprPtr& member : members) elements.push_back(member->value);
    Add({.kind = Restriction::Kind::kAnyOf,
         .value =
             MakeConstant(Type{array}, Datum::FromArray(ArrayValue::Of(type, std::move(elements)))),
         .count = count});
  }

  void MatchArray(const Expr& e) {
    const bool any = !e.flag && e.function->name == "=" && IsColumn(e.args[0], id_);
    if (!any || !IsValue(*e.args[1], ElementOf(e.args[1]->type.id))) return;
    // What the array of a parameter or a subquery holds is not known.
    constexpr double kElements = 10;
    const bool known = IsConstant(*e.args[1]) && !e.args[1]->value.is_null();
    Add({.kind = Restriction::Kind::kAnyOf,
         .value = e.args[1],
         .count =
             known ? static_cast<double>(e.args[1]->value.as_array().elements.size()) : kElements});
  }

  // `a LIKE 'abc%'` is a >= 'abc' AND a < 'abd'.
  void MatchLike(const Expr& e) {
    const ExprPtr& pattern = e.args[1];
    const TypeId type = WithPlainKeys(type_);
    const bool text = Uncollated(type) == TypeId::kText || type == TypeId::kVarchar;
    const Collation order = IsCollated(type_) ? CollationOf(type_) : CurrentTextRules().order;
    if (!IsDeterministic(order)) return;
    if (!text || !IsColumn(e.args[0], id_) || !IsConstant(*pattern)) return;
    if (pattern->value.is_null()) return;
    const std::string_view whole = pattern->value.as_string();
    const size_t end = whole.find_first_of("%_\\");
    // Without a wildcard it is an equality.
    const std::string prefix(whole.substr(0, end));
    if (prefix.empty()) return;
    const auto constant = [this](std::string value) {
      return MakeConstant(Type{WithCollation(TypeId::kText, CollationOf(type_))},
                          Datum::String(std::move(value)));
    };
    if (end == std::string_view::npos) return Add({.value = constant(prefix)});
    if (!ComparesBytes(order)) {
      const std::optional<TextRange> range = RangeOfPrefix(order, prefix);
      if (!range.has_value()) return;
      Add({.comparison = Comparison::kGreaterEqual, .value = constant(range->low), .exact = false});
      return Add({.comparison = Comparison::kLess, .value = constant(range->high), .exact = false});
    }
    const bool exact = whole.substr(end) == "%";
    Add({.comparison = Comparison::kGreaterEqual, .value = constant(prefix), .exact = exact});
    std::string behind = BehindPrefix(prefix);
    if (behind.empty()) return;
    Add({.comparison = Comparison::kLess, .value = constant(std::move(behind)), .exact = exact});
  }

  const ExprPtr& condition_;
  const int id_;
  const TypeId type_;
  const IsValueFn& is_value_;
  std::vector<Restriction>& out_;
};

// (a, b) < (x, y): a < x, or a = x AND b < y.
std::optional<std::vector<ExprList>> ExpandRowComparison(const Expr& e) {
  const std::string_view name = e.function->name;
  const std::string_view strict = name.substr(0, 1);
  std::vector<ExprList> out;
  ExprList equal;
  const auto compare = [](std::string_view op, const ExprPtr& a, const ExprPtr& b) -> ExprPtr {
    const FunctionDef* function = FindOperatorExact(op, a->type.id, b->type.id);
    if (function == nullptr) return nullptr;
    return MakeFunction(function, Type{TypeId::kBool}, {a, b});
  };
  for (size_t i = 0; i < e.args.size(); i += 2) {
    const bool last = i + 2 == e.args.size();
    ExprPtr decides = compare(last ? name : strict, e.args[i], e.args[i + 1]);
    ExprPtr same = compare("=", e.args[i], e.args[i + 1]);
    if (decides == nullptr || same == nullptr) return std::nullopt;
    ExprList alternative = equal;
    alternative.push_back(std::move(decides));
    out.push_back(std::move(alternative));
    equal.push_back(std::move(same));
  }
  return out;
}

}  // namespace

bool SameKeys(TypeId a, TypeId b) {
  a = WithPlainKeys(a);
  b = WithPlainKeys(b);
  if (a == b) return true;
  const KeyFamily family = FamilyOf(a);
  return family != KeyFamily::kSelf && family == FamilyOf(b);
}

bool SortAlike(TypeId a, TypeId b) {
  const auto has_default = [](TypeId type) { return IsCollatable(type) && !IsCollated(type); };
  return !CurrentTextRules().sorts_by_language() || has_default(a) == has_default(b);
}

const ExprPtr& StripRelabels(const ExprPtr& e) {
  const ExprPtr* at = &e;
  while ((*at)->kind == ExprKind::kCast && (*at)->type.typmod < 0 &&
         KeepsKeys((*at)->args[0]->type.id, (*at)->type.id)) {
    at = &(*at)->args[0];
  }
  return *at;
}

const Expr* AsEquality(const Expr& e) {
  const bool equality = e.kind == ExprKind::kFunction && e.function->is_operator &&
                        e.function->name == "=" && e.args.size() == 2;
  // Equal boxes are those of one area.
  return equality && !IsGeometric(e.args[0]->type.id) &&
                 SameKeys(e.args[0]->type.id, e.args[1]->type.id)
             ? &e
             : nullptr;
}

bool TellsNothing(const Expr& condition, const IsValueFn& is_value) {
  if (is_value(condition)) return true;
  switch (condition.kind) {
    case ExprKind::kFunction:
    case ExprKind::kArrayOp: {
      constexpr std::string_view kComparisons[] = {"=", "<>", "<", ">", "<=", ">="};
      const FunctionDef& function = *condition.function;
      if (!function.is_operator || std::ranges::count(kComparisons, function.name) == 0) {
        return false;
      }
      break;
    }
    case ExprKind::kColumn:
    case ExprKind::kAnd:
    case ExprKind::kOr:
    case ExprKind::kNot:
    case ExprKind::kIsNull:
    case ExprKind::kInList:
      break;
    default:
      return false;
  }
  return std::ranges::all_of(condition.args, [&](const ExprPtr& arg) {
    return TellsNothing(*StripRelabels(arg), is_value);
  });
}

void AppendRestrictions(const ExprPtr& condition, int id, TypeId type, const IsValueFn& is_value,
                        std::vector<Restriction>* out) {
  Matcher(condition, id, type, is_value, out).Run();
}

std::optional<std::vector<ExprList>> AlternativesOf(const ExprPtr& condition) {
  if (condition->kind == ExprKind::kRowCompare) return ExpandRowComparison(*condition);
  constexpr size_t kAlternativesMax = 4096;
  if (condition->kind != ExprKind::kOr || condition->args.size() > kAlternativesMax) {
    return std::nullopt;
  }
  std::vector<ExprList> out;
  for (const ExprPtr& arg : condition->args) SplitConjuncts(arg, &out.emplace_back());
  return out;
}

}  // namespace steno::sql
