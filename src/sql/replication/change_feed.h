// ChangeFeed: the commits of a database in timestamp order, as messages of an output plugin.
//
//   operation logs ─► ChangeWindow, by time ─► LogDecoder ─► OutputPlugin ─► FeedConsumer
//
// Each Advance reads one window. A window ends before the next commit that changes the catalog;
// that commit is a window of its own. A commit that does not fit in memory is read page by page.
// Positions from before cluster format 9 may also need upgrade/net_effect_feed.h.
//
// Thread-compatible.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <span>
#include <vector>

#include "sql/changes/change_window.h"
#include "sql/changes/log_decoder.h"
#include "sql/changes/output_plugin.h"
#include "sql/replication/environment.h"
#include "sql/replication/log_reader.h"

namespace steno::sql {

// An error from either method ends the feed.
class FeedConsumer {
 public:
  virtual ~FeedConsumer() = default;
  virtual Task<SqlStatus> Send(std::vector<StreamMessage> messages) = 0;
  // Called several times a second while the feed is reading.
  virtual Task<SqlStatus> Idle() = 0;
};

struct FeedOptions {
  DescriptorId database = 0;
  kv::Timestamp after;
  FormatSettings settings;
  int64_t messages_max = 0;  // no transaction begins once there are so many; 0: no limit
};

class ChangeFeed {
 public:
  // `consumer` outlives it.
  ChangeFeed(const ReplicationEnv& env, FeedOptions options, std::unique_ptr<OutputPlugin> plugin,
             FeedConsumer* consumer);

  // 42704 if a publication that the plugin names does not exist now, and 0A000 if the cluster's
  // format is too old for the plugin's options.
  Task<SqlStatus> CheckOptions();
  // Closes the past of its tables (closing.h).
  Task<SqlStatus> CloseTables();
  // Moves resolved() towards `target`. REQUIRES: resolved() < target <= Db::Now, and not full().
  // Fails with kHistoryGoneState if the changes no longer exist.
  Task<SqlStatus> Advance(kv::Timestamp target);
  // All commits up to this time have been sent.
  kv::Timestamp resolved() const { return resolved_; }
  bool full() const { return options_.messages_max > 0 && queue_.total() >= options_.messages_max; }

 private:
  friend class NetEffectFeed;

  Task<SqlResult<DecodingCatalog>> LoadCatalog(kv::Timestamp at);
  SqlResult<std::shared_ptr<const StreamCatalog>> MakeCatalog(const CatalogEntries& entries) const;
  // Returns the first page of each span.
  Task<SqlResult<std::vector<kv::ChangePage>>> ReadPages(std::vector<kv::Span> spans,
                                                         kv::Timestamp after, kv::Timestamp upto);
  Task<SqlStatus> FindCatalogCommits(kv::Timestamp upto);
  // Returns the chunks from the key `from` on of the commits in (resolved_, upto].
  Task<SqlResult<kv::ChangePage>> ReadLog(kv::TablespaceId log, kv::Key from, kv::Timestamp upto);
  void AddToWindow(const StreamTable* table, std::vector<kv::Change> changes, ChangeWindow* window);
  Task<SqlStatus> GatherLog(ChangeWindow* window);

  Task<SqlStatus> AdvanceBy(uint64_t length);
  Task<SqlStatus> SendWindow(kv::Timestamp upto);
  Task<SqlStatus> SendChunks(kv::Timestamp commit, std::span<const StreamChange> chunks);
  // These three send the commit at resolved_.Next().
  Task<SqlStatus> SendCatalogCommit();
  Task<SqlStatus> SendLogOfCatalogCommit(const DecodingCatalog* next);
  Task<SqlStatus> SendLogInPages(const StreamCatalog* after);
  void SwapCatalog(DecodingCatalog* other);
  LogDecoder NewDecoder(kv::Timestamp commit, const StreamCatalog* after);
  Task<SqlStatus> SendIfFull();
  void EndCommit(kv::Timestamp commit);

  const ReplicationEnv env_;
  const FeedOptions options_;
  const std::unique_ptr<OutputPlugin> plugin_;
  FeedConsumer* const consumer_;
  MemoryShare memory_;
  MessageQueue queue_;
  CommitWriter writer_;
  std::map<kv::TablespaceId, LogScanner> old_logs_;
  DecodingCatalog catalog_;  // as of resolved_
  kv::Timestamp resolved_;
  kv::Timestamp catalog_read_;               // catalog_commits_ is complete up to this time
  std::set<kv::Timestamp> catalog_commits_;  // above resolved_
  // A range refuses a window in which one row has changed too often. Nothing of it was sent then.
  bool window_too_long_ = false;
  uint64_t window_max_ = UINT64_MAX;  // in raw timestamps
};

}  // namespace steno::sql
