#include "sql/catalog/own_aliases.h"

#include <map>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "sql/catalog/stored_query.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

// Whether the text may use the name as an alias or for a common table expression.
bool MayHaveAlias(std::string_view text, const std::string& name) {
  const std::string quoted = QuoteIdentifier(name);
  for (size_t at = text.find(quoted); at != std::string_view::npos;
       at = text.find(quoted, at + 1)) {
    const std::string_view before = text.substr(0, at);
    const std::string_view after = text.substr(at + quoted.size());
    const bool continues =
        !after.empty() && (after[0] == '_' || absl::ascii_isalnum(static_cast<uint8_t>(after[0])));
    if (continues || !before.ends_with(' ')) continue;
    if (before.ends_with(" AS ") || after.starts_with(" AS ") || after.starts_with('.'))
      return true;
    if (before.ends_with("FROM ") || before.ends_with("JOIN ")) return true;
  }
  return false;
}

}  // namespace

std::string WithDistinctAliases(const StoredSql& query,
                                const std::function<std::string(DescriptorId)>& name_of,
                                const OuterTable& outer) {
  const auto marker_of = [](DescriptorId id) { return ToMarker({Reference::Kind::kOwnName, id}); };
  std::map<DescriptorId, std::string> names;
  const std::string& text = query.bytes();
  for (const Reference& name : query.References()) {
    if (name.kind == Reference::Kind::kOwnName) names.emplace(name.id, name_of(name.id));
  }
  std::set<std::string> all;
  for (const auto& [id, name] : names) all.insert(name);
  std::set<std::string> used;
  if (names.contains(outer.id)) used.insert(names.at(outer.id));
  std::string out(text);
  for (const auto& [id, name] : names) {
    if (id == outer.id || (used.insert(name).second && !MayHaveAlias(text, name))) continue;
    std::string alias = name;
    for (int n = 1; all.contains(alias) || MayHaveAlias(text, alias); ++n) {
      // A name is cut after kNameLengthMax bytes, so the number of a long one comes first.
      alias = name.size() + 4 < kNameLengthMax ? name + "_" + std::to_string(n)
                                               : "t" + std::to_string(id) + "_" + std::to_string(n);
    }
    out = absl::StrReplaceAll(out, {{marker_of(id), QuoteIdentifier(alias)}});
    all.insert(std::move(alias));
  }
  out = WithoutOwnAliases(StoredSql::Query(std::move(out))).bytes();
  if (!names.contains(outer.id) || !MayHaveAlias(text, names.at(outer.id))) return out;
  const std::string marker = marker_of(outer.id);
  return absl::StrReplaceAll(
      out, {{marker + ".", outer.qualified_name + "."}, {marker, outer.qualified_name + ".*"}});
}

}  // namespace steno::sql
