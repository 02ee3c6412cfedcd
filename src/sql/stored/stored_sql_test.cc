#include "sql/stored/stored_sql.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace steno::sql {
namespace {

using RefKind = Reference::Kind;

std::vector<uint32_t> IdsIn(const std::string& text) {
  std::vector<uint32_t> ids;
  for (const Reference& one : StoredSql::Expression(text).References()) ids.push_back(one.id);
  return ids;
}

TEST(StoredSql, MarkersKeepTheirBytes) {
  const std::pair<Reference, std::string> cases[] = {
      {{RefKind::kRelation, 16390}, "r16390"},
      {{RefKind::kRelation, 16390, 5}, "r16390.5"},
      {{RefKind::kColumn, 16390, 3}, "c16390.3"},
      {{RefKind::kType, 16404}, "t16404"},
      {{RefKind::kLabel, 16404, 0, "J\x80"}, "l16404.4a80"},
      {{RefKind::kCollation, 16408, 0}, "k16408.0"},
      {{RefKind::kRoutine, 16400, 16401}, "f16400.16401"},
      {{RefKind::kRoutine, 16400, 16401, "\"it's.1\""}, "f16400.16401.\"it's.1\""},
      {{RefKind::kObject, 16390, 16393}, "v16390.16393"},
      {{RefKind::kBuiltIn}, "b0"}};
  for (const auto& [reference, inside] : cases) {
    const std::string marker = '\x02' + inside + '\x03';
    EXPECT_EQ(ToMarker(reference), marker);
    EXPECT_TRUE(StoredSql::Expression("(" + marker + ")").Has(reference)) << inside;
  }
}

TEST(StoredSql, MalformedMarkersAreText) {
  for (const char* inside : {"", "t", "z1", "t1x", "t1.", "l16404.4", "l16404", "t99999999999"}) {
    EXPECT_TRUE(IdsIn('\x02' + std::string(inside) + '\x03').empty()) << inside;
  }
}

TEST(StoredSql, DigitsCountOnlyInObjectLiterals) {
  using Ids = std::vector<uint32_t>;
  EXPECT_EQ(IdsIn("'1'::regclass, '2'::pg_catalog.regtype, nextval('3')"), (Ids{1, 2, 3}));
  EXPECT_EQ(IdsIn("'{1,NULL,2}'::regclass[]"), (Ids{1, 2}));
  for (const char* text : {"'1'::text", "'1'", "my_nextval('1')", "nextval('1'::text)",
                           "'x''1'::regclass", "\"'1'::regclass\"", "'1'::regclasses",
                           "$f$ '1'::regclass $f$", "'a(b,1,2)'::regprocedure", "'"}) {
    EXPECT_EQ(IdsIn(text), Ids{}) << text;
  }
  // The quote in the function's name opens no literal.
  const std::string call = ToMarker({RefKind::kRoutine, 7, 8, "\"it's\""});
  EXPECT_EQ(IdsIn(call + "($1, '9'::regclass)"), (Ids{7, 9}));
}

TEST(StoredSql, MappingKeepsAllElse) {
  const auto text = [](uint32_t id) {
    return ToMarker({RefKind::kRoutine, id, 5, "f"}) + "('" + std::to_string(id) +
           "'::regclass, '20')";
  };
  const StoredSql mapped = StoredSql::Query(text(20)).Mapped([](Reference* one) { one->id = 300; });
  EXPECT_EQ(mapped.bytes(), text(300));
  EXPECT_TRUE(mapped.is_query());
}

TEST(StoredSql, OnlyCastsToCharacterWithoutLengthBecomeBpchar) {
  const std::string call = ToMarker({RefKind::kRoutine, 7, 8, "\"it's\""});
  EXPECT_EQ(StoredSql::Expression(call + "((a)::character, '{b}'::character[]) = (c)::character")
                .WithBpcharCasts()
                .bytes(),
            call + "((a)::bpchar, '{b}'::bpchar[]) = (c)::bpchar");
  for (const char* text : {"(a)::character(1)", "(a)::character varying", "(a)::character_data",
                           "'a::character '", "\"a::character \""}) {
    EXPECT_EQ(StoredSql::Expression(text).WithBpcharCasts().bytes(), text);
  }
  // A body may be stored as its author wrote it.
  const StoredSql body = StoredSql::Body("RETURN a::character");
  EXPECT_EQ(body.WithBpcharCasts(), body);
}

}  // namespace
}  // namespace steno::sql
