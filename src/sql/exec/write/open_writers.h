// OpenWriters: the statements of a session that are changing tables right now. There are several if
// a trigger or a function runs statements of its own.
//
// Statements write rows in batches, but a volatile function has to see the rows that its caller has
// processed so far. So the session calls Flush before it enters a function that may use tables.
// Functions that use none, such as a trigger that sets a timestamp, keep the batches whole.
//
// Thread-compatible.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "runtime/task.h"
#include "sql/catalog/catalog_view.h"
#include "sql/exec/write/operation_log.h"
#include "sql/exec/write/row_moves.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class PartitionTree;

class OpenWriters {
 public:
  using Step = std::function<Task<SqlStatus>()>;

  // Registers a writer of `table` for its lifetime. `all` may be null.
  class Writer {
   public:
    // `publish` makes the rows readable that wait for a bulk write.
    // `tree` is the table's, or null. Without `publish` it stands for a writer that is yet to
    // be opened, and passes disturbed() on to it (planned_writers.h).
    Writer(OpenWriters* all, DescriptorId table, const PartitionTree* tree, Step publish);
    ~Writer();
    Writer(const Writer&) = delete;

    // Ends the registration early, once all rows are written.
    void Close();
    // Tells the other writers of the table that rows which they have read may be out of date, and
    // the open cursors where their rows go. `new_rows` is empty if the rows are deleted.
    void NoteChange(const TableDescriptor& table, std::span<const Row> old_rows,
                    std::span<const Row> new_rows);
    // Tells each Watch of the table that rows were written.
    void NoteWritten();
    // Returns whether another writer has updated or deleted rows of the table meanwhile.
    bool disturbed() const { return disturbed_; }

   private:
    friend class OpenWriters;
    OpenWriters* const all_;
    const DescriptorId table_;
    const PartitionTree* const tree_;
    const Step publish_;
    uint64_t serial_ = 0;
    bool disturbed_ = false;
  };

  // Notices the statements that write rows of `table` during its lifetime. `all` may be null.
  class Watch {
   public:
    Watch(OpenWriters* all, DescriptorId table);
    ~Watch();
    Watch(const Watch&) = delete;

    bool saw_write() const { return saw_write_; }

   private:
    friend class Writer;
    OpenWriters* const all_;
    const DescriptorId table_;
    bool saw_write_ = false;
  };

  // Registers a batch of unwritten rows for its lifetime. `all` may be null.
  class Buffer {
   public:
    Buffer(OpenWriters* all, Step flush);
    ~Buffer();
    Buffer(const Buffer&) = delete;

   private:
    friend class OpenWriters;
    OpenWriters* const all_;
    const Step flush_;
    const int level_;
  };

  // Hides the existing buffers from Flush for its lifetime. A caller's rows must not be written
  // inside a function: its savepoint could undo them, and it may run as another role.
  class Seal {
   public:
    explicit Seal(OpenWriters* all) : all_(*all) { ++all_.level_; }
    ~Seal() { --all_.level_; }
    Seal(const Seal&) = delete;

   private:
    OpenWriters& all_;
  };

  // Writes the buffers that are not sealed.
  Task<SqlStatus> Flush();
  // Sends the bulk writes of the tables that a statement is about to use.
  Task<SqlStatus> Publish(std::span<const Dependency> used);
  // Sends all of them, for DDL. It may read any table, and a bulk write of its own would receive
  // the error of a chunk that is still on its way.
  Task<SqlStatus> PublishAll();
  bool empty() const { return writers_.empty(); }
  bool IsChanging(DescriptorId table) const;
  // All writers share it, which orders their operations.
  OperationLog& log() { return log_; }
  RowMoves& moves() { return moves_; }

 private:
  OperationLog log_;
  RowMoves moves_;
  uint64_t last_serial_ = 0;
  std::vector<Writer*> writers_;
  std::vector<Buffer*> buffers_;
  std::vector<Watch*> watches_;
  int level_ = 0;
};

}  // namespace steno::sql
