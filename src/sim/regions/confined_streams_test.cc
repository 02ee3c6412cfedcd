// Change streams of tables with regions, before and after cluster format 9.
#include <gtest/gtest.h>

#include <string>

#include "sim/regions/regions_test_util.h"

namespace steno::sim {
namespace {

class ConfinedStreams : public ThreeRegionsTest {
 protected:
  static ClusterOptions AtFormat(ClusterFormat format) {
    ClusterOptions options = InRegions(4);
    options.format = static_cast<int64_t>(format);
    options.runs_all_jobs = true;
    options.dropped_rows = {.delay_ns = 0, .collect_every_ns = kNsPerSecond};
    return options;
  }
  explicit ConfinedStreams(ClusterFormat format = kNewestFormat)
      : ThreeRegionsTest(AtFormat(format)) {
    Must(0, "CREATE TABLESPACE eu WITH (regions = 'r1,r2')");
    Must(0, "CREATE TABLE t (id int PRIMARY KEY) TABLESPACE eu");
    Must(0, "SELECT pg_create_logical_replication_slot('s', 'test_decoding')");
  }

  // Returns the first letter of each operation.
  std::string Consume() {
    return Sql(0,
               "SELECT string_agg(substring(data FROM ': (.)'), '')"
               " FROM pg_logical_slot_get_changes('s', NULL, NULL) WHERE data LIKE 'table%'");
  }
};

TEST_F(ConfinedStreams, UnreadEntriesOutliveTheirTablespace) {
  Must(0, "ALTER SYSTEM SET steno.gc_ttl = '1s'");
  for (const char* text :
       {"INSERT INTO t VALUES (1); DELETE FROM t", "DROP TABLE t", "DROP TABLESPACE eu"}) {
    Must(0, text);
  }
  Wait(15 * kNsPerSecond);
  EXPECT_EQ(Consume(), "ID");
}

class ConfinedStreamsAtFormat8 : public ConfinedStreams {
 protected:
  ConfinedStreamsAtFormat8() : ConfinedStreams(ClusterFormat::kEighth) {}
};

TEST_F(ConfinedStreamsAtFormat8, NetEffectsEndWhenTheUpgradeIsFinalized) {
  Must(0, "INSERT INTO t VALUES (1), (2); DELETE FROM t WHERE id = 2");
  Must(0, "ALTER SYSTEM SET steno.format = 9");
  Must(0, "UPDATE t SET id = 3; DELETE FROM t");
  EXPECT_EQ(Consume(), "IUD");
}

TEST_F(ConfinedStreamsAtFormat8, DdlCannotHideANetEffect) {
  Must(0, "CREATE PUBLICATION p FOR TABLE t");
  EXPECT_EQ(StateOf(0, "INSERT INTO t VALUES (1); ALTER PUBLICATION p DROP TABLE t"), "0A000");
  EXPECT_EQ(StateOf(0, "TRUNCATE t; DROP TABLE t"), "0A000");
}

TEST_F(ConfinedStreamsAtFormat8, ASlotRetainsTheRowsOfATableThatHasLeftItsRegions) {
  Must(0, "ALTER SYSTEM SET steno.gc_ttl = '1s'");
  for (const char* text : {"INSERT INTO t VALUES (1)", "DELETE FROM t",
                           "INSERT INTO t VALUES (2); ALTER TABLE t SET TABLESPACE pg_default"}) {
    Must(0, text);
  }
  Wait(15 * kNsPerSecond);
  EXPECT_EQ(Consume(), "IDI");
}

}  // namespace
}  // namespace steno::sim
