#include "sql/catalog/describe/system_objects.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "sql/catalog/rows/vector_classes.h"
#include "sql/types/range/multirange.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

constexpr uint32_t kArrayIn = 750;
constexpr uint32_t kArrayOut = 751;
constexpr uint32_t kArrayReceive = 2400;
constexpr uint32_t kArraySend = 2401;
constexpr uint32_t kArrayAnalyze = 3816;
constexpr uint32_t kDomainIn = 2597;
constexpr uint32_t kDomainReceive = 2598;
constexpr TypeFunctions kOfEnums = {.input = 3506, .output = 3507, .receive = 3532, .send = 3533};
constexpr TypeFunctions kOfRanges = {
    .input = 3834, .output = 3835, .receive = 3836, .send = 3837, .analyze = 3916};
constexpr TypeFunctions kOfMultiranges = {
    .input = 4231, .output = 4232, .receive = 4233, .send = 4234, .analyze = 4242};
constexpr TypeFunctions kOfRows = {.input = 2290, .output = 2291, .receive = 2402, .send = 2403};

using Fields = std::vector<std::string_view>;

std::vector<Fields> RowsOf(const char* text, std::string_view ends = "|\n") {
  std::vector<Fields> rows;
  for (const std::string_view row : SplitAny(text, ends)) {
    if (!row.empty()) rows.push_back(SplitAny(row, " "));
  }
  return rows;
}

uint32_t Number(std::string_view text) {
  uint32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

TypeId TypeAt(const Fields& fields, size_t i) {
  return TypeId{Number(fields[i])};
}

bool Exists(TypeId type) {
  return type == TypeId::kInvalid || FindType(type) != nullptr;
}

// The rows of one catalog whose types there are.
template <typename T, typename Make>
const std::vector<T>& ListOf(const char* rows, Make make) {
  static const auto* const list = [&] {
    auto* out = new std::vector<T>();
    for (const Fields& fields : RowsOf(rows)) {
      if (std::optional<T> one = make(fields)) out->push_back(*std::move(one));
    }
    return out;
  }();
  return *list;
}

const std::map<TypeId, TypeFunctions>& FunctionsOfTypes() {
  static const auto* const all = [] {
    auto* out = new std::map<TypeId, TypeFunctions>();
    for (const Fields& f : RowsOf(internal::kTypeRows)) {
      (*out)[TypeAt(f, 0)] = {.input = Number(f[1]),
                              .output = Number(f[2]),
                              .receive = Number(f[3]),
                              .send = Number(f[4]),
                              .modifier_in = Number(f[5]),
                              .modifier_out = Number(f[6])};
    }
    return out;
  }();
  return *all;
}

// The type that PostgreSQL looks up instead, where a type has no operator class of its own.
TypeId TypeOfClass(TypeId type) {
  if (type == TypeId::kVarchar) return TypeId::kText;
  if (IsReg(type)) return TypeId::kOid;
  if (IsTrueArray(type)) return TypeId::kAnyArray;
  if (IsEnum(type)) return TypeId::kAnyEnum;
  if (IsRange(type)) return kAnyRange;
  if (IsMultirange(type)) return kAnyMultirange;
  return IsRowType(type) ? TypeId::kRecord : type;
}

}  // namespace

std::span<const SystemFunction> SystemFunctions() {
  return ListOf<SystemFunction>(
      internal::kFunctionRows, [](const Fields& f) -> std::optional<SystemFunction> {
        SystemFunction out = {Number(f[0]), f[1], TypeAt(f, 2), f[3][0], {}};
        bool exists = Exists(out.result);
        if (f.size() > 4) {
          for (const std::string_view param : SplitAny(f[4], ",")) {
            exists = exists && Exists(out.params.emplace_back(TypeId{Number(param)}));
          }
        }
        if (!exists) return std::nullopt;
        return out;
      });
}

const SystemFunction* FindSystemFunction(uint32_t oid) {
  const std::span<const SystemFunction> all = SystemFunctions();
  const auto found = std::ranges::lower_bound(all, oid, {}, &SystemFunction::oid);
  return found == all.end() || found->oid != oid ? nullptr : &*found;
}

const SystemFunction* FindSystemFunction(std::string_view name) {
  const std::span<const SystemFunction> all = SystemFunctions();
  const auto found = std::ranges::find(all, name, &SystemFunction::name);
  return found == all.end() ? nullptr : &*found;
}

