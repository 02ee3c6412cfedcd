#include "sql/catalog/upgrade/declared_type_users.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/references.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/tree_codec.h"
#include "sql/catalog/upgrade/hidden_names.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/function.h"
#include "sql/types/text/collation_names.h"

namespace steno::sql {
namespace {

// What a descriptor says. All texts are in lower case.
struct ObjectOutline : ReferenceVisitor {
  void VisitType(const ReferenceOwner&, Type* type, DescriptorId* declared) override {
    ids.insert(StoredDomainOf(*declared));
    if (IsOwnType(type->id)) {
      const auto number = static_cast<uint32_t>(type->id);
      const DescriptorId relation = RelationOfRowType(number);
      ids.insert(relation != 0 ? relation : number - number % kOwnTypeStep);
    }
    const bool is_record = type->id == TypeId::kRecord || type->id == TypeId::kRecordArray;
    has_open_type = has_open_type || IsPolymorphic(type->id) || (is_record && *declared == 0);
  }
  void VisitSql(const ReferenceOwner& owner, StoredSql* sql) override {
    if (!sql->empty()) stored.push_back(*sql);
    for (const Reference& reference : sql->References()) ids.insert(reference.id);
    if (owner.routine != nullptr && sql == &owner.routine->body && sql->empty()) {
      sources += absl::AsciiStrToLower(owner.routine->source) + "\n";
    }
  }
  void VisitQuery(const ReferenceOwner& owner, StoredQuery* query) override {
    VisitSql(owner, &query->text);
  }

  bool Uses(const ObjectOutline& other) const {
    return ids.contains(other.id) || (database == other.database && HasName(sources, other.name));
  }

  Relation object;
  DescriptorId id = 0;
  DescriptorId database = 0;
  std::string name;
  std::set<DescriptorId> ids;  // of its types, and of what its stored SQL names
  std::vector<StoredSql> stored;
  std::string sources;         // the bodies that are strings
  bool has_open_type = false;  // one that the row of any table fits
};

using ObjectOutlines = std::vector<ObjectOutline>;

bool IsCallable(const ObjectOutline& one) {
  return AsRoutine(one.object) != nullptr || AsDefinition(one.object) != nullptr;
}

// Returns the objects that `is_first` selects, and those that reach one by `depends`.
template <typename IsFirst, typename Depends>
std::map<DescriptorId, const ObjectOutline*> WithDependents(const ObjectOutlines& all,
                                                            const IsFirst& is_first,
                                                            const Depends& depends) {
  std::map<DescriptorId, const ObjectOutline*> found;
  std::vector<const ObjectOutline*> waiting;
  const auto add = [&](const ObjectOutline& one) {
    if (found.emplace(one.id, &one).second) waiting.push_back(&one);
  };
  for (const ObjectOutline& one : all) {
    if (is_first(one)) add(one);
  }
  while (!waiting.empty()) {
    const ObjectOutline& used = *waiting.back();
    waiting.pop_back();
    for (const ObjectOutline& one : all) {
      if (!found.contains(one.id) && depends(one, used)) add(one);
    }
  }
  return found;
}

// "C" and the collations that are like it.
class CollationsLikeC {
 public:
  explicit CollationsLikeC(const ObjectOutlines& all) {
    for (const NamedCollation& known : NamedCollations()) {
      if (known.rules == kCCollation) by_id_[known.oid] = absl::AsciiStrToLower(known.name);
    }
    by_id_[kCCollationOid] = "\"c\"";  // a bare c is a common alias
    for (const ObjectOutline& one : all) {
      const CollationPtr own = AsCollation(one.object);
      if (own != nullptr && own->rules == kCCollation) by_id_[one.id] = one.name;
    }
  }

  bool AreIn(std::string_view source) const {
    const auto is_named = [source](const auto& one) { return HasName(source, one.second); };
    return HasName(source, "collate") && std::ranges::any_of(by_id_, is_named);
  }
  bool AreIn(const StoredSql& sql) const {
    const auto is_one = [this](const Reference& one) { return by_id_.contains(one.id); };
    return AreIn(absl::AsciiStrToLower(SearchableTextOf(sql))) ||
           std::ranges::any_of(sql.References(), is_one);
  }
  bool AreWrittenIn(const ObjectOutline& one) const {
    return AreIn(one.sources) ||
           std::ranges::any_of(one.stored, [this](const StoredSql& sql) { return AreIn(sql); });
  }
  // Release 0.5 has not kept the "C" of domains and fields.
  bool AreInColumnsOf(const ObjectOutline& one) const {
    const TablePtr table = AsTable(one.object);
    if (table == nullptr) return AsView(one.object) != nullptr && AreWrittenIn(one);
    return std::ranges::any_of(table->columns, [this](const ColumnDescriptor& column) {
      return !column.hidden && by_id_.contains(column.collation);
    });
  }

