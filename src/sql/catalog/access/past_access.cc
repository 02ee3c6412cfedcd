#include "sql/catalog/access/past_access.h"

#include <memory>
#include <utility>

#include "sql/catalog/access/access.h"

namespace steno::sql {
namespace {

Relation WithOwnerOf(const Relation& relation, const Relation& other) {
  return std::visit(
      [&other]<typename T>(const std::shared_ptr<const T>& descriptor) -> Relation {
        if constexpr (requires { descriptor->owner; }) {
          auto copy = std::make_shared<T>(*descriptor);
          copy->owner = std::get<std::shared_ptr<const T>>(other)->owner;
          return std::shared_ptr<const T>(std::move(copy));
        }
        return descriptor;
      },
      relation);
}

// A function gets today's owner. If it runs with that role's privileges, it also gets today's body,
// or is left out if it has been dropped: the old one may return what the owner has since hidden.
RoutinePtr WithPresentDefiners(const RoutineDescriptor& past, const RoutineDescriptor& last,
                               bool is_dropped) {
  auto all = std::make_shared<RoutineDescriptor>(past);
  all->routines.clear();
  for (const Routine& routine : past.routines) {
    const Routine* const now = last.Find(routine.oid);
    const bool is_gone = now == nullptr || is_dropped;
    if (routine.security_definer && is_gone) continue;
    all->routines.push_back(routine.security_definer ? *now : routine);
    if (now != nullptr) all->routines.back().owner = now->owner;
  }
  return all;
}

RelationAccess AccessOfVersion(const CatalogView::Loaded& version) {
  return version.access == nullptr ? RelationAccess() : *version.access;
}

}  // namespace

CatalogView::Loaded WithPresentAccess(CatalogView::Loaded past, RolesPtr roles,
                                      const CatalogView::Loaded& last, RolesPtr last_roles) {
  const bool is_dropped = last_roles != nullptr;
  auto access = std::make_shared<RelationAccess>(AccessOfVersion(last));
  access->past = std::make_shared<const PastAccess>(
      PastAccess{*past.relation, AccessOfVersion(past), std::move(roles), SchemaOf(*last.relation),
                 std::move(last_roles)});
  past.access = std::move(access);
  past.relation = WithOwnerOf(*past.relation, *last.relation);
  if (const RoutinePtr routines = AsRoutine(*past.relation)) {
    past.relation = WithPresentDefiners(*routines, *AsRoutine(*last.relation), is_dropped);
  }
  return past;
}

bool GivesSameAccess(const CatalogView::Loaded& past, const CatalogView::Loaded& last) {
  if (!past.relation.has_value() || !last.relation.has_value()) return false;
  const Relation& then = *past.relation;
  const Relation& now = *last.relation;
  if (AsTable(then) == nullptr && AsType(then) == nullptr) return false;
  if (OwnerOf(then) != OwnerOf(now) || SchemaOf(then) != SchemaOf(now)) return false;
  if (past.access == nullptr || last.access == nullptr) return past.access == last.access;
  return *past.access == *last.access;
}

}  // namespace steno::sql
