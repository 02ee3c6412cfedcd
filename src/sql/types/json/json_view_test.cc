// Compares JsonView with the parser on generated documents.
#include "sql/types/json/json_view.h"

#include <gtest/gtest.h>

#include <string>

#include "base/rng.h"

namespace steno::sql {
namespace {

// The strings come first, and serve as keys too.
constexpr uint64_t kJsonStringCount = 8;
constexpr const char* kJsonScalars[] = {
    R"("a")",     R"("\u0061")", R"("")",    R"("\\")", R"("\"]")", R"("{[,:")", R"("é")",
    R"("\\\"}")", "0",           "-1.50e+3", "true",    "false",    "null"};

void AppendRandomJson(Rng& rng, int depth, std::string* out) {
  const auto space = [&] { out->append(" \n\t\r", rng.Chance(1, 2) ? 0 : rng.Below(5)); };
  space();
  if (depth == 0 || rng.Chance(1, 4)) {
    *out += kJsonScalars[rng.Below(std::size(kJsonScalars))];
  } else {
    const bool is_object = rng.Chance(1, 2);
    *out += is_object ? '{' : '[';
    for (uint64_t left = rng.Below(5); left > 0; --left) {
      space();
      if (is_object) *out += kJsonScalars[rng.Below(kJsonStringCount)];
      space();
      if (is_object) *out += ':';
      AppendRandomJson(rng, depth - 1, out);
      if (left > 1) *out += ',';
    }
    space();
    *out += is_object ? '}' : ']';
  }
  space();
}

void ExpectSameJson(std::optional<JsonView> view, const JsonValue* tree, bool unique_keys) {
  ASSERT_EQ(view.has_value(), tree != nullptr);
  if (!view.has_value()) return;
  EXPECT_EQ(view->kind(), tree->kind);
  EXPECT_EQ(view->Source(), tree->source);
  EXPECT_EQ(view->IsString(tree->string), tree->kind == JsonValue::Kind::kString);
  const int64_t items = std::ssize(tree->items);
  EXPECT_EQ(view->CountChildren(), items + (2 * std::ssize(tree->members)));
  for (int64_t i = -items - 1; i <= items; ++i)
    ExpectSameJson(view->At(i), tree->At(i), unique_keys);
  ExpectSameJson(view->Find("a", unique_keys), tree->Find("a"), unique_keys);
  for (const auto& [key, value] : tree->members) {
    ExpectSameJson(view->Find(key, unique_keys), tree->Find(key), unique_keys);
  }
}

TEST(JsonView, FindsWhatTheParserFinds) {
  for (uint64_t seed = 0; seed < 1000; ++seed) {
    Rng rng(seed);
    std::string json;
    AppendRandomJson(rng, 3, &json);
    SCOPED_TRACE(json);
    const JsonValue tree = *ParseJson(json);
    ExpectSameJson(JsonView(json), &tree, false);
    const std::string jsonb = *NormalizeJsonb(json);
    const JsonValue normalized = *ParseJson(jsonb);
    ExpectSameJson(JsonView(jsonb), &normalized, true);
  }
}

TEST(JsonView, StaysWithinATruncatedText) {
  const std::string_view whole = R"({"b\\": [1, "\"", {}], "a": ["x\\", 2]})";
  for (size_t size = 0; size <= whole.size(); ++size) {
    const std::string_view text = whole.substr(0, size);
    EXPECT_EQ(JsonView(text).Source(), text);
    const std::optional<JsonView> member = JsonView(text).Find("a", false);
    EXPECT_EQ(member.has_value(), size > whole.rfind(':'));
    if (member.has_value()) EXPECT_LE(member->Source().end(), text.end());
  }
}

}  // namespace
}  // namespace steno::sql
