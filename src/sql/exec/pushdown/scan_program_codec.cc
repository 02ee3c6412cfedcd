// ScanProgram as bytes.
#include <memory>
#include <utility>

#include "sql/exec/pushdown/expr_codec.h"
#include "sql/exec/pushdown/program_codec.h"
#include "sql/exec/pushdown/scan_program.h"

namespace steno::sql {
namespace {

constexpr uint8_t kProgramVersion = 1;

class ExprReader {
 public:
  ExprReader(ByteReader* in, std::vector<Type> columns) : in_(in), columns_(std::move(columns)) {}

  bool Required(ExprPtr* e) {
    *e = DecodeExpr(in_, columns_);
    return *e != nullptr;
  }
  bool Optional(ExprPtr* e) {
    bool is_there = false;
    return DecodeFlag(in_, &is_there) && (!is_there || Required(e));
  }
  bool List(ExprList* list) {
    return DecodeList(in_, list, [this](ExprPtr* e) { return Required(e); });
  }
  bool Key(AggregateOrder* key) {
    return Required(&key->expr) && DecodeFlag(in_, &key->descending) &&
           DecodeFlag(in_, &key->nulls_first);
  }
  bool Call(AggregateCall* call) {
    std::string_view name;
    std::vector<Type> params;
    const auto param = [this](Type* type) { return DecodeType(in_, type); };
    if (!in_->String(&name) || !DecodeList(in_, &params, param)) return false;
    for (const AggregateDef* aggregate : FindAggregates(name)) {
      if (std::ranges::equal(aggregate->params, params, {}, {}, &Type::id))
        call->aggregate = aggregate;
    }
    return call->aggregate != nullptr && DecodeType(in_, &call->type) && List(&call->args) &&
           call->args.size() == params.size() && Optional(&call->filter);
  }

 private:
  ByteReader* const in_;
  const std::vector<Type> columns_;
};

}  // namespace

std::string EncodeScanProgram(const ScanProgram& program) {
  ByteWriter out;
  const auto expr = [&out](const ExprPtr& e) { EncodeExpr(*e, &out); };
  out.U8(kProgramVersion);
  EncodeLayout(*program.table, *program.table->FindIndex(program.index_id), &out);
  EncodeList(program.ordinals, &out, [&out](int ordinal) { out.SignedVarint(ordinal); });
  EncodeOptional(program.filter, &out);
  out.SignedVarint(program.top.rows);
  EncodeList(program.top.keys, &out, [&](const AggregateOrder& key) {
    expr(key.expr);
    out.U8(key.descending ? 1 : 0);
    out.U8(key.nulls_first ? 1 : 0);
  });
  out.U8(program.aggregates ? 1 : 0);
  EncodeList(program.groups, &out, expr);
  EncodeList(program.calls, &out, [&](const AggregateCall& call) {
    out.String(call.aggregate->name);
    EncodeList(call.aggregate->params, &out, [&out](TypeId param) { EncodeType({param}, &out); });
    EncodeType(call.type, &out);
    EncodeList(call.args, &out, expr);
    EncodeOptional(call.filter, &out);
  });
  return out.Take();
}

std::optional<ScanProgram> DecodeScanProgram(std::string_view bytes) {
  ByteReader in(bytes);
  ScanProgram program;
  uint8_t version = 0;
  if (!in.U8(&version) || version != kProgramVersion) return std::nullopt;
  program.table = DecodeLayout(&in);
  if (program.table == nullptr) return std::nullopt;
  program.index_id = program.table->indexes.back().id;
  const auto ordinal = [&](int* to) {
    int64_t value = 0;
    if (!in.SignedVarint(&value) || value < -1 || value >= std::ssize(program.table->columns))
      return false;
    *to = -1;
    if (value >= 0 && std::ranges::count(program.ordinals, value) > 0) return false;
    *to = static_cast<int>(value);
    return true;
  };
  if (!DecodeList(&in, &program.ordinals, ordinal)) return std::nullopt;
  ExprReader exprs(&in, program.ColumnTypes());
  const bool read =
      exprs.Optional(&program.filter) && in.SignedVarint(&program.top.rows) &&
      program.top.rows >= 0 &&
      DecodeList(&in, &program.top.keys, [&](AggregateOrder* key) { return exprs.Key(key); }) &&
      DecodeFlag(&in, &program.aggregates) && exprs.List(&program.groups) &&
      DecodeList(&in, &program.calls, [&](AggregateCall* call) { return exprs.Call(call); });
  if (!read || !in.empty()) return std::nullopt;
  return program;
}

}  // namespace steno::sql
