#include "base/logging/audit_file.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>

#include <filesystem>
#include <fstream>
#include <iterator>

namespace steno {
namespace {

class AuditFileTest : public ::testing::Test {
 protected:
  ~AuditFileTest() override { std::filesystem::remove_all(dir_); }

  std::string Read(const std::string& name) const {
    std::ifstream file(dir_ / name);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  int Mode() const { return static_cast<int>(std::filesystem::status(path_).permissions()); }

  std::string pattern_ = std::filesystem::temp_directory_path() / "steno-audit.XXXXXX";
  const std::filesystem::path dir_ = mkdtemp(pattern_.data());
  const std::filesystem::path path_ = dir_ / "audit";
  AuditFile file_{path_};
};

TEST_F(AuditFileTest, FollowsARotation) {
  ASSERT_TRUE(file_.Append("a").ok());
  std::filesystem::rename(path_, dir_ / "old");
  ASSERT_TRUE(file_.Append("b").ok());
  EXPECT_EQ(Read("old"), "a\n");
  EXPECT_EQ(Read("audit"), "b\n");
  EXPECT_EQ(Mode(), 0600);
  std::filesystem::resize_file(path_, 0);
  ASSERT_TRUE(file_.Append("c").ok());
  EXPECT_EQ(Read("audit"), "c\n");
}

TEST_F(AuditFileTest, KeepsAnExistingFileButHidesItFromOthers) {
  std::ofstream(path_) << "a\n";
  std::filesystem::permissions(path_, std::filesystem::perms{0640});
  ASSERT_TRUE(file_.Append("b").ok());
  EXPECT_EQ(Read("audit"), "a\nb\n");
  EXPECT_EQ(Mode(), 0600);
  std::filesystem::permissions(path_, std::filesystem::perms{0604});
  ASSERT_TRUE(file_.Open().ok());
  EXPECT_EQ(Mode(), 0600);
}

TEST_F(AuditFileTest, AFullDiskLeavesNoPartialLine) {
  ASSERT_TRUE(file_.Append("a").ok());
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &before), 0);
  const auto handler = signal(SIGXFSZ, SIG_IGN);
  const rlimit small{.rlim_cur = 5, .rlim_max = before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &small), 0);
  const absl::Status full = file_.Append("too long");
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &before), 0);
  signal(SIGXFSZ, handler);
  EXPECT_FALSE(full.ok());
  ASSERT_TRUE(file_.Append("b").ok());
  EXPECT_EQ(Read("audit"), "a\nb\n");
}

}  // namespace
}  // namespace steno
