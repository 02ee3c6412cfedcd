#include "console/timeline.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace steno::console {
namespace {

monitor::TextRow SampleRow(int node, int time_s, int interval_s, int value) {
  monitor::TextRow row = {std::to_string(node), std::to_string(time_s), std::to_string(interval_s)};
  row.resize(monitor::kFirstSeriesCell + monitor::kSeriesCount, std::to_string(value));
  return row;
}

std::vector<double> ValuesOf(const Curve& curve) {
  std::vector<double> values;
  values.reserve(curve.size());
  for (const Point& point : curve) values.push_back(point.value);
  return values;
}

TEST(Timeline, TheTotalKeepsADeadNodesPast) {
  // Node 2 dies after its short interval at 130, which the long interval of node 1 covers.
  const Timeline timeline({SampleRow(1, 120, 120, 5), SampleRow(1, 240, 120, 7),
                           SampleRow(2, 120, 120, 3), SampleRow(2, 130, 10, 4)},
                          {0, 245});
  EXPECT_EQ(ValuesOf(timeline.OfCluster(monitor::kStatementRate)), (std::vector<double>{8, 11, 7}));
  EXPECT_EQ(ValuesOf(timeline.OfCluster(monitor::kP99Ms)), (std::vector<double>{5, 7, 7}));
  EXPECT_EQ(timeline.Current(monitor::kStatementRate), 7);
}

TEST(Timeline, TheCurrentValueIsNeitherPartialNorStale) {
  const std::vector<monitor::TextRow> rows = {SampleRow(1, 10, 10, 1), SampleRow(2, 10, 10, 1),
                                              SampleRow(1, 20, 10, 1)};
  EXPECT_EQ(Timeline(rows, {0, 20}).Current(monitor::kStatementRate), 2);
  EXPECT_EQ(Timeline(rows, {0, 60}).Current(monitor::kStatementRate), std::nullopt);
}

}  // namespace
}  // namespace steno::console
