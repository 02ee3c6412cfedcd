#include "sql/session/state/session_types.h"

#include <algorithm>

#include "sql/parser/parser.h"

namespace steno::sql {

SessionTypes::Following::~Following() {
  const CatalogView& view = **types_.view_;
  for (const TypePtr& type : view.types()) types_.known_[type->id] = FromView(view, type);
  for (const CollationPtr& one : view.collations()) types_.known_[one->id] = FromView(view, one);
  types_.view_ = outer_;
}

// The schema is left out where the name is found without it, or was never asked for.
NamedType SessionTypes::FromView(const CatalogView& view, const Relation& object) {
  std::string name = QuoteIdentifier(NameInKey(NameOf(object)));
  const std::string schema = view.SchemaName(SchemaOf(object));
  const bool visible = schema.empty() || view.path().Has(schema);
  if (!visible) name = QuoteIdentifier(schema) + "." + name;
  return {IdOf(object), AsType(object), std::move(name)};
}

NamedType SessionTypes::Find(TypeId type) const {
  const auto id = static_cast<DescriptorId>(EnumOf(type));
  if (view_ != nullptr) {
    if (TypePtr loaded = (*view_)->KnownType(id)) return FromView(**view_, std::move(loaded));
  }
  const auto it = known_.find(id);
  return it == known_.end() ? NamedType() : it->second;
}

const std::vector<EnumLabel>* SessionTypes::LabelsOf(TypeId type) const {
  // The view, or known_, keeps it alive.
  const TypePtr found = Find(type).type;
  return found == nullptr || found->is_domain() ? nullptr : &found->labels;
}

const std::vector<TypeField>* SessionTypes::FieldsOf(TypeId type) const {
  const TypePtr found = Find(type).type;
  return found == nullptr || !found->composite ? nullptr : &found->fields;
}

std::string SessionTypes::OwnTypeName(TypeId type) const {
  if (view_ != nullptr) {
    for (const CollationPtr& one : (*view_)->collations()) {
      if (TypeId{one->id} == type) return FromView(**view_, one).name;
    }
  }
  return Find(type).name;
}

bool SessionTypes::IsSettled(TypeId type, const EnumLabel& label) const {
  return new_labels_ == nullptr ||
         !new_labels_->contains({static_cast<DescriptorId>(type), label.place});
}

std::vector<NamedType> SessionTypes::UsedBy(const std::vector<Dependency>& dependencies) const {
  std::vector<NamedType> used;
  for (const Dependency& dependency : dependencies) {
    const auto found = known_.find(dependency.id);
    if (found != known_.end()) used.push_back(found->second);
  }
  return used;
}

void SessionTypes::Restore(const std::vector<NamedType>& types) {
  for (const NamedType& named : types) known_[named.id] = named;
}

SqlError SessionTypes::WithNames(SqlError error) const {
  for (std::string* text : {&error.message, &error.detail, &error.hint}) {
    *text = WithOwnNames(*text, *this, MarkerContext::kMessage);
  }
  return error;
}

}  // namespace steno::sql
