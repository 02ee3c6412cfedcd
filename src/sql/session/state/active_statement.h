// ActiveStatement: the StatementContext of a session while it serves one message of its client.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "sql/services/interrupt/await_apart.h"

namespace steno::sql {

class ActiveStatement final : public InterruptibleStatement {
 public:
  // `interrupt`, `memory` and `rules` outlive it. `memory` and `text` may be null.
  ActiveStatement(Interrupt* interrupt, MemoryPool* memory, const TextRules* rules,
                  std::shared_ptr<const std::string> text)
      : InterruptibleStatement(interrupt, memory, rules), text_(std::move(text)) {}

  // The fingerprint is the queryid of pg_stat_statements, if the text is a single statement.
  std::string Describe() const override;

 private:
  const std::shared_ptr<const std::string> text_;
};

}  // namespace steno::sql
