// PartitionProbes: the reads of a lookup join into a partitioned table. A probe is the span that
// one input row leads to in one partition. Many probes are one read, whatever their partitions, and
// so are the rows behind their index entries. Internal to this directory. Thread-compatible.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sql/exec/row_source.h"
#include "sql/plan/partition_lookups.h"

namespace steno::sql {

class PartitionProbes {
 public:
  struct Page {
    const std::vector<Row>* rows = nullptr;  // as the join's ordinals; valid until the next call
    const PartitionLookups::Leaf* leaf = nullptr;
  };

  // The arguments outlive it.
  PartitionProbes(const LookupJoinNode& node, ExecContext* context);

  // Takes on the rows from `begin` on, as many as one read serves. Returns their end.
  SqlResult<size_t> List(const Batch& input, size_t begin);
  // Returns the next page of what the input row leads to; none at its end. REQUIRES: the row was
  // listed, and is not before that of the last call.
  Task<SqlResult<std::optional<Page>>> NextPage(size_t row);
  // Whether the row of the last NextPage has another page.
  bool HasMore(size_t row) const {
    return rest_.has_value() || (next_ < probes_.size() && probes_[next_].row == row);
  }
  // Returns how many spans were read since the last call.
  int64_t TakeLookups() { return std::exchange(lookups_, 0); }

 private:
  struct Probe {
    size_t row = 0;
    size_t leaf = 0;
    kv::Span span;
    size_t page = 0;  // among those of its leaf, once it was read
  };
  // What the last read has given for one partition.
  struct Share {
    std::vector<kv::Span> spans;
    std::vector<RowSource::Page> pages;
  };

  SqlStatus AddProbes(const PartitionLookups::Level& level, const Row& input, size_t row);
  RowSource& SourceOf(size_t leaf);
  // Reads the first pages of the probes from next_ on.
  Task<SqlStatus> ReadProbes();
  Task<SqlStatus> FetchRows();
  void NamePartition(size_t leaf, RowSource::Page* page) const;

  const LookupJoinNode& node_;
  const PartitionLookups& plan_;
  ExecContext* const context_;
  std::map<size_t, RowSource> sources_;                                   // by leaf
  std::map<const PartitionLookups::Level*, std::vector<bool>> selected_;  // by Level::selector
  std::vector<Probe> probes_;                                             // in the order of rows
  size_t next_ = 0;      // the first probe whose first page was not returned
  size_t read_end_ = 0;  // the first probe that was not read
  size_t probes_per_read_;
  std::map<size_t, Share> shares_;  // by leaf
  std::optional<kv::Span> rest_;    // of the probe before next_
  RowSource::Page later_page_;
  int64_t lookups_ = 0;
};

}  // namespace steno::sql
