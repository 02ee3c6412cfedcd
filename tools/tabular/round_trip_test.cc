// Random tables, written as CSV with or without a header, must come back with all their values.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/rng.h"
#include "tabular/proposal.h"
#include "tabular/rows_as_copy.h"
#include "tabular/source.h"

namespace steno::tabular {
namespace {

using sql::TypeId;

constexpr TypeId kRandomTypes[] = {TypeId::kInt8, TypeId::kNumeric, TypeId::kDate, TypeId::kText};

std::string RandomValue(TypeId type, Rng& rng) {
  if (type == TypeId::kInt8) return std::to_string(rng.Between(3000, 900'000));
  const int64_t a = rng.Between(1, 12);
  const int64_t b = rng.Between(13, 28);
  if (type == TypeId::kNumeric) return fmt::format("{}.{}", a, b);
  if (type == TypeId::kDate) return fmt::format("2024-{:02}-{}", a, b);
  return fmt::format("Name {}{}", static_cast<char>('a' + a), static_cast<char>('a' + b - 13));
}

// Names as files have them, but none that is a plausible value of its own column.
std::string RandomName(TypeId type, size_t column, Rng& rng) {
  switch (rng.Below(7)) {
    case 0:
      return type == TypeId::kDate ? "day" : fmt::format("1/{}/20", 13 + column);
    case 1:
      return fmt::format("{} pop", 2000 + column);
    case 2:
      return fmt::format("{}h", 1 + column);
    case 3:
      return fmt::format("{}_murders", 2010 + column);
    case 4:
      return std::to_string(1990 + column);
    case 5:
      return "";
    default:
      return fmt::format("column {}", static_cast<char>('a' + column));
  }
}

struct RandomTable {
  std::string file;
  std::string copy_text;
  std::vector<std::string> names;  // empty without a header
  std::vector<TypeId> types;
};

// The first column has numbers and an ordinary name, so that the header can be told from a row.
RandomTable MakeRandomTable(Rng& rng) {
  RandomTable table;
  std::vector<TypeId> drawn = {TypeId::kInt8};
  for (int64_t i = rng.Between(1, 6); i > 0; --i) drawn.push_back(kRandomTypes[rng.Below(4)]);
  table.types = drawn;
  const std::string separator(1, ",;\t|"[rng.Below(4)]);
  if (rng.Chance(2, 3)) {
    for (size_t i = 0; i < drawn.size(); ++i) {
      table.names.push_back(i == 0 ? "id" : RandomName(drawn[i], i, rng));
    }
    if (table.names[1].empty()) table.names[1] = "second";  // one name alone is a title
    table.file = fmt::format("{}\n", fmt::join(table.names, separator));
  }
  const int64_t rows = rng.Between(10, 40);
  const int64_t odd_row = rng.Chance(1, 2) ? rng.Between(2, rows - 1) : -1;
  for (int64_t row = 0; row < rows; ++row) {
    std::vector<std::string> values;
    values.reserve(drawn.size());
    for (const TypeId type : drawn) values.push_back(RandomValue(type, rng));
    if (row == odd_row) {
      const size_t column = rng.Below(drawn.size());
      values[column] = rng.Chance(1, 2) ? "At-Large" : "16a";
      table.types[column] = TypeId::kText;
    }
    table.file += fmt::format("{}\n", fmt::join(values, separator));
    table.copy_text += fmt::format("{}\n", fmt::join(values, "\t"));
  }
  return table;
}

std::string RandomIdentifier(uint64_t kind, Rng& rng) {
  const int64_t number = rng.Between(1000, 9999);
  switch (kind) {
    case 0:
      return fmt::format("0{}", number);
    case 1:
      return fmt::format("user{}@example.com", number);
    case 2:
      return fmt::format("+4930{}", number);
    default:
      return fmt::format("{0:08x}-{0}-4000-a000-{0:012x}", number);
  }
}

// It has no number or date, so only a column of identifiers tells a row from the header.
RandomTable MakeRandomTextTable(Rng& rng) {
  RandomTable table;
  table.types.assign(2 + rng.Below(4), TypeId::kText);
  const size_t identifiers = rng.Below(table.types.size());
  const uint64_t kind = rng.Below(4);
  if (kind == 3) table.types[identifiers] = TypeId::kUuid;
  if (rng.Chance(1, 2)) {
    for (size_t i = 0; i < table.types.size(); ++i) table.names.push_back(fmt::format("c{}", i));
    table.file = fmt::format("{}\n", fmt::join(table.names, ","));
  }
  for (int64_t rows = rng.Between(2, 20); rows > 0; --rows) {
    std::vector<std::string> values(table.types.size());
    for (std::string& value : values) value = RandomValue(TypeId::kText, rng);
    values[identifiers] = RandomIdentifier(kind, rng);
    table.file += fmt::format("{}\n", fmt::join(values, ","));
    table.copy_text += fmt::format("{}\n", fmt::join(values, "\t"));
  }
  return table;
}

void ExpectRoundTrip(const RandomTable& table) {
  Source source;
  ASSERT_EQ(source.Open(table.file, {}), "");
  // Two integers with a comma between them are also one number.
  if (source.question().has_value() && table.names.empty() && table.types.size() == 2) {
    ASSERT_EQ(source.question()->answers[0].flag, "separator");
    SourceOptions options;
    options.separator = ',';
    ASSERT_EQ(source.Open(table.file, options), "");
  }
  ASSERT_FALSE(source.question().has_value());
  ASSERT_EQ(source.layout().has_names, !table.names.empty());
  if (!table.names.empty()) EXPECT_EQ(source.layout().names, table.names);
  const Survey survey = LookAtRows(&source, {}, [](size_t) {});
  Proposal proposal;
  ASSERT_EQ(ProposeTable(survey, {}, &proposal), "");
  ASSERT_TRUE(proposal.questions.empty());
  std::vector<TypeId> types;
  types.reserve(proposal.columns.size());
  for (const Column& column : proposal.columns) types.push_back(column.type.id);
  EXPECT_EQ(types, table.types);
  std::string copied;
  const RowEvents events = {
      .on_text =
          [&](std::string_view text) {
            copied += text;
            return true;
          },
      .on_refused = [](const Row&, const std::string& why) { ADD_FAILURE() << why; }};
  LineMap lines;
  Rewrites rewrites(/*appends=*/false);
  EXPECT_EQ(CopyRows(source, proposal, events, &lines, &rewrites), "");
  EXPECT_EQ(copied, table.copy_text);
}

TEST(RoundTrip, RandomTablesKeepTheirNamesTypesAndValues) {
  for (uint64_t seed = 0; seed < 500 && !HasFailure(); ++seed) {
    Rng rng(seed);
    for (const RandomTable& table : {MakeRandomTable(rng), MakeRandomTextTable(rng)}) {
      SCOPED_TRACE(fmt::format("seed {}:\n{}", seed, table.file));
      ExpectRoundTrip(table);
    }
  }
}

}  // namespace
}  // namespace steno::tabular
