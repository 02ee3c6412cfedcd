# `cmake --install build/release --prefix=/usr/local --strip`, and the Debian package, which is the
# same files below /usr (tools/package). What describes the command line the program prints itself
# while it is installed.
include(GNUInstallDirs)
install(TARGETS steno RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
install(FILES CHANGELOG.md deploy/debian/copyright DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES deploy/systemd/steno.sysusers DESTINATION lib/sysusers.d RENAME steno.conf)
install(CODE "
  set(STENO \"$<TARGET_FILE:steno>\")
  set(STENO_SOURCE \"${CMAKE_SOURCE_DIR}\")
  set(STENO_VERSION \"${PROJECT_VERSION}\")
  set(STENO_BINDIR \"${CMAKE_INSTALL_BINDIR}\")
  set(STENO_DATADIR \"${CMAKE_INSTALL_DATADIR}\")
  set(STENO_DOCDIR \"${CMAKE_INSTALL_DOCDIR}\")
  set(STENO_MANDIR \"${CMAKE_INSTALL_MANDIR}\")")
install(SCRIPT cmake/InstallPages.cmake)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_DIRECTORY ${CMAKE_SOURCE_DIR}/build)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_THREADS 0)
set(CPACK_PACKAGE_VENDOR Steno)
set(CPACK_PACKAGE_CONTACT "Steno maintainers <maintainers@steno.example>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "distributed SQL database that speaks PostgreSQL")
set(CPACK_PACKAGE_DESCRIPTION
    "Steno keeps tables on three machines by Raft, and commits transactions from
whichever machine, serializable and durable. psql and the drivers of
PostgreSQL are its clients.
.
`steno demo` starts a temporary cluster; steno.service runs a node.")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PACKAGE_SECTION database)
# What makes the user, where there is no systemd; and whom backups in S3 stores trust.
set(CPACK_DEBIAN_PACKAGE_DEPENDS "systemd-standalone-sysusers | systemd, ca-certificates")
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA
    ${CMAKE_SOURCE_DIR}/deploy/debian/postinst
    ${CMAKE_SOURCE_DIR}/deploy/debian/prerm
    ${CMAKE_SOURCE_DIR}/deploy/debian/postrm)
include(CPack)
