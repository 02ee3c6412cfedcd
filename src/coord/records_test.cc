// Rows of steno.kv and its history are written by hand: SQL has to read the same.
#include "coord/records.h"

#include <gtest/gtest.h>

#include "sql/catalog/table_codec.h"
#include "sql/catalog/virtual/steno_tables.h"

namespace steno::coord {
namespace {

using sql::Datum;

TEST(Records, AreThoseOfSql) {
  const KeyRecord key{std::string("a\0b", 3), "value", 5, 7, 3, 9};
  const sql::TableDescriptor& keys = *sql::KeysTable();
  const sql::Row row = {Datum::String(key.key), Datum::String(key.value),
                        Datum::Int(5),          Datum::Int(7),
                        Datum::Int(3),          Datum::Int(9)};
  const kv::Write write = ToWrite(key);
  EXPECT_EQ(write.key, sql::PrimaryKeyOf(keys, row));
  EXPECT_EQ(write.value, sql::PrimaryValueOf(keys, row));
  EXPECT_EQ(DecodeKey(write.key, *write.value), key);

  const sql::TableDescriptor& history = *sql::KeyHistoryTable();
  const int64_t at_us = 1'700'000'000'000'000;
  const sql::Row change = {Datum::Int(7),          Datum::String(key.key), Datum::Bool(true),
                           Datum::String("value"), Datum::Int(5),          Datum::Int(3),
                           Datum::Int(9),          Datum::Int(6),          ToTimestamp(at_us)};
  const kv::Write event = ChangeTo(key, /*deleted=*/true, 6, at_us);
  EXPECT_EQ(event.key, sql::PrimaryKeyOf(history, change));
  EXPECT_EQ(event.value, sql::PrimaryValueOf(history, change));
  const std::optional<Event> read = DecodeEvent(event.key, *event.value);
  ASSERT_TRUE(read.has_value());
  EXPECT_EQ(read->now, key);
  EXPECT_EQ(read->changed_at_us, at_us);
}

}  // namespace
}  // namespace steno::coord
