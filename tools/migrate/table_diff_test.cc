#include "migrate/table_diff.h"

#include <gmock/gmock.h>

namespace steno::migrate {
namespace {

TEST(TableDiff, SamplesALargeDifference) {
  const TableLayout layout{{{"id", true, false}, {"v", false, false}}, true};
  const auto fill = [](auto* sink, const std::string& value) {
    for (int id = 0; id < 1000; ++id) sink->Add(std::to_string(id) + "\t" + value + "\n");
  };
  TableDigest there(&layout);
  TableDigest here(&layout);
  fill(&there, "a");
  fill(&here, "b");
  const TableDigest::Difference difference = there.Compare(here, 10);
  RowSample sample_there(&layout, &difference);
  RowSample sample_here(&layout, &difference);
  fill(&sample_there, "a");
  fill(&sample_here, "b");
  EXPECT_THAT(sample_there.Describe(sample_here),
              testing::ElementsAre(testing::MatchesRegex(
                  "column v differs in at least 1[0-9] rows, for example at .*")));
}

}  // namespace
}  // namespace steno::migrate
