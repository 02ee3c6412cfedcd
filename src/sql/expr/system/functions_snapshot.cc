// txid_current_snapshot(), pg_current_snapshot() and related functions.
// A snapshot is the text "xmin:xmax:xip".
#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/server_view.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using enum TypeId;

struct TxidSnapshot {
  int64_t xmin = 0;
  int64_t xmax = 0;
  std::vector<int64_t> running;
};

SqlResult<TxidSnapshot> ParseSnapshot(std::string_view text) {
  const auto invalid = [text] {
    return errors::Make("22P02",
                        fmt::format("invalid input syntax for type pg_snapshot: \"{}\"", text));
  };
  const std::vector<std::string> parts = absl::StrSplit(std::string(text), ':');
  TxidSnapshot snapshot;
  const bool valid = parts.size() == 3 && absl::SimpleAtoi(parts[0], &snapshot.xmin) &&
                     absl::SimpleAtoi(parts[1], &snapshot.xmax) && snapshot.xmin > 0 &&
                     snapshot.xmin <= snapshot.xmax;
  if (!valid) return invalid();
  for (const auto number : absl::StrSplit(parts[2], ',', absl::SkipEmpty())) {
    int64_t& id = snapshot.running.emplace_back();
    if (!absl::SimpleAtoi(number, &id) || id < snapshot.xmin || id >= snapshot.xmax)
      return invalid();
  }
  return snapshot;
}

// Everything from the oldest open transaction on counts as not yet visible.
Datum CurrentSnapshot(CallFrame& f) {
  const ServerView* const server = f.Server();
  if (server == nullptr) return Datum::Null();
  return Datum::String(fmt::format("{0}:{0}:", server->settled_before));
}

template <int64_t TxidSnapshot::* kBound>
Datum BoundOfSnapshot(CallFrame& f) {
  const SqlResult<TxidSnapshot> snapshot = ParseSnapshot(f.arg(0).as_string());
  if (!snapshot.has_value()) return f.Fail(snapshot.error());
  return Datum::Int((*snapshot).*kBound);
}

Datum VisibleInSnapshot(CallFrame& f) {
  const SqlResult<TxidSnapshot> snapshot = ParseSnapshot(f.arg(1).as_string());
  if (!snapshot.has_value()) return f.Fail(snapshot.error());
  const int64_t id = f.arg(0).as_int();
  return Datum::Bool(id < snapshot->xmax && std::ranges::count(snapshot->running, id) == 0);
}

class RunningIds final : public SetGenerator {
 public:
  explicit RunningIds(std::vector<int64_t> ids) : ids_(std::move(ids)) {}
  SqlResult<bool> Next(Row* row) override {
    if (next_ == ids_.size()) return false;
    *row = Row{Datum::Int(ids_[next_++])};
    return true;
  }

 private:
  const std::vector<int64_t> ids_;
  size_t next_ = 0;
};

std::unique_ptr<SetGenerator> RunningInSnapshot(CallFrame& f) {
  SqlResult<TxidSnapshot> snapshot = ParseSnapshot(f.arg(0).as_string());
  if (snapshot.has_value()) return std::make_unique<RunningIds>(std::move(snapshot->running));
  f.Fail(snapshot.error());
  return nullptr;
}

}  // namespace

void AddSnapshotFunctions(FunctionList* out) {
  constexpr std::string_view kNames[][5] = {
      {"txid_current_snapshot", "txid_snapshot_xmin", "txid_snapshot_xmax", "txid_snapshot_xip",
       "txid_visible_in_snapshot"},
      {"pg_current_snapshot", "pg_snapshot_xmin", "pg_snapshot_xmax", "pg_snapshot_xip",
       "pg_visible_in_snapshot"}};
  for (const auto& [current, xmin, xmax, xip, visible] : kNames) {
    out->push_back(Fn(current, {}, kText, CurrentSnapshot, Volatility::kStable));
    out->back().server_topics = kSettledTopic;
    out->push_back(Fn(xmin, {kText}, kInt8, BoundOfSnapshot<&TxidSnapshot::xmin>));
    out->push_back(Fn(xmax, {kText}, kInt8, BoundOfSnapshot<&TxidSnapshot::xmax>));
    out->push_back(Fn(xip, {kText}, kInt8, nullptr));
    out->back().set_kernel = RunningInSnapshot;
    out->push_back(Fn(visible, {kInt8, kText}, kBool, VisibleInSnapshot));
  }
}

}  // namespace steno::sql
