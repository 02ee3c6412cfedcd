#include "sql/exec/pushdown/scan_program.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "base/bytes.h"
#include "sql/catalog/table_codec.h"
#include "sql/exec/buffers/group_table.h"
#include "sql/exec/buffers/sorter.h"
#include "sql/exec/operators.h"
#include "sql/exec/pushdown/program_context.h"
#include "sql/exec/sliced_input.h"
#include "sql/expr/array_lookups.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

// The expressions that are evaluated for each row.
ExprList ExprsOf(const ScanProgram& program) {
  ExprList all = program.groups;
  for (const AggregateOrder& key : program.top.keys) all.push_back(key.expr);
  for (const AggregateCall& call : program.calls) {
    all.insert(all.end(), call.args.begin(), call.args.end());
    all.push_back(call.filter);
  }
  all.push_back(program.filter);
  std::erase(all, nullptr);
  return all;
}

// Decodes the columns that expressions need, and filters the rows.
class FilteringRun : public ScanProgramRun {
 public:
  explicit FilteringRun(ScanProgram program)
      : ScanProgramRun(program.table->text_rules),
        program_(std::move(program)),
        types_(program_.ColumnTypes()),
        reader_(program_.table.get(), program_.table->FindIndex(program_.index_id),
                NeededOrdinals()),
        rows_at_once_(RowsAtOnce(ExprsOf(program_))) {}

  bool drops_rows() const final {
    return program_.filter != nullptr || program_.top.rows > 0 || program_.aggregates;
  }
  SqlStatus Add(const kv::ScanReply& page) final {
    for (size_t begin = 0; begin < page.rows.size(); begin += rows_at_once_) {
      AbortIfCancelled();
      const size_t rows = std::min(page.rows.size() - begin, rows_at_once_);
      Batch batch(types_);
      if (!reader_.Decode(page, begin, rows, &batch)) return Damaged();
      for (size_t c = 0; c < batch.columns(); ++c) batch.mutable_column(c).Resize(rows);
      batch.SetRows(rows);
      ASSIGN_OR_RETURN(std::vector<uint32_t> passing, Passing(program_.filter, batch));
      summary_.rows_passed += std::ssize(passing);
      summary_.rows_removed += static_cast<int64_t>(rows - passing.size());
      if (passing.empty()) continue;
      if (passing.size() < rows) batch = Select(batch, passing);
      for (uint32_t& row : passing) row += static_cast<uint32_t>(begin);
      RETURN_IF_ERROR(Take(batch, page, passing));
    }
    return {};
  }

 protected:
  // Row i of `batch` is entry entries[i] of `page`.
  virtual SqlStatus Take(const Batch& batch, const kv::ScanReply& page,
                         std::span<const uint32_t> entries) = 0;

  SqlResult<std::vector<uint32_t>> Passing(const ExprPtr& filter, const Batch& batch) {
    if (filter != nullptr) return EvaluateFilter(*filter, batch, eval_, &lookups_);
    std::vector<uint32_t> all(batch.rows());
    std::iota(all.begin(), all.end(), 0);
    return all;
  }
  // Returns the values of `e`, which are in `batch` or in `*computed`.
  SqlResult<const Column*> ValuesOf(const Expr& e, const Batch& batch, Column* computed) {
    if (e.kind == ExprKind::kColumn) return &batch.column(static_cast<size_t>(e.index));
    RETURN_IF_ERROR(Evaluate(e, batch, eval_, computed));
    return computed;
  }
  SqlError Damaged() const {
    return errors::DataCorrupted("a damaged row of table \"" + program_.table->name + "\"");
  }
  const ScanProgram& program() const { return program_; }
  EvalContext& eval() { return eval_; }
  const ScanSummary& summary() const { return summary_; }

 private:
  std::vector<int> NeededOrdinals() const {
    std::set<int> slots;
    for (const ExprPtr& e : ExprsOf(program_)) CollectColumns(*e, &slots);
    std::vector<int> needed(program_.ordinals.size(), -1);
    for (const int slot : slots)
      needed[static_cast<size_t>(slot)] = program_.ordinals[static_cast<size_t>(slot)];
    return needed;
  }

