#include "sql/types/coercion.h"

#include <algorithm>

#include "sql/types/added_types.h"
#include "sql/types/errors.h"
#include "sql/types/implicit_casts.h"
#include "sql/types/range/multirange.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

// The vectors of the catalog are arrays to functions.
bool IsArray(TypeId id) {
  return ElementOf(id) != TypeId::kInvalid;
}

// What a polymorphic parameter takes: an element itself, or what is made of elements.
enum class Shape { kElement, kArray, kRange, kMultirange };

Shape ShapeOf(TypeId parameter) {
  if (parameter == TypeId::kAnyArray || parameter == TypeId::kAnyCompatibleArray) {
    return Shape::kArray;
  }
  if (parameter == kAnyRange || parameter == kAnyCompatibleRange) return Shape::kRange;
  const bool multirange = parameter == kAnyMultirange || parameter == kAnyCompatibleMultirange;
  return multirange ? Shape::kMultirange : Shape::kElement;
}

bool IsOfRanges(TypeId parameter) {
  return ShapeOf(parameter) == Shape::kRange || ShapeOf(parameter) == Shape::kMultirange;
}

// The element of an argument for a parameter of that shape; kInvalid where it has none.
TypeId ElementIn(Shape shape, TypeId argument) {
  switch (shape) {
    case Shape::kElement:
      return argument;
    case Shape::kArray:
      return ElementOf(argument);
    case Shape::kRange:
      return BoundTypeOf(argument);
    case Shape::kMultirange:
      return BoundTypeOf(RangeIn(argument));
  }
  return TypeId::kInvalid;
}

// The type of that shape over an element; kInvalid where there is none. `range`: see AgreedRange.
TypeId Over(Shape shape, TypeId element, TypeId range) {
  if (range == TypeId::kUnknown) range = RangeOver(element);
  switch (shape) {
    case Shape::kElement:
      return element;
    case Shape::kArray:
      return ArrayOf(element);
    case Shape::kRange:
      return range;
    case Shape::kMultirange:
      return MultirangeOf(range);
  }
  return TypeId::kInvalid;
}

bool AcceptsPolymorphic(TypeId from, TypeId to) {
  if (to == kAnyCompatibleNonArray) return !IsArray(from);
  switch (to) {
    case TypeId::kAnyElement:
    case TypeId::kAnyCompatible:
      return true;
    case TypeId::kAnyNonArray:
      return !IsArray(from);
    case TypeId::kAnyEnum:
      return IsEnum(from) || from == TypeId::kUnknown;
    default:
      return from == TypeId::kUnknown || ElementIn(ShapeOf(to), from) != TypeId::kInvalid;
  }
}

bool IsCompatibleFamily(TypeId id) {
  return id == TypeId::kAnyCompatible || id == TypeId::kAnyCompatibleArray ||
         id == kAnyCompatibleRange || id == kAnyCompatibleMultirange ||
         id == kAnyCompatibleNonArray;
}

// Like AgreedElement, for the range type: several may have the same subtype.
TypeId AgreedRange(std::span<const TypeId> parameters, std::span<const TypeId> arguments,
                   bool compatible) {
  TypeId agreed = TypeId::kUnknown;
  for (size_t i = 0; i < parameters.size(); ++i) {
    if (!IsOfRanges(parameters[i]) || IsCompatibleFamily(parameters[i]) != compatible ||
        arguments[i] == TypeId::kUnknown)
      continue;
    const TypeId range = IsRange(arguments[i]) ? arguments[i] : RangeIn(arguments[i]);
    if (agreed != TypeId::kUnknown && agreed != range) return TypeId::kInvalid;
    agreed = range;
  }
  return agreed;
}

