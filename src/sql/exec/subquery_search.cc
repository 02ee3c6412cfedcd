#include "sql/exec/subquery_search.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sql/exec/buffers/row_storage.h"
#include "sql/exec/operators.h"
#include "sql/exec/row_set.h"
#include "sql/expr/array_lookups.h"
#include "sql/expr/function.h"
#include "sql/expr/row_in.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

class SubquerySearch final : public SpilledSubquery {
 public:
  SubquerySearch(RowBuffer rows, const PhysicalNode& plan, ExecContext* context)
      : rows_(std::move(rows)), plan_(plan), context_(context) {}

  SqlResult<Datum> Test(const Expr& test, std::span<const Datum> operands) override {
    const bool has_null = std::ranges::any_of(operands, &Datum::is_null);
    if (has_null && test.function->strict) return Datum::Null();
    ASSIGN_OR_RETURN(const Index* const index, IndexFor(test));
    if (index->values == nullptr) return Scan(rows_, test, operands, /*null_decides=*/false);
    if (has_null) return Scan(rows_, test, operands, /*null_decides=*/true);
    std::vector<Column> key(operands.size());
    for (size_t i = 0; i < key.size(); ++i) key[i].Append(operands[i]);
    ASSIGN_OR_RETURN(const bool found, index->values->Contains(PointersTo(key), 0));
    if (found) return Datum::Bool(!IsAll(test));
    return Scan(index->with_nulls, test, operands, /*null_decides=*/true);
  }

 private:
  struct Index {
    const FunctionDef* function;
    ExprPtr array;
    std::unique_ptr<RowSet> values;  // after the casts; null if the test is no equality
    RowBuffer with_nulls;            // the distinct rows that are or have a NULL
  };

  static bool IsOfRows(const Expr& test) { return test.kind == ExprKind::kFunction; }
  static bool IsAll(const Expr& test) { return !IsOfRows(test) && test.flag; }

  static GroupTable::Columns PointersTo(const std::vector<Column>& columns) {
    GroupTable::Columns pointers;
    for (const Column& column : columns) pointers.push_back(&column);
    return pointers;
  }

  // Returns the test's last argument over some rows from *next on, and advances it.
  SqlResult<ExprPtr> NextArray(const RowBuffer& rows, const Expr& test, size_t* next) const {
    constexpr int64_t kArrayBytes = 64 << 10;
    RETURN_IF_ERROR(CheckCancel(*context_));
    std::vector<Datum> elements;
    for (int64_t bytes = 0; *next < rows.size() && bytes < kArrayBytes; ++*next) {
      ASSIGN_OR_RETURN(const Row* const row, rows.Peek(*next));
      bytes += BytesOf(*row);
      elements.push_back(row->front());
    }
    const Datum array = Datum::FromArray(ArrayValue::Of(plan_.types[0].id, std::move(elements)));
    return Rewrite(test.args.back(), [&array](const ExprPtr& e) {
      return e->kind == ExprKind::kExecParam ? MakeConstant(e->type, array) : nullptr;
    });
  }

  // `null_decides`: no row can equal the operands, so the first unknown answer is final.
  SqlResult<Datum> Scan(const RowBuffer& rows, const Expr& test, std::span<const Datum> operands,
                        bool null_decides) const {
    Datum result = Datum::Bool(IsAll(test));
    if (rows.empty()) return result;
    Expr part = test;
    for (size_t i = 0; i < operands.size(); ++i) {
      part.args[i] = MakeConstant(test.args[i]->type, operands[i]);
    }
    for (size_t next = 0; next < rows.size();) {
      ASSIGN_OR_RETURN(part.args.back(), NextArray(rows, test, &next));
      ASSIGN_OR_RETURN(Datum answer, EvaluateConstant(part, *context_->eval));
      if (answer.is_null() ? null_decides : answer.as_bool() != IsAll(test)) return answer;
      if (answer.is_null()) result = Datum::Null();
    }
    return result;
  }

  SqlResult<const Index*> IndexFor(const Expr& test) {
    for (const Index& index : indexes_) {
      if (index.function == test.function && Equal(*index.array, *test.args.back())) return &index;
    }
    Index index{test.function, test.args.back(), nullptr, RowBuffer(RowStorageOf(*context_))};
    const bool is_equality = IsOfRows(test) ? test.function == RowInFunction()
                                            : ComparesByHash(test, ElementOf(index.array->type.id));
    if (is_equality) RETURN_IF_ERROR(Build(test, &index));
    indexes_.push_back(std::move(index));
    return &indexes_.back();
  }

  SqlStatus Build(const Expr& test, Index* index) const {
    std::vector<TypeId> types(test.args.size() - 1);
    for (size_t i = 0; i < types.size(); ++i) types[i] = test.args[i]->type.id;
    // The EvaluationScope of the test counts its allocations a second time.
    const int64_t bytes_max = SpillBlockBytes(*context_) / 2;
    index->values = std::make_unique<RowSet>(types, plan_, context_, bytes_max);
    for (size_t next = 0; next < rows_.size();) {
      const size_t begin = next;
      ASSIGN_OR_RETURN(const ExprPtr cast, NextArray(rows_, test, &next));
      ASSIGN_OR_RETURN(const Datum array, EvaluateConstant(*cast, *context_->eval));
      std::vector<Column> fields(types.size());
      for (const Datum& element : array.as_array().elements) {
        for (size_t i = 0; i < fields.size(); ++i) {
          fields[i].Append(IsOfRows(test) ? element.as_record().values[i] : element);
        }
      }
      ASSIGN_OR_RETURN(const auto added, index->values->Insert(PointersTo(fields), next - begin));
      for (const uint32_t row : added) {
        if (std::ranges::none_of(fields, [row](const Column& c) { return c.IsNull(row); }))
          continue;
        ASSIGN_OR_RETURN(Row with_null, rows_.Get(begin + row));
        RETURN_IF_ERROR(index->with_nulls.Add(std::move(with_null)));
      }
    }
    return {};
  }

  const RowBuffer rows_;
  const PhysicalNode& plan_;
  ExecContext* const context_;
  std::vector<Index> indexes_;  // the optimizer may have copied the test, and negated a copy
};

}  // namespace

std::unique_ptr<SpilledSubquery> MakeSubquerySearch(RowBuffer rows, const PhysicalNode& plan,
                                                    ExecContext* context) {
  return std::make_unique<SubquerySearch>(std::move(rows), plan, context);
}

}  // namespace steno::sql
