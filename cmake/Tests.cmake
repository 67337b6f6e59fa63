# How test programs are put together (docs/building.md). A test's labels are the targets that ./test builds for it, and
# `quick` if it belongs to the quick tier.
include(${CMAKE_CURRENT_LIST_DIR}/TestNeeds.cmake)
list(TRANSFORM PARLEY_PLUGINS PREPEND module_plugin_ OUTPUT_VARIABLE PARLEY_PLUGIN_MODULES)

# parley_add_test(name COMMAND word... NEEDS target...)
function(parley_add_test name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "COMMAND;NEEDS")
  add_test(NAME ${name}
           COMMAND ${PROJECT_SOURCE_DIR}/tools/run_test.sh ${PROJECT_BINARY_DIR} ${name} ${ARG_COMMAND})
  set_tests_properties(${name} PROPERTIES LABELS "${ARG_NEEDS}" RESOURCE_GROUPS share:1)
  if(NOT PARLEY_SANITIZE)  # tools/sanitize.sh has its own limit
    set_tests_properties(${name} PROPERTIES TIMEOUT 1800)
  endif()
endfunction()

# parley_mark_tests(pattern property value...): appends to a property of the tests whose whole names match.
function(parley_mark_tests pattern property)
  get_property(tests DIRECTORY PROPERTY TESTS)
  list(FILTER tests INCLUDE REGEX "^(${pattern})$")
  if(NOT tests)
    message(FATAL_ERROR "No test matches ${pattern}")
  endif()
  set_property(TEST ${tests} APPEND PROPERTY ${property} ${ARGN})
endfunction()

# parley_schedule_tests(ALONE pattern... REAL_TIME pattern... ASLEEP pattern...), after all tests are added. The first
# kind runs with nothing beside it, and starts first. Real-time tests mostly sleep, so they take turns beside the other
# tests. Each of those needs a `share` if ./test offers any, and then yields to them (tools/run_test.sh). The last kind
# only waits for most of its time, and takes turns in a slot of its own.
function(parley_schedule_tests)
  cmake_parse_arguments(ARG "" "" "ALONE;REAL_TIME;ASLEEP" ${ARGN})
  get_property(all DIRECTORY PROPERTY TESTS)
  foreach(kind ALONE REAL_TIME ASLEEP)
    foreach(pattern ${ARG_${kind}})
      parley_take(tests all "${pattern}$")
      set_property(TEST ${tests} PROPERTY RESOURCE_GROUPS)
      if(kind STREQUAL "ASLEEP")
        set_tests_properties(${tests} PROPERTIES RESOURCE_LOCK asleep COST 1500)
      elseif(kind STREQUAL "ALONE" OR PARLEY_SANITIZE)  # a sanitized cluster needs its cores
        set_tests_properties(${tests} PROPERTIES RUN_SERIAL ON COST 3000)
      else()
        set_tests_properties(${tests} PROPERTIES RESOURCE_LOCK real_time COST 2000)
      endif()
    endforeach()
  endforeach()
  list(JOIN ARG_REAL_TIME "\n" patterns)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/real_time_tests.txt CONTENT "${patterns}\n")
endfunction()

# parley_join_tests(result name sources...): as parley_together, for test files.
function(parley_join_tests result name)
  set(most_files 24)  # bounds the compiler's memory
  set(sources ${ARGN})
  set(compiled)
  if(NOT PARLEY_TOGETHER)
    parley_take(compiled sources .)
  elseif(PARLEY_APART)
    parley_take(compiled sources ".*(${PARLEY_APART})")
  endif()
  list(TRANSFORM compiled PREPEND ${PROJECT_SOURCE_DIR}/)
  while(sources)
    list(LENGTH sources count)
    math(EXPR even_share "${count} / ((${count} + ${most_files} - 1) / ${most_files})")
    list(SUBLIST sources 0 ${even_share} batch)
    list(REMOVE_ITEM sources ${batch})
    list(LENGTH compiled index)
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/together/${name}${index}.cpp)
    parley_test_needs(needed ${batch})
    list(JOIN needed_tables , tables)
    list(JOIN batch , joined)
    list(TRANSFORM batch PREPEND ${PROJECT_SOURCE_DIR}/)
    add_custom_command(OUTPUT ${unit}
                       COMMAND ${CMAKE_COMMAND} -DOUTPUT=${unit} -DSOURCES=${joined} -DTABLES=${tables}
                               -P cmake/JoinTests.cmake
                       DEPENDS ${batch} ${PROJECT_SOURCE_DIR}/cmake/JoinTests.cmake
                       WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} VERBATIM)
    list(APPEND compiled ${unit})
  endwhile()
  set(${result} ${compiled} PARENT_SCOPE)
