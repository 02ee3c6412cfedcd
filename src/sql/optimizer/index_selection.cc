#include "sql/optimizer/index_selection.h"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "sql/catalog/rows/key_versions.h"
#include "sql/expr/function.h"
#include "sql/optimizer/cost.h"
#include "sql/optimizer/implies.h"
#include "sql/optimizer/selectivity.h"
#include "sql/optimizer/value_parts.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

// More ranges than that are not made of lists over several columns.
constexpr size_t kRangesMax = 1000;

// The ranges that conditions leave of one index.
struct Ranges {
  std::vector<KeyRange> ranges;
  int array_column = -1;
  size_t equal = 0;   // columns with a value or a list of them
  double lists = 1;   // combinations of values, estimated
  int bounds = 0;     // of the column behind them
  bool null = false;  // a column IS NULL
  ExprList consumed;
};

const Restriction* FindEqual(const std::vector<Restriction>& restrictions) {
  for (const Restriction& r : restrictions) {
    const bool equal =
        (r.kind == Restriction::Kind::kCompare && r.comparison == Comparison::kEqual) ||
        r.kind == Restriction::Kind::kIsNull;
    if (equal) return &r;
  }
  return nullptr;
}

class RangeBuilder {
 public:
  RangeBuilder(const IndexRequest& request, const IndexDescriptor& index)
      : request_(request), index_(index) {}

  Ranges Build(const ExprList& conditions) {
    for (; out_.equal < index_.columns.size(); ++out_.equal) {
      const std::vector<Restriction> restrictions =
          RestrictionsOf(conditions, index_.columns[out_.equal].column_id);
      if (const Restriction* equal = FindEqual(restrictions)) {
        out_.null = out_.null || equal->kind == Restriction::Kind::kIsNull;
        Fix(equal->value);
        Consume(*equal);
        continue;
      }
      const Restriction* list = FindList(restrictions);
      if (list == nullptr) {
        AddBounds(restrictions);
        break;
      }
      FixEach(*list);
      Consume(*list);
    }
    return std::move(out_);
  }

 private:
  std::vector<Restriction> RestrictionsOf(const ExprList& conditions, uint32_t column_id) const {
    std::vector<Restriction> out;
    const int ordinal = request_.table->OrdinalOf(column_id);
    const ColumnId id = request_.column_of(ordinal);
    if (id < 0) return out;
    const TypeId type = request_.table->columns[static_cast<size_t>(ordinal)].type.id;
    for (const ExprPtr& e : conditions) AppendRestrictions(e, id, type, request_.is_value, &out);
    return out;
  }

  // A list whose values the ranges can take up.
  const Restriction* FindList(const std::vector<Restriction>& restrictions) const {
    if (out_.array_column >= 0) return nullptr;
    const size_t ranges = std::max<size_t>(out_.ranges.size(), 1);
    for (const Restriction& r : restrictions) {
      if (r.kind == Restriction::Kind::kAnyOf && ranges == 1) return &r;
      if (r.kind == Restriction::Kind::kInList && ranges * r.members.size() <= kRangesMax) {
        return &r;
      }
    }
    return nullptr;
  }

  void Consume(const Restriction& r) {
    if (r.exact) out_.consumed.push_back(r.source);
  }

  void Start() {
    if (out_.ranges.empty()) out_.ranges.emplace_back();
  }

  void Fix(const ExprPtr& value) {
    Start();
    for (KeyRange& range : out_.ranges) {
      range.equal.push_back(value);
      range.equal_is_null.push_back(value == nullptr);
    }
  }

  // Where one range was, one for each member is.
  void FixEach(const Restriction& list) {
    Start();
    out_.lists *= list.count;
    if (list.kind == Restriction::Kind::kAnyOf) {
      out_.array_column = static_cast<int>(out_.equal);
      return Fix(list.value);
    }
    std::vector<KeyRange> out;
    for (const KeyRange& before : out_.ranges) {
      for (const ExprPtr& member : list.members) {
        KeyRange& range = out.emplace_back(before);
        range.equal.push_back(member);
        range.equal_is_null.push_back(false);
      }
    }
    out_.ranges = std::move(out);
  }

