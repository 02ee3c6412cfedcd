#include "sql/binder/stored/stored_values.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/query_log.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/catalog/stored_query.h"
#include "sql/types/io.h"
#include "sql/types/own_types.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/range.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

Reference KeyOfLiteral(const Expr& literal, Type type) {
  const uint32_t modifier =
      type.id == TypeId::kInterval ? static_cast<uint32_t>(type.typmod + 1) : 0;
  return {Reference::Kind::kLiteral, static_cast<uint32_t>(Uncollated(type.id)), modifier,
          std::string(literal.value.as_string())};
}

// Whether DateStyle, IntervalStyle or TimeZone may decide what a literal of the type means.
bool ContainsDatetime(TypeId type) {
  if (IsTrueArray(type)) return ContainsDatetime(ElementOf(type));
  if (IsMultirange(type)) return ContainsDatetime(RangeIn(type));
  return IsDatetime(IsRange(type) ? BoundTypeOf(type) : type);
}

// Old text has its dates in a form that needs no settings, or else keeps following them.
bool NeedsStoredValue(const BindContext& context, TypeId type) {
  return IsOwnType(type) || (!context.mode.in_stored_text && ContainsDatetime(type));
}

std::vector<Reference> PresentLayoutOf(const TypeDescriptor& type) {
  std::vector<Reference> ids;
  ids.reserve(type.fields.size());
  for (size_t i = 0; i < type.fields.size(); ++i)
    ids.push_back({Reference::Kind::kNumber, 0, FieldIdAt(type, i)});
  return ids;
}

// Returns the present position of each field that the type had when the tree was defined, or -1.
std::vector<int> PlacesOfFields(const BindContext& context, const TypeDescriptor& type) {
  const Reference key{Reference::Kind::kLayout, type.id};
  const std::vector<Reference> present = PresentLayoutOf(type);
  if (context.resolutions != nullptr) context.resolutions->NoteAnswer(key, present);
  const std::vector<Reference>* const stored = FindAnswer(context, key);
  std::vector<int> places;
  for (const Reference& field : stored != nullptr ? *stored : present) {
    const auto found = std::ranges::find(present, field);
    places.push_back(found == present.end() ? -1 : static_cast<int>(found - present.begin()));
  }
  return places;
}

// The types in a value, with the fields that they had when the tree was defined.
class TypesOfValue final : public OwnTypes {
 public:
  SqlStatus Add(const BindContext& context, TypeId id) {
    if (IsMultirange(id)) return Add(context, RangeIn(id));
    if (IsRange(id)) return Add(context, BoundTypeOf(id));
    if (IsTrueArray(id)) return Add(context, ElementOf(id));
    if (!IsOwnType(id) || types_.contains(id) || context.view == nullptr) return {};
    ASSIGN_OR_RETURN(const TypePtr type,
                     context.view->FindType(static_cast<DescriptorId>(EnumOf(id))));
    if (type == nullptr) return {};
    Known& known = types_[id];
    known.type = type;
    if (type->composite) known.places = PlacesOfFields(context, *type);
    for (const int place : known.places) {
      known.fields.push_back(place < 0 ? TypeField{"", Type{TypeId::kText}}
                                       : type->fields[static_cast<size_t>(place)]);
      RETURN_IF_ERROR(Add(context, known.fields.back().type.id));
    }
    return {};
  }

  const std::vector<EnumLabel>* LabelsOf(TypeId id) const override {
    const auto found = types_.find(id);
    return found == types_.end() || !IsEnum(id) ? nullptr : &found->second.type->labels;
  }
  const std::vector<TypeField>* FieldsOf(TypeId id) const override {
    const auto found = types_.find(id);
    return found == types_.end() || !IsComposite(id) ? nullptr : &found->second.fields;
  }

  // Gives the rows in the value the fields that their types have now.
  Datum Present(TypeId id, const Datum& value) const {
    if (value.is_null()) return value;
    if (IsTrueArray(id) && IsComposite(ElementOf(id))) {
      ArrayValue array = value.as_array();
      for (Datum& element : array.elements) element = Present(ElementOf(id), element);
      return Datum::FromArray(std::move(array));
    }
    if (FieldsOf(id) == nullptr) return value;
    const Known& known = types_.at(id);
    RecordValue row;
    std::vector<Datum> names;
    for (const TypeField& field : known.type->fields) {
      row.types.push_back(field.type);
      row.values.emplace_back();
      names.push_back(Datum::String(field.name));
    }
    if (!value.as_record().names.is_null())
      row.names = Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(names)));
    for (size_t i = 0; i < known.places.size(); ++i) {
      if (known.places[i] < 0) continue;
      row.values[static_cast<size_t>(known.places[i])] =
          Present(known.fields[i].type.id, value.as_record().values[i]);
    }
    return Datum::FromRecord(std::move(row));
  }

 private:
  struct Known {
    TypePtr type;
    std::vector<int> places;
    std::vector<TypeField> fields;
  };
  std::map<TypeId, Known> types_;
};

