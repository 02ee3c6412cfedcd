// An aggregate over a long scan, in two steps: the nodes that have the rows compute partial
// aggregates (scan_program.h), and the gateway combines them.
//
// Sums of floats are left out, because their rounding would depend on where the pages end.
#include <memory>
#include <utility>

#include "sql/catalog/table_codec.h"
#include "sql/exec/operators.h"
#include "sql/exec/pushdown/expr_codec.h"
#include "sql/exec/pushdown/pushed_scan.h"
#include "sql/plan/actuals.h"
#include "sql/plan/read_ordinals.h"
#include "sql/plan/scan_spans.h"
#include "sql/types/errors.h"
#include "sql/types/numeric/numeric.h"

namespace steno::sql {
namespace {

// Partial aggregates pay off if a group has at least this many rows.
constexpr double kRowsPerGroupMin = 16;
// More spans are short ones, which an ordinary scan reads many at a time.
constexpr size_t kPushedSpansMax = 4;

// How a call's value follows from the combined partial aggregates.
enum class Ending : uint8_t { kSame, kCount, kBigint, kAverage };

struct TwoSteps {
  ScanProgram program;
  AggregateNode combine;  // over the partial rows
  std::vector<Ending> endings;
};

AggregateCall CallOf(std::string_view name, ExprList args) {
  std::vector<TypeId> types;
  for (const ExprPtr& arg : args) types.push_back(arg->type.id);
  const SqlResult<ResolvedAggregate> found = ResolveAggregate(name, types, /*star=*/args.empty());
  CHECK(found.has_value()) << "no partial aggregate " << name;
  AggregateCall call;
  call.aggregate = found->aggregate;
  call.type = Type{found->result};
  call.args = std::move(args);
  return call;
}

// Adds the partial aggregates of `call`, whose expressions are portable. False: it has none.
bool AddSteps(const AggregateCall& call, TwoSteps* steps) {
  const std::string_view name = call.aggregate->name;
  const auto add = [&](std::string_view first, std::string_view second) {
    ScanProgram& program = steps->program;
    const auto slot = static_cast<int>(program.groups.size() + program.calls.size());
    AggregateCall& partial = program.calls.emplace_back(CallOf(first, call.args));
    partial.filter = call.filter;
    steps->combine.aggregates.push_back(CallOf(second, {MakeColumn(slot, partial.type)}));
  };
  // A user-defined aggregate may have the same name.
  if (std::ranges::count(FindAggregates(name), call.aggregate) == 0) return false;
  const TypeId type = call.args.empty() ? TypeId::kInvalid : call.args[0]->type.id;
  const bool is_exact = IsInteger(type) || type == TypeId::kNumeric;
  if (name == "count") {
    add("count", "sum");
    steps->endings.push_back(Ending::kCount);
  } else if (name == "sum" && is_exact) {
    add("sum", "sum");
    steps->endings.push_back(call.type.id == TypeId::kInt8 ? Ending::kBigint : Ending::kSame);
  } else if (name == "avg" && is_exact) {
    add("sum", "sum");
    add("count", "sum");
    steps->endings.push_back(Ending::kAverage);
  } else if ((name == "min" || name == "max" || name == "bool_and" || name == "bool_or") &&
             !IsTrueArray(type) && call.aggregate->added_in <= kOldestServedFormat) {
    add(name, name);
    steps->endings.push_back(Ending::kSame);
  } else {
    return false;
  }
  return true;
}

// Returns null unless all of the aggregate and of the scan's filter can be pushed down.
std::unique_ptr<TwoSteps> PlanTwoSteps(const AggregateNode& node, const ProjectNode* project,
                                       const ScanNode& scan, ExecContext* context) {
  bool is_whole = false;
  std::optional<ScanProgram> program = ProgramOf(scan, context, &is_whole);
  if (!program.has_value() || !is_whole) return nullptr;
  auto steps = std::make_unique<TwoSteps>();
  steps->program = *std::move(program);
  steps->program.aggregates = true;
  bool is_portable = true;
  const auto over_scan = [&](const ExprPtr& e) {
    ExprPtr portable =
        MakePortable(project == nullptr ? e : OverInputOf(*project, e), context->eval);
    is_portable = is_portable && portable != nullptr;
    return portable;
  };
  for (const int slot : node.group_slots) {
    steps->combine.group_slots.push_back(static_cast<int>(steps->program.groups.size()));
    steps->program.groups.push_back(
        over_scan(MakeColumn(slot, node.inputs[0]->types[static_cast<size_t>(slot)])));
  }
  for (AggregateCall call : node.aggregates) {
    if (call.distinct || !call.order_by.empty()) return nullptr;
    for (ExprPtr& arg : call.args) arg = over_scan(arg);
    if (call.filter != nullptr) call.filter = over_scan(call.filter);
    if (!is_portable || !AddSteps(call, steps.get())) return nullptr;
  }
  if (!is_portable) return nullptr;
  AggregateNode& combine = steps->combine;
  combine.inputs.push_back(std::make_unique<ValuesNode>());
  combine.inputs[0]->types = steps->program.PartialTypes();
  for (const ExprPtr& group : steps->program.groups) combine.types.push_back(group->type);
  for (const AggregateCall& call : combine.aggregates) combine.types.push_back(call.type);
  return steps;
}

// Returns the partial rows. It computes them itself for pages that come back as plain rows.
class PartialsCursor final : public Cursor {
 public:
  PartialsCursor(const AggregateNode& node, const ScanNode& scan, const TwoSteps& steps,
                 std::vector<kv::Span> spans, ExecContext* context)
      : node_(node),
        scan_(scan),
        program_(steps.program),
        types_(program_.PartialTypes()),
        context_(context),
        pages_(program_, std::move(spans), scan.reverse, /*reads_all=*/true, context),
        queue_(&types_) {
    ForEachPart([](PlanActuals::Part& part) { ++part.loops; });
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    while (queue_.empty() && !pages_.done()) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      const int64_t began_ns = context_->actuals == nullptr ? 0 : context_->actuals->now_ns();
      CO_ASSIGN_OR_RETURN(const PushedScan::Page page, co_await pages_.Next());
      CO_ASSIGN_OR_RETURN(ScanSummary summary, SummaryOf(page.reply));
      for (Row& row : summary.partials) queue_.Push(std::move(row));
      if (context_->actuals == nullptr) continue;
      const int64_t took_ns = context_->actuals->now_ns() - began_ns;
      context_->actuals->parts[&scan_].removed_rows += summary.rows_removed;
      ForEachPart([&](PlanActuals::Part& part) {
        part.rows += summary.rows_passed;
        part.total_ns += took_ns;
      });
    }
    co_return queue_.Pop(out);
  }

