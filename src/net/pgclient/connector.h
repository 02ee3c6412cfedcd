// Connections to a publisher, by libpq in its non-blocking mode.
//
// A connection that has nothing to read sleeps and tries again, for 1 ms at first and 16 ms at
// most. So it holds no thread, and works on any executor. Only the lookup of a host name blocks.
#pragma once

#include "sql/replication/source.h"

namespace steno::pgclient {

// Lives as long as the process.
sql::SourceConnector* LibpqConnector();

}  // namespace steno::pgclient
