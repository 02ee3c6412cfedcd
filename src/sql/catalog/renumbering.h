// Renumbering: gives the objects of a database new ids, for a copy of it. Pure.
//
// The ids are not known beforehand, so it takes two passes. Until Assign() every call only collects
// the ids that it meets.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "sql/catalog/access/access.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/datum.h"

namespace steno::sql {

class Renumbering {
 public:
  // `sequences`: those of the database.
  explicit Renumbering(std::set<DescriptorId> sequences) : sequences_(std::move(sequences)) {}

  uint32_t ids_needed() const;
  // REQUIRES: ids_needed() ids from `first` on are unused.
  void Assign(DescriptorId first);

  // Ids of built-in objects stay.
  DescriptorId Id(DescriptorId id);
  // For a database or a schema, which may be one of a new cluster, with a fixed id.
  DescriptorId PlaceId(DescriptorId id);
  Relation Of(const Relation& relation);
  RelationAccess Of(RelationAccess access, const Relation& relation);
  // Arrays and rows carry the types of their parts.
  Datum Of(const Datum& value);

 private:
  void Change(DescriptorId* id) { *id = Id(*id); }
  void Change(Type* type) { type->id = Of(type->id); }
  void Change(std::string* stored_text);
  void Change(StoredQuery* query);
  void Change(TriggerDescriptor* trigger);
  void Change(TableDescriptor* table);
  void Change(SequenceDescriptor* sequence);
  void Change(ViewDescriptor* view);
  void Change(TypeDescriptor* type);
  void Change(Routine* routine);
  void Change(RoutineDescriptor* routines);
  TypeId Of(TypeId type);

  const std::set<DescriptorId> sequences_;
  // The ids of types mean something modulo kOwnTypeStep, so ids move in groups of that size. This
  // has the first old and the first new id of each. It keeps their order, on which lists rely.
  std::map<DescriptorId, DescriptorId> groups_;
  std::map<DescriptorId, DescriptorId> range_blocks_;  // likewise; see types/own_ranges.h
  bool assigned_ = false;
};

}  // namespace steno::sql
