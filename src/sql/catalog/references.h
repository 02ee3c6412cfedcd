// VisitReferences lists every field of a descriptor that holds an id, a type or stored SQL.
// Dependencies, renumbering and renames are visitors, so none of them has a list of fields. Each
// overload names all members of its struct: a new one does not compile until it is listed. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "sql/catalog/access/access.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/replication/publications.h"

namespace steno::sql {

struct EventTrigger;  // objects/event_triggers.h

// The part of a descriptor that a reference belongs to.
struct ReferenceOwner {
  struct Part {
    DependencyKind kind;
    uint32_t id = 0;  // as DependencyEntry::dependent_part
  };
  // How its expression names the columns of the descriptor.
  enum class Columns : uint8_t { kNone, kByName, kByMarker, kOfOldAndNew, kValue };

  // Indexes can share an expression. Empty: the reference follows from another one.
  std::vector<Part> parts;
  Columns columns = Columns::kNone;
  const Routine* routine = nullptr;  // whose body it is
};

// A visitor may change what it is given.
class ReferenceVisitor {
 public:
  virtual ~ReferenceVisitor() = default;
  // The id of the descriptor or of a part, or one that makes no dependency. May be 0.
  virtual void VisitId(DescriptorId* /*id*/) {}
  // The schema or database that contains the descriptor.
  virtual void VisitContainer(DescriptorId* /*id*/) {}
  // An object that the owner needs; 0: none. `part` is as DependencyEntry::object_part.
  virtual void VisitObject(const ReferenceOwner&, DescriptorId* /*id*/, uint32_t* /*part*/) {}
  // The type of the owner's values. `declared`: their domain, or the relation of a record, or 0.
  virtual void VisitType(const ReferenceOwner&, Type*, DescriptorId* /*declared*/) {}
  // These two may be empty.
  virtual void VisitSql(const ReferenceOwner&, StoredSql*) {}
  virtual void VisitQuery(const ReferenceOwner&, StoredQuery*) {}
};

void VisitReferences(TableDescriptor* table, ReferenceVisitor* visitor);
void VisitReferences(SequenceDescriptor* sequence, ReferenceVisitor* visitor);
void VisitReferences(ViewDescriptor* view, ReferenceVisitor* visitor);
void VisitReferences(TypeDescriptor* type, ReferenceVisitor* visitor);
void VisitReferences(RoutineDescriptor* all, ReferenceVisitor* visitor);
void VisitReferences(CollationDescriptor* collation, ReferenceVisitor* visitor);
void VisitReferences(DefinitionDescriptor* all, ReferenceVisitor* visitor);
void VisitReferences(Policy* policy, ReferenceVisitor* visitor);
void VisitReferences(Publication* publication, ReferenceVisitor* visitor);
void VisitReferences(EventTrigger* trigger, ReferenceVisitor* visitor);
// Visits a copy of the relation, and returns the copy.
Relation VisitReferences(const Relation& relation, ReferenceVisitor* visitor);

}  // namespace steno::sql
