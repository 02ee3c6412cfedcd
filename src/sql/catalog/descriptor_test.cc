#include "sql/catalog/descriptor.h"

#include <gtest/gtest.h>

#include "base/rng.h"
#include "fmt/format.h"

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

constexpr char kTableOfVersion1[] =
    "010280800198110501740a0305030301016117010100000003016293081c0000092778273a3a7465"
    "7874010405726f776964140100010000020181800106745f706b6579010100010100028280010374"
    "5f620000020203010100028680010006745f706b65790101010000006161018780010207745f6368"
    "65636b02010300072861203e2030290000616100010a66696c6c666163746f7203313030";

TEST(Descriptor, ReadsVersion1) {
  EXPECT_TRUE(DecodeDescriptor(Bytes(kTableOfVersion1)) == Descriptor(SampleTable()));
}

// These bytes are on disks, and release 0.5 reads them: a change here is a change of the format.
TEST(Descriptor, GoldenBytes) {
  EXPECT_EQ(Hex(EncodeDescriptor(DatabaseDescriptor{5, "defaultdb", kRootRoleId})),
            "0700050964656661756c7464620a");
  EXPECT_EQ(Hex(EncodeDescriptor(SchemaDescriptor{2200, 5, "public", kRootRoleId})),
            "070198110506"
            "7075626c6963"
            "0a");
  EXPECT_EQ(Hex(EncodeNamespaceEntry({NamespaceEntry::Kind::kIndex, 16384, 16385})),
            "0103808001818001");
}

// Version 6 ends with what it says of collations, but some composite types are stored without it.
TEST(Descriptor, ReadsTypesThatKnowNothingOfCollations) {
  TypeDescriptor type = SampleType();
  type.labels.clear();
  type.composite = true;
  type.fields = {{"a", Type{TypeId::kInt4}}};
  const std::string bytes = Bytes("0605948001981105046d6f6f640a01000001000000010101611701");
  EXPECT_TRUE(DecodeDescriptor(bytes) == Descriptor(type));
  EXPECT_TRUE(DecodeDescriptor(bytes + Bytes("00000100")) == Descriptor(type));
  EXPECT_FALSE(DecodeDescriptor(bytes + Bytes("00")).has_value());
}

TEST(Descriptor, RoundTrip) {
  TableDescriptor triggered = SampleTable();
  triggered.triggers = {SampleTrigger()};
  for (const Descriptor& d :
       {Descriptor(DatabaseDescriptor{5, "defaultdb", kRootRoleId}),
        Descriptor(SchemaDescriptor{2200, 5, "public", kRootRoleId}), Descriptor(SampleTable()),
        Descriptor(SampleSequence()), Descriptor(SampleView()), Descriptor(SampleType()),
        Descriptor(SampleRoutines()), Descriptor(triggered)}) {
    const std::optional<Descriptor> back = DecodeDescriptor(EncodeDescriptor(d));
    ASSERT_TRUE(back.has_value());
    EXPECT_TRUE(*back == d);
  }
}

// Bytes that were cut or changed are refused or give something else, but never crash.
TEST(Descriptor, DamageIsRefused) {
  for (const std::string& bytes : {EncodeDescriptor(SampleTable()), Bytes(kTableOfVersion1)}) {
    for (size_t n = 0; n < bytes.size(); ++n) {
      EXPECT_FALSE(DecodeDescriptor(bytes.substr(0, n)).has_value()) << n;
    }
    EXPECT_FALSE(DecodeDescriptor(bytes + "x").has_value());
    for (const char version : {'\0', '\x06', '\x08'}) {
      EXPECT_FALSE(DecodeDescriptor(version + bytes.substr(1)).has_value()) << int{version};
    }
    Rng rng(1);
    for (int i = 0; i < 10000; ++i) {
      std::string damaged = bytes;
      damaged[rng.Below(damaged.size())] = static_cast<char>(rng.Below(256));
      DecodeDescriptor(damaged);
    }
  }
}

}  // namespace
}  // namespace steno::sql
