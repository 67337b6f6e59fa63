# parley_add_protocol(NAME [HEADER file] [MODEL_MAP file] [REFINEMENT file] [SOURCES file...] [TESTS file...]
#                     [LIBRARIES target...] [OPTIMIZE] [NO_PROBE])
#
# HEADER (default: NAME.hpp) defines parley::NAME::Protocol. LIBRARIES are those that the handlers use. Creates
#   NAME          a library of the handlers with Parley::parley, for your own tests to link
#   NAME::runtime the same with Parley::runtime, for a program that runs a node
#   NAME_module   NAME.so, for `parley VERB --source NAME.so`; OPTIMIZE adds the specialised hot loops
#   NAME_probe    NAME.probe.so, with which `attack` measures coverage; only with GCC, and not with NO_PROBE
#   NAME_proto    a shared library of the .proto and .pb.cc files among SOURCES, if there are any
# and, for each file in TESTS, a program that links RapidCheck and is registered with CTest.
function(parley_add_protocol name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "OPTIMIZE;NO_PROBE" "HEADER;MODEL_MAP;REFINEMENT" "SOURCES;LIBRARIES;TESTS")
  if(ARG_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "parley_add_protocol: unknown arguments: ${ARG_UNPARSED_ARGUMENTS}")
  endif()
  if(NOT ARG_HEADER)
    set(ARG_HEADER ${name}.hpp)
  endif()
  set(schemas ${ARG_SOURCES})
  list(FILTER schemas INCLUDE REGEX "[.](proto|pb[.]cc)$")
  list(FILTER ARG_SOURCES EXCLUDE REGEX "[.](proto|pb[.]cc)$")
  set(runtime ${name}_with_parley_runtime)
  if(ARG_SOURCES)
    set(scope PUBLIC)
    add_library(${name} STATIC ${ARG_SOURCES})
    add_library(${runtime} STATIC EXCLUDE_FROM_ALL ${ARG_SOURCES})
    set_target_properties(${name} ${runtime} PROPERTIES POSITION_INDEPENDENT_CODE ON)
  else()
    set(scope INTERFACE)
    add_library(${name} INTERFACE)
    add_library(${runtime} INTERFACE)
  endif()
  add_library(${name}::runtime ALIAS ${runtime})
  target_include_directories(${name} ${scope} ${CMAKE_CURRENT_SOURCE_DIR})
  target_include_directories(${runtime} ${scope} ${CMAKE_CURRENT_SOURCE_DIR})
  target_link_libraries(${name} ${scope} Parley::parley ${ARG_LIBRARIES})
  target_link_libraries(${runtime} ${scope} Parley::runtime ${ARG_LIBRARIES})
  if(NOT DEFINED CMAKE_CXX_STANDARD)  # as --source compiles it
    target_compile_features(${name} ${scope} cxx_std_23)
    target_compile_features(${runtime} ${scope} cxx_std_23)
  endif()
  if(schemas)
    # Shared, because Protobuf aborts if the module and its probe both register a file.
    find_package(Protobuf REQUIRED)
    add_library(${name}_proto SHARED ${schemas})
    if(schemas MATCHES "[.]proto(;|$)")
      protobuf_generate(TARGET ${name}_proto)
    endif()
    target_include_directories(${name}_proto SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
    target_link_libraries(${name}_proto PUBLIC protobuf::libprotobuf)
    target_link_libraries(${name} ${scope} ${name}_proto)
    target_link_libraries(${runtime} ${scope} ${name}_proto)
  endif()
  # Keeps assert live. Whatever links the handlers inherits it, so a member under #ifndef NDEBUG has one layout.
  target_compile_options(${name} ${scope} -UNDEBUG)

  set(headers)
  foreach(header ${ARG_HEADER} ${ARG_MODEL_MAP})
    get_filename_component(header ${header} ABSOLUTE)
    list(APPEND headers ${header})
  endforeach()
  _parley_module(${name}_module ${name} protocol ${name} user ${ARG_OPTIMIZE} ${headers})
  target_link_libraries(${name}_module PRIVATE ${name})
  target_sources(${name}_module PRIVATE ${ARG_REFINEMENT})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT ARG_NO_PROBE)
    _parley_probe(${name}_probe ${name} ${CMAKE_CURRENT_SOURCE_DIR} ${ARG_HEADER} ${ARG_SOURCES})
    target_link_libraries(${name}_probe PRIVATE ${name})
    target_compile_options(${name}_probe PRIVATE -O1)
  endif()

  foreach(source ${ARG_TESTS})
    find_library(PARLEY_RAPIDCHECK_LIBRARY rapidcheck REQUIRED)
    get_filename_component(test ${source} NAME_WE)
    add_executable(${test} ${source})
    target_link_libraries(${test} PRIVATE ${name} ${PARLEY_RAPIDCHECK_LIBRARY})
    add_test(NAME ${test} COMMAND ${test})
  endforeach()
endfunction()

# The module FILE.so of that kind (protocol, study or catalog), from its template and the headers that follow.
function(_parley_module target file kind NAME FAMILY optimize)
  get_property(root GLOBAL PROPERTY PARLEY_INCLUDE_DIR)
  get_property(RELEASE GLOBAL PROPERTY PARLEY_RELEASE)
  set(headers ${ARGN})
  set(HOT_LOOPS nullptr)
  if(optimize)
    list(APPEND headers experiment/modules/hot_loops.hpp)
    set(HOT_LOOPS "&parley::cli::kHotLoops<ExportedProtocol>")
  endif()
  set(INCLUDES "")
  foreach(header ${headers})
    string(APPEND INCLUDES "#include \"${header}\"\n")
  endforeach()
  set(source ${CMAKE_CURRENT_BINARY_DIR}/generated/${file}_module.cpp)
  configure_file(${root}/targets/compiled/${kind}_module.cpp.in ${source} @ONLY)
  add_library(${target} MODULE ${source})
  set_target_properties(${target} PROPERTIES PREFIX "" OUTPUT_NAME ${file} DEFINE_SYMBOL "")
  # A module keeps its own copy of everything it defines, whatever the program or another module calls alike.
  # Patterns, because newer linkers complain of a plain name that a module lacks.
  set(exports ${CMAKE_CURRENT_BINARY_DIR}/generated/module.map)
  file(CONFIGURE OUTPUT ${exports}
       CONTENT "{ global: parley_module*; parley_probe*; parley_refinement*; *RunLabel*; local: *; };\n")
  target_link_options(${target} PRIVATE "-Wl,--version-script=${exports}")
endfunction()

# NAME.probe.so and its coverage notes, from the header and the sources that follow, compiled as one file.
function(_parley_probe target NAME FOLDER)
  set(FOLDER_LITERAL "R\"folder(${FOLDER})folder\"")
  _parley_module(${target} ${NAME}.probe probe ${NAME} - OFF ${ARGN})
  target_compile_options(${target} PRIVATE -w --coverage -fprofile-info-section=parley_counters
                                           -fprofile-update=single -fsanitize-coverage=trace-cmp -fwhole-program)
  set(notes ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${target}.dir/generated/${NAME}.probe_module.cpp.gcno)
  add_custom_command(TARGET ${target} POST_BUILD VERBATIM
                     COMMAND ${CMAKE_COMMAND} -E copy ${notes} $<TARGET_FILE:${target}>.gcno)
endfunction()
