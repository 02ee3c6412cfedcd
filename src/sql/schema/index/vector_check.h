// VectorCheck: PageCheck for an index of vectors. A row is right if its key names an existing cell,
// and that cell has the row's code. Internal to this directory. Thread-compatible.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/exec/search/vector_cells.h"
#include "sql/schema/index/page_check.h"

namespace steno::sql {

class VectorCheck {
 public:
  // All outlive it. Findings go to `damage`.
  VectorCheck(const VectorIndex* index, bool repairs, SchemaContext* context,
              std::vector<Damage>* damage)
      : index_(*index), repairs_(repairs), context_(*context), damage_(*damage) {}

  Task<SqlStatus> FindStray(const kv::ScanReply* page);
  Task<SqlStatus> FindMissing(const std::vector<Row>* rows);

 private:
  // The cell of each row that is right.
  Task<SqlResult<std::vector<std::optional<CellId>>>> Verify(const VectorRows* rows);
  Task<SqlResult<std::vector<kv::GetResult>>> Get(std::vector<kv::Key> keys, bool lock);
  void Report(Damage::Kind kind, std::string_view row_id);

  const VectorIndex& index_;
  const bool repairs_;
  SchemaContext& context_;
  std::vector<Damage>& damage_;
  VectorCells cells_;
};

}  // namespace steno::sql
