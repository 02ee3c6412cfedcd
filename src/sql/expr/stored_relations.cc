#include "sql/expr/stored_relations.h"

#include <algorithm>
#include <charconv>
#include <functional>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sql/expr/object_literals.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

constexpr std::string_view kRoutineBegin =
    "\x02"
    "f";
constexpr char kRoutineEnd = '\x03';

// Calls `visit` with each marker of a function, its name, and where it begins and ends.
void ForEachRoutine(
    std::string_view text,
    const std::function<void(StoredRoutine, std::string_view, size_t, size_t)>& visit) {
  for (size_t begin = text.find(kRoutineBegin); begin != std::string_view::npos;
       begin = text.find(kRoutineBegin, begin + 1)) {
    const size_t end = text.find(kRoutineEnd, begin);
    if (end == std::string_view::npos) return;
    const char* const last = text.data() + end;
    StoredRoutine routine;
    const auto all = std::from_chars(text.data() + begin + kRoutineBegin.size(), last, routine.all);
    if (all.ec != std::errc() || all.ptr == last) continue;
    const auto oid = std::from_chars(all.ptr + 1, last, routine.oid);
    if (oid.ec != std::errc()) continue;
    const char* const name = std::min(oid.ptr + 1, last);
    visit(routine, std::string_view(name, static_cast<size_t>(last - name)), begin, end + 1);
  }
}

}  // namespace

std::string RoutineMarker(const StoredRoutine& routine, std::string_view name) {
  std::string out(kRoutineBegin);
  out += std::to_string(routine.all) + "." + std::to_string(routine.oid);
  if (name.find(kRoutineEnd) == std::string_view::npos) out.append(".").append(name);
  return out + kRoutineEnd;
}

std::vector<StoredRoutine> RoutinesIn(std::string_view stored_expr) {
  std::vector<StoredRoutine> found;
  ForEachRoutine(stored_expr, [&](const StoredRoutine& routine, std::string_view, size_t, size_t) {
    found.push_back(routine);
  });
  std::ranges::sort(found);
  const auto repeated = std::ranges::unique(found);
  found.erase(repeated.begin(), repeated.end());
  return found;
}

std::string ShownName(const FunctionDef& function, const std::vector<std::string>& search_path,
                      bool with_types) {
  const bool hidden = function.of_extension && std::ranges::count(search_path, "public") == 0;
  const std::string name = (hidden ? "public." : "") + std::string(function.name);
  if (!with_types) return name;
  std::string types;
  for (const TypeId type : function.params) types += (types.empty() ? "" : ",") + FormatType(type);
  return name + "(" + types + ")";
}

const FunctionDef* FindBuiltin(std::string_view text, const std::vector<std::string>& parts) {
  const std::string schema = parts.size() > 1 ? parts[parts.size() - 2] : "pg_catalog";
  const auto overloads = FindFunctions(parts.back().substr(0, parts.back().find('(')));
  if (overloads.empty() || (schema != "pg_catalog" && schema != "public")) return nullptr;
  const size_t open = text.find('(');
  if (open == std::string_view::npos) return overloads[0];
  const std::string inside(text.substr(open + 1, text.rfind(')') - open - 1));
  std::vector<TypeId> types;
  for (const absl::string_view name : absl::StrSplit(inside, ',', absl::SkipWhitespace())) {
    types.push_back(
        TypeByName(std::string(absl::StripAsciiWhitespace(name))).value_or(TypeId::kInvalid));
  }
  const auto found = std::ranges::find(overloads, types, &FunctionDef::params);
  return found == overloads.end() ? overloads[0] : *found;
}

namespace {

std::string WithExtensionSchemas(std::string text, const RegNames& names) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz0123456789_";
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\'' || text[at] == '"') {
      // A quote that is doubled ends one text and begins another.
      at = text.find(text[at], at + 1);
      if (at == std::string::npos) break;
      continue;
    }
    if (kLetters.find(text[at]) == std::string_view::npos) continue;
    const size_t end = std::min(text.find_first_not_of(kLetters, at), text.size());
    const bool called = end < text.size() && text[end] == '(' && (at == 0 || text[at - 1] != '.');
    if (called) {
      const auto found = FindFunctions(std::string_view(text).substr(at, end - at));
      if (!found.empty() && found[0]->of_extension) {
        const std::string now =
            names.NameOf(TypeId::kRegProc, found[0]->oid).value_or(std::string(found[0]->name));
        text.replace(at, end - at, now);
        at += now.size();
        continue;
      }
    }
    at = end - 1;
  }
  return text;
}

}  // namespace

std::string SearchNameInLiteral(uint32_t oid, const RegNames& names) {
  std::optional<std::string> name = names.NameOf(kRegConfigType, oid);
  if (!name.has_value()) name = names.NameOf(kRegDictionaryType, oid);
  return absl::StrReplaceAll(name.value_or(std::to_string(oid)), {{"'", "''"}});
}

std::string WithRoutineNames(std::string_view stored_expr, const RegNames* names) {
  std::string out;
  size_t copied = 0;
  ForEachRoutine(stored_expr, [&](const StoredRoutine& routine, std::string_view name, size_t begin,
                                  size_t end) {
    out.append(stored_expr.substr(copied, begin - copied));
    copied = end;
    const size_t close = out.ends_with(kOperatorCall) ? stored_expr.find(')', end) : out.npos;
    if (close != out.npos) {
      std::string sign(stored_expr.substr(end + 1, close - end - 1));
      if (names != nullptr) sign = names->NameOf(TypeId::kRegOper, routine.oid).value_or(sign);
      const bool is_qualified = sign.find('.') != sign.npos;
      if (!is_qualified) out.resize(out.size() - kOperatorCall.size());
      out += sign;
      copied = is_qualified ? close : close + 1;
    } else if (names == nullptr) {
      out += name;
    } else if (out.ends_with('\'')) {
      out += SearchNameInLiteral(routine.oid, *names);
    } else {
      out += names->NameOf(TypeId::kRegProc, routine.oid).value_or(std::string(name));
    }
  });
  out.append(stored_expr.substr(copied));
  return names == nullptr ? out : WithExtensionSchemas(std::move(out), *names);
}

std::vector<uint32_t> RelationsIn(std::string_view stored_expr) {
  return ObjectsIn(stored_expr, TypeId::kRegClass);
}

std::string WithRelationNames(std::string_view stored_expr, const RegNames& names) {
  const std::string out = WithObjectNames(stored_expr, names);
  return WithOwnNames(WithRoutineNames(out, &names), names, MarkerContext::kSql);
}

StoredRoutine RoutineNamedById(std::string_view name) {
  StoredRoutine id;
  const char* const begin = name.data();
  const char* const end = begin + name.size();
  const auto all = std::from_chars(begin, end, id.all);
  if (all.ptr != end) std::from_chars(all.ptr + 1, end, id.oid);
  return id;
}

}  // namespace steno::sql