  const ScanProgram program_;
  const std::vector<Type> types_;
  const RowReader reader_;
  const size_t rows_at_once_;
  EvalContext eval_;
  ArrayLookups lookups_;
  ScanSummary summary_;
};

// Returns the entries that pass.
class EntriesRun : public FilteringRun {
 public:
  explicit EntriesRun(ScanProgram source) : FilteringRun(std::move(source)) {
    const TableDescriptor& table = *program().table;
    for (const int ordinal : program().ordinals) {
      if (ordinal >= 0) wanted_ids_.push_back(table.columns[static_cast<size_t>(ordinal)].id);
    }
    std::ranges::sort(wanted_ids_);
    // The value of a secondary entry may hold the primary key.
    projects_ =
        program().index_id == table.primary().id && wanted_ids_.size() < table.columns.size();
  }

  int64_t bytes() const override { return std::ssize(out_.arena); }
  SqlResult<ScanSummary> Finish(kv::ScanReply* entries) override {
    *entries = std::move(out_);
    return summary();
  }

 protected:
  SqlStatus Take(const Batch& /*batch*/, const kv::ScanReply& page,
                 std::span<const uint32_t> entries) override {
    for (const uint32_t entry : entries) {
      RETURN_IF_ERROR(Keep(page.key(entry), page.value(entry), page.rows[entry].version));
    }
    return {};
  }
  SqlStatus Keep(kv::KeyView key, std::string_view value, kv::Timestamp version) {
    if (projects_) {
      projected_.clear();
      ValueEncoder encoder(std::move(projected_));
      ValueDecoder decoder(value);
      auto wanted = wanted_ids_.begin();
      for (Datum datum; wanted != wanted_ids_.end() && decoder.Next();) {
        while (wanted != wanted_ids_.end() && *wanted < decoder.column_id()) ++wanted;
        if (wanted == wanted_ids_.end() || *wanted != decoder.column_id()) continue;
        if (decoder.Read(&datum)) encoder.Add(*wanted++, datum);
      }
      if (!decoder.ok()) return Damaged();
      projected_ = encoder.Take();
      value = projected_;
    }
    out_.Append(key, value, version);
    return {};
  }

 private:
  std::vector<uint32_t> wanted_ids_;
  bool projects_ = false;
  std::string projected_;
  kv::ScanReply out_;
};

// Returns only those that come first in the order of `top`. Of equal rows the earlier ones win.
class TopRun final : public EntriesRun {
 public:
  explicit TopRun(ScanProgram source)
      : EntriesRun(std::move(source)), order_(OrderOf(program().top)) {}

  int64_t bytes() const override { return bytes_; }
  SqlResult<ScanSummary> Finish(kv::ScanReply* entries) override {
    Prune();
    std::ranges::sort(best_, {}, &Candidate::number);
    for (const Candidate& row : best_) RETURN_IF_ERROR(Keep(row.key, row.value, row.version));
    return EntriesRun::Finish(entries);
  }

 private:
  struct Candidate {
    Row sort_key;
    int64_t number = 0;
    kv::Key key;
    std::string value;
    kv::Timestamp version;
  };

  static RowOrder OrderOf(const TopRows& top) {
    std::vector<SortKey> keys;
    std::vector<Type> types;
    for (const AggregateOrder& key : top.keys) {
      keys.push_back({static_cast<int>(keys.size()), key.descending, key.nulls_first});
      types.push_back(key.expr->type);
    }
    return {std::move(keys), types};
  }
  static auto SlotsOf(const Row& row) {
    return [&row](size_t slot) -> const Datum& { return row[slot]; };
  }

  SqlStatus Take(const Batch& batch, const kv::ScanReply& page,
                 std::span<const uint32_t> entries) override {
    const std::vector<AggregateOrder>& keys = program().top.keys;
    std::vector<Column> computed(keys.size());
    std::vector<const Column*> columns(keys.size());
    for (size_t k = 0; k < keys.size(); ++k) {
      ASSIGN_OR_RETURN(columns[k], ValuesOf(*keys[k].expr, batch, &computed[k]));
    }
    for (size_t i = 0; i < entries.size(); ++i) {
      const auto slots = [&](size_t slot) -> const Datum& { return columns[slot]->Get(i); };
      if (last_.has_value() && order_.Compare(slots, SlotsOf(*last_)) >= 0) continue;
      Row sort_key;
      for (const Column* column : columns) sort_key.push_back(column->Get(i));
      const uint32_t entry = entries[i];
      best_.push_back({std::move(sort_key), ++taken_, kv::Key(page.key(entry)),
                       std::string(page.value(entry)), page.rows[entry].version});
      if (std::ssize(best_) >= 2 * program().top.rows) Prune();
    }
    return {};
  }