endfunction()

function(parley_test_executable name libraries)
  parley_join_tests(compiled ${name} ${ARGN})
  parley_test_needs(needed ${ARGN})
  add_executable(test_${name} ${compiled})
  parley_compile_as(test_${name} test)
  target_link_libraries(test_${name} PRIVATE parley_test_main parley_source_dir rapidcheck parley_gmp ${needed}
                                             ${libraries})
endfunction()

# parley_test_program(name pattern... [LINKS library...]): the program test_<name>, of the remaining `test_sources`
# whose paths below tests/ start with a pattern. Each file is one test for CTest. If `selected_sources` has at most half
# of the files, those run in a smaller program of their own.
function(parley_test_program name)
  cmake_parse_arguments(ARG "" "" "LINKS" ${ARGN})
  list(TRANSFORM ARG_UNPARSED_ARGUMENTS PREPEND tests/)
  parley_take(sources test_sources ${ARG_UNPARSED_ARGUMENTS})
  set(test_sources ${test_sources} PARENT_SCOPE)
  parley_test_executable(${name} "${ARG_LINKS}" ${sources})

  set(others ${sources})
  list(REMOVE_ITEM others ${selected_sources})
  set(selected ${sources})
  list(REMOVE_ITEM selected ${others})
  list(LENGTH others other_count)
  list(LENGTH selected selected_count)
  if(selected AND selected_count LESS_EQUAL other_count)
    parley_test_executable(${name}_selected "${ARG_LINKS}" ${selected})
  endif()

  foreach(source ${sources})
    set(program test_${name})
    if(TARGET test_${name}_selected AND source IN_LIST selected)
      set(program test_${name}_selected)
    endif()
    set(needs ${program})
    parley_test_includes(reached ${source})
    if(tests/cli/program.hpp IN_LIST reached)
      parley_named_modules(modules ${source})
      list(APPEND needs parley ${modules})
      if(parley_plugins IN_LIST ARG_LINKS)  # so they are compiled anyway
        list(APPEND needs ${PARLEY_PLUGIN_MODULES})
      endif()
    elseif(ARG_LINKS)
      list(APPEND needs parley_epoch)  # by which first use tells an outdated module
    endif()
    string(REGEX REPLACE "^tests/(.*)_test.cpp$" "\\1" test ${source})
    parley_add_test(${test} COMMAND $<TARGET_FILE:${program}> --gtest_brief=1 ${source} NEEDS ${needs})
    set_tests_properties(${test} PROPERTIES ENVIRONMENT PARLEY_EFFORT=0.5)
  endforeach()
endfunction()

# Gives the commands of each page of the manual, or of each folder of pages, their own test. cli/docs keeps the rest.
function(parley_test_pages)
  get_test_property(cli/docs LABELS needs)
  list(GET needs 0 program)
  file(GLOB_RECURSE pages CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/docs/*.md)
  set(tests "")
  set(taken "")
  foreach(page ${pages})
    file(READ ${PROJECT_SOURCE_DIR}/${page} text)
    if(text MATCHES "\n```sh\n[^`]*build/parley |\n// File: ")
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${page})
      string(REGEX MATCH "^docs/[^/.]+" test ${page})
      get_filename_component(stem ${page} NAME_WE)
      string(REPLACE - _ stem ${stem})  # as GoogleTest requires
      list(APPEND tests ${test})
      string(APPEND filter_${test} "*/${stem}:")
      string(APPEND taken "*/${stem}:")
    endif()
  endforeach()
  list(REMOVE_DUPLICATES tests)
  foreach(test ${tests})
    parley_add_test(${test} COMMAND $<TARGET_FILE:${program}> --gtest_brief=1 tests/cli/docs_test.cpp NEEDS ${needs})
    set_tests_properties(${test} PROPERTIES ENVIRONMENT "PARLEY_EFFORT=0.5;GTEST_FILTER=${filter_${test}}")
  endforeach()
  parley_mark_tests(cli/docs ENVIRONMENT GTEST_FILTER=-${taken})
endfunction()
