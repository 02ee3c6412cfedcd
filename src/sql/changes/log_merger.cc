#include "sql/changes/log_merger.h"

#include <utility>

#include "sql/changes/log_format.h"

namespace steno::sql {

LogMerger::LogMerger(const std::set<kv::TablespaceId>& logs) {
  for (const kv::TablespaceId log : logs) inputs_.try_emplace(log, Input());
}

std::optional<LogMerger::PageRequest> LogMerger::NeededPage() const {
  for (const auto& [log, input] : inputs_) {
    if (input.chunks.empty() && input.resume.has_value()) return PageRequest{log, *input.resume};
  }
  return std::nullopt;
}

void LogMerger::Add(kv::TablespaceId log, kv::ChangePage page) {
  Input& input = inputs_.at(log);
  for (kv::Change& chunk : page.changes) {
    // Before its reference, a log has only rows that the stream does not carry.
    if (LogChunkOrder(chunk.key) > taken_) input.chunks.push_back(std::move(chunk));
  }
  input.resume = std::move(page.resume);
}

std::optional<std::string> LogMerger::Take() {
  std::deque<kv::Change>* first = nullptr;
  for (auto& [log, input] : inputs_) {
    if (input.chunks.empty()) continue;
    if (first == nullptr ||
        LogChunkOrder(input.chunks.front().key) < LogChunkOrder(first->front().key)) {
      first = &input.chunks;
    }
  }
  if (first == nullptr) return std::nullopt;
  kv::Change chunk = std::move(first->front());
  first->pop_front();
  taken_ = LogChunkOrder(chunk.key);
  if (const auto other = ReferencedLog(chunk.key)) inputs_.try_emplace(*other, Input());
  return std::move(chunk.value).value_or("");
}

}  // namespace steno::sql
