#include "sim/append_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

namespace steno::sim {
namespace {

using Lists = std::map<int64_t, std::vector<int64_t>>;

class AppendChecker {
 public:
  AppendChecker(const std::vector<AppendTxn>& history, const Lists& final, kv::Isolation isolation)
      : history_(history),
        final_(final),
        isolation_(isolation),
        edges_(history.size()),
        weak_edges_(history.size()) {}

  std::vector<std::string> Run() {
    IndexWriters();
    CheckFinalLists();
    CheckAcknowledged();
    for (size_t txn = 0; txn < history_.size(); ++txn) {
      if (history_[txn].outcome != Outcome::kOk) continue;
      for (const auto& [list, seen] : history_[txn].reads) CheckRead(txn, list, seen, false);
      for (const auto& [list, seen] : history_[txn].locked) CheckRead(txn, list, seen, true);
      for (size_t later = 0; later < history_.size(); ++later) {
        if (history_[txn].ended_ns < history_[later].began_ns) Edge(txn, later);
      }
    }
    if (violations_.empty()) FindCycle(Graph());
    return std::move(violations_);
  }

 private:
  void IndexWriters() {
    for (size_t txn = 0; txn < history_.size(); ++txn) {
      for (const auto& [list, value] : history_[txn].appends) writer_[value] = txn;
    }
  }

  // Edges ww along each list; elements that nobody may have written, or that are there twice.
  void CheckFinalLists() {
    for (const auto& [list, values] : final_) {
      std::set<int64_t> once;
      for (size_t i = 0; i < values.size(); ++i) {
        const auto writer = writer_.find(values[i]);
        if (writer == writer_.end()) {
          Violation("list {} holds {}, which nobody appended", list, values[i]);
          continue;
        }
        if (!once.insert(values[i]).second) Violation("list {} holds {} twice", list, values[i]);
        if (history_[writer->second].outcome == Outcome::kFailed) {
          Violation("list {} holds {}, whose transaction failed", list, values[i]);
        }
        if (i == 0) continue;
        const auto before = writer_.find(values[i - 1]);
        if (before != writer_.end()) Edge(before->second, writer->second);
      }
    }
  }

  void CheckAcknowledged() {
    for (const AppendTxn& txn : history_) {
      if (txn.outcome != Outcome::kOk) continue;
      for (const auto& [list, value] : txn.appends) {
        const auto it = final_.find(list);
        if (it == final_.end() || std::ranges::find(it->second, value) == it->second.end()) {
          Violation("list {} has lost {}, whose append was acknowledged", list, value);
        }
      }
    }
  }

  void CheckRead(size_t txn, int64_t list, const std::vector<int64_t>& seen, bool locked) {
    // Its own appends stand at the end; what is before comes from others.
    size_t others = seen.size();
    while (others > 0 && WriterOf(seen[others - 1]) == txn) --others;
    const auto it = final_.find(list);
    static const std::vector<int64_t> kEmpty;
    const std::vector<int64_t>& whole = it == final_.end() ? kEmpty : it->second;
    if (others > whole.size() || !std::equal(seen.begin(), seen.begin() + others, whole.begin())) {
      return Violation("transaction {} saw list {} as {}, the end is {}", txn, list, Text(seen),
                       Text(whole));
    }
    const auto from = others > 0 ? WriterOf(seen[others - 1]) : std::nullopt;
    const auto to = others < whole.size() ? WriterOf(whole[others]) : std::nullopt;
    if (from.has_value() && from == to) {
      return Violation("transaction {} saw a part of what {} has appended to list {}", txn, *from,
                       list);
    }
    if (from.has_value()) Edge(*from, txn);
    if (!to.has_value()) return;
    // Whoever has the lock keeps others from the list until he commits.
    if (locked && isolation_ == kv::Isolation::kReadCommitted) {
      Edge(txn, *to);
    } else if (txn != *to) {
      weak_edges_[txn].insert(*to);
    }
  }

  std::optional<size_t> WriterOf(int64_t value) const {
    const auto it = writer_.find(value);
    if (it == writer_.end()) return std::nullopt;
    return it->second;
  }

