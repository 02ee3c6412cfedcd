# Runs while Steno is installed: man page, completions, unit and settings. StenoInstall.cmake sets
# the STENO_* variables. Debian's zsh looks for what packages bring in a directory of its own.
set(root "$ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}")
set(zsh zsh/site-functions)
if(CMAKE_INSTALL_PREFIX STREQUAL "/usr")
  set(zsh zsh/vendor-completions)
endif()

# What `steno ARGUMENTS...` prints becomes the file.
function(steno_print path)
  message(STATUS "Installing: ${root}/${path}")
  get_filename_component(directory ${root}/${path} DIRECTORY)
  file(MAKE_DIRECTORY ${directory})
  execute_process(COMMAND ${STENO} ${ARGN} OUTPUT_FILE ${root}/${path} COMMAND_ERROR_IS_FATAL ANY)
endfunction()

function(steno_compress path)
  execute_process(COMMAND gzip -9nf ${root}/${path} COMMAND_ERROR_IS_FATAL ANY)
endfunction()

steno_compress(${STENO_DOCDIR}/CHANGELOG.md)
steno_print(${STENO_MANDIR}/man1/steno.1 help --format=man)
steno_compress(${STENO_MANDIR}/man1/steno.1)
steno_print(${STENO_DATADIR}/bash-completion/completions/steno completion bash)
steno_print(${STENO_DATADIR}/${zsh}/_steno completion zsh)
steno_print(${STENO_DATADIR}/fish/vendor_completions.d/steno.fish completion fish)

steno_print(${STENO_DATADIR}/steno/steno.env help start --format=settings)
file(READ ${root}/${STENO_DATADIR}/steno/steno.env settings)
file(READ ${STENO_SOURCE}/deploy/systemd/steno.env introduction)
file(WRITE ${root}/${STENO_DATADIR}/steno/steno.env "${introduction}${settings}")

set(STENO_PROGRAM ${CMAKE_INSTALL_PREFIX}/${STENO_BINDIR}/steno)
configure_file(${STENO_SOURCE}/deploy/systemd/steno.service.in
               ${root}/lib/systemd/system/steno.service @ONLY)

# Debian requires a changelog in its own format. The changes are listed in CHANGELOG.md, beside it.
execute_process(COMMAND date --utc -R -d "@$ENV{SOURCE_DATE_EPOCH}" OUTPUT_VARIABLE date
                OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(date)
  file(WRITE ${root}/${STENO_DOCDIR}/changelog
       "steno (${STENO_VERSION}) stable; urgency=medium\n\n  * Release ${STENO_VERSION}; see CHANGELOG.md.\n\n"
       " -- Steno maintainers <maintainers@steno.example>  ${date}\n")
  steno_compress(${STENO_DOCDIR}/changelog)
endif()
