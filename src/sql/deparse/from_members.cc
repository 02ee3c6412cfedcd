#include "sql/deparse/from_members.h"

#include <algorithm>
#include <utility>

#include "sql/expr/expr_printer.h"
#include "sql/parser/tree_walk.h"

namespace steno::sql {
namespace {

struct ColumnRefCollector : TreeWalk<ColumnRefCollector> {
  template <typename T>
  bool Enter(const T& node) {
    if constexpr (std::same_as<T, ast::ColumnRef>) refs.insert(&node);
    return true;
  }

  std::set<const ast::Expr*> refs;
};

void CollectFullyMerged(const ast::TableRef& ref, const QueryLog& log,
                        std::set<std::string>* names) {
  if (ref.kind != ast::TableRefKind::kJoin) return;
  const auto& join = ast::As<ast::Join>(ref);
  const auto merged = log.merged.find(&join);
  if (join.type == ast::Join::Type::kFull && merged != log.merged.end())
    names->insert(merged->second.begin(), merged->second.end());
  CollectFullyMerged(*join.left, log, names);
  CollectFullyMerged(*join.right, log, names);
}

void CollectMembers(const ast::TableRef& ref, std::vector<const ast::TableRef*>* members) {
  if (ref.kind != ast::TableRefKind::kJoin) return members->push_back(&ref);
  CollectMembers(*ast::As<ast::Join>(ref).left, members);
  CollectMembers(*ast::As<ast::Join>(ref).right, members);
}

}  // namespace

std::vector<const ast::TableRef*> MembersOfFrom(const std::vector<ast::TableRefPtr>& from) {
  std::vector<const ast::TableRef*> members;
  for (const ast::TableRefPtr& ref : from) CollectMembers(*ref, &members);
  return members;
}

bool UsesMembers(const Expr& e, const std::set<const ast::TableRef*>& members,
                 const QueryLog& log) {
  return AnyNode(e, [&](const Expr& node) {
    if (!node.name.starts_with(kWrittenPart)) return false;
    const QueryLog::Part& part = log.PartOf(node);
    if (part.table != nullptr) return members.contains(part.table);
    if (part.written->kind == ast::ExprKind::kSubquery) {
      ColumnRefCollector inner;
      inner.Look(*part.written);
      return std::ranges::any_of(log.parts, [&](const QueryLog::Part& column) {
        return inner.refs.contains(column.written) && members.contains(column.table);
      });
    }
    const bool wraps = part.written->kind == ast::ExprKind::kFunctionCall ||
                       part.written->kind == ast::ExprKind::kTypeCast;
    return wraps && UsesMembers(*part.bound, members, log);
  });
}

void ColumnAliases::Assign(const std::vector<ast::TableRefPtr>& from) {
  for (const ast::TableRefPtr& ref : from) CollectFullyMerged(*ref, log_, &fully_merged_);
  for (const ast::TableRefPtr& ref : from) Assign(*ref, fully_merged_);
}

void ColumnAliases::Assign(const ast::TableRef& ref, std::set<std::string> merged) {
  if (ref.kind == ast::TableRefKind::kJoin) {
    const auto& join = ast::As<ast::Join>(ref);
    const auto own = log_.merged.find(&join);
    if (own != log_.merged.end()) merged.insert(own->second.begin(), own->second.end());
    // The alias of a join has the names that its members' columns had.
    std::vector<const ast::TableRef*> inside;
    if (!join.alias.name.empty()) CollectMembers(ref, &inside);
    for (const ast::TableRef* const one : inside) {
      const auto found = log_.members.find(one);
      if (found == log_.members.end()) continue;
      for (const QueryLog::Column& column : found->second.columns) {
        if (!column.is_new) merged.insert(column.stored_name);
      }
    }
    Assign(*join.left, merged);
    return Assign(*join.right, std::move(merged));
  }
  const auto member = log_.members.find(&ref);
  if (member == log_.members.end()) return;
  std::set<std::string> reserved = merged;
  std::set<std::string> in_use;
  for (const QueryLog::Column& column : member->second.columns) {
    reserved.insert(column.name);
    if (!column.is_new) in_use.insert(column.name);
  }
  std::set<std::string> seen;
  ast::Names names;
  for (const QueryLog::Column& column : member->second.columns) {
    const bool is_merged = !column.is_new && merged.contains(column.stored_name);
    std::string& name = names.emplace_back(is_merged ? column.stored_name : column.name);
    const bool yields = merged.contains(name) || (column.is_new && in_use.contains(name));
    if ((is_merged || !yields) && seen.insert(name).second) continue;
    for (int n = 1; !reserved.insert(name).second; ++n)
      name = column.name + "_" + std::to_string(n);
  }
  names_[&ref] = std::move(names);
}

const std::string& ColumnAliases::Of(const QueryLog::Part& part) const {
  const auto names = names_.find(part.table);
  if (names == names_.end() || part.ordinal < 0) return part.column;
  const auto ordinal = static_cast<size_t>(part.ordinal);
  // A system column has the ordinal of another one.
  const bool is_it = log_.members.at(part.table).columns[ordinal].name == part.column;
  return is_it ? names->second[ordinal] : part.column;
}

}  // namespace steno::sql
