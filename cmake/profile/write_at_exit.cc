// A node ends with _exit, which skips the handler that writes the profile.
//
// Clang 19's continuous mode is no alternative: it reads the counters' address from the frame of a
// suspended coroutine, which another thread may have freed.
extern "C" {

int __llvm_profile_write_file();
[[noreturn]] void __real__exit(int status);

[[noreturn]] void __wrap__exit(int status) {
  __real__exit(__llvm_profile_write_file() == 0 ? status : 1);
}
}