  void Prune() {
    if (std::ssize(best_) > program().top.rows) {
      const auto end = best_.begin() + program().top.rows;
      std::nth_element(best_.begin(), end - 1, best_.end(),
                       [this](const Candidate& a, const Candidate& b) {
                         const int order = order_.Compare(SlotsOf(a.sort_key), SlotsOf(b.sort_key));
                         return order != 0 ? order < 0 : a.number < b.number;
                       });
      best_.erase(end, best_.end());
      last_ = best_.back().sort_key;
    }
    bytes_ = 0;
    for (const Candidate& row : best_) bytes_ += std::ssize(row.key) + std::ssize(row.value);
  }

  const RowOrder order_;
  std::vector<Candidate> best_;
  std::optional<Row> last_;  // enough rows come no later than this sort key
  int64_t taken_ = 0;
  int64_t bytes_ = 0;  // of best_, after the last Prune
};

// Returns one row for each group, in the order in which the groups first came.
class AggregatingRun final : public FilteringRun {
 public:
  explicit AggregatingRun(ScanProgram source)
      : FilteringRun(std::move(source)), groups_(KeyTypesOf(program())) {}

  int64_t bytes() const override { return groups_.bytes(); }
  SqlResult<ScanSummary> Finish(kv::ScanReply* /*entries*/) override {
    ScanSummary result = summary();
    const size_t calls = program().calls.size();
    for (size_t group = 0; group < groups_.size(); ++group) {
      Row& row = result.partials.emplace_back(groups_.key(group).begin(), groups_.key(group).end());
      for (size_t call = 0; call < calls; ++call) {
        ASSIGN_OR_RETURN(row.emplace_back(), accumulators_[group * calls + call]->Finish(eval()));
      }
    }
    return result;
  }

 private:
  static std::vector<TypeId> KeyTypesOf(const ScanProgram& program) {
    std::vector<TypeId> types;
    for (const ExprPtr& group : program.groups) types.push_back(group->type.id);
    return types;
  }

  SqlStatus Take(const Batch& batch, const kv::ScanReply& /*page*/,
                 std::span<const uint32_t> /*entries*/) override {
    std::vector<Column> computed(program().groups.size());
    GroupTable::Columns key(computed.size());
    for (size_t k = 0; k < computed.size(); ++k) {
      ASSIGN_OR_RETURN(key[k], ValuesOf(*program().groups[k], batch, &computed[k]));
    }
    std::vector<uint32_t> numbers(batch.rows());
    for (size_t row = 0; row < batch.rows(); ++row) {
      const bool is_same = row > 0 && (key.empty() || groups_.Has(numbers[row - 1], key, row));
      numbers[row] = is_same ? numbers[row - 1] : GroupOf(key, row);
    }
    for (size_t call = 0; call < program().calls.size(); ++call) {
      const ExprPtr& filter = program().calls[call].filter;
      if (filter == nullptr) {
        RETURN_IF_ERROR(Accumulate(call, batch, numbers));
        continue;
      }
      ASSIGN_OR_RETURN(std::vector<uint32_t> rows, Passing(filter, batch));
      const Batch selected = Select(batch, rows);
      for (uint32_t& row : rows) row = numbers[row];
      if (!rows.empty()) RETURN_IF_ERROR(Accumulate(call, selected, rows));
    }
    return {};
  }

  uint32_t GroupOf(const GroupTable::Columns& key, size_t row) {
    const size_t hash = groups_.Hash(key, row);
    const uint32_t found = groups_.Find(key, row, hash);
    if (found != GroupTable::kNone) return found;
    for (const AggregateCall& call : program().calls) {
      std::vector<Type> types;
      for (const ExprPtr& arg : call.args) types.push_back(arg->type);
      accumulators_.push_back(call.aggregate->make(types, call.type));
    }
    return groups_.Add(key, row, hash);
  }