  void Edge(size_t from, size_t to) {
    if (from != to) edges_[from].insert(to);
  }

  // The cycles of which must not be. Two nodes a transaction: the second one is reached by an edge
  // rw.
  std::vector<std::set<size_t>> Graph() const {
    std::vector<std::set<size_t>> graph(2 * history_.size());
    for (size_t txn = 0; txn < history_.size(); ++txn) {
      for (const size_t to : edges_[txn]) {
        graph[2 * txn].insert(2 * to);
        graph[2 * txn + 1].insert(2 * to);
      }
      if (isolation_ == kv::Isolation::kReadCommitted) continue;
      for (const size_t to : weak_edges_[txn]) {
        const bool skew = isolation_ == kv::Isolation::kRepeatableRead;
        graph[2 * txn].insert(2 * to + (skew ? 1 : 0));
      }
    }
    return graph;
  }

  // Depth first with an own stack: histories are long.
  void FindCycle(const std::vector<std::set<size_t>>& graph) {
    enum Color : char { kNew, kOpen, kDone };
    std::vector<Color> colors(graph.size(), kNew);
    for (size_t root = 0; root < graph.size(); ++root) {
      if (colors[root] != kNew) continue;
      std::vector<std::pair<size_t, std::set<size_t>::const_iterator>> path;
      path.emplace_back(root, graph[root].begin());
      colors[root] = kOpen;
      while (!path.empty()) {
        auto& [node, next] = path.back();
        if (next == graph[node].end()) {
          colors[node] = kDone;
          path.pop_back();
          continue;
        }
        const size_t to = *next++;
        if (colors[to] == kOpen) {
          std::string text = fmt::format("{}", to / 2);
          std::string steps = Describe(to / 2);
          for (size_t i = path.size(); i-- > 0 && path[i].first != to;) {
            steps += Describe(path[i].first / 2);
            text = fmt::format("{} -> {}", path[i].first / 2, text);
          }
          return Violation("the transactions depend on each other: {} -> {}{}", to / 2, text,
                           steps);
        }
        if (colors[to] != kNew) continue;
        colors[to] = kOpen;
        path.emplace_back(to, graph[to].begin());
      }
    }
  }

  std::string Describe(size_t txn) const {
    std::string text = fmt::format("\n    {}:", txn);
    const AppendTxn& did = history_[txn];
    for (const auto& [list, seen] : did.reads) text += fmt::format(" read {} {}", list, Text(seen));
    for (const auto& [list, seen] : did.locked)
      text += fmt::format(" lock {} {}", list, Text(seen));
    for (const auto& [list, value] : did.appends) text += fmt::format(" append {} {}", list, value);
    return text;
  }

  static std::string Text(const std::vector<int64_t>& list) {
    return fmt::format("[{}]", fmt::join(list, ","));
  }

  template <typename... Args>
  void Violation(fmt::format_string<Args...> format, Args&&... args) {
    violations_.push_back("append: " + fmt::format(format, std::forward<Args>(args)...));
  }

  const std::vector<AppendTxn>& history_;
  const Lists& final_;
  std::map<int64_t, size_t> writer_;
  const kv::Isolation isolation_;
  std::vector<std::set<size_t>> edges_;
  std::vector<std::set<size_t>> weak_edges_;  // rw, where the level does not count them in full
  std::vector<std::string> violations_;
};

}  // namespace

std::vector<int64_t> ParseList(const std::optional<std::string>& text) {
  std::vector<int64_t> list;
  if (!text.has_value()) return list;
  for (const auto& part : absl::StrSplit(*text, ',', absl::SkipEmpty())) {
    int64_t number = -1;
    if (!absl::SimpleAtoi(part, &number)) number = -1;
    list.push_back(number);
  }
  return list;
}

std::vector<std::string> CheckAppends(const std::vector<AppendTxn>& history,
                                      const std::map<int64_t, std::vector<int64_t>>& final,
                                      kv::Isolation isolation) {
  return AppendChecker(history, final, isolation).Run();
}

}  // namespace steno::sim