 private:
  std::map<DescriptorId, std::string> by_id_;
};

// Returns the functions in which a value can have "C". Stored text does not pass on a column's.
std::set<DescriptorId> FunctionsThatSeeC(const ObjectOutlines& all) {
  const CollationsLikeC like_c(all);
  const auto with_rows = WithDependents(
      all, [&](const ObjectOutline& one) { return like_c.AreInColumnsOf(one); },
      [](const ObjectOutline& one, const ObjectOutline& used) {
        return one.ids.contains(used.id);
      });
  std::set<DescriptorId> found;
  std::set<DescriptorId> with_open_types;
  for (const ObjectOutline& one : all) {
    if (!IsCallable(one)) continue;
    if (one.has_open_type) with_open_types.insert(one.id);
    const auto is_used = [&one](const auto& rows) { return one.Uses(*rows.second); };
    if (like_c.AreWrittenIn(one) || std::ranges::any_of(with_rows, is_used)) found.insert(one.id);
  }
  for (const ObjectOutline& one : all) {
    if (AsTable(one.object) == nullptr && AsType(one.object) == nullptr) continue;
    for (const StoredSql& sql : one.stored) {
      const bool is_written = like_c.AreIn(sql);
      for (const Reference& callee : sql.References()) {
        const bool may_get_row = with_rows.contains(one.id) && with_open_types.contains(callee.id);
        if (is_written || may_get_row) found.insert(callee.id);
      }
    }
  }
  return found;
}

bool DependsOnLetters(const ObjectOutline& one) {
  static constexpr std::string_view kNames[] = {"lower", "upper",   "initcap",  "casefold",
                                                "ilike", "similar", "substring"};
  static constexpr std::string_view kParts[] = {"~", "regex", "iclike", "icnlike"};
  std::string text = one.sources;
  if (AsRoutine(one.object) != nullptr) {
    // A standard body stops seeing the "C" that a string body writes on its argument.
    for (const StoredSql& sql : one.stored)
      text += absl::AsciiStrToLower(SearchableTextOf(sql)) + "\n";
  }
  const std::string_view source = text;
  return std::ranges::any_of(kNames, [source](auto name) { return HasName(source, name); }) ||
         std::ranges::any_of(
             kParts, [source](auto part) { return source.find(part) != std::string_view::npos; });
}

bool TakesDomainOrRow(const Routine* routine) {
  return std::ranges::any_of(routine->parameters, [](const Routine::Parameter& parameter) {
    return parameter.row_of != 0 && parameter.mode != 'o' && parameter.mode != 't';
  });
}

// The names, with their databases, of the calls that depend on an argument's domain or table.
std::set<std::pair<DescriptorId, std::string>> CallsThatSeeDomains(const ObjectOutlines& all) {
  std::map<std::pair<DescriptorId, std::string>, std::vector<const Routine*>> by_name;
  std::set<std::pair<DescriptorId, std::string>> found;
  for (const ObjectOutline& one : all) {
    const TypePtr type = AsType(one.object);
    if (type != nullptr && type->is_domain()) found.emplace(one.database, "pg_typeof");
    const RoutinePtr named = AsRoutine(one.object);
    if (named == nullptr) continue;
    for (const Routine& routine : named->routines) {
      by_name[{one.database, one.name}].push_back(&routine);
    }
  }
  for (const auto& [key, routines] : by_name) {
    if (std::ranges::none_of(routines, TakesDomainOrRow)) continue;
    const std::string& name = key.second;
    if (routines.size() > 1 || !FindFunctions(name).empty() || !FindAggregates(name).empty() ||
        BuiltinRoutine("", name) != nullptr) {
      found.insert(key);
    }
  }
  return found;
}

}  // namespace

std::set<DescriptorId> FindDeclaredTypeUsers(const std::vector<Relation>& all) {
  ObjectOutlines outlines;
  outlines.reserve(all.size());
  for (const Relation& object : all) {
    ObjectOutline& one = outlines.emplace_back();
    VisitReferences(object, &one);
    one.object = object;
    one.id = IdOf(object);
    one.database = DatabaseOfObject(object);
    one.name = absl::AsciiStrToLower(std::string(NameInKey(NameOf(object))));
  }
  std::set<DescriptorId> changed = FunctionsThatSeeC(outlines);
  if (!changed.empty()) {
    // Arguments take their collation along.
    const auto readers = WithDependents(outlines, DependsOnLetters,
                                        [](const ObjectOutline& one, const ObjectOutline& used) {
                                          return IsCallable(one) && one.Uses(used);
                                        });
    std::erase_if(changed, [&readers](DescriptorId id) { return !readers.contains(id); });
  }
  for (const auto& [database, name] : CallsThatSeeDomains(outlines)) {
    for (const ObjectOutline& one : outlines) {
      if (one.database == database && HasName(one.sources, name)) changed.insert(one.id);
    }
  }
  return changed;
}

}  // namespace steno::sql
