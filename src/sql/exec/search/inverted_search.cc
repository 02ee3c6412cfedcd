#include "sql/exec/search/inverted_search.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/limits.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/rows/inverted_index.h"
#include "sql/exec/early_work.h"
#include "sql/exec/operators.h"
#include "sql/optimizer/cost.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

SqlResult<TokenQuery> QueryOfSearch(const TableDescriptor& table, const IndexSearch& search,
                                    EvalContext* eval) {
  if (search.value != nullptr) {
    ASSIGN_OR_RETURN(const Datum value, EvaluateConstant(*search.value, *eval));
    return TokenQueryOf(table, *table.FindIndex(search.index_id), search.column, search.op, value,
                        eval->session);
  }
  TokenQuery query;
  query.at_least = search.any ? 1 : search.parts.size();
  for (const IndexSearch& part : search.parts) {
    ASSIGN_OR_RETURN(query.parts.emplace_back(), QueryOfSearch(table, part, eval));
  }
  return query;
}

// Merges sorted lists in pairs, keeping duplicates.
std::vector<std::string_view> Merged(std::vector<std::vector<std::string_view>> lists) {
  for (size_t first = 0; first + 1 < lists.size(); first += 2) {
    std::vector<std::string_view> both(lists[first].size() + lists[first + 1].size());
    std::ranges::merge(std::exchange(lists[first], {}), std::exchange(lists[first + 1], {}),
                       both.begin());
    lists.push_back(std::move(both));
  }
  return lists.empty() ? std::vector<std::string_view>() : std::move(lists.back());
}

// REQUIRES: there is a list, and each is sorted.
std::vector<std::string_view> Intersected(std::vector<std::vector<std::string_view>> lists) {
  std::vector<std::string_view> common = std::move(lists.back());
  lists.pop_back();
  for (const std::vector<std::string_view>& list : lists) {
    const std::vector<std::string_view> before = std::exchange(common, {});
    std::ranges::set_intersection(before, list, std::back_inserter(common));
  }
  return common;
}

class CandidateSearch {
 public:
  // Encoded primary key columns, sorted and distinct. None: any row may match.
  using Rows = std::optional<std::vector<std::string_view>>;

  CandidateSearch(const TableDescriptor& table, const TokenQuery& query, ExecContext* context)
      : table_(table), query_(query), context_(*context) {
    AddLists(query);
  }
  CandidateSearch(const CandidateSearch&) = delete;
  ~CandidateSearch() { context_.memory.Release(charged_); }

  // The result points into this object.
  Task<SqlResult<Rows>> Run(int64_t entries_max) {
    constexpr int64_t kSampleRows = 32;
    constexpr int64_t kTrustedEntries = 2 * kScanPageRows;
    if (!CanBound(query_)) co_return Rows();
    std::vector<List*> next = OpenLists();
    for (int64_t page_rows = kSampleRows;;) {
      SqlStatus read = co_await ReadPages(std::move(next), page_rows);
      CO_RETURN_IF_ERROR(read);
      Rows rows = Evaluate(query_);
      next = entries_ < kTrustedEntries ? MostUseful(query_, rows).lists : OpenLists();
      // Reading on would cost about as much again: more than fetching the rows it could rule out.
      const bool enough =
          rows.has_value() && static_cast<double>(entries_ + kSampleRows * std::ssize(next)) >
                                  static_cast<double>(rows->size()) * kGetCost;
      if (next.empty() || enough || entries_ > entries_max || out_of_memory_) co_return rows;
      page_rows = std::max(kSampleRows, kScanPageRows / std::ssize(next));
    }
  }

 private:
  struct List {
    std::optional<kv::Span> rest;
    std::vector<std::string> rows;
  };

  static bool CanBound(const TokenQuery& query) {
    const auto unbounded = static_cast<size_t>(
        std::ranges::count_if(query.parts, [](const TokenQuery& part) { return !CanBound(part); }));
    return query.has_span() || query.at_least > unbounded;
  }

  void AddLists(const TokenQuery& query) {
    if (query.has_span()) lists_[query.span.start].rest = query.span;
    for (const TokenQuery& part : query.parts) AddLists(part);
  }

  std::vector<List*> OpenLists() {
    std::vector<List*> open;
    for (auto& [start, list] : lists_) {
      if (list.rest.has_value()) open.push_back(&list);
    }
    return open;
  }

  struct Choice {
    std::vector<List*> lists;
    // The share of the candidates that the sample has too, and the row that the sample reaches.
    double kept = 0;
    std::string_view reach;
  };

  static double ShareKept(const List& list, const Rows& candidates) {
    if (!candidates.has_value() || list.rows.empty()) return 1;
    const auto reached = std::ranges::upper_bound(*candidates, std::string_view(list.rows.back()));
    if (reached == candidates->begin()) return 1;
    const auto kept = std::ranges::count_if(list.rows, [&](std::string_view row) {
      return std::binary_search(candidates->begin(), reached, row);
    });
    return static_cast<double>(kept) / static_cast<double>(reached - candidates->begin());
  }

  // The unfinished lists to read next: for an AND those of one part, otherwise of all parts.
  Choice MostUseful(const TokenQuery& query, const Rows& candidates) {
    if (query.has_span()) {
      List& list = lists_.at(query.span.start);
      if (!list.rest.has_value()) return {};
      return {{&list},
              ShareKept(list, candidates),
              list.rows.empty() ? std::string_view() : list.rows.back()};
    }
    Choice best;
    for (const TokenQuery& part : query.parts) {
      Choice one = CanBound(part) ? MostUseful(part, candidates) : Choice();
      if (one.lists.empty()) continue;
      if (best.lists.empty()) {
        best = std::move(one);
      } else if (query.at_least < query.parts.size()) {
        best.lists.insert(best.lists.end(), one.lists.begin(), one.lists.end());
        best.kept += one.kept;
        best.reach = std::min(best.reach, one.reach);
      } else if (one.kept < best.kept || (one.kept == best.kept && one.reach > best.reach)) {
        best = std::move(one);
      }
    }
    return best;
  }

