// Functions on aclitem, whose values are texts such as "ann=r*w/root".
#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/listed_rows.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

using enum TypeId;

struct AclLetter {
  char letter;
  std::string_view name;
};
// In the order in which they are printed.
constexpr AclLetter kAclLetters[] = {{'a', "INSERT"},  {'r', "SELECT"},       {'w', "UPDATE"},
                                     {'d', "DELETE"},  {'D', "TRUNCATE"},     {'x', "REFERENCES"},
                                     {'t', "TRIGGER"}, {'X', "EXECUTE"},      {'U', "USAGE"},
                                     {'C', "CREATE"},  {'T', "TEMPORARY"},    {'c', "CONNECT"},
                                     {'s', "SET"},     {'A', "ALTER SYSTEM"}, {'m', "MAINTAIN"}};

struct ParsedAclItem {
  uint32_t grantee = 0;
  uint32_t grantor = 0;
  // Bits by position in kAclLetters.
  uint32_t granted = 0;
  uint32_t grantable = 0;
};

// Takes a name off the front, in quotes or not.
std::string TakeAclName(std::string_view* text) {
  std::string name;
  if (!text->starts_with('"')) {
    const size_t end = std::min(text->find('='), text->size());
    name = text->substr(0, end);
    text->remove_prefix(end);
    return name;
  }
  size_t i = 1;
  for (; i < text->size(); ++i) {
    if ((*text)[i] == '"') {
      ++i;
      if (i >= text->size() || (*text)[i] != '"') break;
    }
    name += (*text)[i];
  }
  text->remove_prefix(std::min(i, text->size()));
  return name;
}

SqlResult<ParsedAclItem> ParseAclItem(const Datum& value, const SystemCatalog& catalog) {
  if (value.is_null()) return errors::NullNotAllowed("ACL arrays must not contain null values");
  const auto oid = [&](const std::string& name) -> SqlResult<uint32_t> {
    const std::optional<uint32_t> found = catalog.RoleOid(name);
    if (found.has_value()) return *found;
    return errors::UndefinedRole(name);
  };
  const std::string whole(value.as_string());
  std::string_view text = whole;
  ParsedAclItem item;
  if (const std::string grantee = TakeAclName(&text); !grantee.empty()) {
    ASSIGN_OR_RETURN(item.grantee, oid(grantee));
  }
  const size_t slash = text.find('/');
  if (!text.starts_with('=') || slash == text.npos)
    return errors::InvalidTextNamed("aclitem", whole);
  std::string_view grantor = text.substr(slash + 1);
  ASSIGN_OR_RETURN(item.grantor, oid(TakeAclName(&grantor)));
  for (size_t i = 1; i < slash; ++i) {
    const auto* const found = std::ranges::find(kAclLetters, text[i], &AclLetter::letter);
    if (found == std::end(kAclLetters)) return errors::InvalidTextNamed("aclitem", whole);
    const uint32_t bit = 1U << (found - kAclLetters);
    item.granted |= bit;
    if (text[i + 1] != '*') continue;
    item.grantable |= bit;
    ++i;
  }
  return item;
}

SqlResult<std::unique_ptr<SetGenerator>> AclExplode(const CallFrame& f) {
  std::vector<Row> rows;
  for (const Datum& value : f.arg(0).as_array().elements) {
    ASSIGN_OR_RETURN(const ParsedAclItem item, ParseAclItem(value, *f.context.catalog));
    for (size_t i = 0; i < std::size(kAclLetters); ++i) {
      if ((item.granted >> i & 1) == 0) continue;
      rows.push_back({Datum::Int(item.grantor), Datum::Int(item.grantee),
                      Datum::String(kAclLetters[i].name),
                      Datum::Bool((item.grantable >> i & 1) != 0)});
    }
  }
  return std::unique_ptr<SetGenerator>(std::make_unique<ListedRows>(std::move(rows)));
}

