#include "sql/binder/expr/collations.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "sql/binder/stored/lookups.h"
#include "sql/binder/upgrade/stored_names.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/collate.h"
#include "sql/expr/functions/pattern_calls.h"
#include "sql/expr/routine_calls.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation_names.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

constexpr std::string_view kSystemSchema = "pg_catalog";

SqlError NoCollation(const ast::Names& name) {
  std::string full;
  for (const std::string& part : name) full += (full.empty() ? "" : ".") + part;
  return errors::Make(sqlstate::kUndefinedObject,
                      "collation \"" + full + "\" for encoding \"UTF8\" does not exist");
}

// Stored expressions have both in the place of the name: "16408.6291456". nullopt: they do not.
std::optional<FoundCollation> ReadStored(std::string_view text) {
  FoundCollation found;
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  const auto oid = std::from_chars(begin, end, found.oid);
  uint32_t rules = 0;
  if (oid.ptr != end) std::from_chars(oid.ptr + 1, end, rules);
  // Users can write any number there.
  if (!AreKnownRules(Collation{rules})) return std::nullopt;
  found.rules = Collation{rules};
  return found;
}

// What an operator or a function does with texts beyond taking them as they are; "" for most.
std::string_view SearchOf(const FunctionDef& function) {
  struct Search {
    std::string_view name;
    std::string_view what;
  };
  static constexpr std::string_view kRegex = "regular expressions";
  static constexpr std::string_view kParts = "substring searches";
  static constexpr Search kOperators[] = {
      {"~~", "LIKE"}, {"!~~", "LIKE"}, {"~~*", "ILIKE"}, {"!~~*", "ILIKE"}, {"~", kRegex},
      {"!~", kRegex}, {"~*", kRegex},  {"!~*", kRegex},  {"^@", kParts},
  };
  static constexpr Search kFunctions[] = {
      {"strpos", kParts},     {"position", kParts},    {"replace", kParts},
      {"split_part", kParts}, {"starts_with", kParts}, {"string_to_array", kParts},
  };
  if (!function.is_operator && function.name.starts_with("regexp_")) return kRegex;
  const std::span<const Search> list = function.is_operator ? std::span<const Search>(kOperators)
                                                            : std::span<const Search>(kFunctions);
  const auto found = std::ranges::find(list, function.name, &Search::name);
  return found == list.end() ? std::string_view() : found->what;
}

// Returns the operator that the function is, or is named after; "" if there is none.
std::string_view TextOperatorOf(const FunctionDef& function) {
  using Named = std::pair<std::string_view, std::string_view>;
  static constexpr Named kComparisons[] = {{"texteq", "="},   {"textne", "<>"}, {"text_lt", "<"},
                                           {"text_le", "<="}, {"text_gt", ">"}, {"text_ge", ">="}};
  if (function.is_operator) return function.name;
  const auto* const found = std::ranges::find(kComparisons, function.name, &Named::first);
  return found == std::end(kComparisons) ? std::string_view() : found->second;
}

bool ComparesElements(const FunctionDef& function) {
  constexpr std::string_view kNames[] = {"@>",
                                         "<@",
                                         "&&",
                                         "array_position",
                                         "array_positions",
                                         "array_remove",
                                         "array_replace",
                                         "width_bucket"};
  return std::ranges::count(kNames, function.name) != 0;
}

// Whether the function takes the collation from the types of its arguments.
bool ReadsRules(const FunctionDef& function) {
  constexpr std::string_view kNames[] = {"lower", "upper", "initcap", "text_larger",
                                         "text_smaller"};
  return !function.is_operator && std::ranges::count(kNames, function.name) != 0;
}

