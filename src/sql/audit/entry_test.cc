#include "sql/audit/entry.h"

#include <gtest/gtest.h>

namespace steno::sql {
namespace {

TEST(AuditEntry, QuotesFieldsAsCsv) {
  AuditSettings settings;
  settings.log_parameter = true;
  settings.log_parameter_max_size = 4;
  const AuditedStatement statement{.id = 2,
                                   .sub_id = 3,
                                   .text = "SELECT \"a\", $1",
                                   .parameters = {"x,y", std::nullopt, "too long"}};
  const AuditEntry entry{.audit_class = AuditClass::kRead, .command = "SELECT"};
  EXPECT_EQ(FormatAuditEntry(entry, statement, settings, /*repeated=*/false),
            R"(AUDIT: SESSION,2,3,READ,SELECT,,,"SELECT ""a"", $1",)"
            R"("""x,y"",,<long param suppressed>")");
}

TEST(AuditEntry, StaysOnOneLine) {
  EXPECT_EQ(OnOneLine("a\nb\\n\r\x1b é"), "a\\nb\\\\n\\x0d\\x1b é");
}

}  // namespace
}  // namespace steno::sql
