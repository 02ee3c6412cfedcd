// Renumbering: gives the objects of a database new ids, for a copy of it. Pure.
//
// The ids are not known beforehand, so it takes two passes. Until Assign() every call only collects
// the ids that it meets.
#pragma once

#include <cstdint>
#include <map>

#include "sql/catalog/access/access.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/references.h"
#include "sql/types/datum.h"

namespace steno::sql {

class Renumbering final : private ReferenceVisitor {
 public:
  uint32_t ids_needed() const;
  // REQUIRES: ids_needed() ids from `first` on are unused.
  void Assign(DescriptorId first);

  // Ids of built-in objects stay.
  DescriptorId Id(DescriptorId id);
  // For a database or a schema, which may be one of a new cluster, with a fixed id.
  DescriptorId PlaceId(DescriptorId id);
  Relation Of(const Relation& relation);
  RelationAccess Of(RelationAccess access, const Relation& relation);
  EventTrigger Of(EventTrigger trigger);
  // Arrays and rows carry the types of their parts.
  Datum Of(const Datum& value);

 private:
  void VisitId(DescriptorId* id) override { *id = Id(*id); }
  void VisitContainer(DescriptorId* id) override { *id = PlaceId(*id); }
  void VisitObject(const ReferenceOwner& owner, DescriptorId* id, uint32_t* part) override;
  void VisitType(const ReferenceOwner& owner, Type* type, DescriptorId* declared) override;
  void VisitSql(const ReferenceOwner& owner, StoredSql* sql) override;
  void VisitQuery(const ReferenceOwner& owner, StoredQuery* query) override;
  TypeId Of(TypeId type);

  // The ids of types mean something modulo kOwnTypeStep, so ids move in groups of that size. This
  // has the first old and the first new id of each. It keeps their order, on which lists rely.
  std::map<DescriptorId, DescriptorId> groups_;
  std::map<DescriptorId, DescriptorId> range_blocks_;  // likewise; see types/own_ranges.h
  bool assigned_ = false;
};

}  // namespace steno::sql
