#include "backup/encryption.h"

#include <gtest/gtest.h>

#include <map>

#include "backup/manifest.h"

namespace steno::backup {
namespace {

using StoredObjects = std::map<std::string, std::string>;

class MapPlace final : public Place {
 public:
  explicit MapPlace(StoredObjects* objects) : objects_(*objects) {}
  absl::Status Write(const std::string& name, std::string_view bytes) override {
    objects_[name] = bytes;
    return absl::OkStatus();
  }
  absl::Status Create(const std::string& name, std::string_view bytes) override {
    return Write(name, bytes);
  }
  absl::StatusOr<std::string> Read(const std::string& name) override { return objects_.at(name); }
  absl::StatusOr<std::vector<std::string>> ListBetween(const std::string&,
                                                       const std::string&) override {
    return absl::UnimplementedError("not used");
  }
  absl::Status Remove(const std::string&) override { return absl::UnimplementedError("not used"); }

 private:
  StoredObjects& objects_;
};

class EncryptionTest : public testing::Test {
 protected:
  std::unique_ptr<Place> Open(std::optional<char> key_byte) {
    std::optional<EncryptionKey> key;
    if (key_byte.has_value()) key = EncryptionKey{std::string(32, *key_byte)};
    return WithKey(std::make_unique<MapPlace>(&objects_), key);
  }

  StoredObjects objects_;
};

TEST_F(EncryptionTest, ReturnsWhatWasWrittenAndStoresSomethingElseEachTime) {
  for (const std::string& plain : {std::string(), std::string(100'000, 'x')}) {
    ASSERT_TRUE(Open('k')->Create("b/a", plain).ok());
    const std::string first = objects_["b/a"];
    ASSERT_TRUE(Open('k')->Write("b/a", plain).ok());
    EXPECT_NE(objects_["b/a"], first);
    EXPECT_EQ(first.find("xxxxxxxx"), std::string::npos);
    EXPECT_EQ(Open('k')->Read("b/a").value_or("failed"), plain);
  }
}

TEST_F(EncryptionTest, EveryChangedByteAndEveryLengthIsDataLoss) {
  const std::unique_ptr<Place> place = Open('k');
  ASSERT_TRUE(place->Write("b/a", "some rows of a table").ok());
  const std::string intact = objects_["b/a"];
  for (size_t i = 0; i < intact.size(); ++i) {
    objects_["b/a"] = intact;
    objects_["b/a"][i] ^= 1;
    EXPECT_TRUE(absl::IsDataLoss(place->Read("b/a").status())) << "byte " << i;
    objects_["b/a"] = intact.substr(0, i);
    EXPECT_TRUE(absl::IsDataLoss(place->Read("b/a").status())) << "length " << i;
  }
  objects_["b/a"] = intact + "x";
  EXPECT_TRUE(absl::IsDataLoss(place->Read("b/a").status()));
}

TEST_F(EncryptionTest, AnObjectIsBoundToItsName) {
  ASSERT_TRUE(Open('k')->Write("b/data-1", "rows").ok());
  for (const char* name : {"b/data-2", "c/data-1"}) {
    objects_[name] = objects_["b/data-1"];
    EXPECT_TRUE(absl::IsDataLoss(Open('k')->Read(name).status())) << name;
  }
}

TEST_F(EncryptionTest, AKeyThatDoesNotFitIsNotTakenForDamage) {
  ASSERT_TRUE(Open('k')->Write("b/MANIFEST", Manifest().Encode()).ok());
  ASSERT_TRUE(Open(std::nullopt)->Write("c/MANIFEST", Manifest().Encode()).ok());
  for (const absl::Status& status :
       {Open('w')->Read("b/MANIFEST").status(), Open(std::nullopt)->Read("b/MANIFEST").status(),
        Open('k')->Read("c/MANIFEST").status()}) {
    EXPECT_TRUE(absl::IsPermissionDenied(status)) << status;
    EXPECT_FALSE(IsLost(status));
  }
}

}  // namespace
}  // namespace steno::backup
