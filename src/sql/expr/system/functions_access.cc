// What roles may do: has_table_privilege() and its kin, and pg_has_role().
#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/relation_facts.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using enum TypeId;
using Question = SystemCatalog::PrivilegeQuestion;

// Whether the argument is a number, not a name.
bool IsNumber(const CallFrame& f, size_t i) {
  const TypeId type = f.arg_type(i).id;
  return type == kOid || IsReg(type) || IsInteger(type);
}

// The role that an argument names: by its OID, or by its name as it is.
SqlResult<uint32_t> RoleOf(const CallFrame& f, size_t i) {
  if (IsNumber(f, i)) return static_cast<uint32_t>(f.arg(i).as_int());
  const std::string_view name = f.arg(i).as_string();
  const std::optional<uint32_t> oid = f.context.catalog->RoleOid(name);
  if (oid.has_value()) return *oid;
  return errors::UndefinedRole(name);
}

char KindOf(std::string_view function) {
  static constexpr std::pair<std::string_view, char> kKinds[] = {
      {"has_table_privilege", 'r'},      {"has_sequence_privilege", 's'},
      {"has_database_privilege", 'd'},   {"has_schema_privilege", 'n'},
      {"has_function_privilege", 'f'},   {"has_type_privilege", 'T'},
      {"has_column_privilege", 'c'},     {"has_any_column_privilege", 'c'},
      {"has_tablespace_privilege", 't'}, {"has_language_privilege", 'l'}};
  return std::ranges::find(kKinds, function, &std::pair<std::string_view, char>::first)->second;
}

// (role), object, (column), privileges.
Datum HasPrivilege(CallFrame& f) {
  if (f.context.catalog == nullptr) {
    return f.Fail(errors::FeatureNotSupported("privileges are not known in this place"));
  }
  const std::string_view name = f.call->function->name;
  Question question;
  question.kind = KindOf(name);
  const bool of_column = name == "has_column_privilege";
  const size_t own = of_column ? 3 : 2;  // without a role
  size_t at = 0;
  if (f.size > own) {
    const SqlResult<uint32_t> role = RoleOf(f, at++);
    if (!role.has_value()) return f.Fail(role.error());
    question.role = *role;
  }
  if (IsNumber(f, at)) {
    question.oid = static_cast<uint32_t>(f.arg(at).as_int());
  } else {
    question.object = f.arg(at).as_string();
  }
  ++at;
  if (of_column) {
    if (IsNumber(f, at)) {
      question.column_number = static_cast<int>(f.arg(at).as_int());
    } else {
      question.column = f.arg(at).as_string();
    }
    ++at;
  }
  question.privileges = f.arg(at).as_string();
  const auto answer = f.context.catalog->HasPrivilege(question);
  if (!answer.has_value()) return f.Fail(answer.error());
  return answer->has_value() ? Datum::Bool(**answer) : Datum::Null();
}

Datum HasRole(CallFrame& f) {
  if (f.context.catalog == nullptr) {
    return f.Fail(errors::FeatureNotSupported("roles are not known in this place"));
  }
  std::optional<uint32_t> role;
  if (f.size > 2) {
    const SqlResult<uint32_t> found = RoleOf(f, 0);
    if (!found.has_value()) return f.Fail(found.error());
    role = *found;
  }
  const SqlResult<uint32_t> of = RoleOf(f, f.size - 2);
  if (!of.has_value()) return f.Fail(of.error());
  const SqlResult<bool> answer =
      f.context.catalog->HasRole(role, *of, f.arg(f.size - 1).as_string());
  return answer.has_value() ? Datum::Bool(*answer) : f.Fail(answer.error());
}

// (role), parameter, privileges. These cannot be granted, so only superusers have them.
Datum HasParameterPrivilege(CallFrame& f) {
  const SystemCatalog* const catalog = f.context.catalog;
  if (catalog == nullptr || catalog->relation_facts() == nullptr) {
    return f.Fail(errors::FeatureNotSupported("privileges are not known in this place"));
  }
  for (const absl::string_view part :
       absl::StrSplit(std::string(f.arg(f.size - 1).as_string()), ',')) {
    const std::string written(absl::StripAsciiWhitespace(part));
    const std::string name(absl::StripSuffix(absl::AsciiStrToLower(written), " with grant option"));
    if (name == "set" || name == "alter system") continue;
    return f.Fail(
        errors::InvalidParameterValue(fmt::format("unrecognized privilege type: \"{}\"", written)));
  }
  const SqlResult<uint32_t> role = f.size > 2 ? RoleOf(f, 0) : f.context.session->user_id();
  if (!role.has_value()) return f.Fail(role.error());
  return Datum::Bool(catalog->relation_facts()->IsSuperuser(*role));
}

}  // namespace

void AddAccessFunctions(FunctionList* out) {
  const auto add = [out](std::string_view name, std::vector<TypeId> params, Kernel kernel) {
    FunctionDef def = Fn(name, std::move(params), kBool, kernel, Volatility::kStable);
    def.needs_catalog = true;
    out->push_back(std::move(def));
  };
  // With a role by its name, by its OID, and without.
  const auto for_roles = [&](std::string_view name, const std::vector<TypeId>& params,
                             Kernel kernel) {
    add(name, params, kernel);
    for (const TypeId role : {kName, kOid}) {
      std::vector<TypeId> all = {role};
      all.insert(all.end(), params.begin(), params.end());
      add(name, std::move(all), kernel);
    }
  };
  for (std::string_view name :
       {"has_table_privilege", "has_schema_privilege", "has_database_privilege",
        "has_sequence_privilege", "has_function_privilege", "has_type_privilege",
        "has_any_column_privilege", "has_tablespace_privilege", "has_language_privilege"}) {
    for_roles(name, {kText, kText}, HasPrivilege);
    for_roles(name, {kOid, kText}, HasPrivilege);
  }
  for (const TypeId table : {kText, kOid}) {
    for (const TypeId column : {kText, kInt2}) {
      for_roles("has_column_privilege", {table, column, kText}, HasPrivilege);
    }
  }
  for (const TypeId of : {kName, kOid}) for_roles("pg_has_role", {of, kText}, HasRole);
  const size_t first_added = out->size();
  for_roles("has_parameter_privilege", {kText, kText}, HasParameterPrivilege);
  for (FunctionDef& def : std::span(*out).subspan(first_added))
    def.added_in = ClusterFormat::kBoundRoutines;
}

}  // namespace steno::sql
