#include "sql/types/type_ops.h"

#include <gtest/gtest.h>

namespace steno::sql {
namespace {

TEST(TypeOps, RowsAreComplete) {
  for (const TypeInfo& type : AllTypes()) {
    if (type.ops == nullptr) continue;
    SCOPED_TRACE(type.name);
    EXPECT_NE(type.category, TypeCategory::kArray);
    EXPECT_TRUE(type.ops->text_in != nullptr && type.ops->binary_in != nullptr);
    EXPECT_EQ(type.ops->compare == nullptr, type.ops->hash == nullptr);
    EXPECT_TRUE(!type.ops->is_key_as_bytes || IsComparable(type.id));
  }
}

}  // namespace
}  // namespace steno::sql
