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

TEST(AuditEntry, NoSpellingOfAPasswordSurvives) {
  for (const char* sql : {
           "ALTER ROLE a PASSWORD 'hunter2'",
           "create user a encrypted PassWord/**/E'hunter2' LOGIN",
           "ALTER ROLE a PASSWORD 'x'\n'hunter2'",
           "ALTER ROLE a PASSWORD U&'hunter2'",
           "ALTER ROLE a PASSWORD $q$hunter2$q$ -- was hunter2",
           "DO $$ BEGIN EXECUTE format('ALTER ROLE a PASSWORD %L', 'hunter2'); END $$",
           "CREATE SUBSCRIPTION s CONNECTION 'postgres://a:hunter2@b' PUBLICATION p",
           "UPDATE users SET hash = crypt('hunter2', gen_salt('bf'))",
           "ALTER ROLE a PASSWORD 'hunter2",
       }) {
    EXPECT_TRUE(MayHoldSecret(sql)) << sql;
    EXPECT_EQ(WithoutStrings(sql).find("hunter2"), std::string::npos) << sql;
  }
}

TEST(AuditEntry, MentioningAPasswordHidesNoStructure) {
  EXPECT_EQ(WithoutStrings("DELETE /* password 'x' */ FROM t WHERE a='b' AND c = 1"),
            "DELETE FROM t WHERE a=<REDACTED> AND c = 1");
}

TEST(AuditEntry, StaysOnOneLine) {
  EXPECT_EQ(OnOneLine("a\nb\\n\r\x1b é"), "a\\nb\\\\n\\x0d\\x1b é");
}

}  // namespace
}  // namespace steno::sql