// Returns the place of the argument whose declared "C" decides for a call, if there is one.
SqlResult<std::optional<size_t>> FindDeclaredC(const BindContext& context, const ExprList& args) {
  std::optional<size_t> place;
  uint32_t oid = 0;
  for (size_t i = 0; i < args.size(); ++i) {
    const ExprCollation one = CollationOfExpr(*args[i]);
    if (IsCollated(args[i]->type.id) || one.strength == ExprCollation::Strength::kExplicit)
      return std::optional<size_t>();
    if (place.has_value() || one.oid == 0 || one.oid == kDefaultCollationOid) continue;
    place = i;
    oid = one.oid;
  }
  Collation rules = Collation::kDefault;
  if (const NamedCollation* const known = FindNamedCollation(oid)) {
    rules = known->rules;
  } else if (oid >= kFirstUserId && context.view != nullptr) {
    ASSIGN_OR_RETURN(const Relation own, context.view->FindRelation(oid));
    if (const CollationPtr collation = AsCollation(own)) rules = collation->rules;
  }
  return rules == kCCollation ? place : std::nullopt;
}

bool TakesRegex(const FunctionDef& function) {
  return PatternCallOf(function.name, function.params.size()).has_value() &&
         function.params[1] == TypeId::kText;
}

// Looks through COLLATE, and through the translation of SIMILAR TO with the default escape.
std::optional<std::string_view> ConstantPatternOf(const Expr& e) {
  const bool translates = e.kind == ExprKind::kFunction &&
                          e.function->name == "similar_to_escape" && e.args.size() == 1;
  const bool relabels = e.kind == ExprKind::kCast && e.cast.fn == nullptr;
  if (translates || relabels) return ConstantPatternOf(*e.args[0]);
  if (!IsConstant(e) || !IsStringType(e.type.id)) return std::nullopt;
  return e.value.is_null() ? std::string_view() : e.value.as_string();
}

// Whether a backslash in the pattern is followed by one of the letters.
bool HasEscapeAmong(std::string_view pattern, std::string_view letters) {
  for (size_t i = 0; i + 1 < pattern.size(); ++i) {
    if (pattern[i] != '\\') continue;
    if (letters.find(pattern[++i]) != std::string_view::npos) return true;
  }
  return false;
}

// Whether the pattern may ask for the class or the case of a character beyond ASCII.
bool PatternMayDiffer(const FunctionDef& function, const ExprList& args) {
  const std::optional<std::string_view> pattern = ConstantPatternOf(*args[1]);
  if (!pattern.has_value() || (function.name == "substring" && args.size() == 3)) return true;
  const bool is_ascii =
      std::ranges::all_of(*pattern, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
  const std::optional<PatternCall> call = PatternCallOf(function.name, args.size());
  if (!call.has_value()) return !is_ascii;
  if (pattern->find("[:") != std::string_view::npos || HasEscapeAmong(*pattern, "wWsSmMyYbB"))
    return true;
  const std::string_view flags =
      call->flags.has_value() ? ConstantPatternOf(*args[*call->flags]).value_or("i") : "";
  const bool may_ignore_case = function.name.ends_with('*') || pattern->starts_with("(?") ||
                               pattern->starts_with("***") ||
                               flags.find('i') != std::string_view::npos;
  return may_ignore_case && (!is_ascii || HasEscapeAmong(*pattern, "uUx0123456789"));
}

// Until the upgrade is finalized, a function whose body is a string must mean what it does on the
// nodes of release 0.5, because an index may call it (catalog/upgrade/declared_type_users.h).
SqlResult<bool> IgnoresDeclaredC(const BindContext& context) {
  if (context.view == nullptr) return false;
  return FollowsOldNames(context.view);
}

// "C.utf8" and its copies have the default rules, which are theirs only in a database of C.UTF-8.
FoundCollation InCurrentDatabase(DescriptorId oid, Collation rules) {
  const bool differs = rules == Collation::kDefault && oid != kDefaultCollationOid &&
                       CurrentTextRules() != TextRules();
  return {oid, differs ? kCodePointCollation : rules};
}

// Old text has no form for a pattern under "C": there, even a written COLLATE has no effect on it.
bool IsWrittenAsText(const BindContext& context) {
  return context.mode.purpose == TextMode::Purpose::kDefine && context.view != nullptr &&
         context.view->scope().usable_format < ClusterFormat::kNinth;
}

// Only the printer sees this COLLATE "default": the argument keeps its type and its rules.
void ShowDefaultCollation(ExprPtr* arg) {
  auto shown = std::make_shared<Expr>(
      *MakeCollate(*arg, kDefaultCollationOid, CollationOf((*arg)->type.id), (*arg)->position));
  shown->implicit = true;
  *arg = std::move(shown);
}

// Old text ignores even a written "C" for a pattern, but its dump would not.
void ShowDefaultCollationOfPattern(ExprList* args) {
  bool is_first = true;
  for (ExprPtr& arg : *args) {
    if (!IsCollatable(arg->type.id)) continue;
    if (std::exchange(is_first, false) || FindCollate(*arg) != nullptr) ShowDefaultCollation(&arg);
  }
}

}  // namespace

