// RowCollector: keeps what a statement of a function returns. Internal to this module.
#pragma once

#include <charconv>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/plpgsql/rows.h"
#include "sql/results/result_sink.h"

namespace steno::sql {

class RowCollector final : public ResultSink {
 public:
  RowCollector(RowStorage storage, ResultSink* notices) : notices_(notices) {
    rows.rows = RowBuffer(storage);
  }

  void OnColumns(const std::vector<ResultColumn>& columns) override {
    std::vector<std::string> names;
    std::vector<Type> types;
    for (const ResultColumn& column : columns) {
      names.push_back(column.name);
      types.push_back(column.type);
    }
    rows.returns_rows = true;
    rows.shape = plpgsql::RowShape::Of(std::move(names), std::move(types));
  }
  Task<bool> OnRows(const Batch& batch) override {
    if (status.has_value()) status = rows.rows.Add(batch);
    co_return status.has_value();
  }
  void OnComplete(std::string_view tag) override {
    // "INSERT 0 5", "UPDATE 3": the number comes last.
    const std::string_view number = tag.substr(tag.rfind(' ') + 1);
    std::from_chars(number.data(), number.data() + number.size(), rows.affected);
  }
  void OnEmptyQuery() override {}
  void OnNotice(std::string_view severity, const SqlError& notice) override {
    if (notices_ != nullptr) notices_->OnNotice(severity, notice);
  }
  void OnCopyIn(const CopyDescription&) override {}
  Task<CopyInput> ReadCopyInput() override {
    co_return CopyInput{CopyInput::Kind::kFail, "COPY from the client in a function"};
  }
  void OnCopyOut(const CopyDescription&) override {}
  Task<bool> OnCopyRows(CopyRows) override { co_return false; }
  void OnCopyOutDone() override {}

  plpgsql::Rows rows;
  SqlStatus status;

 private:
  ResultSink* const notices_;
};

}  // namespace steno::sql
