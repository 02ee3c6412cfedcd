#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "monitor/changes.h"
#include "monitor/history.h"
#include "monitor/peer_histories.h"
#include "monitor/recorder.h"
#include "monitor/redact.h"
#include "monitor/tables.h"

namespace steno::monitor {
namespace {

constexpr int64_t kStartS = 1'800'000'000;
constexpr int64_t kWeekS = 604'800;

// 100 statements a second: 90 take less than 1 ms, and 10 between 1 and 3 ms.
Reading ReadingAt(int64_t second) {
  Reading reading = ParseReading(
      fmt::format("# HELP x\nsteno_sql_statements_total {0}\nsteno_disk_free_bytes {2}\n"
                  "steno_sql_latency_seconds_bucket{{le=\"0.001\"}} {1}\n"
                  "steno_sql_latency_seconds_bucket{{le=\"0.003\"}} {0}\n"
                  "steno_sql_latency_seconds_bucket{{le=\"+Inf\"}} {0}\n",
                  second * 100, second * 90, 4'000'000 - second * 2));
  reading.time_s = kStartS + second;
  reading.monotonic_s = static_cast<double>(second);
  return reading;
}

void Apply(const FileWrite& write, std::string* file) {
  file->resize(std::max(file->size(), write.offset + write.bytes.size()));
  file->replace(write.offset, write.bytes.size(), write.bytes);
}

TEST(History, ComputesRatesAndPercentiles) {
  History history("");
  for (int64_t second = 0; second <= 60; second += kSampleEveryS) history.Add(ReadingAt(second));
  const std::vector<TextRow> rows = history.Metrics("1", kStartS + 60, 600);
  ASSERT_EQ(rows.size(), 6U);
  ASSERT_EQ(rows[0].size(), FindTableSpec("metrics")->cells());
  EXPECT_EQ(rows[0][kFirstSeriesCell + kStatementRate], "100");
  EXPECT_NEAR(NumberIn(rows[0][kFirstSeriesCell + kMedianMs]), 0.556, 0.001);
  EXPECT_NEAR(NumberIn(rows[0][kFirstSeriesCell + kP99Ms]), 2.8, 0.001);
  EXPECT_EQ(history.DiskFillBytesPerS(kStartS + 60), 2);
  EXPECT_EQ(history.Metrics("1", kStartS + 60, kWeekS).size(), 6U);
}

TEST(History, NoticesAnImminentlyFullDiskWithinAMinute) {
  for (const double rate : {100, 10'000}) {
    History history("");
    for (int64_t second = 0; second <= 640; second += kSampleEveryS) {
      Reading reading = ReadingAt(second);
      reading.values[kDiskFreeBytes] = 4e6 - rate * std::max<double>(0, second - 600);
      history.Add(reading);
    }
    EXPECT_EQ(history.DiskFillBytesPerS(kStartS + 640), rate == 100 ? 0 : rate);
  }
}

TEST(PeerHistories, StandInForANodeThatDoesNotAnswer) {
  constexpr int64_t kEndS = kStartS + 2000;
  History peer("");
  PeerHistories copies;
  for (int64_t second = 0; second <= 2000; second += kSampleEveryS) {
    peer.Add(ReadingAt(second));
    const int64_t now_s = kStartS + second + 1;
    if (second == 1000) copies.Add(peer.Metrics("2", now_s, 0), now_s);
    if (second > 1000) copies.Add(peer.LatestMetrics("2", now_s), now_s);
  }
  for (const int64_t window_s : {int64_t{0}, int64_t{600}, kWeekS}) {
    std::vector<TextRow> rows;
    copies.Complete(kEndS + 60, window_s, &rows);
    EXPECT_EQ(rows, peer.Metrics("2", kEndS + 60, window_s));
    copies.Complete(kEndS + 60, window_s, &rows);
    EXPECT_EQ(rows, peer.Metrics("2", kEndS + 60, window_s));
  }
}

TEST(History, IsBoundedAndSurvivesARestart) {
  History history("");
  std::string file;
  const int64_t end = kWeekS + 86'400;
  for (int64_t second = 0; second <= end; second += 60) {
    for (const FileWrite& write : history.Add(ReadingAt(second))) Apply(write, &file);
    Apply(history.Add(Event{kStartS + second, "ddl", std::string(1000, 'x')}), &file);
  }
  EXPECT_EQ(file.size(), kHistoryFileBytes);
  History restarted(file);
  EXPECT_EQ(restarted.Metrics("1", kStartS + end, 0), history.Metrics("1", kStartS + end, 0));
  EXPECT_EQ(restarted.Metrics("1", kStartS + end, kWeekS).size(), 672U);
  restarted.Add(Event{kStartS + end + 1, "start", ""});
  EXPECT_EQ(restarted.Events("1").back()[2], "start");
  EXPECT_EQ(restarted.Events("1").front(), history.Events("1")[1]);
  // Corruption costs one slot.
  file.back() ^= 1;
  EXPECT_EQ(History(file).Events("1").size(), history.Events("1").size() - 1);
}

TEST(History, ALongIntervalCountsTheTimeBeforeARestart) {
  History history("");
  for (int64_t second = 810; second <= 900; second += 10) history.Add(ReadingAt(second));
  const std::vector<TextRow> week = history.Metrics("1", kStartS + 900, kWeekS);
  ASSERT_EQ(week.size(), 1U);
  EXPECT_EQ(week[0][2], "900");
  EXPECT_EQ(week[0][kFirstSeriesCell + kStatementRate], "10");
}

TEST(History, ALongIntervalKeepsTheLoadBeforeARestart) {
  History history("");
  std::string file;
  for (int64_t second = 0; second <= 450; second += 10) {
    for (const FileWrite& write : history.Add(ReadingAt(second))) Apply(write, &file);
  }
  for (const int64_t restart_s : {500, 1000}) {
    History restarted(file);
    for (int64_t second = restart_s; second <= 1000; second += 10) {
      Reading idle = ReadingAt(0);
      idle.time_s += second;
      idle.monotonic_s = static_cast<double>(second);
      restarted.Add(idle);
    }
    const TextRow first = restarted.Metrics("1", kStartS + 1000, kWeekS).at(0);
    EXPECT_EQ(first[2], "900");
    EXPECT_NEAR(NumberIn(first[kFirstSeriesCell + kStatementRate]), 50, 0.01);
  }
}

TEST(Recorder, SeparatesHotKeysFromTheRest) {
  Recorder recorder;
  for (int i = 0; i < 100'000; ++i) {
    const std::string key = i % 2 == 0 ? "t/hot" : fmt::format("t/{}", i);
    const uint32_t weight = recorder.SampleWeight();
    if (weight > 0)
      recorder.Note({.range = 7, .index = "t", .key = key, .writes = i % 2 == 0}, weight);
  }
  recorder.EndInterval(kStartS);
  const std::vector<TextRow> rows = recorder.Rows("key_load", "1");
  ASSERT_EQ(rows.size(), 2U);
  for (const TextRow& row : rows) {
    EXPECT_NEAR(NumberIn(row[3]), 50'000, 5'000);
    EXPECT_EQ(row[4], row[5] == "true" ? row[3] : "0");
    EXPECT_EQ(row[6], row[5] == "true" ? "t/hot" : "t");
  }
}

TEST(Recorder, KeepsFrequentConflictsWhenFull) {
  Recorder recorder;
  for (int i = 0; i < 2000; ++i) {
    recorder.Note(Conflict{.key = i % 2 == 0 ? "hot" : fmt::to_string(i)}, kStartS);
  }
  const std::vector<TextRow> rows = recorder.Rows("conflicts", "1");
  EXPECT_LE(rows.size(), 256U);
  EXPECT_EQ(rows.back()[2], "1000");
}

TEST(Tables, RowsOfAnotherReleaseAreSkipped) {
  const std::string bytes = EncodeTables({{"commits", {{"1", "2"}, {"1"}}}, {"later", {{"x"}}}});
  Tables tables;
  EXPECT_TRUE(DecodeTables(bytes, &tables));
  EXPECT_EQ(tables, (Tables{{"commits", {{"1", "2"}}}}));
  EXPECT_FALSE(DecodeTables("", &tables));
  EXPECT_FALSE(DecodeTables(bytes.substr(0, bytes.size() - 1), &tables));
}

TEST(FindChanges, ReportsWhatTheLeaderSees) {
  const ClusterState before{{{1, {false, 1, "z", "n1 n2"}}, {2, {false, 1, "z", "n1"}}},
                            {{2, true}}};
  const ClusterState after{{{1, {true, 2, "m", "n1 n3"}}, {2, {false, 2, "m", "n2"}}},
                           {{2, false}}};
  std::string text;
  for (const Event& event : FindChanges(before, after, kStartS)) text += event.detail + "\n";
  EXPECT_EQ(text, "r1 has a new leader\nr1 is now on n1 n3\nr1 was split\nnode 2 is unreachable\n");
  EXPECT_TRUE(FindChanges(after, after, kStartS).empty());
}

TEST(RedactLog, CutsAtTheFirstValue) {
  const std::string time = "2001-02-03T04:05:06.789Z I ";
  const auto redact = [&](const std::string& line) {
    return RedactLog(time + line).substr(time.size());
  };
  EXPECT_EQ(redact("range: leader elected range=1 term=2"),
            "range: leader elected range=1 term=2\n");
  EXPECT_EQ(redact("sql: statement pid=7 statement=SELECT 1 node=secret\nsecret"),
            "sql: statement pid=7 statement=<redacted>\n");
  EXPECT_EQ(redact("store: split key=4711 by=size"), "store: split key=<redacted>\n");
  EXPECT_EQ(redact("range: split r2 [\\x10secret, secret)"), "range: split r2 <redacted>\n");
  EXPECT_EQ(redact("x: new field=secret"), "x: new field=<redacted>\n");
}

}  // namespace
}  // namespace steno::monitor
