#include "sql/catalog/renumbering.h"

#include <algorithm>
#include <charconv>
#include <memory>

#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/expr/object_literals.h"
#include "sql/types/range/own_ranges.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Whether a literal that follows is a regclass although it has no cast.
bool EndsWithSequenceCall(std::string_view text) {
  constexpr std::string_view kCalls[] = {"nextval(", "currval(", "setval(",
                                         "pg_sequence_last_value(", "pg_get_sequence_data("};
  return std::ranges::any_of(kCalls,
                             [text](std::string_view call) { return text.ends_with(call); });
}

}  // namespace

uint32_t Renumbering::ids_needed() const {
  const size_t blocks = range_blocks_.empty() ? 0 : range_blocks_.size() + 1;
  return static_cast<uint32_t>((groups_.size() + 1) * kOwnTypeStep + blocks * kRangeBlockIds);
}

void Renumbering::Assign(DescriptorId first) {
  DescriptorId next = (first + kOwnTypeStep - 1) / kOwnTypeStep * kOwnTypeStep;
  for (auto& [before, after] : groups_) after = std::exchange(next, next + kOwnTypeStep);
  next = kOwnRangeBit + (next + kRangeBlockIds - 1) / kRangeBlockIds * kRangeBlockIds;
  for (auto& [before, after] : range_blocks_) after = std::exchange(next, next + kRangeBlockIds);
  assigned_ = true;
}

DescriptorId Renumbering::Id(DescriptorId id) {
  const DescriptorId within = id % (IsOwnRangeId(id) ? kRangeBlockIds : kOwnTypeStep);
  if (const DescriptorId relation = RelationOfRowType(id); relation != 0) {
    return RowTypeId(Id(relation)) + within;
  }
  if (id < kFirstUserId) return id;
  auto& groups = IsOwnRangeId(id) ? range_blocks_ : groups_;
  if (!assigned_) groups.try_emplace(id - within);
  // A value may name a type that was dropped since it was written.
  const auto group = groups.find(id - within);
  return assigned_ && group != groups.end() ? group->second + within : id;
}

DescriptorId Renumbering::PlaceId(DescriptorId id) {
  return id < kFirstUserId ? groups_[id] : Id(id);
}

TypeId Renumbering::Of(TypeId type) {
  return IsOwnType(type) ? TypeId{Id(static_cast<DescriptorId>(type))} : type;
}

Relation Renumbering::Of(const Relation& relation) {
  return std::visit(
      [this](const auto& before) -> Relation {
        using Kind = std::remove_cvref_t<decltype(*before)>;
        auto copy = std::make_shared<Kind>(*before);
        Change(&copy->id);
        copy->schema_id = PlaceId(copy->schema_id);
        copy->database_id = PlaceId(copy->database_id);
        Change(copy.get());
        return std::shared_ptr<const Kind>(std::move(copy));
      },
      relation);
}

RelationAccess Renumbering::Of(RelationAccess access, const Relation& relation) {
  if (AsRoutine(relation) != nullptr) {
    for (auto& [oid, acl] : std::exchange(access.columns, {})) access.columns[Id(oid)] = acl;
  }
  for (Policy& policy : access.policies) {
    Change(&policy.oid);
    Change(&policy.visible);
    Change(&policy.allowed);
  }
  return access;
}

Datum Renumbering::Of(const Datum& value) {
  if (value.kind() == Datum::Kind::kArray) {
    ArrayValue array = value.as_array();
    array.element = Of(array.element);
    for (Datum& element : array.elements) element = Of(element);
    return Datum::FromArray(std::move(array));
  }
  if (value.kind() != Datum::Kind::kRecord) return value;
  RecordValue record = value.as_record();
  for (Type& type : record.types) Change(&type);
  for (Datum& field : record.values) field = Of(field);
  return Datum::FromRecord(std::move(record));
}

