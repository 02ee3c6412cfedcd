// Sequences, and the columns that have one. Internal to this directory.
//
// A sequence is a descriptor and, under a key of its own, a value (catalog/sequence_value.h). Only
// nextval() and setval() write the value, outside of all transactions. What belongs to one (CREATE,
// RESTART, a move) gives the sequence another key for its value, which nobody else can reach
// before the commit.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/schema/statements.h"

namespace steno::sql {

// Sets what the options say; of a new sequence all else, too. 22023.
SqlStatus SetSequenceOptions(const ast::SequenceOptions& options, bool is_new,
                             SequenceDescriptor* sequence);
// Gives the value a new place: from the commit on it begins with sequence->first.
Task<SqlStatus> RestartSequence(SequenceDescriptor* sequence, SchemaContext* context);
// Gives the value a new place in the tablespace. Other sessions' nextval() waits until the
// transaction ends, and the numbers that nodes have taken ahead are lost. The caller writes
// *sequence.
Task<SqlStatus> MoveSequence(kv::TablespaceId to, SequenceDescriptor* sequence,
                             SchemaContext* context);
// ALTER SEQUENCE; writes the descriptor.
Task<SqlStatus> ChangeSequence(const ast::SequenceOptions* options, SequenceDescriptor* sequence,
                               SchemaContext* context);
// Writes a new sequence, whose id was allocated.
Task<SqlStatus> AddSequence(SequenceDescriptor sequence, SchemaContext* context);

// The type behind serial and its kin; nullopt for all others.
std::optional<TypeId> SerialType(const ast::TypeName& type);
// 22023 for a type that an identity column cannot have.
SqlStatus CheckSequenceType(TypeId type);
// The sequence that a serial or identity column is to have, with a name that is added to *names;
// none for other columns. Its id and its owner are still to be given. *table has the column.
Task<SqlResult<std::optional<SequenceDescriptor>>> SequenceFor(const ast::ColumnDef* definition,
                                                               const TableDescriptor* table,
                                                               std::vector<std::string>* names,
                                                               SchemaContext* context);
// Makes the owner column take its values from the sequence. Both have their ids.
void OwnSequence(ClusterFormat format, SequenceDescriptor* sequence, TableDescriptor* table);

}  // namespace steno::sql