  void AddBounds(const std::vector<Restriction>& restrictions) {
    const Restriction* low = nullptr;
    const Restriction* high = nullptr;
    const Restriction* not_null = nullptr;
    for (const Restriction& r : restrictions) {
      if (r.kind == Restriction::Kind::kIsNotNull) not_null = &r;
      if (r.kind != Restriction::Kind::kCompare) continue;
      const bool is_low =
          r.comparison == Comparison::kGreater || r.comparison == Comparison::kGreaterEqual;
      const Restriction*& side = is_low ? low : high;
      if (side == nullptr) side = &r;
    }
    if (low == nullptr && high == nullptr && not_null == nullptr) return;
    Start();
    out_.bounds = (low != nullptr ? 1 : 0) + (high != nullptr ? 1 : 0);
    for (KeyRange& range : out_.ranges) {
      if (low != nullptr) range.low = {low->value, low->comparison == Comparison::kGreaterEqual};
      if (high != nullptr) range.high = {high->value, high->comparison == Comparison::kLessEqual};
      range.not_null = true;
    }
    for (const Restriction* r : {low, high, not_null}) {
      // A source of two bounds is said by both together.
      const bool halved = r != nullptr && r->source->function != nullptr &&
                          r->source->function->name == "~~" &&
                          (low == nullptr || high == nullptr || low->source != high->source);
      const bool said = r != nullptr && !out_.consumed.empty() && out_.consumed.back() == r->source;
      if (r != nullptr && !halved && !said) Consume(*r);
    }
  }

  const IndexRequest& request_;
  const IndexDescriptor& index_;
  Ranges out_;
};

// Rows with one combination of values of the index's first columns. What is proven is a unique key
// alone.
double RowsOfEqual(const TableStats* stats, const IndexDescriptor& index, size_t equal) {
  const size_t columns = index.columns.size();
  const TableStats::Index* known = stats == nullptr ? nullptr : stats->FindIndex(index.id);
  if (known != nullptr && known->distinct.size() == columns) {
    return stats->rows / std::max(known->distinct[equal - 1], 1.0);
  }
  constexpr double kFirstMissing = 300;
  constexpr double kEachMissing = 30;
  // A few columns together tell rows apart nearly as well as a key.
  double rows = index.unique ? 1 : columns == 1 ? 100 : columns == 2 ? 30 : 10;
  for (size_t i = equal; i < columns; ++i) {
    rows *= index.unique && i == equal ? kFirstMissing : kEachMissing;
  }
  return rows;
}

// Where nothing else is known: the part of the rows that bounds leave.
double PartOfBounds(int bounds) {
  constexpr double kOneBound = 1.0 / 20;
  constexpr double kTwoBounds = 1.0 / 50;
  return bounds == 0 ? 1 : bounds == 1 ? kOneBound : kTwoBounds;
}

// Rows of the index in one range.
double RowsOfRange(const IndexRequest& request, const IndexDescriptor& index, const Ranges& r,
                   const KeyRange& range) {
  const ValueParts parts(request);
  const double all = RowsOfTable(request.stats);
  double rows = r.equal == 0 ? all : RowsOfEqual(request.stats, index, r.equal);
  if (r.equal > 0 && r.array_column != 0 && range.equal[0] != nullptr) {
    const std::optional<double> first = parts.At(index.columns[0].column_id, *range.equal[0]);
    if (first.has_value())
      rows *= request.stats->rows * *first / RowsOfEqual(request.stats, index, 1);
  }
  if (r.bounds == 0) return std::max(rows, 1.0);
  const std::optional<double> between = parts.Between(
      index.columns[r.equal].column_id, range.low.value.get(), range.high.value.get());
  return std::max(rows * between.value_or(PartOfBounds(r.bounds)), 1.0);
}

// Rows of the index that the ranges hold.
double RowsOf(const IndexRequest& request, const IndexDescriptor& index, const Ranges& r) {
  const double all = RowsOfTable(request.stats);
  if (r.ranges.empty()) return all;
  double rows = 0;
  for (const KeyRange& range : r.ranges) rows += RowsOfRange(request, index, r, range);
  // A list that is one array has one range.
  return std::min(rows * r.lists / static_cast<double>(r.ranges.size()), all);
}

