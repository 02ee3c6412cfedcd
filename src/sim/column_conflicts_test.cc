// Two sessions use one row. They must conflict if one changes a column that the other relies on,
// in whatever way it does, and otherwise both commit (ADR 19).
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

constexpr char kColumnConflict[] = "40001";

struct ColumnUse {
  std::string setup;
  std::string statement;  // relies on t.used in row 1
  bool whole_row = false;
};

std::vector<ColumnUse> ColumnUses() {
  return {
      {"", "SELECT used FROM t WHERE id = 1"},
      {"", "SELECT used + 1 FROM t WHERE id = 1"},
      {"", "SELECT 1 FROM t WHERE id = 1 AND used > 0"},
      {"", "SELECT id FROM t WHERE id IN (1, 2) ORDER BY used"},
      {"", "SELECT used FROM t WHERE alias = 1"},
      {"", "SELECT used FROM t WHERE place = 1"},
      {"", "SELECT 1 FROM t WHERE place = 1 AND used > 0 LIMIT 1"},
      {"", "SELECT b.used FROM t a JOIN t b ON b.id = a.place WHERE a.id = 1"},
      {"CREATE INDEX ON t (used)", "SELECT place FROM t WHERE used >= 1 AND used < 1000"},
      {"", "INSERT INTO copies SELECT used FROM t WHERE id = 1"},
      {"", "INSERT INTO copies VALUES (1) RETURNING (SELECT used FROM t WHERE id = 1)"},
      {"CREATE VIEW v AS SELECT id FROM t WHERE used > 0", "SELECT id FROM v WHERE id = 1"},
      {"ALTER TABLE t ADD twice int GENERATED ALWAYS AS (used * 2) VIRTUAL",
       "SELECT twice FROM t WHERE id = 1"},
      {"CREATE ROLE reader; GRANT ALL ON t, mine TO reader;"
       "ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON t USING (used > 0)",
       "SET LOCAL ROLE reader; SELECT id FROM t WHERE id = 1"},
      {"CREATE FUNCTION fits(n int) RETURNS bool LANGUAGE plpgsql AS"
       " 'BEGIN RETURN n <= (SELECT used FROM t WHERE id = 1); END';"
       "ALTER TABLE copies ADD CHECK (fits(n))",
       "INSERT INTO copies VALUES (1)"},
      {"CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS"
       " 'BEGIN NEW.n := (SELECT used FROM t WHERE id = 1); RETURN NEW; END';"
       "CREATE TRIGGER fill BEFORE INSERT ON copies FOR EACH ROW EXECUTE FUNCTION fill()",
       "INSERT INTO copies VALUES (0)"},
      // The row was written before the column existed.
      {"ALTER TABLE t DROP used; ALTER TABLE t ADD used int", "SELECT used FROM t WHERE id = 1"},
      {"ALTER TABLE t DROP used; ALTER TABLE t ADD used int DEFAULT 5",
       "SELECT used FROM t WHERE id = 1"},
      {"", "SELECT * FROM t WHERE id = 1", true},
      {"", "SELECT t FROM t WHERE id = 1", true},
      {"", "SELECT row_to_json(t) FROM t WHERE alias = 1", true},
      {"", "SELECT xmin FROM t WHERE id = 1", true},
      {"", "SELECT used FROM t WHERE id BETWEEN 1 AND 2", true},
  };
}

class ColumnConflicts : public ThreeNodesTest {
 protected:
  void MakeTables(const std::string& setup, bool split = false) {
    ASSERT_EQ(
        Second("DROP TABLE IF EXISTS t, copies, mine, theirs CASCADE;"
               "CREATE TABLE t (id int PRIMARY KEY, alias int UNIQUE, place int, used int,"
               " spare int);"
               "CREATE INDEX ON t (place); CREATE TABLE copies (n int);"
               "CREATE TABLE mine (id int PRIMARY KEY, n int);"
               "CREATE TABLE theirs (id int PRIMARY KEY, n int);"
               "INSERT INTO t SELECT i, i, i, i * 1000 - 999, 0 FROM generate_series(1, 200) i;"
               "INSERT INTO mine VALUES (1, 0); INSERT INTO theirs VALUES (1, 0)"),
        "");
    // A wait would move the commits whose timestamps these tests arrange.
    ASSERT_EQ(First("SET steno.reservation_timeout = 0"), "");
    ASSERT_EQ(Second("SET steno.reservation_timeout = 0"), "");
    if (!setup.empty()) ASSERT_EQ(Second(setup), "");
    ASSERT_EQ(Second("ANALYZE t"), "");
    if (split) ASSERT_EQ(Second("ALTER TABLE mine SPLIT AT VALUES (0)"), "");
  }

  // These return the SQLSTATE, or nothing on success.
  std::string First(std::string text) { return Code(first_node_, 1, std::move(text)); }
  std::string Second(std::string text) { return Code(0, 2, std::move(text)); }

  // The first session reads, and the second commits `change`. It also reads what the first will
  // write, which must therefore commit later.
  std::string CommitAfterChange(const std::string& read, const std::string& change) {
    Begin(read);
    EXPECT_EQ(Second(absl::StrCat("SELECT * FROM mine; ", change)), "");
    EXPECT_EQ(Second("SELECT * FROM mine"), "");
    return End("UPDATE mine SET n = n + 1 WHERE id = 1");
  }

  // The first session's read is outdated, so it can commit only at its old time. Its `change` is
  // then below the second session's read.
  std::string CommitBelowRead(const std::string& read, const std::string& change) {
    Begin("SELECT * FROM theirs");
    EXPECT_EQ(Second("UPDATE theirs SET n = n + 1"), "");
    EXPECT_EQ(Second(absl::StrCat("BEGIN; ", read, "; COMMIT")), "");
    return End(change);
  }

