// COPY's exchange with the client. All pointers outlive the tasks, which return the number of rows.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sql/activity/activity.h"
#include "sql/copy/copy_rows.h"
#include "sql/copy/rejected_rows.h"
#include "sql/results/result_buffer.h"

namespace steno::sql {

// Inserts the rows that the client sends and that meet `condition`, which may be null.
Task<SqlResult<int64_t>> CopyIn(const PlannedCopy* plan, CopyFormat format, ExprPtr condition,
                                RejectedRows rejected, ExecContext* context, ResultBuffer* client,
                                Activity* activity);

struct CopySource {
  DescriptorId relation = 0;  // 0 for a query
  std::vector<std::string> columns;
  const FormatSettings* settings = nullptr;
  // Returns false at the end.
  std::function<Task<SqlResult<bool>>(Batch*)> next;
};
Task<SqlResult<int64_t>> CopyOut(CopySource source, CopyFormat format, ResultBuffer* client,
                                 Activity* activity);

}  // namespace steno::sql
