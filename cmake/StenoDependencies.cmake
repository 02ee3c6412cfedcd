# Every third-party library, found once. docs/dependencies.md says what each is for; each is
# included by one module only (docs/layers.txt).
find_package(Threads REQUIRED)
find_package(absl REQUIRED)
find_package(GTest REQUIRED)
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(CURL REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(Protobuf REQUIRED)
find_package(gRPC REQUIRED)
find_package(RocksDB REQUIRED)
find_package(benchmark REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(UTF8PROC REQUIRED IMPORTED_TARGET libutf8proc)
pkg_check_modules(ICU REQUIRED IMPORTED_TARGET icu-i18n icu-uc)
pkg_check_modules(LIBPQ REQUIRED IMPORTED_TARGET libpq)
pkg_check_modules(LIBEDIT REQUIRED IMPORTED_TARGET libedit)
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)
# It has no file for pkg-config.
find_library(STEMMER_LIBRARY stemmer REQUIRED)
# Found by their files, since an imported target would add flags to every module above their users.
find_library(RNP_LIBRARY rnp REQUIRED)
find_library(CJOSE_LIBRARY cjose REQUIRED)
find_library(JANSSON_LIBRARY jansson REQUIRED)

# Boost 1.81 is header-only here: Asio, Beast, System and Multiprecision need no library.
add_library(boost_headers_1_81 INTERFACE)
target_compile_definitions(boost_headers_1_81 INTERFACE BOOST_ASIO_NO_DEPRECATED
                           BOOST_ERROR_CODE_HEADER_ONLY)