bool Contains(const ExprList& list, const ExprPtr& e) {
  return std::find(list.begin(), list.end(), e) != list.end();
}

bool Covers(const IndexRequest& request, const IndexDescriptor& index) {
  if (index.primary) return true;
  const auto in = [](const IndexDescriptor& i, uint32_t id) {
    return std::ranges::any_of(i.columns, [&](const IndexColumn& c) { return c.column_id == id; });
  };
  return std::ranges::all_of(request.ordinals, [&](int ordinal) {
    const uint32_t id = request.table->columns[static_cast<size_t>(ordinal)].id;
    return in(index, id) || in(request.table->primary(), id) ||
           std::ranges::count(index.included, id) > 0;
  });
}

bool PrefersSeqScan(PlanMethods methods) {
  return methods.Penalty(PlanMethod::kIndexScan) > methods.Penalty(PlanMethod::kSeqScan);
}

bool ReadsWholeTable(const IndexChoice& choice) {
  return choice.index->primary && choice.ranges.empty();
}

class IndexChooser {
 public:
  explicit IndexChooser(const IndexRequest& request) : request_(request) {}

  IndexChoice Run() {
    choices_.push_back(FullScan(request_));
    for (const IndexDescriptor& index : request_.table->indexes) {
      if (index.state != ElementState::kPublic || index.inverted) continue;
      if (!HasCurrentKeys(*request_.table, index)) continue;
      const double part = PartIn(index);
      if (part == 0) continue;
      Ranges ranges = RangeBuilder(request_, index).Build(request_.conditions);
      const bool one_row = index.unique && ranges.equal == index.columns.size() && !ranges.null &&
                           ranges.array_column < 0 && ranges.ranges.size() == 1;
      if (one_row && !PrefersSeqScan(request_.methods)) return OneRow(index, std::move(ranges));
      AddChoice(index, std::move(ranges), part);
      AddAlternatives(index);
    }
    return Cheapest();
  }

 private:
  IndexChoice OneRow(const IndexDescriptor& index, Ranges ranges) const {
    return {.index = &index,
            .ranges = std::move(ranges.ranges),
            .points = true,
            .consumed = std::move(ranges.consumed),
            .rows_read = 1,
            .rows = 1,
            .cost = kRequestCost + (Covers(request_, index) ? 0 : kRequestCost),
            .ordered_keys = request_.order.size(),
            .discouraged = request_.methods.Penalty(PlanMethod::kIndexScan)};
  }

  // The estimated part of the table's rows that the index has; 0: it may lack some that are wanted.
  double PartIn(const IndexDescriptor& index) const {
    if (!index.partial()) return 1;
    const int ordinal = request_.table->OrdinalOf(index.predicate_column);
    const auto predicate = std::ranges::find(request_.computed, ordinal, &ComputedColumn::ordinal);
    if (predicate == request_.computed.end()) return 0;
    ExprList needed;
    SplitConjuncts(predicate->value, &needed);
    double part = 1;
    for (const ExprPtr& one : needed) {
      const bool said = std::ranges::any_of(
          request_.conditions, [&](const ExprPtr& condition) { return Implies(*condition, *one); });
      if (!said) {
        MissParameters();
        return 0;
      }
      // There may be values now that were not there when statistics were gathered.
      constexpr double kPartMin = 1e-9;
      part = std::max(part * Selectivity(request_).Of(one), kPartMin);
    }
    return part;
  }

  // With the values of parameters an index might be of use.
  void MissParameters() const {
    if (request_.values == nullptr) return;
    for (const ExprPtr& condition : request_.conditions)
      request_.values->MissParametersOf(condition);
  }

  void AddChoice(const IndexDescriptor& index, Ranges ranges, double part) {
    // A whole index with all rows is of use for its order alone, and the primary one is no index.
    const bool whole = ranges.ranges.empty();
    if (whole && (index.primary || (request_.order.empty() && !index.partial()))) return;
    const bool all = !ranges.ranges.empty() && ranges.equal == index.columns.size();
    choices_.push_back({.index = &index,
                        .points = all && index.unique && !ranges.null,
                        .array_column = ranges.array_column,
                        .rows_read = std::max(RowsOf(request_, index, ranges) * part, 1.0)});
    choices_.back().ranges = std::move(ranges.ranges);
    choices_.back().consumed = std::move(ranges.consumed);
  }

