steno_module(NAME testing TESTONLY UNOPTIMIZED DEPS steno_base absl::status absl::statusor absl::strings
             GTest::gmock GTest::gtest)