SqlStatus ApplyDeclaredRules(BindContext& context, const ast::FunctionCall* written,
                             ExprList* args) {
  if (written == nullptr || written->args.size() != args->size()) return {};
  if (context.mode.in_stored_text && context.log == nullptr) return {};
  ASSIGN_OR_RETURN(const std::optional<size_t> place, FindDeclaredC(context, *args));
  if (!place.has_value()) return {};
  if (context.mode.in_stored_text) {
    ShowDefaultCollation(&(*args)[*place]);
    return {};
  }
  ASSIGN_OR_RETURN(const bool is_ignored, IgnoresDeclaredC(context));
  if (is_ignored) return {};
  ExprPtr& arg = (*args)[*place];
  auto collated =
      std::make_shared<Expr>(*MakeCollate(arg, kCCollationOid, kCCollation, arg->position));
  collated->implicit = !context.mode.prints() || context.log != nullptr;
  arg = std::move(collated);
  return {};
}

SqlStatus ApplyRulesOfPattern(BindContext& context, const FunctionDef& function, Collation rules,
                              ExprList* args) {
  const bool is_ilike = SearchOf(function) == "ILIKE";
  if (!is_ilike && !TakesRegex(function)) return {};
  // Release 0.5 has no such database, so there stored text has no older meaning to keep.
  if (const TextRules database = CurrentTextRules(); database != TextRules()) {
    if (rules != Collation::kDefault) (*args)[1] = WithRules((*args)[1], rules);
    if (rules != Collation::kDefault || database.sorts_by_language() ||
        database.letters == kCCollation)
      return {};
  }
  if (context.mode.in_stored_text && context.log == nullptr) return {};
  ASSIGN_OR_RETURN(const std::optional<size_t> place, FindDeclaredC(context, *args));
  if (rules != kCCollation && !place.has_value()) return {};
  const bool may_differ = PatternMayDiffer(function, *args);
  if (context.mode.in_stored_text) {
    if (may_differ) ShowDefaultCollationOfPattern(args);
    return {};
  }
  if (!IsWrittenAsText(context)) {
    ASSIGN_OR_RETURN(const bool is_ignored, IgnoresDeclaredC(context));
    if (!is_ignored && !context.mode.prints() && (may_differ || is_ilike))
      (*args)[1] = WithRules((*args)[1], kCCollation);
    return {};
  }
  if (!may_differ) return {};
  return Unsupported("in a definition, this pattern under collation \"C\" is", 0)
      .WithHint(is_ilike ? "Write lower(..) LIKE lower(..), or COLLATE \"default\"."
                         : "Use a constant pattern that lists its characters, such as "
                           "[A-Za-z0-9_], or write COLLATE \"default\".");
}

bool MayDifferUnderC(const Expr& call) {
  if (IsRoutineCall(call)) return true;
  if (call.function == nullptr) return false;
  const FunctionDef& function = *call.function;
  if (SearchOf(function) == "ILIKE" || TakesRegex(function))
    return PatternMayDiffer(function, call.args);
  constexpr std::string_view kNames[] = {"lower", "upper", "initcap", "casefold"};
  return std::ranges::count(kNames, function.name) != 0;
}

ExprPtr WithoutDeclaredRules(ExprPtr arg) {
  if (IsCollated(arg->type.id) || CollationOfExpr(*arg).oid == 0) return arg;
  const DeclaredType type{arg->type, arg->domain, kDefaultCollationOid};
  return DeclaredAs(std::move(arg), type);
}

