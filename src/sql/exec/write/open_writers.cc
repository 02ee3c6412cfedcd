#include "sql/exec/write/open_writers.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "sql/catalog/rows/partition_tree.h"

namespace steno::sql {

OpenWriters::Writer::Writer(OpenWriters* all, DescriptorId table, const PartitionTree* tree,
                            Step publish)
    : all_(all), table_(table), tree_(tree), publish_(std::move(publish)) {
  if (all_ == nullptr) return;
  disturbed_ = std::ranges::any_of(all_->writers_, [table](const Writer* other) {
    return other->publish_ == nullptr && other->table_ == table && other->disturbed_;
  });
  all_->writers_.push_back(this);
  serial_ = ++all_->last_serial_;
}

OpenWriters::Writer::~Writer() {
  Close();
}

void OpenWriters::Writer::Close() {
  if (all_ != nullptr) std::erase(all_->writers_, this);
}

void OpenWriters::Writer::NoteChange(const TableDescriptor& table, std::span<const Row> old_rows,
                                     std::span<const Row> new_rows) {
  if (all_ == nullptr) return;
  if (all_->moves_.is_watched()) all_->moves_.Note(table, old_rows, new_rows, serial_);
  for (Writer* const other : all_->writers_) {
    if (other != this && other->table_ == table_) other->disturbed_ = true;
  }
}

void OpenWriters::Writer::NoteWritten() {
  if (all_ == nullptr) return;
  for (Watch* const watch : all_->watches_) watch->saw_write_ |= watch->table_ == table_;
}

OpenWriters::Watch::Watch(OpenWriters* all, DescriptorId table) : all_(all), table_(table) {
  if (all_ != nullptr) all_->watches_.push_back(this);
}

OpenWriters::Watch::~Watch() {
  if (all_ != nullptr) std::erase(all_->watches_, this);
}

OpenWriters::Buffer::Buffer(OpenWriters* all, Step flush)
    : all_(all), flush_(std::move(flush)), level_(all == nullptr ? 0 : all->level_) {
  if (all_ != nullptr) all_->buffers_.push_back(this);
}

OpenWriters::Buffer::~Buffer() {
  if (all_ != nullptr) std::erase(all_->buffers_, this);
}

Task<SqlStatus> OpenWriters::Flush() {
  const int level = level_;
  // Constraints may call functions, which add and remove buffers behind these.
  const Seal seal(this);
  const size_t count = buffers_.size();
  for (size_t i = 0; i < count; ++i) {
    if (buffers_[i]->level_ != level) continue;
    SqlStatus written = co_await buffers_[i]->flush_();
    CO_RETURN_IF_ERROR(written);
  }
  co_return SqlStatus();
}

Task<SqlStatus> OpenWriters::Publish(std::span<const Dependency> used) {
  for (Writer* const writer : writers_) {
    if (writer->publish_ == nullptr) continue;
    if (std::ranges::count(used, writer->table_, &Dependency::id) == 0) continue;
    SqlStatus sent = co_await writer->publish_();
    CO_RETURN_IF_ERROR(sent);
  }
  co_return SqlStatus();
}

Task<SqlStatus> OpenWriters::PublishAll() {
  for (Writer* const writer : writers_) {
    if (writer->publish_ != nullptr) CO_RETURN_IF_ERROR(co_await writer->publish_());
  }
  co_return SqlStatus();
}

bool OpenWriters::IsChanging(DescriptorId table) const {
  // A partition may not have a writer of its own yet.
  return std::ranges::any_of(writers_, [table](const Writer* writer) {
    return writer->table_ == table ||
           (writer->tree_ != nullptr && writer->tree_->FindLeaf(table) != nullptr);
  });
}

}  // namespace steno::sql