std::vector<Reference> PiecesOfValue(std::string_view text) {
  std::vector<Reference> pieces;
  size_t copied = 0;
  const auto add_text = [&](size_t end) {
    pieces.push_back(
        {Reference::Kind::kText, 0, 0, std::string(text.substr(copied, end - copied))});
  };
  for (const Occurrence& found : ScanReferences(text)) {
    if (found.reference.kind != Reference::Kind::kLabel) continue;
    if (found.begin > copied) add_text(found.begin);
    pieces.push_back(found.reference);
    copied = found.end;
  }
  if (copied < text.size()) add_text(text.size());
  return pieces;
}

}  // namespace

void NoteLiteral(const BindContext& context, const Expr& literal, Type type,
                 std::vector<Reference> pieces) {
  if (context.resolutions == nullptr) return;
  context.resolutions->NoteAnswer(KeyOfLiteral(literal, type), std::move(pieces));
}

std::optional<std::string> StoredTextOf(const BindContext& context, const Expr& literal,
                                        Type type) {
  using enum Reference::Kind;
  if (context.mode.tree == nullptr) return std::nullopt;
  const std::vector<Reference>* const pieces = FindAnswer(context, KeyOfLiteral(literal, type));
  if (pieces == nullptr) return std::nullopt;
  std::string text;
  for (const Reference& piece : *pieces) {
    if (piece.kind == kText) text += piece.detail;
    if (piece.kind == kLabel || piece.kind == kOid) text += ToMarker(piece);
    if (piece.kind == kObject) text += std::to_string(piece.part);
    if (piece.kind == kRoutine) text += NameById(piece);
  }
  return text;
}

SqlResult<Datum> ReadValue(BindContext& context, const Expr& literal, Type type) {
  const std::optional<std::string> stored = StoredTextOf(context, literal, type);
  const bool is_noted = context.resolutions != nullptr && NeedsStoredValue(context, type.id);
  TypesOfValue types;
  if (stored.has_value() || is_noted) RETURN_IF_ERROR(types.Add(context, type.id));
  FormatSettings settings = stored.has_value() ? FormatSettings::Default() : *context.settings;
  if (stored.has_value() || (is_noted && settings.own_types == nullptr))
    settings.own_types = &types;
  bool used_now = false;
  settings.used_now = &used_now;
  SqlResult<Datum> value =
      TextIn(type, stored.has_value() ? *stored : literal.value.as_string(), settings);
  if (used_now) context.traits.cacheable = false;
  if (!value.has_value()) return value;
  if (stored.has_value()) {
    value = types.Present(type.id, *value);
    if (context.log != nullptr) {
      const std::string written(literal.value.as_string());
      context.log->literals[{written, type.id}] = *value;
      context.log->typed_literals[{&literal, written}] = MakeConstant(Type{type.id}, *value);
    }
  }
  if (is_noted) {
    ASSIGN_OR_RETURN(const std::string text, TextOut(type, *value));
    NoteLiteral(context, literal, type, PiecesOfValue(text));
  }
  return value;
}

bool ReadsFieldEarly(const BindContext& context, const Expr& field, Type type) {
  // For the printer, such a literal has not become a text: see LeaveOpen.
  const bool is_text = field.type.id == TypeId::kText || field.type.id == TypeId::kUnknown;
  if (!IsConstant(field) || !is_text || field.value.is_null()) return false;
  if (context.resolutions != nullptr) return NeedsStoredValue(context, type.id);
  return StoredTextOf(context, field, type).has_value();
}

SqlResult<ExprPtr> WithPresentFields(const BindContext& context, const ExprPtr& row,
                                     const TypeDescriptor& type) {
  const std::vector<int> places = PlacesOfFields(context, type);
  // Old text may be from before the type gained its last fields.
  const bool is_short = context.mode.in_stored_text && row->args.size() < places.size();
  if (row->args.size() != places.size() && !is_short) return row;
  auto out = std::make_shared<Expr>(*row);
  out->args.clear();
  for (const TypeField& field : type.fields) out->args.push_back(MakeNull(field.type));
  for (size_t i = 0; i < row->args.size(); ++i) {
    if (places[i] >= 0) out->args[static_cast<size_t>(places[i])] = row->args[i];
  }
  return ExprPtr(std::move(out));
}

}  // namespace steno::sql