// Ids stand in markers (stored_query.h), in '16390'::regclass, and in a query's nextval('16390').
void Renumbering::Change(std::string* stored_text) {
  const std::string text = std::exchange(*stored_text, {});
  size_t at = 0;
  const auto number = [&] {
    DescriptorId id = 0;
    const auto read = std::from_chars(text.data() + at, text.data() + text.size(), id);
    const auto end = static_cast<size_t>(read.ptr - text.data());
    return std::pair(id, read.ec == std::errc() ? end : at);
  };
  const auto replace = [&] {
    const auto [id, end] = number();
    if (std::exchange(at, end) != end) *stored_text += std::to_string(Id(id));
  };
  while (at < text.size()) {
    const char c = text[at++];
    *stored_text += c;
    if (c == '\x02' && at < text.size()) {
      const char kind = text[at++];
      *stored_text += kind;
      replace();
      if ((kind != 'f' && kind != 'v') || at == text.size()) continue;
      *stored_text += text[at++];
      replace();
    } else if (c == '\'') {
      const auto [id, end] = number();
      const std::string_view rest = std::string_view(text).substr(end);
      const bool argument =
          EndsWithSequenceCall(std::string_view(text).substr(0, at - 1)) && rest.starts_with('\'');
      const std::optional<ObjectLiteral> literal = ObjectLiteralAt(text, at);
      if (literal.has_value() && literal->type == TypeId::kRegNamespace && id < kFirstUserId &&
          groups_.contains(id)) {
        *stored_text += std::to_string(PlaceId(id));
        at = end;
      } else if ((literal.has_value() && literal->type != TypeId::kRegRole) ||
                 (argument && sequences_.contains(id))) {
        replace();
      }
    }
  }
}

void Renumbering::Change(StoredQuery* query) {
  Change(&query->text);
  for (StoredQuery::Use& use : query->uses) {
    Change(&use.relation);
    // For functions these are OIDs.
    for (uint32_t& part : use.column_ids) {
      if (part >= kFirstUserId) Change(&part);
    }
  }
}

void Renumbering::Change(TriggerDescriptor* trigger) {
  for (DescriptorId* id :
       {&trigger->oid, &trigger->function, &trigger->function_oid, &trigger->inherited_from}) {
    Change(id);
  }
  Change(&trigger->condition);
}

void Renumbering::Change(TableDescriptor* table) {
  for (ColumnDescriptor& column : table->columns) {
    Change(&column.type);
    Change(&column.default_expr);
    for (DescriptorId* id : {&column.identity_sequence, &column.domain, &column.collation})
      Change(id);
  }
  for (IndexDescriptor& index : table->indexes) {
    Change(&index.oid);
    Change(&index.inherited_from);
  }
  for (ConstraintDescriptor& constraint : table->constraints) {
    for (DescriptorId* id :
         {&constraint.oid, &constraint.referenced_table, &constraint.inherited_from}) {
      Change(id);
    }
    Change(&constraint.check_expr);
  }
  for (DescriptorId& id : table->referencing_tables) Change(&id);
  for (TriggerDescriptor& trigger : table->triggers) Change(&trigger);
  for (Partition& partition : table->partitioning.partitions) Change(&partition.id);
  Change(&table->query);
  Change(&table->partition_of);
  Change(&table->of_type);
  Change(&table->identity_index);
  SetStreamed(table, false);
}

void Renumbering::Change(SequenceDescriptor* sequence) {
  Change(&sequence->owner_table);
}

void Renumbering::Change(ViewDescriptor* view) {
  for (ViewDescriptor::Column& column : view->columns) {
    Change(&column.type);
    Change(&column.default_expr);
    Change(&column.domain);
  }
  Change(&view->query);
  for (TriggerDescriptor& trigger : view->triggers) Change(&trigger);
}

void Renumbering::Change(TypeDescriptor* type) {
  Change(&type->base);
  Change(&type->base_domain);
  Change(&type->subtype_diff);
  Change(&type->default_expr);
  for (TypeDescriptor::Check& check : type->checks) {
    Change(&check.oid);
    Change(&check.expr);
  }
  for (TypeField& field : type->fields) {
    Change(&field.type);
    Change(&field.domain);
  }
}

void Renumbering::Change(Routine* routine) {
  Change(&routine->oid);
  for (Routine::Parameter& parameter : routine->parameters) {
    Change(&parameter.type);
    Change(&parameter.row_of);
    Change(&parameter.default_expr);
  }
  Change(&routine->result);
  Change(&routine->result_row_of);
  if (routine->standard_body) Change(&routine->source);
  if (!routine->aggregate.has_value()) return;
  Routine::Aggregate& aggregate = *routine->aggregate;
  Change(&aggregate.state);
  for (auto* const function : {&aggregate.step, &aggregate.finish, &aggregate.combine}) {
    Change(&function->name);
    Change(&function->oid);
  }
}

void Renumbering::Change(RoutineDescriptor* routines) {
  for (Routine& routine : routines->routines) {
    Change(&routine);
    if (HoldsFunctions(*routines)) continue;
    for (auto& [name, value] : routine.settings) Change(&value);
  }
}

}  // namespace steno::sql
