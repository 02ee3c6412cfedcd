#include "sql/catalog/descriptor.h"

#include <gtest/gtest.h>

#include <functional>

#include "base/rng.h"
#include "fmt/format.h"
#include "sql/types/network/network.h"
#include "sql/types/text/citext.h"

namespace steno::sql {
namespace {

std::string Hex(std::string_view bytes) {
  std::string out;
  for (char c : bytes) out += fmt::format("{:02x}", static_cast<unsigned char>(c));
  return out;
}

ColumnDescriptor Column(uint32_t id, std::string name, Type type) {
  ColumnDescriptor c;
  c.id = id;
  c.name = std::move(name);
  c.type = type;
  return c;
}

IndexDescriptor Index(uint32_t id, std::string name, std::vector<IndexColumn> columns) {
  IndexDescriptor index;
  index.id = id;
  index.oid = 16384 + id;
  index.name = std::move(name);
  index.columns = std::move(columns);
  return index;
}

TableDescriptor SampleTable() {
  TableDescriptor t;
  t.id = 16384;
  t.schema_id = kPublicSchemaId;
  t.database_id = kDefaultDatabaseId;
  t.name = "t";
  t.version = 3;
  t.columns = {Column(1, "a", Type{TypeId::kInt4}), Column(3, "b", Type{TypeId::kVarchar, 14}),
               Column(4, "rowid", Type{TypeId::kInt8})};
  t.columns[0].not_null = true;
  t.columns[1].default_expr = StoredSql::Expression("'x'::text");
  t.columns[1].state = ElementState::kWriteOnly;
  t.columns[2].hidden = true;
  t.indexes = {Index(1, "t_pkey", {{1, false}}), Index(2, "t_b", {{3, true}, {1, false}})};
  t.indexes[0].unique = t.indexes[0].primary = true;
  t.indexes[1].state = ElementState::kDeleteOnly;
  ConstraintDescriptor key;
  key.oid = 16390;
  key.kind = ConstraintDescriptor::Kind::kPrimaryKey;
  key.name = "t_pkey";
  key.column_ids = {1};
  key.index_id = 1;
  ConstraintDescriptor check;
  check.oid = 16391;
  check.name = "t_check";
  check.column_ids = {1, 3};
  check.check_expr = StoredSql::Expression("(a > 0)");
  check.validated = false;
  t.constraints = {key, check};
  t.next_column_id = 5;
  t.next_index_id = 3;
  t.options = {{"fillfactor", "100"}};
  return t;
}

std::string Bytes(std::string_view hex) {
  std::string out;
  for (size_t i = 0; i < hex.size(); i += 2) {
    out += static_cast<char>(std::stoi(std::string(hex.substr(i, 2)), nullptr, 16));
  }
  return out;
}

SequenceDescriptor SampleSequence() {
  SequenceDescriptor s;
  s.id = 16400;
  s.schema_id = kPublicSchemaId;
  s.database_id = kDefaultDatabaseId;
  s.name = "t_a_seq";
  s.type = TypeId::kInt4;
  s.start = 10;
  s.increment = -2;
  s.min = -100;
  s.max = 100;
  s.cache = 5;
  s.cycle = true;
  s.value_id = 16401;
  s.first = 50;
  s.owner_table = 16384;
  s.owner_column = 1;
  return s;
}

ViewDescriptor SampleView() {
  ViewDescriptor v;
  v.id = 16402;
  v.schema_id = kPublicSchemaId;
  v.database_id = kDefaultDatabaseId;
  v.name = "v";
  v.columns = {{"a", Type{TypeId::kInt4}}, {"b", Type{TypeId::kVarchar, 14}}};
  v.query = {StoredSql::Query("SELECT 1"), {{16384, {1, 3}}, {16390, {}}}};
  v.check = ViewDescriptor::Check::kCascaded;
  v.updatable = true;
  return v;
}

TypeDescriptor SampleType() {
  TypeDescriptor t;
  t.id = 16404;
  t.schema_id = kPublicSchemaId;
  t.database_id = kDefaultDatabaseId;
  t.name = "mood";
  t.labels = {{"sad", "@"}, {"happy", "P"}};
  return t;
}

TriggerDescriptor SampleTrigger() {
  TriggerDescriptor t;
  t.oid = 16410;
  t.name = "touch";
  t.function = 16406;
  t.function_oid = 16407;
  t.timing = 'a';
  t.each_row = t.inserts = t.updates = true;
  t.columns = {1, 3};
  t.condition = StoredSql::Expression("old.a IS DISTINCT FROM new.a");
  t.arguments = {"x", ""};
  t.new_table = "added";
  t.enabled = 'D';
  return t;
}

RoutineDescriptor SampleRoutines() {
  RoutineDescriptor all;
  all.id = 16406;
  all.schema_id = kPublicSchemaId;
  all.database_id = kDefaultDatabaseId;
  all.name = RoutineKey("f");
  Routine& f = all.routines.emplace_back();
  f.oid = 16407;
  f.plpgsql = true;
  f.parameters = {{"a", Type{TypeId::kInt4}, 0, 'i', StoredSql::Expression("1")},
                  {"", Type{TypeId::kRecord}, 16384, 'o', {}}};
  f.result = Type{TypeId::kRecord};
  f.result_row_of = 16384;
  f.returns_set = f.strict = f.security_definer = true;
  f.volatility = 's';
  f.rows = "10";
  f.settings = {{"search_path", "public"}};
  f.source = "BEGIN END";
  all.routines.emplace_back().oid = 16408;
  return all;
}

// The same table, as version 2 has it.
TEST(Descriptor, ReadsVersion2) {
  const std::string bytes = Bytes(
      "020280800198110501740a03050303010161170101000000000003016293081c0000092778273a3a"
      "746578740100000405726f7769641401000100000000020181800106745f706b6579010100010100"
      "000282800103745f62000002020301010000028680010006745f706b657901010100000061610100"
      "0000008780010207745f636865636b02010300072861203e203029000061610000000000010a6669"
      "6c6c666163746f720331303000");
  const std::optional<Descriptor> table = DecodeDescriptor(bytes);
  ASSERT_TRUE(table.has_value());
  EXPECT_TRUE(*table == Descriptor(SampleTable()));
}

// These bytes are on disks, and nodes that know version 1 alone read them: a change here is a
// change of the format.
TEST(Descriptor, GoldenBytes) {
  EXPECT_EQ(Hex(EncodeDescriptor(DatabaseDescriptor{5, "defaultdb", kRootRoleId})),
            "0100050964656661756c7464620a");
  EXPECT_EQ(Hex(EncodeDescriptor(SchemaDescriptor{2200, 5, "public", kRootRoleId})),
            "010198110506"
            "7075626c6963"
            "0a");
  EXPECT_EQ(Hex(EncodeDescriptor(SampleTable())),
            "010280800198110501740a0305030301016117010100000003016293081c0000092778273a3a7465"
            "7874010405726f776964140100010000020181800106745f706b6579010100010100028280010374"
            "5f620000020203010100028680010006745f706b65790101010000006161018780010207745f6368"
            "65636b02010300072861203e2030290000616100010a66696c6c666163746f7203313030");
  EXPECT_EQ(Hex(EncodeNamespaceEntry({NamespaceEntry::Kind::kIndex, 16384, 16385})),
            "0103808001818001");
}

// Nodes that know older versions alone go on reading what uses nothing newer.
TEST(Descriptor, IsWrittenInTheOldestVersionThatHoldsItAll) {
  const auto version_with = [](const std::function<void(TableDescriptor&)>& change) {
    TableDescriptor table = SampleTable();
    change(table);
    const std::string bytes = EncodeDescriptor(table);
    EXPECT_TRUE(DecodeDescriptor(bytes) == Descriptor(table));
    return int{bytes[0]};
  };
  using Table = TableDescriptor;
  EXPECT_EQ(version_with([](Table&) {}), 1);
  EXPECT_EQ(version_with([](Table& t) { t.columns[0].identity = 'a'; }), 2);
  EXPECT_EQ(version_with([](Table& t) { t.indexes[1].hidden = true; }), 2);
  EXPECT_EQ(version_with([](Table& t) { t.constraints[0].match_full = true; }), 2);
  EXPECT_EQ(version_with([](Table& t) { t.constraints[0].deferrable = true; }), 7);
  EXPECT_EQ(version_with([](Table& t) { t.indexes[1].inverted = true; }), 7);
  EXPECT_EQ(version_with([](Table& t) { t.partition_of = 16400; }), 7);
  EXPECT_EQ(version_with([](Table& t) { t.referencing_tables = {t.id}; }), 2);
  EXPECT_EQ(version_with([](Table& t) { t.columns[1].computed = true; }), 3);
  EXPECT_EQ(version_with([](Table& t) { t.columns[1].type = Type{TypeId::kJsonPath}; }), 3);
  EXPECT_EQ(version_with([](Table& t) { t.columns[1].type = Type{TypeId{16404}}; }), 4);
  EXPECT_EQ(version_with([](Table& t) { t.columns[1].domain = 16404; }), 4);
  EXPECT_EQ(version_with([](Table& t) { t.indexes[1].predicate_column = 3; }), 3);
  EXPECT_EQ(version_with([](Table& t) { t.indexes[1].included = {3}; }), 3);
  EXPECT_EQ(version_with([](Table& t) { t.query.text = StoredSql::Query("SELECT 1"); }), 3);
  EXPECT_EQ(version_with([](Table& t) { t.triggers = {SampleTrigger()}; }), 5);
  EXPECT_EQ(version_with([](Table& t) { t.columns[1].type = Type{kInetType}; }), 5);
  EXPECT_EQ(version_with([](Table& t) { t.columns[1].type = Type{kCitextType}; }), 6);
  EXPECT_EQ(version_with([](Table& t) { t.columns[1].type = Type{kCitextArrayType}; }), 6);
  EXPECT_EQ(EncodeDescriptor(SampleSequence())[0], 2);
  EXPECT_EQ(EncodeDescriptor(SampleView())[0], 3);
  EXPECT_EQ(EncodeDescriptor(SampleType())[0], 4);
}

// They are on disks without what version 6 says of collations at the end: no provider, no locale,
// deterministic, no version.
TEST(Descriptor, ReadsTypesThatKnowNothingOfCollations) {
  TypeDescriptor type = SampleType();
  type.labels.clear();
  type.composite = true;
  type.fields = {{"name", Type{kCitextType}}};
  const std::string bytes = EncodeDescriptor(type);
  ASSERT_EQ(bytes[0], 6);
  ASSERT_TRUE(bytes.ends_with(Bytes("00000100")));
  EXPECT_TRUE(DecodeDescriptor(bytes.substr(0, bytes.size() - 4)) == Descriptor(type));
  EXPECT_FALSE(DecodeDescriptor(bytes.substr(0, bytes.size() - 3)).has_value());
}

// Such types are on disks in older versions, too.
TEST(Descriptor, ReadsTypesThatWereWrittenEarly) {
  TableDescriptor table = SampleTable();
  table.columns[1].type = Type{TypeId::kFloat8};
  std::string bytes = EncodeDescriptor(table);
  const size_t at = bytes.find(Bytes("bd05"));  // 701
  ASSERT_NE(at, std::string::npos);
  bytes.replace(at, 2, Bytes("e506"));  // 869
  table.columns[1].type = Type{kInetType};
  EXPECT_TRUE(DecodeDescriptor(bytes) == Descriptor(table));
}

TEST(Descriptor, RoundTrip) {
  for (const Descriptor& d :
       {Descriptor(DatabaseDescriptor{5, "defaultdb", kRootRoleId}),
        Descriptor(SchemaDescriptor{2200, 5, "public", kRootRoleId}), Descriptor(SampleTable()),
        Descriptor(SampleSequence()), Descriptor(SampleView()), Descriptor(SampleType()),
        Descriptor(SampleRoutines())}) {
    const std::optional<Descriptor> back = DecodeDescriptor(EncodeDescriptor(d));
    ASSERT_TRUE(back.has_value());
    EXPECT_TRUE(*back == d);
  }
}

// Bytes that were cut or changed are refused or give something else, but never crash.
TEST(Descriptor, DamageIsRefused) {
  const std::string bytes = EncodeDescriptor(SampleTable());
  for (size_t n = 0; n < bytes.size(); ++n) {
    EXPECT_FALSE(DecodeDescriptor(bytes.substr(0, n)).has_value()) << n;
  }
  EXPECT_FALSE(DecodeDescriptor(bytes + "x").has_value());
  std::string other_version = bytes;
  other_version[0] = 7;
  EXPECT_FALSE(DecodeDescriptor(other_version).has_value());
  Rng rng(1);
  for (int i = 0; i < 20000; ++i) {
    std::string damaged = bytes;
    damaged[rng.Below(damaged.size())] = static_cast<char>(rng.Below(256));
    DecodeDescriptor(damaged);
  }
}

}  // namespace
}  // namespace steno::sql