  // Partial aggregates have at most one argument.
  SqlStatus Accumulate(size_t call, const Batch& batch, std::span<const uint32_t> numbers) {
    const ExprList& args = program().calls[call].args;
    Column computed;
    std::span<const Datum> values;
    if (!args.empty()) {
      ASSIGN_OR_RETURN(const Column* column, ValuesOf(*args[0], batch, &computed));
      values = column->values();
      if (program().groups.empty()) return accumulators_[call]->AddAll(values, eval());
    }
    const size_t calls = program().calls.size();
    for (size_t row = 0; row < numbers.size(); ++row) {
      Accumulator& accumulator = *accumulators_[numbers[row] * calls + call];
      RETURN_IF_ERROR(accumulator.Add(args.empty() ? values : values.subspan(row, 1), eval()));
    }
    return {};
  }

  GroupTable groups_;
  std::vector<std::unique_ptr<Accumulator>> accumulators_;  // by group, then by call
};

std::string EncodeScanSummary(const ScanSummary& summary) {
  ByteWriter out;
  out.SignedVarint(summary.rows_removed);
  out.SignedVarint(summary.rows_passed);
  for (const Row& row : summary.partials) {
    ValueEncoder values;
    for (size_t i = 0; i < row.size(); ++i) values.Add(static_cast<uint32_t>(i + 1), row[i]);
    out.String(values.Take());
  }
  return out.Take();
}

}  // namespace

std::vector<Type> ScanProgram::ColumnTypes() const {
  std::vector<Type> types;
  types.reserve(ordinals.size());
  for (const int ordinal : ordinals) {
    types.push_back(ordinal < 0 ? Type{TypeId::kBool}
                                : table->columns[static_cast<size_t>(ordinal)].type);
  }
  return types;
}

std::vector<Type> ScanProgram::PartialTypes() const {
  std::vector<Type> types;
  for (const ExprPtr& group : groups) types.push_back(group->type);
  for (const AggregateCall& call : calls) types.push_back(call.type);
  return types;
}

std::optional<ScanSummary> DecodeScanSummary(std::string_view computed, size_t width) {
  ByteReader in(computed);
  ScanSummary summary;
  if (!in.SignedVarint(&summary.rows_removed) || !in.SignedVarint(&summary.rows_passed))
    return std::nullopt;
  for (std::string_view bytes; !in.empty();) {
    if (!in.String(&bytes)) return std::nullopt;
    ValueDecoder values(bytes);
    for (Datum& value : summary.partials.emplace_back(width)) {
      if (!values.Next() || !values.Read(&value)) return std::nullopt;
    }
  }
  return summary;
}

std::unique_ptr<ScanProgramRun> ScanProgramRun::Make(ScanProgram program) {
  if (program.aggregates) return std::make_unique<AggregatingRun>(std::move(program));
  if (program.top.rows > 0) return std::make_unique<TopRun>(std::move(program));
  return std::make_unique<EntriesRun>(std::move(program));
}

std::unique_ptr<ScanProgramRun> ScanProgramRun::Decode(std::string_view bytes) {
  std::optional<ScanProgram> program = DecodeScanProgram(bytes);
  return program.has_value() ? Make(*std::move(program)) : nullptr;
}

bool ScanProgramRun::TryAdd(const kv::ScanReply& page, MemoryPool* memory,
                            std::function<bool()> is_late) {
  const ProgramContext context(memory, &rules_, std::move(is_late));
  return Contain([&] { return Add(page); }).has_value();
}

bool ScanProgramRun::TryFinish(MemoryPool* memory, kv::ScanReply* reply) {
  const ProgramContext context(memory, &rules_, nullptr);
  kv::ScanReply entries;
  const SqlResult<ScanSummary> summary = Contain([&] { return Finish(&entries); });
  if (!summary.has_value()) return false;
  entries.computed = EncodeScanSummary(*summary);
  *reply = std::move(entries);
  return true;
}

}  // namespace steno::sql