SqlResult<Datum> AclContains(const CallFrame& f) {
  ASSIGN_OR_RETURN(const ParsedAclItem wanted, ParseAclItem(f.arg(1), *f.context.catalog));
  bool contains = false;
  for (const Datum& value : f.arg(0).as_array().elements) {
    ASSIGN_OR_RETURN(const ParsedAclItem item, ParseAclItem(value, *f.context.catalog));
    contains = contains ||
               (item.grantee == wanted.grantee && item.grantor == wanted.grantor &&
                (wanted.granted & ~item.granted) == 0 && (wanted.grantable & ~item.grantable) == 0);
  }
  return Datum::Bool(contains);
}

std::string RoleInAclItem(const Datum& role, const SystemCatalog& catalog) {
  const auto oid = static_cast<uint32_t>(role.as_int());
  std::string name = catalog.RoleName(oid).value_or(std::to_string(oid));
  if (std::ranges::all_of(name, [](char c) { return absl::ascii_isalnum(c) || c == '_'; }))
    return name;
  return "\"" + absl::StrReplaceAll(name, {{"\"", "\"\""}}) + "\"";
}

// (grantee, grantor, privileges, is_grantable)
SqlResult<Datum> MakeAclItem(const CallFrame& f) {
  uint32_t granted = 0;
  for (const absl::string_view part : absl::StrSplit(std::string(f.arg(2).as_string()), ',')) {
    const std::string written(absl::StripAsciiWhitespace(part));
    std::string name = absl::AsciiStrToUpper(written);
    if (name == "TEMP") name = "TEMPORARY";
    const auto* const found = std::ranges::find(kAclLetters, name, &AclLetter::name);
    if (found == std::end(kAclLetters)) {
      return errors::InvalidParameterValue(
          fmt::format("unrecognized privilege type: \"{}\"", written));
    }
    granted |= 1U << (found - kAclLetters);
  }
  std::string text =
      f.arg(0).as_int() == 0 ? "=" : RoleInAclItem(f.arg(0), *f.context.catalog) + "=";
  for (size_t i = 0; i < std::size(kAclLetters); ++i) {
    if ((granted >> i & 1) == 0) continue;
    text += kAclLetters[i].letter;
    if (f.arg(3).as_bool()) text += '*';
  }
  return Datum::String(text + "/" + RoleInAclItem(f.arg(1), *f.context.catalog));
}

// Calls the function only where there is a catalog.
template <typename Value, SqlResult<Value> (*kFunction)(const CallFrame&)>
Value WithRoleNames(CallFrame& f) {
  if (f.context.catalog == nullptr) {
    f.Fail(errors::FeatureNotSupported("roles are not known in this place"));
    return Value();
  }
  SqlResult<Value> result = kFunction(f);
  if (result.has_value()) return *std::move(result);
  f.Fail(result.error());
  return Value();
}

}  // namespace

void AddAclFunctions(FunctionList* out) {
  const auto add = [out](FunctionDef def) -> FunctionDef& {
    def.volatility = Volatility::kStable;
    def.needs_catalog = true;
    return out->emplace_back(std::move(def));
  };
  FunctionDef& explode = add(Fn("aclexplode", {kAclItemArray}, kRecord, nullptr));
  explode.set_kernel = WithRoleNames<std::unique_ptr<SetGenerator>, AclExplode>;
  explode.set_columns = {"grantor", "grantee", "privilege_type", "is_grantable"};
  explode.set_types = {kOid, kOid, kText, kBool};
  constexpr Kernel kContains = WithRoleNames<Datum, AclContains>;
  for (const FunctionDef& def : {Fn("aclcontains", {kAclItemArray, kAclItem}, kBool, kContains),
                                 Fn("makeaclitem", {kOid, kOid, kText, kBool}, kAclItem,
                                    WithRoleNames<Datum, MakeAclItem>)}) {
    add(def).added_in = ClusterFormat::kBoundRoutines;
  }
}

}  // namespace steno::sql
