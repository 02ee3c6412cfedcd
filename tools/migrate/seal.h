// The seal keeps the end that an application has left from taking writes, which would be lost.
//
// default_transaction_read_only alone is not enough, because a role's settings override it, and
// some drivers send BEGIN READ WRITE. So each table also gets a trigger that refuses writes.
// Subscriptions fire no such trigger, so a sealed source can still follow Steno.
// If the database has large objects, a superuser of PostgreSQL also guards their functions.
#pragma once

#include <string>
#include <vector>

#include "migrate/schema_report.h"

namespace steno::migrate {

// Returns what would keep the role from sealing the database, or would write to it all the same.
absl::StatusOr<std::vector<Finding>> FindSealProblems(Database& database);
// Runs in the session's open transaction. It replaces an earlier seal.
absl::Status Seal(Database& database);
// Ends the client sessions in the database, except this one and the process `spared`, and waits
// until they are gone. They began before the seal, so they could still write large objects.
absl::Status EndOtherSessions(Database& database, const std::string& spared);
// Also succeeds if there is no seal.
absl::Status Unseal(Database& database);
// Removes the statements or lines about the seal from the description of a schema.
void OmitSeal(std::vector<std::string>* parts);

}  // namespace steno::migrate