// The element type that the arguments of one family (any* or anycompatible*) agree on; kUnknown
// where all are unknown literals, kInvalid on a contradiction.
TypeId AgreedElement(std::span<const TypeId> parameters, std::span<const TypeId> arguments,
                     bool compatible) {
  if (AgreedRange(parameters, arguments, compatible) == TypeId::kInvalid) return TypeId::kInvalid;
  std::vector<Type> elements;
  TypeId agreed = TypeId::kUnknown;
  for (size_t i = 0; i < parameters.size(); ++i) {
    if (!IsPolymorphic(parameters[i]) || IsCompatibleFamily(parameters[i]) != compatible) continue;
    if (arguments[i] == TypeId::kUnknown) continue;
    const TypeId element = ElementIn(ShapeOf(parameters[i]), arguments[i]);
    if (element == TypeId::kInvalid) return TypeId::kInvalid;
    if (!compatible && agreed != TypeId::kUnknown && agreed != element) return TypeId::kInvalid;
    agreed = element;
    elements.push_back(Type{element});
  }
  if (!compatible || elements.empty()) return agreed;
  const SqlResult<Type> common = CommonType(elements, "anycompatible");
  if (!common.has_value()) return TypeId::kInvalid;
  if (IsArray(common->id) && std::ranges::count(parameters, kAnyCompatibleNonArray) > 0)
    return TypeId::kInvalid;
  // Ranges are not converted to other ranges.
  for (size_t i = 0; i < parameters.size(); ++i) {
    const bool typed = IsCompatibleFamily(parameters[i]) && arguments[i] != TypeId::kUnknown;
    if (!typed || !IsOfRanges(parameters[i])) continue;
    if (ElementIn(ShapeOf(parameters[i]), arguments[i]) != common->id) return TypeId::kInvalid;
  }
  return common->id;
}

// Whether a call with these arguments can mean these parameters: each converts implicitly, and the
// polymorphic ones agree with each other.
bool ArgumentsFit(std::span<const TypeId> arguments, std::span<const TypeId> parameters) {
  if (arguments.size() != parameters.size()) return false;
  for (size_t i = 0; i < arguments.size(); ++i) {
    if (!CanCoerce(arguments[i], parameters[i], CastContext::kImplicit)) return false;
  }
  return AgreedElement(parameters, arguments, /*compatible=*/false) != TypeId::kInvalid &&
         AgreedElement(parameters, arguments, /*compatible=*/true) != TypeId::kInvalid;
}

// The state of one resolution: the candidates still in the running.
class OverloadChooser {
 public:
  OverloadChooser(std::span<const TypeId> arguments,
                  std::span<const std::span<const TypeId>> candidates,
                  const OverloadDomains& domains)
      : arguments_(arguments), candidates_(candidates), domains_(domains) {}

  OverloadResult Run() {
    if (const auto exact = FindExact(arguments_)) return {OverloadOutcome::kFound, *exact};
    for (size_t i = 0; i < candidates_.size(); ++i) {
      if (ArgumentsFit(arguments_, candidates_[i])) left_.push_back(i);
    }
    if (left_.empty()) return {OverloadOutcome::kNone};
    if (left_.size() == 1) return {OverloadOutcome::kFound, left_[0]};
    // Candidates with the most exact matches, then with the most preferred types.
    KeepBest([&](TypeId argument, TypeId parameter) { return argument == parameter; });
    if (left_.size() == 1) return {OverloadOutcome::kFound, left_[0]};
    KeepBest([&](TypeId argument, TypeId parameter) {
      return argument != TypeId::kUnknown &&
             (argument == parameter ||
              (IsPreferred(parameter) && CategoryOf(parameter) == CategoryOf(argument)));
    });
    if (left_.size() == 1) return {OverloadOutcome::kFound, left_[0]};
    return ResolveUnknowns();
  }

 private:
  uint32_t DomainOfParameter(size_t candidate, size_t i) const {
    if (candidate >= domains_.candidates.size()) return 0;
    return i < domains_.candidates[candidate].size() ? domains_.candidates[candidate][i] : 0;
  }

