#include "sql/changes/output_plugin.h"

#include <fmt/format.h>

#include <algorithm>

#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {

uint32_t XidOf(kv::Timestamp commit) {
  constexpr uint32_t kFirstNormalXid = 3;
  return std::max(static_cast<uint32_t>(commit.wall_us()) + (commit.logical() << 20),
                  kFirstNormalXid);
}

bool OutputPlugin::SendsTruncate(const StreamCatalog& catalog, const TableDescriptor& table) const {
  const StreamTable* const found = catalog.FindPublished(table.id);
  return found != nullptr && (found->actions & Publication::kTruncate) != 0;
}

std::string CommitTimeText(kv::Timestamp commit) {
  return TextForMessage(Type{TypeId::kTimestampTz},
                        Datum::Int(commit.wall_us() - kProtocolEpochUs));
}

bool IsPlainNumber(TypeId type) {
  using enum TypeId;
  constexpr TypeId kNumbers[] = {kInt2, kInt4, kInt8, kOid, kFloat4, kFloat8, kNumeric};
  return std::ranges::count(kNumbers, type) > 0;
}

SqlStatus CheckPluginName(const std::string& name) {
  if (name == "pgoutput" || name == "wal2json" || name == "test_decoding") return {};
  return errors::Make("58P01", fmt::format("output plugin \"{}\" does not exist", name))
      .WithHint("The output plugins are pgoutput, wal2json and test_decoding.");
}

SqlResult<std::unique_ptr<OutputPlugin>> MakeOutputPlugin(const std::string& name,
                                                          const PluginOptions& options,
                                                          std::vector<std::string> search_path) {
  RETURN_IF_ERROR(CheckPluginName(name));
  if (name == "test_decoding") return MakeTestDecoding(options, std::move(search_path));
  return name == "pgoutput" ? MakePgoutput(options) : MakeWal2json(options, std::move(search_path));
}

SqlResult<bool> PluginSwitch(const std::string& name, const std::optional<std::string>& value) {
  if (!value.has_value()) return true;
  const SqlResult<Datum> parsed = TextIn(Type{TypeId::kBool}, *value);
  if (parsed.has_value()) return parsed->as_bool();
  return errors::InvalidParameterValue(
      fmt::format("could not parse value \"{}\" for parameter \"{}\"", *value, name));
}

}  // namespace steno::sql
