// HeldTypes: the composite types whose values one call of a function holds, in the versions that
// these values were made for. Values have their fields by position, so once a dropped field has
// moved the others, the call must neither use its values of that type nor take new ones.
//
// Thread-compatible.
#pragma once

#include <span>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/objects/named_type.h"
#include "sql/plpgsql/frame.h"

namespace steno::sql {

class HeldTypes {
 public:
  // Returns null for a type that is not known.
  using Lookup = absl::FunctionRef<TypePtr(DescriptorId)>;
  // A table or view with a held row type, in a version that has not been compared yet.
  using Relations = std::vector<Dependency>;

  // Holds the composite types in `type`, unless they are held already.
  void Add(TypeId type, Lookup find);
  void Add(const HeldTypes& other);
  // The same for a column of a statement that was planned with the types `planned`.
  void AddResult(Type type, std::span<const NamedType> planned);
  // The same for the type of a variable or result. `row_of`: as Slot has it.
  SqlStatus AddDeclared(Type type, DescriptorId row_of, CatalogView* view);

  // Each of these notes whether the fields of held types have moved.
  void Compare(const TypePtr& seen);
  void Compare(const HeldTypes& other);
  void Compare(const Relation& seen, kv::Timestamp version);
  Relations ListUncompared(const std::vector<Dependency>& dependencies) const;

  bool empty() const { return entries_.empty(); }
  bool has_moved() const { return has_moved_; }
  // 55000 if the type, the value or the rows depend on fields that have moved.
  SqlStatus Check(TypeId type) const;
  SqlStatus Check(const plpgsql::Value& value) const;
  SqlStatus Check(const plpgsql::RowShape& rows) const;

 private:
  struct Entry {
    TypePtr type;
    TypePtr moved_to = nullptr;
    bool is_declared = false;
    kv::Timestamp compared = {};  // of a row type: the version of its relation
  };
  Entry* Find(DescriptorId id);

  std::vector<Entry> entries_;
  bool has_moved_ = false;
};

}  // namespace steno::sql
