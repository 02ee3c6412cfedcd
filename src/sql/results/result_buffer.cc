#include "sql/results/result_buffer.h"

#include <algorithm>
#include <functional>

#include "sql/exec/memory_account.h"

namespace steno::sql {
namespace {

// Whether the sink may refuse rows for their text, which is no longer than the value itself but for
// row values. It has to do so before the transaction commits.
bool MayBeUnprintable(const Batch& batch) {
  for (size_t c = 0; c < batch.columns(); ++c) {
    const TypeId type = batch.column(c).type().id;
    if (type == TypeId::kRecord || ElementOf(type) == TypeId::kRecord) return true;
  }
  return false;
}

}  // namespace

void ResultBuffer::OnColumns(const std::vector<ResultColumn>& columns) {
  if (!simple_) return;
  if (pass_through_) {
    GiveTags();
    ++given_;
    sink_->OnColumns(columns);
  } else {
    size_t bytes = 0;
    for (const ResultColumn& column : columns) bytes += sizeof(column) + column.name.size();
    Keep(columns, bytes);
  }
}

std::optional<size_t> ResultBuffer::RoomFor(const Batch& batch) const {
  if (pass_through_) return std::nullopt;
  const int64_t bytes = BytesOf(batch);
  if (bytes_ + bytes > kRetainBytesMax || MayBeUnprintable(batch)) return std::nullopt;
  return static_cast<size_t>(bytes);
}

Task<bool> ResultBuffer::OnRows(const Batch& batch) {
  if (const std::optional<size_t> bytes = RoomFor(batch)) {
    Keep(batch, *bytes);
    co_return true;
  }
  if (!pass_through_ && !co_await PassThrough()) co_return false;
  GiveTags();
  ++given_;
  co_return co_await sink_->OnRows(batch);
}

Task<bool> ResultBuffer::TakeRows(Batch batch) {
  if (const std::optional<size_t> bytes = RoomFor(batch)) {
    Keep(std::move(batch), *bytes);
    co_return true;
  }
  co_return co_await OnRows(batch);
}

void ResultBuffer::OnComplete(std::string_view tag) {
  Keep(Tag{std::string(tag)}, tag.size());
}

// Gives the tags that wait while all else passes through.
void ResultBuffer::GiveTags() {
  if (events_.empty()) return;
  ++given_;
  for (const Event& event : events_) sink_->OnComplete(std::get<Tag>(event).tag);
  Discard();
}

void ResultBuffer::OnNotice(std::string_view severity, const SqlError& notice) {
  constexpr uint64_t kOddFactor = 0x9e3779b97f4a7c15;
  for (const std::string_view part :
       {severity, std::string_view(notice.sqlstate), std::string_view(notice.message),
        std::string_view(notice.detail), std::string_view(notice.hint)}) {
    notice_sum_ = (notice_sum_ * kOddFactor) + std::hash<std::string_view>()(part);
  }
  if (pass_through_) {
    GiveTags();
    ++given_;
    sink_->OnNotice(severity, notice);
  } else {
    const size_t texts = notice.message.size() + notice.detail.size() + notice.hint.size();
    Keep(std::make_unique<const Notice>(Notice{std::string(severity), notice}),
         sizeof(Notice) + texts);
  }
}

void ResultBuffer::Keep(Event event, size_t bytes) {
  bytes_ += static_cast<int64_t>(sizeof(Event) + bytes);
  events_.push_back(std::move(event));
}

Task<bool> ResultBuffer::Flush() {
  if (!events_.empty()) {
    sent_ = true;
    ++given_;
  }
  const std::vector<Event> events = std::exchange(events_, {});
  bytes_ = 0;
  for (const Event& event : events) {
    if (const auto* batch = std::get_if<Batch>(&event)) {
      if (!co_await sink_->OnRows(*batch)) co_return false;
    } else if (const auto* columns = std::get_if<std::vector<ResultColumn>>(&event)) {
      sink_->OnColumns(*columns);
    } else if (const auto* tag = std::get_if<Tag>(&event)) {
      sink_->OnComplete(tag->tag);
    } else if (const auto* notice = std::get_if<std::unique_ptr<const Notice>>(&event)) {
      sink_->OnNotice((*notice)->severity, (*notice)->error);
    }
  }
  co_return true;
}

Task<bool> ResultBuffer::PassThrough() {
  const bool open = co_await Flush();
  pass_through_ = true;
  sent_ = true;
  co_return open;
}

bool ResultBuffer::has_rows() const {
  return std::ranges::any_of(
      events_, [](const Event& event) { return std::holds_alternative<Batch>(event); });
}

bool ResultBuffer::PrintsByCatalog() const {
  for (const Event& event : events_) {
    const auto* const batch = std::get_if<Batch>(&event);
    for (size_t c = 0; batch != nullptr && c < batch->columns(); ++c) {
      const TypeId type = batch->column(c).type().id;
      if (IsOwnType(type) || IsReg(type) || IsReg(ElementOf(type))) return true;
    }
  }
  return false;
}

bool ResultBuffer::CutBack(const Mark& mark) {
  if (SentSince(mark)) return false;
  events_.erase(events_.begin() + static_cast<ptrdiff_t>(mark.events), events_.end());
  bytes_ = mark.bytes;
  notice_sum_ = mark.notice_sum;
  return true;
}

std::optional<std::string> ResultBuffer::TakeLastTag() {
  if (events_.empty()) return std::nullopt;
  auto* last = std::get_if<Tag>(&events_.back());
  if (last == nullptr) return std::nullopt;
  std::string tag = std::move(last->tag);
  events_.pop_back();
  bytes_ -= static_cast<int64_t>(sizeof(Event) + tag.size());
  return tag;
}

}  // namespace steno::sql
