#include "sql/binder/upgrade/own_names.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "sql/binder/scope.h"
#include "sql/catalog/access/access.h"
#include "sql/parser/parser.h"
#include "sql/parser/tree_walk.h"

namespace steno::sql {
namespace {

// The names that the statements themselves give to members of FROM and to targets.
struct AliasFinder : TreeWalk<AliasFinder> {
  template <typename T>
  bool Enter(const T& node) {
    if constexpr (std::is_base_of_v<ast::TableRef, T>) {
      aliases.insert(node.alias.name.empty() ? ImplicitAlias(node) : node.alias.name);
    }
    if constexpr (requires { node.alias == node.table.name; }) aliases.insert(node.alias);
    if constexpr (std::is_same_v<T, ast::Join>) aliases.insert(node.using_alias);
    return true;
  }

  template <typename T>
  static std::string ImplicitAlias(const T& ref) {
    if constexpr (std::is_same_v<T, ast::TableName>) return ref.name.name;
    if constexpr (std::is_same_v<T, ast::FunctionRef>) {
      const ast::Expr& call = *ref.members[0].call;
      if (call.kind == ast::ExprKind::kFunctionCall) {
        return ast::As<ast::FunctionCall>(call).name.back();
      }
    }
    return {};
  }

  std::set<std::string> aliases;
};

// The names of tables that release 0.3 left as they were written: in keys that repeat an item of
// the select list, before system columns, and after FOR UPDATE OF.
struct UnmarkedFinder : TreeWalk<UnmarkedFinder> {
  using TreeWalk::Enter;
  bool Enter(const ast::Select& select) {
    LookAtKeys(select.group_by);
    LookAtKeys(select.distinct_on);
    return true;
  }
  bool Enter(const ast::SortItem& key) {
    LookAtKeys(key.expr);
    return false;
  }
  bool Enter(const ast::LockingClause& clause) {
    for (const ast::QualifiedName& table : clause.of) tables.insert(table.name);
    return false;
  }
  bool Enter(const ast::ColumnRef& ref) {
    if (ref.names.size() > 1 && (in_key || IsSystemColumnName(ref.names.back()))) {
      tables.insert(ref.names[ref.names.size() - 2]);
    }
    return false;
  }

  template <typename T>
  void LookAtKeys(const T& keys) {
    const bool outer = std::exchange(in_key, true);
    Look(keys);
    in_key = outer;
  }

  bool in_key = false;
  std::set<std::string> tables;
};

bool HasWord(std::string_view text, std::string_view word) {
  const auto is_letter = [&](size_t at) {
    return at < text.size() &&
           (absl::ascii_isalnum(static_cast<unsigned char>(text[at])) || text[at] == '_');
  };
  for (size_t at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1)) {
    if ((at == 0 || !is_letter(at - 1)) && !is_letter(at + word.size())) return true;
  }
  return false;
}

// Whether the relation's name stands for its whole row somewhere, and is that of a column, too.
bool IsRowHidden(const std::string& text, const Relation& relation) {
  const bool has_column =
      IdOf(relation) >= kFirstUserId && ColumnNumberOf(relation, NameOf(relation)) != 0;
  const std::string marker = ToMarker({Reference::Kind::kOwnName, IdOf(relation)});
  return has_column &&
         absl::StrReplaceAll(text, {{"AS " + marker, ""}, {marker + ".", ""}}).find(marker) !=
             std::string::npos;
}

// The relation's own alias may have been left out.
std::string WithAlias(const std::string& text, DescriptorId relation, const std::string& alias) {
  const std::string own = ToMarker({Reference::Kind::kOwnName, relation});
  std::string out = PrintReferences(text, [&](const Reference& name) {
    const bool is_it = name.kind == Reference::Kind::kRelation && name.id == relation;
    return is_it ? ToMarker(name) + " AS " + own : ToMarker(name);
  });
  return absl::StrReplaceAll(out, {{" AS " + own + " AS " + own, " AS " + alias},
                                   {" AS " + own + " AS ", " AS "},
                                   {own, alias}});
}

}  // namespace

SqlResult<std::string> WithDistinctOwnNames(
    std::string text, const std::function<std::optional<Relation>(DescriptorId)>& find,
    const std::function<std::string(const Reference&)>& name_of) {
  std::map<DescriptorId, Relation> relations;
  bool is_old = true;
  const std::string words = PrintReferences(text, [&](const Reference& name) {
    if (name.kind == Reference::Kind::kRelation && name.part != 0) is_old = false;
    if (name.kind == Reference::Kind::kOwnName && !relations.contains(name.id)) {
      if (std::optional<Relation> found = find(name.id))
        relations.emplace(name.id, *std::move(found));
    }
    return std::string(" ");
  });
  AliasFinder taken;
  UnmarkedFinder unmarked;
  // Most queries have none of the names, and need not be parsed.
  const auto is_written = [&](const auto& one) {
    return HasWord(words, absl::StrReplaceAll(NameOf(one.second), {{"\"", "\"\""}}));
  };
  if (std::ranges::any_of(relations, is_written)) {
    const std::string anonymous = PrintReferences(text, [&](const Reference& name) {
      return name.kind == Reference::Kind::kOwnName ? QuoteIdentifier(kByIdSchema) : name_of(name);
    });
    ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed,
                     Parse(anonymous, TextOrigin::kInternal));
    for (const ParsedStatement& one : parsed) {
      taken.Look(*one.statement);
      if (is_old) unmarked.Look(*one.statement);
    }
  }
  if (HasWord(words, "ON CONFLICT")) taken.aliases.insert("excluded");
  if (HasWord(words, "RETURNING")) taken.aliases.insert({"old", "new"});
  std::set<std::string> own_names;
  for (const auto& [id, relation] : relations) own_names.insert(NameOf(relation));
  for (const auto& [id, relation] : relations) {
    const std::string& name = NameOf(relation);
    const bool is_free = taken.aliases.insert(name).second && !IsRowHidden(text, relation);
    if (is_free || unmarked.tables.contains(name)) continue;
    // With room for the number within the length of an identifier.
    constexpr size_t kStemBytesMax = 50;
    const std::string stem = name.size() <= kStemBytesMax ? name : "t";
    std::string alias;
    for (int number = 1; alias.empty(); ++number) {
      alias = stem + "_" + std::to_string(number);
      if (HasWord(words, alias) || !own_names.insert(alias).second) alias.clear();
    }
    text = WithAlias(text, id, QuoteIdentifier(alias));
  }
  return text;
}

}  // namespace steno::sql