  bool HasDomainsOfArguments(size_t candidate) const {
    for (size_t i = 0; i < arguments_.size(); ++i) {
      const uint32_t given = i < domains_.arguments.size() ? domains_.arguments[i] : 0;
      if (given != DomainOfParameter(candidate, i)) return false;
    }
    return true;
  }

  // A domain is never a preferred type.
  bool TakesPreferred(size_t candidate, size_t i) const {
    return IsPreferred(candidates_[candidate][i]) && DomainOfParameter(candidate, i) == 0;
  }

  std::optional<size_t> FindExact(std::span<const TypeId> arguments) const {
    for (size_t i = 0; i < candidates_.size(); ++i) {
      if (candidates_[i].size() == arguments.size() &&
          std::equal(arguments.begin(), arguments.end(), candidates_[i].begin()) &&
          HasDomainsOfArguments(i)) {
        return i;
      }
    }
    return std::nullopt;
  }

  template <typename Match>
  void KeepBest(Match match) {
    std::vector<size_t> best;
    int best_count = -1;
    for (const size_t candidate : left_) {
      int count = 0;
      for (size_t i = 0; i < arguments_.size(); ++i) {
        count +=
            DomainOfParameter(candidate, i) == 0 && match(arguments_[i], candidates_[candidate][i]);
      }
      if (count > best_count) best.clear();
      if (count >= best_count) best.push_back(candidate);
      best_count = std::max(best_count, count);
    }
    left_ = std::move(best);
  }

  OverloadResult ResolveUnknowns() {
    if (std::find(arguments_.begin(), arguments_.end(), TypeId::kUnknown) == arguments_.end()) {
      return {OverloadOutcome::kAmbiguous};
    }
    if (KeepByCategory() && left_.size() == 1) return {OverloadOutcome::kFound, left_[0]};
    return TryCommonType();
  }

  // Chooses a category for each unknown argument: string if any candidate takes one, else the one
  // that all agree on. False where an argument has none.
  bool KeepByCategory() {
    std::vector<TypeCategory> categories(arguments_.size(), TypeCategory::kUnknown);
    std::vector<bool> wants_preferred(arguments_.size(), false);
    for (size_t i = 0; i < arguments_.size(); ++i) {
      if (arguments_[i] != TypeId::kUnknown) continue;
      bool conflict = false;
      bool first = true;
      for (const size_t candidate : left_) {
        const TypeId parameter = candidates_[candidate][i];
        const TypeCategory category = CategoryOf(parameter);
        if (first) {
          categories[i] = category;
          wants_preferred[i] = TakesPreferred(candidate, i);
          first = false;
        } else if (category == categories[i]) {
          wants_preferred[i] = wants_preferred[i] || TakesPreferred(candidate, i);
        } else if (category == TypeCategory::kString) {
          categories[i] = category;
          wants_preferred[i] = TakesPreferred(candidate, i);
          conflict = false;
        } else if (categories[i] != TypeCategory::kString) {
          conflict = true;
        }
      }
      if (conflict) return false;
    }
    std::vector<size_t> kept;
    for (const size_t candidate : left_) {
      bool keep = true;
      for (size_t i = 0; keep && i < arguments_.size(); ++i) {
        if (arguments_[i] != TypeId::kUnknown) continue;
        const TypeId parameter = candidates_[candidate][i];
        keep = CategoryOf(parameter) == categories[i] &&
               (!wants_preferred[i] || TakesPreferred(candidate, i));
      }
      if (keep) kept.push_back(candidate);
    }
    if (!kept.empty()) left_ = std::move(kept);
    return true;
  }

