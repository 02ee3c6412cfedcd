// Identity columns of tables that are there: ALTER COLUMN .. ADD, SET, RESTART, DROP.
#include <fmt/format.h>

#include <algorithm>

#include "sql/schema/alter_table.h"
#include "sql/schema/table/sequence.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlError NotReady(const TableDescriptor& table, const ColumnDescriptor& column,
                  std::string_view why) {
  return errors::Make(
      sqlstate::kObjectNotInPrerequisiteState,
      fmt::format("column \"{}\" of relation \"{}\" {}", column.name, table.name, why));
}

Task<SqlStatus> AddIdentity(const AlterAction* action, TableDescriptor* table, int ordinal,
                            SchemaContext* context) {
  ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
  if (!column.not_null) {
    co_return NotReady(*table, column, "must be declared NOT NULL before identity can be added");
  }
  if (column.identity != 0) co_return NotReady(*table, column, "is already an identity column");
  if (!column.default_expr.empty()) {
    co_return NotReady(*table, column, "already has a default value");
  }
  ast::ColumnDef definition;
  definition.name = column.name;
  ast::Constraint& constraint = definition.constraints.emplace_back();
  constraint.type = ast::Constraint::Type::kIdentity;
  constraint.sequence = action->constraint.sequence;
  std::vector<std::string> names;
  CO_ASSIGN_OR_RETURN(auto sequence, co_await SequenceFor(&definition, table, &names, context));
  CO_ASSIGN_OR_RETURN(sequence->id, co_await AllocateDescriptorIds(context->db, 1));
  column.identity = action->constraint.identity_always ? 'a' : 'd';
  OwnSequence(context->format, &*sequence, table);
  co_return co_await AddSequence(*std::move(sequence), context);
}

Task<SqlResult<SequenceDescriptor>> LockSequence(DescriptorId id, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(id, context));
  const SequencePtr sequence = AsSequence(relation);
  if (sequence == nullptr) {
    co_return errors::DataCorrupted(fmt::format("sequence {} of the catalog cannot be read", id));
  }
  co_return *sequence;
}

}  // namespace

Task<SqlStatus> AlterIdentity(const AlterAction* action, TableDescriptor* table,
                              SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const int ordinal, OrdinalOf(*table, action->name));
  if (action->type == AlterAction::Type::kAddIdentity) {
    co_return co_await AddIdentity(action, table, ordinal, context);
  }
  ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
  if (column.identity == 0) {
    co_return SkipOrFail(NotReady(*table, column, "is not an identity column"), action->if_exists,
                         context);
  }
  CO_ASSIGN_OR_RETURN(SequenceDescriptor sequence,
                      co_await LockSequence(column.identity_sequence, context));
  if (action->type == AlterAction::Type::kSetIdentity) {
    if (action->always.has_value()) column.identity = *action->always ? 'a' : 'd';
    co_return co_await ChangeSequence(&action->constraint.sequence, &sequence, context);
  }
  column.identity = 0;
  column.identity_sequence = 0;
  co_return co_await DropIdentitySequence(
      std::make_shared<const SequenceDescriptor>(std::move(sequence)), table, context);
}

}  // namespace steno::sql
