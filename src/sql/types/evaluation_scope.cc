#include "sql/types/evaluation_scope.h"

#include <utility>

#include "base/log.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

struct StatementAbort : StatementFault {
  SqlError error;
};

std::string DescribeStatement() {
  const StatementContext* const statement = StatementContext::Current();
  return statement == nullptr ? "statement=none" : statement->Describe();
}

}  // namespace

void AbortStatement(SqlError error) {
  throw StatementAbort{{}, std::move(error)};
}

void AbortIfCancelled() {
  if (const StatementContext* const statement = StatementContext::Current()) {
    statement->ThrowIfCancelled();
  }
}

SqlError ErrorOfException() noexcept {
  try {
    throw;
  } catch (const StatementAbort& abort) {
    return abort.error;
  } catch (const MemoryLimitError& limit) {
    LOG_WARN("sql: statement aborted, its values exceed --sql-memory {}", DescribeStatement());
    return errors::OutOfMemory(StrCat("The statement builds values that do not fit into the ",
                                      limit.limit_bytes >> 20, " MiB of this node."))
        .WithHint("Use smaller values, or start the node with a larger --sql-memory.");
  } catch (const std::bad_alloc&) {
    LOG_ERROR("sql: statement aborted, an allocation failed {}", DescribeStatement());
    return errors::OutOfMemory("The operating system refused an allocation.");
  } catch (const CheckError& check) {
    return errors::Internal(check.what());
  } catch (const std::exception& exception) {
    LOG_ERROR("sql: statement aborted by an internal error {} error={}", DescribeStatement(),
              exception.what());
    return errors::Internal(exception.what());
  }
}

}  // namespace steno::sql