 private:
  // For EXPLAIN ANALYZE: the nodes below the aggregate have no cursors that would count.
  template <typename Note>
  void ForEachPart(Note note) const {
    if (context_->actuals == nullptr) return;
    note(context_->actuals->parts[&scan_]);
    if (node_.inputs[0].get() != &scan_) note(context_->actuals->parts[node_.inputs[0].get()]);
  }

  SqlResult<ScanSummary> SummaryOf(const kv::ScanReply& page) {
    if (!page.computed.empty()) {
      std::optional<ScanSummary> summary = DecodeScanSummary(page.computed, types_.size());
      if (!summary.has_value()) return errors::Internal("malformed partial aggregates");
      return *std::move(summary);
    }
    const std::unique_ptr<ScanProgramRun> run = ScanProgramRun::Make(program_);
    RETURN_IF_ERROR(run->Add(page));
    kv::ScanReply none;
    return run->Finish(&none);
  }

  const AggregateNode& node_;
  const ScanNode& scan_;
  const ScanProgram& program_;
  const std::vector<Type> types_;
  ExecContext* const context_;
  PushedScan pages_;
  RowQueue queue_;
};

SqlResult<Datum> EndCall(Ending ending, const Batch& combined, size_t column, size_t row) {
  const Datum& value = combined.Get(column, row);
  if (value.is_null()) return ending == Ending::kCount ? Datum::Int(0) : value;
  if (ending == Ending::kSame) return value;
  if (ending != Ending::kAverage) {
    return CastDatum(value, Type{TypeId::kNumeric}, Type{TypeId::kInt8}, CastContext::kExplicit);
  }
  ASSIGN_OR_RETURN(const Numeric average,
                   Numeric::Divide(value.as_numeric(), combined.Get(column + 1, row).as_numeric()));
  return Datum::FromNumeric(average);
}

// Decides at the first row, when the parameters are known, whether to push down.
class PushedAggregateCursor final : public Cursor {
 public:
  PushedAggregateCursor(const AggregateNode& node, const ProjectNode* project, const ScanNode& scan,
                        ExecContext* context)
      : node_(node), project_(project), scan_(scan), context_(context) {}

