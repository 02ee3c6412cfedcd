#include "sql/plpgsql/domain_checks.h"

#include <algorithm>
#include <utility>

#include "sql/types/own_types.h"

namespace steno::sql::plpgsql {

bool HasDomain(const DeclaredType& type, const FormatSettings& settings) {
  if (type.domain != 0) return true;
  if (!IsOwnType(type.base.id)) return false;
  const TypeId row = IsTrueArray(type.base.id) ? ElementOf(type.base.id) : type.base.id;
  if (!IsComposite(row)) return false;
  const std::vector<TypeField>* const fields =
      settings.own_types == nullptr ? nullptr : settings.own_types->FieldsOf(row);
  return fields == nullptr || std::ranges::any_of(*fields, [&](const TypeField& field) {
           return HasDomain(field.declared(), settings);
         });
}

bool HasDomain(const Slot& slot, const FormatSettings& settings) {
  if (slot.domain != 0 || !slot.is_row) return HasDomain(slot.declared_type(), settings);
  return slot.declared && std::ranges::any_of(slot.shape->declared, [&](const DeclaredType& field) {
           return HasDomain(field, settings);
         });
}

std::vector<DeclaredType> FieldTypesOf(const Value& value, const FormatSettings& settings) {
  if (value.shape != nullptr) return value.shape->declared;
  std::vector<DeclaredType> types;
  if (!IsComposite(value.type.id) || settings.own_types == nullptr) return types;
  if (const std::vector<TypeField>* const fields = settings.own_types->FieldsOf(value.type.id)) {
    for (const TypeField& field : *fields) types.push_back(field.declared());
  }
  return types;
}

Task<SqlStatus> CheckConverted(DeclaredType source, DeclaredType target, Datum value, Host* host) {
  const bool is_same = Uncollated(source.base.id) == Uncollated(target.base.id) &&
                       (target.domain == 0 || source.domain == target.domain);
  if (is_same || !HasDomain(target, host->settings())) co_return SqlStatus();
  co_return co_await host->CheckDomain(target, std::move(value));
}

Task<SqlStatus> CheckConvertedRow(std::vector<DeclaredType> sources, ShapePtr shape,
                                  const Row* values, Host* host) {
  sources.resize(values->size());
  for (size_t i = 0; i < std::min(values->size(), shape->declared.size()); ++i) {
    if (!HasDomain(shape->declared[i], host->settings())) continue;
    CO_RETURN_IF_ERROR(co_await CheckConverted(sources[i], shape->declared[i], (*values)[i], host));
  }
  co_return SqlStatus();
}

Task<SqlStatus> AssignChecked(Slot* slot, Value value, Host* host) {
  const FormatSettings& settings = host->settings();
  if (!HasDomain(*slot, settings)) co_return Assign(slot, std::move(value), settings);
  const DeclaredType source{value.shape != nullptr ? value.row_type : value.type, value.domain};
  std::vector<DeclaredType> fields = FieldTypesOf(value, settings);
  Slot checked = *slot;
  CO_RETURN_IF_ERROR(Assign(&checked, std::move(value), settings));
  if (checked.is_row && checked.domain == 0) {
    CO_RETURN_IF_ERROR(
        co_await CheckConvertedRow(std::move(fields), checked.shape, &checked.values, host));
  } else {
    CO_RETURN_IF_ERROR(
        co_await CheckConverted(source, checked.declared_type(), checked.Whole().value, host));
  }
  *slot = std::move(checked);
  co_return SqlStatus();
}

}  // namespace steno::sql::plpgsql
