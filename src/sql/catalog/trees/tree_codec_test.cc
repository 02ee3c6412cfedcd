#include "sql/catalog/trees/tree_codec.h"

#include <gtest/gtest.h>

#include <sstream>
#include <string>

#include "absl/strings/escaping.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"
#include "testing/datadriven.h"

namespace steno::sql {
namespace {

SqlResult<StoredSql> EncodedStatement(const std::string& sql) {
  ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed, Parse(sql));
  return EncodeTree(StoredSql::Form::kBody, {.statements = {parsed[0].statement.get()}}, nullptr);
}

// The bytes in the golden file are format: stores have them.
class TreeCodecRunner final : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }

  std::string Run(const datadriven::Command& command) override {
    if (command.name != "encode") return command.Unknown();
    const SqlResult<StoredSql> stored = EncodedStatement(command.input);
    if (!stored.has_value()) return "ERROR " + stored.error().message + "\n";
    constexpr size_t kWidth = 96;
    const std::string hex = absl::BytesToHexString(stored->bytes());
    std::string out;
    for (size_t at = 0; at < hex.size(); at += kWidth) out += hex.substr(at, kWidth) + "\n";
    return out;
  }
};

STENO_REGISTER_DATA_TESTS(TreeCodec, "testdata/trees", TreeCodecRunner);

TEST(TreeCodecTest, RefusesEachTruncatedTree) {
  const SqlResult<StoredSql> stored =
      EncodedStatement("SELECT a + 1, f(b) FROM t JOIN u USING (c) WHERE d IN (SELECT 1)");
  ASSERT_TRUE(stored.has_value());
  ASSERT_TRUE(DecodeTree(*stored).has_value());
  for (size_t size = 0; size < stored->bytes().size(); ++size)
    EXPECT_FALSE(DecodeTree(StoredSql::Body(stored->bytes().substr(0, size))).has_value()) << size;
}

TEST(TreeCodecTest, PrintsOrRefusesEachTreeWithAChangedByte) {
  const SqlResult<StoredSql> stored = EncodedStatement(
      "WITH w AS (VALUES (1)) SELECT CASE a WHEN 1 THEN b[1] END, sum(c) OVER (ORDER BY 1) FROM w");
  ASSERT_TRUE(stored.has_value());
  for (size_t at = 0; at < stored->bytes().size(); ++at) {
    for (int value = 0; value < 256; ++value) {
      std::string bytes = stored->bytes();
      bytes[at] = static_cast<char>(value);
      TreeAsWritten(StoredSql::Body(bytes));
    }
  }
}

}  // namespace
}  // namespace steno::sql
