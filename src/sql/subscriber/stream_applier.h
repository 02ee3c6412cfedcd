// Applies a publisher's stream.
//
// Whole source transactions are applied in batches. Each batch is one local transaction, which also
// advances the subscription's origin; only then is the position confirmed to the publisher.
#pragma once

#include <string_view>
#include <vector>

#include "sql/subscriber/job.h"

namespace steno::sql {

// The message of an error that must not be retried: once the publisher's log has grown past the
// subscription's position, nothing shows that the commits in between are skipped.
inline constexpr std::string_view kPublisherIsBehind = "the publisher is behind the subscription";

// Ends only with an error; 57014 if the job is stopped. `tables` are all copied.
Task<SqlStatus> ApplyStream(SubscriptionJob* job, std::vector<Subscription::Table> tables,
                            LocalSession* session);

}  // namespace steno::sql