  // For each condition with alternatives: the ranges of all of them, if each has some.
  void AddAlternatives(const IndexDescriptor& index) {
    // Each choice costs time and memory for all conditions.
    constexpr size_t kUnionsMax = 32;
    const size_t before = choices_.size();
    for (const ExprPtr& condition : request_.conditions) {
      const bool has_some =
          condition->kind == ExprKind::kOr || condition->kind == ExprKind::kRowCompare;
      if (!has_some) continue;
      if (choices_.size() - before == kUnionsMax) return;
      const std::optional<std::vector<ExprList>> alternatives = AlternativesOf(condition);
      if (alternatives.has_value()) AddUnion(index, condition, *alternatives);
    }
  }

  void AddUnion(const IndexDescriptor& index, const ExprPtr& condition,
                const std::vector<ExprList>& alternatives) {
    IndexChoice choice{.index = &index, .points = index.unique};
    bool said = true;  // by the ranges: all of the condition
    ExprList consumed = request_.conditions;
    for (const ExprList& alternative : alternatives) {
      AbortIfCancelled();
      ExprList conditions = alternative;
      for (const ExprPtr& other : request_.conditions) {
        if (other != condition) conditions.push_back(other);
      }
      Ranges ranges = RangeBuilder(request_, index).Build(conditions);
      const bool usable = !ranges.ranges.empty() && ranges.array_column < 0 &&
                          choice.ranges.size() + ranges.ranges.size() <= kAlternativeRangesMax;
      if (!usable) return;
      choice.rows_read += RowsOf(request_, index, ranges);
      choice.points = choice.points && ranges.equal == index.columns.size() && !ranges.null;
      said = said && std::ranges::all_of(alternative, [&](const ExprPtr& e) {
               return Contains(ranges.consumed, e);
             });
      std::erase_if(consumed, [&](const ExprPtr& e) { return !Contains(ranges.consumed, e); });
      std::move(ranges.ranges.begin(), ranges.ranges.end(), std::back_inserter(choice.ranges));
    }
    if (said) consumed.push_back(condition);
    choice.consumed = std::move(consumed);
    choices_.push_back(std::move(choice));
  }

  // How many of the rows that a choice reads pass the rest of the conditions.
  double RowsLeft(const IndexChoice& choice) const {
    ExprList rest = request_.conditions;
    std::erase_if(rest, [&](const ExprPtr& e) { return Contains(choice.consumed, e); });
    return std::max(choice.rows_read * Selectivity(request_).OfAll(rest), 1.0);
  }

  IndexChoice Cheapest() {
    // All choices give the same rows: who knows most of them is right.
    double rows = RowsOfTable(request_.stats);
    for (const IndexChoice& choice : choices_) {
      // Conditions that say what is in a partial index do not leave a part of that again.
      rows = std::min(rows, choice.index->partial() ? choice.rows_read : RowsLeft(choice));
    }
    // Costs allow for a small table having grown, but joins need its true share of the rows.
    if (request_.stats != nullptr && request_.stats->rows >= 1 &&
        request_.stats->rows < RowsOfTable(request_.stats)) {
      const double passing =
          request_.stats->rows * Selectivity(request_).OfAll(request_.conditions);
      rows = std::min(rows, std::max(passing, 1.0));
    }
    IndexChoice* best = nullptr;
    for (IndexChoice& choice : choices_) {
      choice.rows = rows;
      choice.cost = CostOfAll(choice);
      if (!request_.order.empty()) {
        const std::optional<Direction> order = DirectionOf(request_, choice);
        if (order.has_value()) choice.ordered_keys = order->keys;
      }
      choice.wanted_cost = CostOfWanted(choice);
      choice.discouraged = PenaltyOf(choice);
      if (best == nullptr || RankOf(choice) < RankOf(*best)) best = &choice;
    }
    return std::move(*best);
  }

