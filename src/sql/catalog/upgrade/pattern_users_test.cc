#include "sql/catalog/upgrade/pattern_users.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

namespace steno::sql {
namespace {

StoredSql CallOfRoutine(DescriptorId id) {
  return StoredSql::Expression(ToMarker({Reference::Kind::kRoutine, id, id}) + "(t)");
}

Relation RoutineWithSource(DescriptorId id, std::string_view name, std::string source) {
  auto all = std::make_shared<RoutineDescriptor>();
  all->id = id;
  all->name = RoutineKey(name);
  all->routines.emplace_back().source = std::move(source);
  return RoutinePtr(std::move(all));
}

TEST(PatternUsers, TellsWhichExpressionsChange) {
  using enum PatternChange;
  const PatternUsers users({});
  const std::pair<const char*, PatternChange> cases[] = {
      {R"x(regexp_replace(t, '\D'::text, ''::text, 'g'::text))x", kNone},
      {R"x("substring"(t, '@(.*)$'::text))x", kNone},
      {R"x("substring"(t, 1, 2))x", kNone},
      {R"x((t ~ '^(a|ab)(.*)$'::text))x", kNone},
      {R"x((t ~ '\s'::text))x", kRareCharacters},
      {R"x("substring"(t, '^(a|ab).*$'::text))x", kResults},
      {R"x(regexp_match(t, p))x", kResults}};
  for (const auto& [text, change] : cases) {
    EXPECT_EQ(users.ChangeOf(StoredSql::Expression(text)), change) << text;
  }
}

TEST(PatternUsers, MarksWhatCallsAPatternThroughFunctions) {
  const PatternUsers users({RoutineWithSource(20001, "title", "SELECT regexp_match($1, '(a|ab)')"),
                            RoutineWithSource(20002, "wrapper", "SELECT Title($1)"),
                            RoutineWithSource(20003, "plain", "SELECT lower($1)")});
  TableDescriptor table;
  for (const uint32_t id : {2U, 3U}) {
    table.columns.push_back(
        {.id = id, .hidden = true, .default_expr = CallOfRoutine(20000 + id), .computed = true});
    table.indexes.push_back({.id = id, .oid = id, .columns = {{.column_id = id}}});
  }
  EXPECT_EQ(MarkPatternChanges(users, &table), std::vector<DescriptorId>{2});
  EXPECT_EQ(table.indexes[0].state, ElementState::kWriteOnly);
  EXPECT_TRUE(table.indexes[0].stale);
  EXPECT_EQ(table.indexes[1].state, ElementState::kPublic);
  CatalogSnapshot catalog;
  catalog.tables.push_back(std::make_shared<const TableDescriptor>(table));
  EXPECT_EQ(FindPatternProblems(catalog).size(), 1U);
}

}  // namespace
}  // namespace steno::sql
