// ProgramContext: stands in for a statement while a node runs another node's program. Internal to
// this directory.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {

// Lets a failed check, a failed allocation or a long computation end the run, not the process.
class ProgramContext final : public StatementInDatabase {
 public:
  // `rules` outlives it.
  ProgramContext(MemoryPool* memory, const TextRules* rules, std::function<bool()> is_late)
      : StatementInDatabase(memory, rules), is_late_(std::move(is_late)) {}
  std::string Describe() const override { return "statement=pushdown"; }
  void ThrowIfCancelled() const override {
    if (is_late_ && is_late_()) AbortStatement(errors::QueryCanceled());
  }

 private:
  const std::function<bool()> is_late_;
};

}  // namespace steno::sql