  static Rank RankOf(const IndexChoice& choice) { return {choice.discouraged, choice.wanted_cost}; }

  int PenaltyOf(const IndexChoice& choice) const {
    const PlanMethod scan = ReadsWholeTable(choice) ? PlanMethod::kSeqScan : PlanMethod::kIndexScan;
    const bool is_ordered = choice.ordered_keys == request_.order.size();
    return request_.methods.Penalty(scan) +
           (is_ordered ? 0 : PenaltyOfUnordered(request_.use, request_.methods));
  }

  double CostOfAll(const IndexChoice& choice) const {
    const bool covers = Covers(request_, *choice.index);
    const size_t conditions = request_.conditions.size() - choice.consumed.size();
    const double row = (choice.points ? kGetCost : 1) + (covers ? 0 : kGetCost) +
                       (conditions > 0 ? kFilterCost : 0);
    const double starts = choice.points ? 1 : static_cast<double>(choice.ranges.size());
    return choice.rows_read * row + kRequestCost * std::max(starts, 1.0);
  }

  // A sort that it needs included.
  double CostOfWanted(const IndexChoice& choice) const {
    const bool all = request_.limit <= 0;
    // Reading stops once there are enough. Those that pass a filter may all stand at the end.
    constexpr double kUneven = 3;
    const double factor = request_.conditions.size() > choice.consumed.size() ? kUneven : 1;
    const auto part = [&](double rows) {
      return all ? 1 : std::min(factor * rows / choice.rows, 1.0);
    };
    if (choice.ordered_keys == request_.order.size()) {
      const bool skips = factor == 1 && !choice.points && !Covers(request_, *choice.index);
      const double saved =
          skips ? std::min({request_.skipped, choice.rows, choice.rows_read}) * kGetCost : 0;
      return (choice.cost * part(request_.limit)) - saved;
    }
    if (request_.use != OrderUse::kSort) return choice.cost + choice.rows * kHashCost;
    if (all) return choice.cost + SortCost(choice.rows);
    if (choice.ordered_keys == 0) return choice.cost + TopCost(choice.rows);
    const double read = part(request_.limit + RowsTogether(choice));
    return choice.cost * read + TopCost(choice.rows * read);
  }

  // Rows that agree in the keys by which the choice is ordered.
  double RowsTogether(const IndexChoice& choice) const {
    if (request_.stats == nullptr) return choice.rows * kEqualPart;
    const size_t columns =
        FixedColumns(choice.ranges, choice.array_column) + std::max<size_t>(choice.ordered_keys, 1);
    return RowsOfEqual(request_.stats, *choice.index,
                       std::min(columns, choice.index->columns.size()));
  }

  static constexpr size_t kAlternativeRangesMax = 8192;

  const IndexRequest& request_;
  std::vector<IndexChoice> choices_;
};

// Whether no two rows have equal entries: NULLs of a unique index are not equal to each other.
bool TellsRowsApart(const TableDescriptor& table, const IndexDescriptor& index) {
  return index.unique && std::ranges::all_of(index.columns, [&](const IndexColumn& key) {
           return std::ranges::any_of(table.columns, [&](const ColumnDescriptor& column) {
             return column.id == key.column_id && column.not_null;
           });
         });
}

// The columns that order an index's entries: the primary key's come behind those of an index that
// is not unique.
std::vector<IndexColumn> OrderingColumns(const TableDescriptor& table,
                                         const IndexDescriptor& index) {
  std::vector<IndexColumn> columns = index.columns;
  if (index.unique) return columns;
  for (const IndexColumn& key : table.primary().columns) columns.push_back(key);
  return columns;
}

}  // namespace

int PenaltyOfUnordered(OrderUse use, PlanMethods methods) {
  const bool sorts = use != OrderUse::kGroup && methods.Discourages(PlanMethod::kSort);
  const bool hashes = use != OrderUse::kSort && methods.Discourages(PlanMethod::kHashAggregate);
  return sorts || hashes ? 1 : 0;
}

