// ChangeWindow: collects the changes of a time window, which arrive by key, to hand them out by
// time. If they do not fit in memory, the window gets shorter.
#pragma once

#include <cstdint>
#include <vector>

#include "kv/api/changes.h"

namespace steno::sql {

struct StreamTable;

struct StreamChange {
  const StreamTable* table = nullptr;  // null: a chunk of the operation log
  kv::Change change;
};

class ChangeWindow {
 public:
  // The window (after, upto].
  ChangeWindow(kv::Timestamp after, kv::Timestamp upto) : after_(after), upto_(upto) {}

  kv::Timestamp after() const { return after_; }
  kv::Timestamp upto() const { return upto_; }
  // True if not even the commits of the first timestamp fit.
  bool collapsed() const { return upto_ == after_; }
  // What the changes take now, and decoded.
  int64_t bytes() const { return bytes_; }
  bool has_several_commits() const;

  // Drops those beyond upto().
  void Add(const StreamTable* table, std::vector<kv::Change> changes);
  // Lowers upto() so that at most half of bytes() remain, or only the first of several commits.
  // REQUIRES: bytes() > 0.
  void Halve();
  // Returns the changes ordered by timestamp. Within one, rows come first, by key, and then
  // the chunks of all logs in the order in which they were written.
  std::vector<StreamChange> Take();

 private:
  void Sort();

  const kv::Timestamp after_;
  kv::Timestamp upto_;
  std::vector<StreamChange> changes_;
  int64_t bytes_ = 0;
};

}  // namespace steno::sql
