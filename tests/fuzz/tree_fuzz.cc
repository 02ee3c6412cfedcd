// A stored tree of any bytes is refused or can be printed, and what the parser makes comes back
// from its stored form.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/check.h"
#include "sql/catalog/trees/tree_codec.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

void ReadDamaged(const std::string& bytes) {
  const StoredSql stored = StoredSql::Body(bytes);
  if (!stored.is_tree()) return;
  stored.References();
  stored.text();
  TreeAsWritten(stored);
}

// The input is a statement, then perhaps a zero byte and pairs of an offset and a new byte.
void StoreAndDamage(const std::string& input) {
  const size_t end = std::min(input.find('\0'), input.size());
  const auto parsed = Parse(input.substr(0, end));
  if (!parsed.has_value() || parsed->empty()) return;
  const ast::Statement* const statement = (*parsed)[0].statement.get();
  const auto stored = EncodeTree(StoredSql::Form::kBody, {.statements = {statement}}, nullptr);
  if (!stored.has_value()) return;
  const SqlResult<SyntaxTree> tree = DecodeTree(*stored);
  CHECK(tree.has_value() && ToSql(*tree->statements[0]) == ToSql(*statement));
  std::string bytes = stored->bytes();
  for (size_t i = end + 1; i + 1 < input.size(); i += 2)
    bytes[static_cast<uint8_t>(input[i]) % bytes.size()] = input[i + 1];
  ReadDamaged(bytes);
}

}  // namespace
}  // namespace steno::sql

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string input(reinterpret_cast<const char*>(data), size);
  steno::sql::ReadDamaged(input);
  steno::sql::StoreAndDamage(input);
  return 0;
}