std::optional<Direction> DirectionOf(const IndexRequest& request, const IndexChoice& choice) {
  const std::optional<Direction> direction =
      OrderOf(*request.table, *choice.index, FixedColumns(choice.ranges, choice.array_column),
              request.order, request.use);
  // A table that is read backwards is an Index Scan in EXPLAIN, as in PostgreSQL.
  const bool avoids_reverse = ReadsWholeTable(choice) && PrefersSeqScan(request.methods) &&
                              PenaltyOfUnordered(request.use, request.methods) == 0;
  if (direction.has_value() && direction->reverse && avoids_reverse) return std::nullopt;
  return direction;
}

double RowsOfTable(const TableStats* stats) {
  // A table that was small may have grown since.
  constexpr double kRowsMin = 1000;
  return stats == nullptr ? kTableRows : std::max(stats->rows, kRowsMin);
}

IndexChoice FullScan(const IndexRequest& request) {
  IndexChoice choice;
  choice.index = &request.table->primary();
  choice.rows_read = choice.rows = choice.cost = RowsOfTable(request.stats);
  return choice;
}

namespace {

// The request with columns in place of the expressions that indexes are over.
class OverColumns {
 public:
  explicit OverColumns(const IndexRequest& request) : request(request) {
    const TableDescriptor& table = *request.table;
    const auto is_key = [&](const ComputedColumn& column) {
      const uint32_t id = table.columns[static_cast<size_t>(column.ordinal)].id;
      return std::ranges::any_of(table.indexes, [&](const IndexDescriptor& index) {
        return std::ranges::find(index.columns, id, &IndexColumn::column_id) != index.columns.end();
      });
    };
    std::vector<ComputedColumn> keys;
    std::ranges::copy_if(request.computed, std::back_inserter(keys), is_key);
    const auto over_columns = [&](const ExprPtr& e) { return OverKeys(e, keys); };
    for (ExprPtr& condition : this->request.conditions) {
      const ExprPtr written = condition;
      condition = over_columns(condition);
      written_.emplace_back(condition, written);
    }
    for (ComputedColumn& column : this->request.computed) {
      if (!is_key(column)) column.value = over_columns(column.value);
    }
    // To others they are columns of another table.
    this->request.is_value = [is_value = request.is_value](const Expr& e) {
      return is_value(e) && !AnyNode(e, [](const Expr& node) {
               return node.kind == ExprKind::kColumn && node.index >= kFirstId;
             });
    };
    this->request.column_of = [keys, column_of = request.column_of](int ordinal) -> ColumnId {
      const bool key = std::ranges::find(keys, ordinal, &ComputedColumn::ordinal) != keys.end();
      return key ? IdOf(ordinal) : column_of(ordinal);
    };
  }

  // The conditions as they were written.
  ExprList Written(const ExprList& conditions) const {
    ExprList out;
    for (const ExprPtr& condition : conditions) {
      const auto found =
          std::ranges::find(written_, condition, &std::pair<ExprPtr, ExprPtr>::first);
      out.push_back(found == written_.end() ? condition : found->second);
    }
    return out;
  }

  IndexRequest request;

 private:
  // No column of a statement has such an id.
  static constexpr ColumnId kFirstId = 1 << 30;
  static ColumnId IdOf(int ordinal) { return kFirstId + ordinal; }

  // From the top: a key may have another one within.
  static ExprPtr OverKeys(const ExprPtr& e, const std::vector<ComputedColumn>& keys) {
    for (const ComputedColumn& key : keys) {
      if (Equal(*e, *key.value)) return MakeColumn(IdOf(key.ordinal), e->type);
    }
    ExprPtr out = e;
    for (size_t i = 0; i < e->args.size(); ++i) {
      ExprPtr arg = OverKeys(e->args[i], keys);
      if (arg == e->args[i]) continue;
      if (out == e) out = std::make_shared<Expr>(*e);
      std::const_pointer_cast<Expr>(out)->args[i] = std::move(arg);
    }
    return out;
  }

  std::vector<std::pair<ExprPtr, ExprPtr>> written_;
};

}  // namespace

IndexChoice ChooseIndex(const IndexRequest& request) {
  if (request.computed.empty()) return IndexChooser(request).Run();
  const OverColumns over(request);
  IndexChoice choice = IndexChooser(over.request).Run();
  choice.consumed = over.Written(choice.consumed);
  return choice;
}

