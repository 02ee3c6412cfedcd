// Root's credential as this node knows it without a quorum, for the console.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "kv/storage/engine.h"
#include "kv/storage/raft_log.h"
#include "sql/session/session.h"

namespace steno::server {

// The last answer of a quorum about root.
struct ConfirmedPassword {
  std::string verifier;  // empty: no password was right
  int64_t at_us = 0;     // 0: there was no answer
};

// Reads the node's own replica of the catalog; none if it has none. No password is right if
// `confirmed` or `log` shows that this replica is behind.
std::optional<sql::LoginSecret> FindRootLocally(const storage::Reader& store,
                                                const storage::RaftLog& log,
                                                const ConfirmedPassword& confirmed, int64_t now_us);

}  // namespace steno::server
