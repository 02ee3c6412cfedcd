// SessionTypes: the types that users made, as a session's statements know them: what reads and
// prints their values asks it.
//
// While a statement is bound, or the schema changed, the view of the catalog that this fills comes
// first. What plans were made with is kept: a guard proves that it is still so when they run.
//
// Thread-compatible.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/objects/named_type.h"
#include "sql/session/state/temporary_layouts.h"
#include "sql/types/own_types.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class SessionTypes final : public OwnTypes {
 public:
  using Labels = std::set<std::pair<DescriptorId, std::string>>;

  const std::vector<EnumLabel>* LabelsOf(TypeId type) const override;
  const std::vector<TypeField>* FieldsOf(TypeId type) const override;
  std::string OwnTypeName(TypeId type) const override;
  bool IsSettled(TypeId type, const EnumLabel& label) const override;

  // Returns the version of a type that was seen last; null: none.
  TypePtr FindDescriptor(DescriptorId id) const { return Find(TypeId{id}).type; }

  // `error` with the names of types and labels.
  SqlError WithNames(SqlError error) const;

  // Returns the types among the dependencies of a plan that has just been made.
  std::vector<NamedType> UsedBy(const std::vector<Dependency>& dependencies) const;
  // Makes them current before that plan runs again. Another session may have made the plan, or
  // this one may have seen other versions since, in the past or in a transaction that rolled back.
  void Restore(const std::vector<NamedType>& types);

  // For as long as it lives, what *view has loaded comes first; then it is kept. `view` may come to
  // point to another one meanwhile.
  class Following {
   public:
    Following(SessionTypes* types, CatalogView* const* view)
        : types_(*types), outer_(std::exchange(types->view_, view)) {}
    ~Following();
    Following(const Following&) = delete;

   private:
    SessionTypes& types_;
    CatalogView* const* const outer_;
  };

  // Labels that the transaction has added itself.
  void set_new_labels(const Labels* labels) { new_labels_ = labels; }

  TemporaryLayouts& in_temporary_tables() { return in_temporary_tables_; }

 private:
  static NamedType FromView(const CatalogView& view, const Relation& object);
  // Without a type: it is not known.
  NamedType Find(TypeId type) const;

  std::map<DescriptorId, NamedType> known_;
  TemporaryLayouts in_temporary_tables_;
  CatalogView* const* view_ = nullptr;
  const Labels* new_labels_ = nullptr;
};

}  // namespace steno::sql
