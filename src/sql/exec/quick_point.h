// QuickPoint: what a plan comes to that gives one row of a table by its whole primary key and does
// nothing else, which is most of what applications ask for. It needs no cursors and no batches:
//
//   plan ── Of, once ──► QuickPoint      parameters ── KeyOf ──► key ── kv TryGet ──► value
//            └─► null: there is more to it                                              │
//                                        the statement's columns ◄── Decode ────────────┘
//
// More to it is: a filter, an expression, a lock, a subquery, a temporary table, a type whose
// values print as names. Row security makes a filter, so nobody sees here what it hides; what else
// the plan rests on, privileges included, the guards prove with the read.
//
// Immutable, thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "kv/api/access.h"
#include "sql/catalog/table_codec.h"
#include "sql/plan/physical.h"

namespace steno::sql {

class QuickPoint {
 public:
  // Null where the plan is something else.
  static std::shared_ptr<const QuickPoint> Of(const PlannedStatement& plan);

  // The key of the row. False: a part of it is NULL, so there is none.
  bool KeyOf(std::span<const Datum> parameters, kv::Key* key) const;
  // `row` gets one value a column of the statement. False: damaged.
  bool Decode(kv::KeyView key, std::string_view value, Row* row) const {
    return reader_.Decode(key, value, row);
  }
  kv::ColumnMask columns() const { return reader_.ColumnsRead(); }
  std::span<const kv::Guard> guards() const { return guards_; }
  std::span<const Type> types() const { return types_; }

 private:
  struct KeyPart {
    Type type;
    bool descending = false;
    int parameter = -1;  // else `constant`
    Datum constant;
  };

  QuickPoint(const ScanNode& scan, std::vector<int> ordinals, const PlannedStatement& plan);
  static std::optional<KeyPart> PartOf(const Expr& value);

  const TablePtr table_;
  const RowReader reader_;
  const kv::Key prefix_;
  std::vector<KeyPart> key_;
  std::vector<kv::Guard> guards_;
  std::vector<Type> types_;
};

}  // namespace steno::sql
