// ActiveStatement: the StatementContext of a session while it serves one message of its client.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "base/statement_context.h"
#include "sql/session/state/interrupt.h"

namespace steno::sql {

class ActiveStatement final : public StatementContext {
 public:
  // `interrupt` and `memory` outlive it. `memory` and `text` may be null.
  ActiveStatement(const Interrupt* interrupt, MemoryPool* memory,
                  std::shared_ptr<const std::string> text)
      : StatementContext(memory), interrupt_(*interrupt), text_(std::move(text)) {}

  // The fingerprint is the queryid of pg_stat_statements, if the text is a single statement.
  std::string Describe() const override;
  void ThrowIfCancelled() const override;

 private:
  const Interrupt& interrupt_;
  const std::shared_ptr<const std::string> text_;
};

}  // namespace steno::sql
