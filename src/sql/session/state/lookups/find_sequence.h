#pragma once

#include <string_view>

#include "sql/services/sequences.h"
#include "sql/session/state/transaction.h"

namespace steno::sql {

// Implements SessionSequences::Find for `user` in the session's transaction.
Task<SqlResult<KnownSequence>> FindSequence(const SessionServices* services,
                                            Transaction* transaction, DescriptorId database,
                                            DescriptorId user, DescriptorId id,
                                            std::string_view change);
// Implements SessionSequences::AwaitMove.
Task<SqlStatus> AwaitSequenceMove(const SessionServices* services, Transaction* transaction,
                                  kv::Key key);

}  // namespace steno::sql
