// An optimized copy of std::string's members.
//
// In C++20 each object file has its own copy of the members that it calls, and the linker keeps the
// first. Optimized code inlines most of them, so that copy would come from a module compiled with
// -O0. Shared libraries such as RocksDB would then call it instead of libstdc++'s.
#include <string>

template class std::basic_string<char>;