  Task<SqlStatus> ReadPages(std::vector<List*> lists, int64_t page_rows) {
    constexpr size_t kSpansPerRead = 64;
    // A token may stand in several parts of the query.
    std::ranges::sort(lists, {}, [](const List* list) {
      return std::pair(std::string_view(list->rest->start), list);
    });
    lists.erase(std::unique(lists.begin(), lists.end()), lists.end());
    for (size_t first = 0; first < lists.size() && !out_of_memory_; first += kSpansPerRead) {
      CO_RETURN_IF_ERROR(CheckCancel(context_));
      std::vector<kv::Span> spans;
      for (size_t i = first; i < std::min(first + kSpansPerRead, lists.size()); ++i) {
        spans.push_back(*lists[i]->rest);
      }
      const auto pages = co_await context_.TxnFor(table_)->MultiScan(
          std::move(spans), {.max_rows = page_rows, .snapshot = context_.ReadSnapshot()});
      if (!pages.has_value()) co_return FromKvError(pages.error());
      for (size_t i = 0; i < pages->size(); ++i)
        CO_RETURN_IF_ERROR(Append((*pages)[i], lists[first + i]));
    }
    co_return SqlStatus();
  }

  SqlStatus Append(const kv::ScanPage& page, List* list) {
    int64_t bytes = 0;
    if (!page.resume.has_value()) list->rows.reserve(list->rows.size() + page.rows.rows.size());
    for (size_t i = 0; i < page.rows.rows.size(); ++i) {
      const std::string_view row = RowOfInvertedKey(page.rows.key(i));
      if (row.empty()) return errors::DataCorrupted("a damaged entry of an inverted index");
      bytes += static_cast<int64_t>(2 * sizeof(std::string) + row.size());
      list->rows.emplace_back(row);
    }
    entries_ += static_cast<int64_t>(page.rows.rows.size());
    charged_ += bytes;
    out_of_memory_ = !context_.memory.Charge(bytes).has_value() || out_of_memory_;
    if (page.resume.has_value()) {
      list->rest->start = *page.resume;
      return {};
    }
    list->rest.reset();
    // A prefix covers several tokens.
    if (!std::ranges::is_sorted(list->rows)) std::ranges::sort(list->rows);
    list->rows.erase(std::unique(list->rows.begin(), list->rows.end()), list->rows.end());
    return {};
  }

  // An unfinished list counts as having every row.
  Rows Evaluate(const TokenQuery& query) const {
    if (query.has_span()) {
      const List& list = lists_.at(query.span.start);
      if (list.rest.has_value()) return std::nullopt;
      return std::vector<std::string_view>(list.rows.begin(), list.rows.end());
    }
    auto needed = static_cast<ptrdiff_t>(query.at_least);
    std::vector<std::vector<std::string_view>> known;
    for (const TokenQuery& part : query.parts) {
      Rows rows = Evaluate(part);
      if (rows.has_value()) {
        known.push_back(*std::move(rows));
      } else {
        --needed;
      }
    }
    if (needed <= 0) return std::nullopt;
    if (needed == std::ssize(known)) return Intersected(std::move(known));
    const std::vector<std::string_view> all = Merged(std::move(known));
    std::vector<std::string_view> enough;
    for (auto at = all.begin(); at != all.end();) {
      const auto end = std::find_if(at, all.end(), [&](std::string_view r) { return r != *at; });
      if (end - at >= needed) enough.push_back(*at);
      at = end;
    }
    return enough;
  }

  const TableDescriptor& table_;
  const TokenQuery& query_;
  ExecContext& context_;
  std::map<kv::Key, List> lists_;  // by the start of their spans
  int64_t entries_ = 0;
  int64_t charged_ = 0;
  bool out_of_memory_ = false;
};

}  // namespace

Task<SqlResult<std::optional<std::vector<kv::Span>>>> FindCandidates(const ScanNode* scan,
                                                                     ExecContext* context) {
  using Points = std::optional<std::vector<kv::Span>>;
  const EarlyWork work(context->routines);
  const SqlResult<TokenQuery> query = QueryOfSearch(*scan->table, *scan->search, context->eval);
  // The filter raises the same error, if a row gets that far.
  if (!query.has_value() && work.MayPostpone(query.error())) co_return Points();
  CO_RETURN_IF_ERROR(query);
  CandidateSearch search(*scan->table, *query, context);
  CO_ASSIGN_OR_RETURN(const CandidateSearch::Rows rows,
                      co_await search.Run(scan->search_entries_max));
  // Fetching a row costs several times as much as scanning and testing it.
  constexpr int64_t kFetchPerScan = 4;
  if (!rows.has_value() ||
      static_cast<int64_t>(rows->size()) * kFetchPerScan > scan->search_entries_max) {
    co_return Points();
  }
  const kv::Key prefix = kv::keys::IndexPrefix(scan->table->key_id(), scan->index_id);
  std::vector<kv::Span> points;
  points.reserve(rows->size());
  for (const std::string_view row : *rows)
    points.push_back(kv::Span::Point(prefix + std::string(row)));
  if (scan->reverse) std::ranges::reverse(points);
  co_return Points(std::move(points));
}

}  // namespace steno::sql
