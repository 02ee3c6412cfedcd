steno_module(NAME base SUBDIRS logging
  DEPS absl::status absl::statusor absl::strings absl::str_format absl::synchronization absl::time
       absl::any_invocable absl::cleanup absl::flat_hash_map absl::btree absl::inlined_vector
       absl::symbolize spdlog::spdlog fmt::fmt PkgConfig::XXHASH Threads::Threads)