  int first_node_ = 0;

 private:
  // The savepoint keeps the server from hiding a conflict by a replay.
  void Begin(const std::string& read) {
    Wait(kNsPerSecond);
    EXPECT_EQ(First("BEGIN; SAVEPOINT first"), "");
    EXPECT_EQ(First(read), "");
  }
  std::string End(const std::string& write) {
    std::string code = First(write);
    const std::string committed = First("COMMIT");
    return code.empty() ? committed : code;
  }
  static Task<void> AskForCode(SqlConnection* sql, std::string text, std::string* code) {
    const SqlAnswer answer = co_await sql->Run(std::move(text));
    if (answer.has_value()) co_return;
    const sql::SqlError& error = answer.error();
    *code = error.sqlstate == kColumnConflict ? error.sqlstate : error.message;
  }
  std::string Code(int node, int client, std::string text) {
    std::string code;
    Run(node, AskForCode(cluster_.gateway(node, client).sql, std::move(text), &code));
    return code;
  }
};

constexpr char kChangeUsed[] = "UPDATE t SET used = coalesce(used, 0) + 1 WHERE id = 1";
constexpr char kChangeSpare[] = "UPDATE t SET spare = spare + 1 WHERE id = 1";

TEST_F(ColumnConflicts, OnlyAChangeOfWhatWasUsedConflicts) {
  for (const ColumnUse& use : ColumnUses()) {
    SCOPED_TRACE(absl::StrCat(use.setup, " | ", use.statement));
    first_node_ = (first_node_ + 1) % 3;
    MakeTables(use.setup);
    EXPECT_EQ(CommitAfterChange(use.statement, kChangeUsed), kColumnConflict);
    EXPECT_EQ(CommitBelowRead(use.statement, kChangeUsed), kColumnConflict);
    const std::string otherwise = use.whole_row ? kColumnConflict : "";
    EXPECT_EQ(CommitAfterChange(use.statement, kChangeSpare), otherwise);
    EXPECT_EQ(CommitBelowRead(use.statement, kChangeSpare), otherwise);
  }
}

TEST_F(ColumnConflicts, InCommitsOverRanges) {
  MakeTables("", /*split=*/true);
  const std::string read = "SELECT used FROM t WHERE id = 1";
  const std::string also = "; UPDATE mine SET n = 0 WHERE id = 1";
  EXPECT_EQ(CommitAfterChange(read, kChangeUsed), kColumnConflict);
  EXPECT_EQ(CommitAfterChange(read, kChangeSpare), "");
  EXPECT_EQ(CommitBelowRead(read, kChangeUsed + also), kColumnConflict);
  EXPECT_EQ(CommitBelowRead(read, kChangeSpare + also), "");
}

TEST_F(ColumnConflicts, EveryReadReliesOnTheRowsPresence) {
  MakeTables("");
  const std::string read = "SELECT id FROM t WHERE id = 1";
  EXPECT_EQ(CommitAfterChange(read, kChangeUsed), "");
  EXPECT_EQ(CommitBelowRead(read, "DELETE FROM t WHERE id = 1"), kColumnConflict);
  EXPECT_EQ(CommitAfterChange(read, "DELETE FROM t WHERE id = 1"), kColumnConflict);
  EXPECT_EQ(CommitBelowRead(read, "INSERT INTO t VALUES (1)"), kColumnConflict);
  EXPECT_EQ(CommitAfterChange(read, "INSERT INTO t VALUES (1)"), kColumnConflict);
}

TEST_F(ColumnConflicts, AForeignKeyReliesOnItsParentsPresenceAlone) {
  MakeTables("ALTER TABLE copies ADD FOREIGN KEY (n) REFERENCES t");
  // The first row reserves row ids, which would move the commit to the present.
  ASSERT_EQ(Second("INSERT INTO copies VALUES (3)"), "");
  EXPECT_EQ(CommitBelowRead("INSERT INTO copies VALUES (1)", kChangeUsed), "");
  EXPECT_EQ(CommitAfterChange("INSERT INTO copies VALUES (2)", "DELETE FROM t WHERE id = 2"),
            kColumnConflict);
}

TEST_F(ColumnConflicts, AnUpdateKeepsTheColumnsThatOthersHaveChanged) {
  MakeTables("ALTER TABLE t ADD CHECK (id > 1 OR used + spare <= 3)");
  ASSERT_EQ(First("BEGIN; SAVEPOINT first; SELECT used FROM t WHERE id = 1"), "");
  ASSERT_EQ(Second(kChangeSpare), "");
  EXPECT_EQ(Sql(0, "UPDATE t SET used = 2 WHERE id = 1 RETURNING spare"), "1");
  EXPECT_EQ(First("COMMIT"), "");
  ASSERT_EQ(First("BEGIN; SAVEPOINT first; SELECT spare FROM t WHERE id = 1"), "");
  ASSERT_EQ(Second("UPDATE t SET place = 7 WHERE id = 1"), "");
  EXPECT_EQ(Sql(0, "UPDATE t SET spare = 0 WHERE id = 1 RETURNING t"), "(1,1,7,2,0)");
  EXPECT_EQ(First("COMMIT"), "");
  ASSERT_EQ(First("BEGIN; SAVEPOINT first; SELECT spare FROM t WHERE id = 1"), "");
  ASSERT_EQ(Second(kChangeUsed), "");
  EXPECT_NE(First(kChangeSpare).find("violates check constraint"), std::string::npos);
}

}  // namespace
}  // namespace steno::sim