SqlResult<FoundCollation> FindCollation(const ast::Names& name, CatalogView* view) {
  const std::string schema = name.size() > 1 ? name[name.size() - 2] : "";
  if (schema == kByIdSchema) {
    const std::optional<FoundCollation> stored = ReadStored(name.back());
    if (!stored.has_value()) return NoCollation(name);
    return InCurrentDatabase(stored->oid, stored->rules);
  }
  const NamedCollation* const known = FindNamedCollation(name.back());
  if (view == nullptr) {
    if (known == nullptr || (!schema.empty() && schema != kSystemSchema)) return NoCollation(name);
    return InCurrentDatabase(known->oid, known->rules);
  }
  ASSIGN_OR_RETURN(const SchemaEntry found,
                   Resolver(view).Find(NameKind::kCollation, schema, CollationKey(name.back())));
  if (!found.exists()) return NoCollation(name);
  if (!found.object.has_value()) return InCurrentDatabase(known->oid, known->rules);
  const CollationPtr own = AsCollation(*found.object);
  return InCurrentDatabase(own->id, own->rules);
}

SqlStatus ApplyRules(Collation rules, ResolvedCall* call, ExprList* args) {
  if (rules == Collation::kDefault) {
    // A written COLLATE "default" overrides the other arguments, except where indexes of release
    // 0.5 can rely on their rules.
    if (CurrentTextRules() == TextRules()) return {};
    for (ExprPtr& arg : *args) arg = WithRules(arg, rules);
    return {};
  }
  const FunctionDef& function = *call->function;
  const bool of_texts =
      std::ranges::all_of(*args, [](const ExprPtr& arg) { return IsCollatable(arg->type.id); });
  const FunctionDef* const comparison =
      args->size() == 2 && of_texts ? FindCollatedOperator(TextOperatorOf(function)) : nullptr;
  if (comparison != nullptr) {
    if (rules == kOpenCollation) return OpenCollation("string comparison");
    // An array can remember the collation of its elements.
    const bool by_bytes = ComparesBytes(rules) && !IsTrueArray(args->front()->type.id);
    const bool is_plain = by_bytes && RulesOfKeys(rules) == Collation::kDefault;
    // The usual equality is that of bytes, and leaves each side as its indexes have it.
    if (by_bytes && !is_plain && (comparison->name == "=" || comparison->name == "<>")) return {};
    const Collation by = is_plain ? Collation::kDefault : rules;
    for (ExprPtr& arg : *args) arg = WithRules(arg, by);
    if (by != Collation::kDefault) call->function = comparison;
    return {};
  }
  if (ReadsRules(function) || (ComparesElements(function) && rules != kOpenCollation)) {
    if (rules == kOpenCollation) return OpenCollation(std::string(function.name) + "() function");
    for (ExprPtr& arg : *args) arg = WithRules(arg, rules);
  }
  const std::string_view search = SearchOf(function);
  if (!search.empty() && !IsDeterministic(rules)) {
    return errors::FeatureNotSupported("nondeterministic collations are not supported for " +
                                       std::string(search));
  }
  if (search == "ILIKE") {
    // Whether "C" counts is left to ApplyRulesOfPattern.
    args->back() = WithRules(args->back(), ComparesBytes(rules) ? Collation::kDefault : rules);
  }
  call->result = ResultBy(rules, call->result);
  return {};
}

TypeId ResultBy(Collation rules, TypeId result) {
  return rules != Collation::kDefault && IsCollatable(result) ? WithCollation(result, rules)
                                                              : result;
}

SqlResult<bool> HasCollationsOf(const ast::OnConflict& conflict, const TableDescriptor& table,
                                const IndexDescriptor& index, const BindContext& context) {
  for (const ast::OnConflict::ArbiterItem& item : conflict.arbiter) {
    if (item.collation.empty() || item.expr->is_stored) continue;
    ASSIGN_OR_RETURN(const FoundCollation found,
                     LookUpCollation(context, item.collation, item.resolved));
    const auto has_rules = [&](const IndexColumn& part) {
      const Type type = table.columns[static_cast<size_t>(table.OrdinalOf(part.column_id))].type;
      return RulesOfKeys(CollationOf(type.id)) == RulesOfKeys(found.rules);
    };
    if (std::ranges::none_of(index.columns, has_rules)) return false;
  }
  return true;
}

}  // namespace steno::sql
