// ClusterView: what the sessions of all nodes do, as one of them shows it, and how one ends what
// runs on another.
//
//   Look(topics) ─► AskOthers ─► each node: Answer ─► its part ─┐
//        └────────► this node's own part ───────────────────────┴─► ServerView
//
// Every node tells of its own sessions and statements, and of the rows that are locked in ranges
// that it leads, whoever locks them. A node that does not answer is named. Thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "kv/api/keys.h"
#include "kv/api/lock_claim.h"
#include "runtime/task.h"
#include "sql/activity/cluster_access.h"
#include "sql/expr/server_view.h"

namespace steno::sql {

class Activities;
class AdvisoryLocks;
class Catalog;
class StatementStats;
class Statistics;
class TableLocks;
struct NodeClaims;

class ClusterView {
 public:
  // All outlive it. `access` may be null: there are no other nodes.
  struct Sources {
    ClusterAccess* access = nullptr;
    const Activities* activities = nullptr;
    const AdvisoryLocks* advisory_locks = nullptr;
    const Statistics* statistics = nullptr;
    StatementStats* statements = nullptr;
    TableLocks* table_locks = nullptr;
    Catalog* catalog = nullptr;
  };
  explicit ClusterView(const Sources& sources) : sources_(sources) {}

  // See ClusterAccess.
  monitor::Monitor* monitor() const {
    return sources_.access == nullptr ? nullptr : sources_.access->monitor();
  }
  std::vector<uint32_t> NotUpdated() const {
    return sources_.access == nullptr ? std::vector<uint32_t>() : sources_.access->NotUpdated();
  }

  struct Question {
    ServerTopics topics = 0;
    // Tables and their indexes, whose sizes kTablesTopic is about.
    std::vector<std::pair<kv::keys::TableKeyId, uint32_t>> indexes = {};
  };
  // `silent`: gets the nodes that did not answer. Where they are said to hold sessions or
  // statements the view lacks these.
  Task<ServerView> Look(Question question, std::vector<uint32_t>* silent);

  // Ends what the session runs, or the session, wherever it is. False: this node should have it,
  // and has not.
  bool Signal(int32_t process_id, bool terminates);
  void CancelByKey(int32_t process_id, uint32_t key);
  // Ends whoever is, or for a moment still comes, in a database that was dropped.
  Task<void> EndSessionsIn(uint32_t database);
  // StatementStats::Reset on all nodes that can be reached.
  Task<void> ResetStatements(uint32_t user, uint32_t database, int64_t query);

  // Catalog::ForgetBuiltinPrivileges on all nodes that can be reached.
  Task<void> AnnounceBuiltinPrivileges(kv::Timestamp changed_at);

  // Tells all nodes which tables this one's sessions claim: see table_locks.h.
  Task<void> TellClaims(NodeClaims told);

  // What another node's ClusterView asks or wants; empty where it makes no sense.
  Task<std::string> Answer(std::string question);

 private:
  Task<ServerView> LookHere(Question question);

  const Sources sources_;
};

// Locks on rows, from claims in the order of their keys.
std::vector<ServerLock> LocksFrom(const std::vector<kv::LockClaim>& claims);

// With a version in front, as nodes of neighbouring releases tell each other.
std::string EncodeServerView(const ServerView& view);
// Adds to *view. False: it is damaged, or of a version that this build does not know.
bool DecodeServerView(std::string_view bytes, ServerView* view);

}  // namespace steno::sql
