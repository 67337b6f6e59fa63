# Snippets that must not compile, each with the message a user must see. A snippet says what is expected of it in its
# first line: "// expect: TEXT" for a compile error that holds TEXT, "// expect: ok" for the controls.
file(GLOB snippets CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
# GCC uses the precompiled header beside common.hpp.
set(common ${CMAKE_CURRENT_BINARY_DIR}/common.hpp)
file(CONFIGURE OUTPUT ${common} CONTENT "#include \"tests/compile_fail/protocol.hpp\"\n")
add_custom_command(OUTPUT ${common}.gch DEPFILE ${common}.d VERBATIM
                   COMMAND ${CMAKE_CXX_COMPILER} -std=c++${CMAKE_CXX_STANDARD} -I${PROJECT_SOURCE_DIR}
                           -MD -MF ${common}.d -x c++-header ${common} -o ${common}.gch)
add_custom_target(compile_fail_header ALL DEPENDS ${common}.gch)
foreach(snippet ${snippets})
  get_filename_component(name ${snippet} NAME_WE)
  file(STRINGS ${snippet} first LIMIT_COUNT 1)
  if(NOT first MATCHES "^// expect: (.+)$")
    message(FATAL_ERROR "${snippet}: the first line must be '// expect: TEXT' or '// expect: ok'")
  endif()
  parley_add_test(compile_fail/${name} NEEDS compile_fail_header
                  COMMAND ${CMAKE_COMMAND} -DCOMPILER=${CMAKE_CXX_COMPILER} -DROOT=${PROJECT_SOURCE_DIR}
                          -DSNIPPET=${snippet} -DCOMMON=${common} "-DEXPECT=${CMAKE_MATCH_1}"
                          -DSTANDARD=${CMAKE_CXX_STANDARD} -P ${CMAKE_CURRENT_SOURCE_DIR}/check.cmake)
endforeach()
