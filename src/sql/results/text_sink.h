// TextSink: a ResultSink for statements that the node runs itself. Keeps their rows as text.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/results/result_sink.h"
#include "sql/types/io.h"

namespace steno::sql {

class TextSink : public ResultSink {
 public:
  void OnColumns(const std::vector<ResultColumn>&) override {}
  Task<bool> OnRows(const Batch& batch) override {
    for (size_t row = 0; row < batch.rows(); ++row) {
      std::vector<std::optional<std::string>>& texts = rows.emplace_back(batch.columns());
      for (size_t i = 0; i < texts.size(); ++i) {
        const Column& column = batch.column(i);
        if (!column.IsNull(row)) texts[i] = TextForMessage(column.type(), column.Get(row));
      }
    }
    co_return true;
  }
  void OnComplete(std::string_view completed) override { tag = completed; }
  void OnEmptyQuery() override {}
  void OnNotice(std::string_view, const SqlError&) override {}
  void OnCopyIn(const CopyDescription&) override {}
  Task<CopyInput> ReadCopyInput() override {
    co_return CopyInput{.kind = CopyInput::Kind::kFail, .data = "there is no input"};
  }
  void OnCopyOut(const CopyDescription&) override {}
  Task<bool> OnCopyRows(CopyRows) override { co_return false; }
  void OnCopyOutDone() override {}

  std::vector<std::vector<std::optional<std::string>>> rows;
  std::string tag;
};

}  // namespace steno::sql