  // If all known arguments have one type, the unknown ones are taken to be of it.
  OverloadResult TryCommonType() {
    TypeId known = TypeId::kUnknown;
    for (const TypeId argument : arguments_) {
      if (argument == TypeId::kUnknown) continue;
      if (known != TypeId::kUnknown && known != argument) return {OverloadOutcome::kAmbiguous};
      known = argument;
    }
    if (known == TypeId::kUnknown) return {OverloadOutcome::kAmbiguous};
    const std::vector<TypeId> all_known(arguments_.size(), known);
    std::optional<size_t> found;
    for (const size_t candidate : left_) {
      if (!ArgumentsFit(all_known, candidates_[candidate])) continue;
      if (found.has_value()) return {OverloadOutcome::kAmbiguous};
      found = candidate;
    }
    if (!found.has_value()) return {OverloadOutcome::kAmbiguous};
    return {OverloadOutcome::kFound, *found};
  }

  std::span<const TypeId> arguments_;
  std::span<const std::span<const TypeId>> candidates_;
  const OverloadDomains& domains_;
  std::vector<size_t> left_;
};

}  // namespace

bool CanCoerce(TypeId from, TypeId to, CastContext context) {
  from = Uncollated(from);
  to = Uncollated(to);
  if (from == to || to == TypeId::kAny) return true;
  if (IsPolymorphic(to)) return AcceptsPolymorphic(from, to);
  if (from == TypeId::kUnknown || ImplicitCasts::Has(from, to)) return true;
  const std::optional<Cast> cast = FindCast(from, to);
  return cast.has_value() && cast->context <= context;
}

namespace {

// The types as functions and operators know them.
std::vector<TypeId> WithoutCollations(std::span<const TypeId> types) {
  std::vector<TypeId> plain(types.begin(), types.end());
  for (TypeId& type : plain) type = Uncollated(type);
  return plain;
}

bool AnyCollated(std::span<const TypeId> types) {
  return std::ranges::any_of(types, IsCollated);
}

}  // namespace

Collation CommonCollation(std::span<const Type> types) {
  Collation common = Collation::kDefault;
  for (const Type type : types) {
    const Collation one = CollationOf(type.id);
    if (one == Collation::kDefault || one == common) continue;
    if (common != Collation::kDefault) return kOpenCollation;
    common = one;
  }
  // The "C" of a name yields to any other collation.
  for (const Type type : types) {
    if (common == Collation::kDefault) common = RulesOfValues(type.id);
  }
  return common;
}

static SqlResult<Type> CommonPlainType(std::span<const Type> types, std::string_view construct) {
  // One type everywhere, modifier included, is the answer, unless it is unknown.
  if (types[0].id != TypeId::kUnknown &&
      std::all_of(types.begin(), types.end(), [&](Type t) { return t.id == types[0].id; })) {
    const bool same =
        std::all_of(types.begin(), types.end(), [&](Type t) { return t == types[0]; });
    return Type{types[0].id, same ? types[0].typmod : -1};
  }
  Type result{TypeId::kUnknown};
  for (const Type type : types) {
    if (type.id == TypeId::kUnknown || type.id == result.id) continue;
    if (result.id == TypeId::kUnknown) {
      result = type;
      continue;
    }
    // Functions and variables hold the rows of a table as records, so these must mix with its type.
    if (IsRowType(type.id) && IsRowType(result.id)) {
      result = Type{TypeId::kRecord};
      continue;
    }
    if (IsRowType(ElementOf(type.id)) && IsRowType(ElementOf(result.id))) {
      result = Type{TypeId::kRecordArray};
      continue;
    }
    if (CategoryOf(type.id) != CategoryOf(result.id)) {
      return errors::TypesNotMatched(construct, result, type);
    }
    // A preferred type stays; else the wider of the two.
    if (!IsPreferred(result.id) && CanCoerce(result.id, type.id, CastContext::kImplicit) &&
        !CanCoerce(type.id, result.id, CastContext::kImplicit)) {
      result = type;
    }
  }
  if (result.id == TypeId::kUnknown) return Type{TypeId::kText};
  for (const Type type : types) {
    if (!CanCoerce(type.id, result.id, CastContext::kImplicit)) {
      return errors::Make(sqlstate::kCannotCoerce,
                          std::string(construct) + " could not convert type " +
                              FormatType(type.id) + " to " + FormatType(result.id));
    }
    if (type != result) result.typmod = -1;
  }
  return result;
}