  void Close() override {
    if (cursor_ != nullptr) cursor_->Close();
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (cursor_ == nullptr) CO_RETURN_IF_ERROR(Open());
    if (steps_ == nullptr) co_return co_await cursor_->Next(out);
    Batch combined;
    CO_ASSIGN_OR_RETURN(const bool more, co_await cursor_->Next(&combined));
    if (!more) co_return false;
    *out = Batch(node_.types);
    size_t from = 0;
    for (size_t to = 0; to < node_.types.size(); ++to) {
      const size_t keys = node_.group_slots.size();
      const Ending ending = to < keys ? Ending::kSame : steps_->endings[to - keys];
      for (size_t row = 0; row < combined.rows(); ++row) {
        CO_ASSIGN_OR_RETURN(Datum value, EndCall(ending, combined, from, row));
        out->mutable_column(to).Append(std::move(value));
      }
      from += ending == Ending::kAverage ? 2 : 1;
    }
    out->SetRows(combined.rows());
    co_return true;
  }

 private:
  SqlStatus Open() {
    ASSIGN_OR_RETURN(std::vector<kv::Span> spans, SpansOf(scan_, *context_->eval));
    if (spans.size() <= kPushedSpansMax) steps_ = PlanTwoSteps(node_, project_, scan_, context_);
    if (steps_ == nullptr) {
      cursor_ = MakeAggregateOver(node_, OpenNode(*node_.inputs[0], context_), context_);
      return {};
    }
    auto partials =
        std::make_unique<PartialsCursor>(node_, scan_, *steps_, std::move(spans), context_);
    cursor_ = MakeAggregateOver(steps_->combine, std::move(partials), context_);
    return {};
  }

  const AggregateNode& node_;
  const ProjectNode* const project_;
  const ScanNode& scan_;
  ExecContext* const context_;
  std::unique_ptr<TwoSteps> steps_;  // null: the aggregate runs at the gateway alone
  CursorPtr cursor_;
};

}  // namespace

CursorPtr MakePushedAggregate(const AggregateNode& node, ExecContext* context) {
  // A sorted aggregate returns its first groups early.
  if (context->pushdown == Pushdown::kOff || !node.sets.empty() ||
      (node.sorted && !node.group_slots.empty()))
    return nullptr;
  const PhysicalNode* input = node.inputs[0].get();
  const ProjectNode* project = nullptr;
  if (input->kind == PhysicalKind::kProject) {
    project = &As<ProjectNode>(*input);
    input = input->inputs[0].get();
    if (!MaySkipRows(*project)) return nullptr;
  }
  if (input->kind != PhysicalKind::kScan) return nullptr;
  const ScanNode& scan = As<ScanNode>(*input);
  const bool reduces = node.group_slots.empty() || node.rows * kRowsPerGroupMin <= scan.rows ||
                       context->pushdown == Pushdown::kOn;
  if (!reduces || !IsLongScan(scan, *context) || scan.search.has_value() ||
      scan.lock.strength != kv::LockStrength::kNone)
    return nullptr;
  const RowReader reader(scan.table.get(), scan.table->FindIndex(scan.index_id),
                         OrdinalsRead(scan));
  return reader.covers() ? std::make_unique<PushedAggregateCursor>(node, project, scan, context)
                         : nullptr;
}

}  // namespace steno::sql
