# The parser that ANTLR makes of sql/grammar/ is a library of its own: it is built once, without our
# warnings, and changes only with the grammar. The tool is Debian's 4.7.2 and the runtime 4.9, which
# needs char8_t switched off.
set(grammar_directory ${CMAKE_SOURCE_DIR}/sql/grammar)
set(generated_directory ${CMAKE_CURRENT_BINARY_DIR}/generated)
file(GLOB grammars CONFIGURE_DEPENDS ${grammar_directory}/*.g4)
find_program(ANTLR4 antlr4 REQUIRED)
add_custom_command(
  OUTPUT ${generated_directory}/SqlParser.cpp ${generated_directory}/SqlParser.h
  COMMAND ${ANTLR4} -Dlanguage=Cpp -no-listener -no-visitor -package steno::sql::grammar
          -lib ${grammar_directory} -o ${generated_directory} SqlParser.g4
  WORKING_DIRECTORY ${grammar_directory}
  DEPENDS ${grammars}
  COMMENT "Generating the SQL parser"
  VERBATIM)

add_library(steno_sql_grammar STATIC ${generated_directory}/SqlParser.cpp)
target_include_directories(steno_sql_grammar SYSTEM PUBLIC ${generated_directory}
                           ${CMAKE_SYSROOT}/usr/include/antlr4-runtime)
target_compile_options(steno_sql_grammar PRIVATE -w -O2 PUBLIC -fno-char8_t)
target_link_libraries(steno_sql_grammar PUBLIC antlr4-runtime)

steno_module(NAME parser FLAGS -fno-char8_t
  DEPS steno_base steno_types
  TEST_DEPS steno_testing steno_parser_debug)
# Only the sources of this directory see ANTLR; who links the parser sees ast.h and parser.h.
target_link_libraries(steno_parser PRIVATE steno_sql_grammar)