SqlResult<Type> CommonType(std::span<const Type> types, std::string_view construct) {
  CHECK(!types.empty());
  const Collation collation = CommonCollation(types);
  if (collation == Collation::kDefault) return CommonPlainType(types, construct);
  std::vector<Type> plain(types.begin(), types.end());
  for (Type& type : plain) type = Uncollated(type);
  ASSIGN_OR_RETURN(Type common, CommonPlainType(plain, construct));
  if (IsCollatable(common.id)) common.id = WithCollation(common.id, collation);
  return common;
}

OverloadResult ResolveOverload(std::span<const TypeId> arguments,
                               std::span<const std::span<const TypeId>> candidates,
                               const OverloadDomains& domains) {
  if (AnyCollated(arguments))
    return ResolveOverload(WithoutCollations(arguments), candidates, domains);
  return OverloadChooser(arguments, candidates, domains).Run();
}

OverloadResult ResolveOperator(std::span<const TypeId> arguments,
                               std::span<const std::span<const TypeId>> candidates) {
  if (AnyCollated(arguments)) return ResolveOperator(WithoutCollations(arguments), candidates);
  if (arguments.size() == 2 &&
      (arguments[0] == TypeId::kUnknown) != (arguments[1] == TypeId::kUnknown)) {
    const TypeId known = arguments[0] == TypeId::kUnknown ? arguments[1] : arguments[0];
    for (size_t i = 0; i < candidates.size(); ++i) {
      if (candidates[i].size() == 2 && candidates[i][0] == known && candidates[i][1] == known) {
        return {OverloadOutcome::kFound, i};
      }
    }
  }
  return ResolveOverload(arguments, candidates);
}

bool FollowsFrom(TypeId result, std::span<const TypeId> parameters) {
  return !IsPolymorphic(result) || std::ranges::any_of(parameters, [&](TypeId parameter) {
    return IsPolymorphic(parameter) &&
           IsCompatibleFamily(parameter) == IsCompatibleFamily(result) &&
           (IsOfRanges(parameter) || !IsOfRanges(result));
  });
}

std::optional<ConcreteSignature> BindPolymorphic(std::span<const TypeId> parameters, TypeId result,
                                                 std::span<const TypeId> arguments) {
  if (parameters.size() != arguments.size()) return std::nullopt;
  if (AnyCollated(arguments)) {
    return BindPolymorphic(parameters, result, WithoutCollations(arguments));
  }
  TypeId any = AgreedElement(parameters, arguments, /*compatible=*/false);
  TypeId compatible = AgreedElement(parameters, arguments, /*compatible=*/true);
  if (any == TypeId::kInvalid || compatible == TypeId::kInvalid) return std::nullopt;
  // anycompatible takes literals alone as text; anyelement cannot decide.
  if (compatible == TypeId::kUnknown) compatible = TypeId::kText;
  bool undecided = false;
  const auto concrete = [&](TypeId id) {
    if (!IsPolymorphic(id)) return id;
    const TypeId element = IsCompatibleFamily(id) ? compatible : any;
    if (element == TypeId::kUnknown) undecided = true;
    const TypeId type =
        Over(ShapeOf(id), element, AgreedRange(parameters, arguments, IsCompatibleFamily(id)));
    if (type == TypeId::kInvalid) undecided = true;
    return type;
  };
  ConcreteSignature signature;
  for (const TypeId parameter : parameters) signature.parameters.push_back(concrete(parameter));
  signature.result = concrete(result);
  if (undecided) return std::nullopt;
  return signature;
}

}  // namespace steno::sql