TypeFunctions FunctionsOfType(TypeId type) {
  if (IsTrueArray(type)) {
    const TypeFunctions of_element = FunctionsOfType(ElementOf(type));
    return {.input = kArrayIn,
            .output = kArrayOut,
            .receive = kArrayReceive,
            .send = kArraySend,
            .modifier_in = of_element.modifier_in,
            .modifier_out = of_element.modifier_out,
            .analyze = kArrayAnalyze};
  }
  if (IsEnum(type)) return kOfEnums;
  if (IsComposite(type)) return kOfRows;
  if (IsRange(type)) return kOfRanges;
  if (IsMultirange(type)) return kOfMultiranges;
  const auto found = FunctionsOfTypes().find(type);
  return found == FunctionsOfTypes().end() ? TypeFunctions() : found->second;
}

TypeFunctions FunctionsOfDomain(TypeId base) {
  TypeFunctions functions = FunctionsOfType(base);
  functions.input = kDomainIn;
  functions.receive = kDomainReceive;
  functions.modifier_in = functions.modifier_out = 0;
  return functions;
}

std::span<const SystemCast> SystemCasts() {
  return ListOf<SystemCast>(internal::kCastRows, [](const Fields& f) -> std::optional<SystemCast> {
    const SystemCast out = {TypeAt(f, 0), TypeAt(f, 1), Number(f[2]), f[3][0], f[4][0]};
    if (!Exists(out.source) || !Exists(out.target)) return std::nullopt;
    return out;
  });
}

const SystemOperator* FindSystemOperator(std::string_view name, TypeId left, TypeId right) {
  using Key = std::tuple<std::string_view, TypeId, TypeId>;
  static const auto* const all = [] {
    auto* out = new std::map<Key, SystemOperator>();
    for (const Fields& f : RowsOf(internal::kOperatorRows, ";\n")) {
      const std::string_view marks = f.size() > 5 ? f[5] : std::string_view();
      (*out)[{f[1], TypeAt(f, 2), TypeAt(f, 3)}] = {.oid = Number(f[0]),
                                                    .left = TypeAt(f, 2),
                                                    .right = TypeAt(f, 3),
                                                    .result = TypeAt(f, 4),
                                                    .merges = marks.find('m') != marks.npos,
                                                    .hashes = marks.find('h') != marks.npos};
    }
    return out;
  }();
  auto found = all->find({name, left, right});
  const auto of_any = [](TypeId type) {
    return IsRange(type) ? kAnyRange : IsMultirange(type) ? kAnyMultirange : TypeId::kAnyElement;
  };
  const bool of_ranges =
      of_any(left) != TypeId::kAnyElement || of_any(right) != TypeId::kAnyElement;
  if (found == all->end() && of_ranges) found = all->find({name, of_any(left), of_any(right)});
  return found == all->end() ? nullptr : &found->second;
}

std::span<const OperatorFamily> OperatorFamilies() {
  return ListOf<OperatorFamily>(
      internal::kFamilyRows, [](const Fields& f) -> std::optional<OperatorFamily> {
        const OperatorFamily out = {Number(f[0]), Number(f[1]), f[2]};
        const bool used = std::ranges::any_of(
            OperatorClasses(), [&](const OperatorClass& one) { return one.family == out.oid; });
        return used ? std::optional(out) : std::nullopt;
      });
}

std::span<const OperatorClass> OperatorClasses() {
  return ListOf<OperatorClass>(
      internal::kClassRows, [](const Fields& f) -> std::optional<OperatorClass> {
        const OperatorClass out = {Number(f[0]), Number(f[1]), f[2],        Number(f[3]),
                                   TypeAt(f, 4), f[5] == "1",  TypeAt(f, 6)};
        if (!Exists(out.type)) return std::nullopt;
        return out;
      });
}

uint32_t OperatorClassFor(uint32_t method, std::string_view name, TypeId type) {
  if (const OperatorClass* const one = FindVectorClass(method, name, type)) return one->oid;
  for (const TypeId wanted : {type, TypeOfClass(type)}) {
    for (const OperatorClass& one : OperatorClasses()) {
      if (one.method != method) continue;
      if (name.empty() ? one.is_default && one.type == wanted : one.name == name) return one.oid;
    }
  }
  return 0;
}

}  // namespace steno::sql
