#include "server/disk/spill_directory.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <string>

namespace steno::server {
namespace {

class SpillDirectoryTest : public testing::Test {
 protected:
  SpillDirectoryTest() { EXPECT_NE(mkdtemp(dir_.data()), nullptr); }
  ~SpillDirectoryTest() override { std::filesystem::remove_all(dir_); }

  std::string dir_ = testing::TempDir() + "steno_spill_XXXXXX";
};

TEST_F(SpillDirectoryTest, GivesBackWhatWasAppendedAndLeavesNothing) {
  const std::string dir = dir_ + "/spill";
  SpillDirectory spill(SpillOptions{.dir = dir});
  {
    const auto file = spill.NewFile();
    ASSERT_TRUE(file.has_value());
    EXPECT_TRUE((*file)->Append("abc").has_value());
    EXPECT_TRUE((*file)->Append("def").has_value());
    EXPECT_EQ((*file)->Read(2, 3).value(), "cde");
    EXPECT_EQ((*file)->Read(4, 3).error().sqlstate, "58030");
    EXPECT_EQ(spill.used_bytes(), 6);
    EXPECT_TRUE(std::filesystem::is_empty(dir));
  }
  EXPECT_EQ(spill.used_bytes(), 0);
}

TEST_F(SpillDirectoryTest, ReadsAFileDuringItsWriteback) {
  constexpr size_t kChunkBytes = 1'000'000;
  SpillDirectory spill(SpillOptions{.dir = dir_});
  const auto file = spill.NewFile();
  ASSERT_TRUE(file.has_value());
  for (char fill = '0'; fill <= 'z'; ++fill) {
    ASSERT_TRUE((*file)->Append(std::string(kChunkBytes, fill)).has_value());
  }
  EXPECT_EQ((*file)->Read(('z' - '0') * kChunkBytes - 1, 2).value(), "yz");
}

TEST_F(SpillDirectoryTest, HasALimitAndLeavesRoomOnTheDisk) {
  constexpr int64_t kMiB = 1 << 20;
  int64_t free_bytes = 1024 * kMiB;
  SpillDirectory spill(SpillOptions{.dir = dir_,
                                    .bytes_max = 5,
                                    .free_bytes = [&free_bytes] { return free_bytes; },
                                    .reserve_bytes = 2 * kMiB});
  const auto file = spill.NewFile();
  ASSERT_TRUE(file.has_value());
  EXPECT_EQ((*file)->Append("123456").error().sqlstate, "53400");
  free_bytes = 2 * kMiB;
  EXPECT_EQ((*file)->Append("123").error().sqlstate, "53100");
  EXPECT_EQ(spill.used_bytes(), 0);
  free_bytes = 1024 * kMiB;
  EXPECT_TRUE((*file)->Append("123").has_value());
}

}  // namespace
}  // namespace steno::server