double DistinctValues(const TableDescriptor& table, const TableStats* stats, uint32_t column_id) {
  const TableStats::Column* known = stats == nullptr ? nullptr : stats->FindColumn(column_id);
  if (known != nullptr) return std::max(known->distinct, 1.0);
  double distinct = 1 / kEqualPart;
  for (const IndexDescriptor& index : table.indexes) {
    if (index.inverted || index.columns[0].column_id != column_id) continue;
    distinct = std::max(distinct, RowsOfTable(stats) / RowsOfEqual(stats, index, 1));
  }
  return distinct;
}

size_t FixedColumns(const std::vector<KeyRange>& ranges, int array_column) {
  if (ranges.empty()) return 0;
  const KeyRange& first = ranges[0];
  size_t fixed = first.equal.size();
  if (array_column >= 0) fixed = std::min(fixed, static_cast<size_t>(array_column));
  const auto same = [](const ExprPtr& a, const ExprPtr& b) {
    return a == b || (a != nullptr && b != nullptr && Equal(*a, *b));
  };
  for (const KeyRange& range : ranges) {
    size_t i = 0;
    while (i < fixed && i < range.equal.size() && same(range.equal[i], first.equal[i])) ++i;
    fixed = i;
  }
  return fixed;
}

namespace {

bool HasColumn(std::span<const IndexColumn> columns, uint32_t id) {
  return std::ranges::find(columns, id, &IndexColumn::column_id) != columns.end();
}

// Whether entries that agree in all keys stand together.
bool AreTogether(const TableDescriptor& table, std::span<const IndexColumn> columns, size_t fixed,
                 const std::vector<OrdinalKey>& keys) {
  std::set<uint32_t> left;
  for (const OrdinalKey& key : keys) {
    const uint32_t id = table.columns[static_cast<size_t>(key.ordinal)].id;
    if (!HasColumn(columns.first(fixed), id)) left.insert(id);
  }
  for (size_t at = fixed; at < columns.size() && !left.empty(); ++at) {
    const uint32_t id = columns[at].column_id;
    if (left.erase(id) == 0 && !HasColumn(columns.first(at), id)) return false;
  }
  return left.empty();
}

}  // namespace

std::optional<Direction> OrderOf(const TableDescriptor& table, const IndexDescriptor& index,
                                 size_t fixed, const std::vector<OrdinalKey>& order, OrderUse use) {
  const std::vector<IndexColumn> columns = OrderingColumns(table, index);
  if (use == OrderUse::kGroup) {
    if (!AreTogether(table, columns, fixed, order)) return std::nullopt;
    return Direction{.reverse = false, .keys = order.size()};
  }
  const auto is_fixed = [&](uint32_t id) { return HasColumn(std::span(columns).first(fixed), id); };
  size_t at = fixed;
  std::optional<bool> reverse;
  size_t keys = 0;
  for (; keys < order.size(); ++keys) {
    const OrdinalKey& key = order[keys];
    const uint32_t column_id = table.columns[static_cast<size_t>(key.ordinal)].id;
    if (is_fixed(column_id)) continue;
    while (at < columns.size() && is_fixed(columns[at].column_id)) ++at;
    if (at >= columns.size()) {
      // What is left of the keys decides nothing.
      const bool decided = reverse.has_value() && (!index.unique || TellsRowsApart(table, index));
      if (decided) keys = order.size();
      break;
    }
    // NULLs are last ascending and first descending, in keys as in ORDER BY's defaults.
    if (columns[at].column_id != column_id || key.nulls_first != key.descending) break;
    if (!HasOrderedKeys(table.columns[static_cast<size_t>(key.ordinal)].type.id)) break;
    const bool backwards = key.descending != columns[at].descending;
    if (reverse.has_value() && *reverse != backwards) break;
    reverse = backwards;
    ++at;
  }
  // Columns with one value order nothing.
  if (!reverse.has_value() && keys < order.size()) return std::nullopt;
  return Direction{.reverse = reverse.value_or(false), .keys = keys};
}

}  // namespace steno::sql
