// What releases wrote keeps its meaning, also objects and fields that are stored inside others.
#include <gtest/gtest.h>

#include <sstream>

#include "absl/strings/escaping.h"
#include "base/checksum.h"
#include "fmt/format.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/upgrade/old_descriptors.h"
#include "sql/search/words.h"
#include "sql/types/cast.h"
#include "testing/datadriven.h"

namespace steno::sql {
namespace {

class ReencodeRunner final : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }

  std::string Run(const datadriven::Command& command) override {
    if (command.name != "reencode") return command.Unknown();
    std::istringstream lines(command.input);
    std::string all;
    int count = 0;
    for (std::string hex; std::getline(lines, hex); ++count) {
      const std::string stored = absl::HexStringToBytes(hex);
      const auto decoded = DecodeDescriptor(stored);
      if (!decoded.has_value()) return "cannot decode " + hex + "\n";
      const std::string bytes = EncodeDescriptor(*decoded);
      EXPECT_EQ(absl::BytesToHexString(bytes),
                absl::BytesToHexString(UpgradeDescriptor(stored).value_or(stored)));
      all += bytes;
    }
    return fmt::format("{} descriptors, checksum {:x}\n", count, Checksum(all));
  }
};

STENO_REGISTER_DATA_TESTS(ReleasedDescriptors, "testdata", ReencodeRunner);

// Decodes the bytes of `record`, and expects the result to encode to them again.
template <typename T>
T DecodeRecordAs(const Descriptor& record) {
  const std::string bytes = EncodeDescriptor(record);
  const Descriptor decoded = DecodeDescriptor(bytes).value();
  EXPECT_EQ(EncodeDescriptor(decoded), bytes);
  return std::get<T>(decoded);
}

RoutineDescriptor DefinitionRecord(std::string key, size_t parameters, NamedValues settings) {
  RoutineDescriptor record;
  record.name = std::move(key);
  Routine& routine = record.routines.emplace_back();
  routine.parameters.resize(parameters, {.type = Type{TypeId::kInt4}});
  routine.settings = std::move(settings);
  return record;
}

template <typename Details>
Details DetailsOfRecord(const RoutineDescriptor& record) {
  return DecodeRecordAs<DefinitionDescriptor>(record).definitions.at(0).As<Details>();
}

TEST(DescriptorCodec, OperatorAttributesComeInAnyOrder) {
  const auto op =
      DetailsOfRecord<OperatorDefinition>(DefinitionRecord("\xfd===", 2,
                                                           {{"function", "pg_catalog.int4eq"},
                                                            {"hashes", "true"},
                                                            {"join", "eqjoinsel"},
                                                            {"negator", "!=="},
                                                            {"restrict", "eqsel"},
                                                            {"commutator", "==="}}));
  EXPECT_EQ(op.commutator, "===");
  EXPECT_EQ(op.negator, "!==");
  EXPECT_EQ(op.join_estimator, "eqjoinsel");
  EXPECT_TRUE(op.hashes);
  EXPECT_FALSE(op.merges);
}

TEST(DescriptorCodec, CastHasTwoTypes) {
  const NamedValues settings = {{"context", "a"}, {"method", "i"}};
  const auto cast = DetailsOfRecord<CastDefinition>(DefinitionRecord("\xfc", 2, settings));
  EXPECT_EQ(cast.context, CastContext::kAssignment);
  EXPECT_EQ(cast.method, CastDefinition::Method::kInOut);
  EXPECT_FALSE(
      DecodeDescriptor(EncodeDescriptor(DefinitionRecord("\xfc", 1, settings))).has_value());
}

TEST(DescriptorCodec, SearchObjects) {
  const std::string own = absl::HexStringToBytes("02") + "f16400.16400.\x03";
  const auto configuration = DetailsOfRecord<SearchConfigurationDefinition>(
      DefinitionRecord("\xfbmine", 0, {{"word", own}, {"word", "3765"}}));
  const SearchConfigurationDefinition expected{{{WordKind::kWord, 16400}, {WordKind::kWord, 3765}}};
  EXPECT_TRUE(configuration == expected);

  const auto dictionary = DetailsOfRecord<SearchDictionaryDefinition>(DefinitionRecord(
      "\xfamine", 0, {{"accept", "false"}, {"template", "simple"}, {"stopwords", "english"}}));
  EXPECT_EQ(dictionary.template_name, "simple");
  EXPECT_EQ(dictionary.options.size(), 2U);
}

TEST(DescriptorCodec, CollationHasTheRecordOfAType) {
  const CollationDescriptor collation{.id = 16400,
                                      .schema_id = kPublicSchemaId,
                                      .database_id = kDefaultDatabaseId,
                                      .name = CollationKey("c"),
                                      .provider = 'c',
                                      .locale = "C.utf8"};
  EXPECT_EQ(absl::BytesToHexString(EncodeDescriptor(collation)),
            "070590800198110502fe630a0100190100000000006306432e75746638010000");
  EXPECT_TRUE(DecodeRecordAs<CollationDescriptor>(collation) == collation);
}

TEST(DescriptorCodec, FieldsInOptionsAndOperatorClasses) {
  TableDescriptor record;
  record.options = {
      {"\xffstreamed", ""}, {"fillfactor", "70"}, {"foreign_key_triggers", "disabled"}, {"a", "b"}};
  record.indexes.resize(2);
  record.indexes[0].primary = true;
  record.indexes[1].columns = {{.operator_class = "gin jsonb_path_ops"},
                               {.operator_class = "gin 950:"}};
  const auto table = DecodeRecordAs<TableDescriptor>(record);
  EXPECT_TRUE(table.streamed);
  EXPECT_FALSE(table.enforces_foreign_keys);
  EXPECT_EQ(table.options.size(), 2U);
  EXPECT_EQ(table.indexes[1].method, IndexMethodId::kGin);
  EXPECT_EQ(table.indexes[1].columns[0].operator_class, "jsonb_path_ops");
  EXPECT_EQ(table.indexes[1].columns[1].operator_class, "");
  EXPECT_EQ(table.indexes[1].columns[1].collation, 950U);
}

}  // namespace
}  // namespace steno::sql
