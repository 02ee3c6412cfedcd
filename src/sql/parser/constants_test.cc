#include "sql/parser/constants.h"

#include <gtest/gtest.h>

#include <string>

namespace steno::sql {
namespace {

TEST(WithoutConstants, NumbersThem) {
  EXPECT_EQ(WithoutConstants("SELECT * FROM t WHERE a = 'x' AND b < -1.5e3 LIMIT 10"),
            "SELECT * FROM t WHERE a = $1 AND b < -$2 LIMIT $3");
  EXPECT_EQ(WithoutConstants("INSERT INTO t VALUES ($2, E'\\n', $$y$$, B'01', U&'z')"),
            "INSERT INTO t VALUES ($2, $3, $4, $5, $6)");
}

TEST(WithoutConstants, LeavesNamesAndPlaces) {
  EXPECT_EQ(WithoutConstants("SELECT \"1\", a1 FROM t2 GROUP BY 1, 2 ORDER BY 2 DESC, 1 LIMIT 3"),
            "SELECT \"1\", a1 FROM t2 GROUP BY 1, 2 ORDER BY 2 DESC, 1 LIMIT $1");
  EXPECT_EQ(WithoutConstants("SELECT  a -- 'x'\n FROM t"), "SELECT  a -- 'x'\n FROM t");
}

TEST(WithoutComments, LeavesOneBlank) {
  EXPECT_EQ(WithoutComments("/* trace=1 */ SELECT a/**/b,  c -- x\n FROM \"/* t */\""),
            "SELECT a b,  c FROM \"/* t */\"");
  EXPECT_EQ(WithoutComments("SELECT /* a /* b */ */ $1 ..."), "SELECT $1 ...");
}

TEST(WithoutConstants, HidesSecrets) {
  EXPECT_EQ(WithoutConstants("ALTER ROLE a PASSWORD 'secret'"), "ALTER ROLE a PASSWORD $1");
}

TEST(WithoutConstants, CutsLongTexts) {
  const std::string long_string(2 * kCountedTextBytesMax, 's');
  EXPECT_EQ(WithoutConstants("SELECT 1, '" + long_string + "'"), "SELECT $1, ...");
}

}  // namespace
}  // namespace steno::sql
