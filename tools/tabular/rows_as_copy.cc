#include "tabular/rows_as_copy.h"

#include <algorithm>
#include <memory>

#include "tabular/append_row.h"

namespace steno::tabular {

void LineMap::Add(int64_t line) {
  ++copied_;
  const bool follows = !runs_.empty() && line - runs_.back().second == copied_ - runs_.back().first;
  if (!follows) runs_.emplace_back(copied_, line);
}

int64_t LineMap::Find(int64_t copied) const {
  if (copied < 1 || copied > copied_) return 0;
  const auto next = std::upper_bound(
      runs_.begin(), runs_.end(), copied,
      [](int64_t wanted, const std::pair<int64_t, int64_t>& run) { return wanted < run.first; });
  const auto& [first, line] = *std::prev(next);
  return line + copied - first;
}

std::string CopyRows(const Source& source, const Proposal& proposal, const RowEvents& events,
                     LineMap* lines, Rewrites* rewrites) {
  constexpr size_t kChunkBytes = 64 << 10;
  const std::unique_ptr<RowReader> reader = source.NewReader();
  const size_t width = source.is_json() ? 0 : source.layout().width;
  std::string text;
  for (Row row; reader->Next(&row);) {
    std::string problem =
        source.is_json() ? "" : rewrites->CheckQuotes(row, source.layout().dialect);
    if (!row.repeated.empty()) problem = "member " + Excerpt(row.repeated) + " is repeated";
    if (problem.empty()) problem = AppendRow(row, proposal, width, rewrites, &text);
    if (problem.empty()) {
      lines->Add(row.line);
    } else {
      events.on_refused(row, problem);
    }
    if (text.size() < kChunkBytes) continue;
    if (!events.on_text(text)) return {};
    text.clear();
    events.on_position(reader->position());
  }
  if (!text.empty()) events.on_text(text);
  events.on_position(reader->position());
  return reader->error();
}

}  // namespace steno::tabular
