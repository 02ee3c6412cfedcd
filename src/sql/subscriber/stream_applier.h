// Applies a publisher's stream.
//
// Whole source transactions are applied in batches. Each batch is one local transaction, which also
// advances the subscription's origin; only then is the position confirmed to the publisher.
#pragma once

#include <vector>

#include "sql/subscriber/job.h"

namespace steno::sql {

// Ends only with an error; 57014 if the job is stopped. `tables` are all copied.
Task<SqlStatus> ApplyStream(SubscriptionJob* job, std::vector<Subscription::Table> tables,
                            LocalSession* session);

}  // namespace steno::sql
