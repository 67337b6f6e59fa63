# How sources become translation units. Most of a unit's time goes into the templates that its headers instantiate, so
# the build has few large units (docs/building.md).

# parley_compile_as(target LEVEL): how far a release build optimises the target, and the headers precompiled for that.
#   hot    handlers, kernels, the explorer      warm   other code that runs per step or per message
#   cold   readers, reports, the command line   test   tests
#   probe  instrumented handlers
function(parley_compile_as target level)
  set(flags_hot -O3)
  set(flags_warm -O2)
  set(flags_cold -O1)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")  # cold code gains from inlining, and these passes mostly cost build time
    list(APPEND flags_cold -fno-tree-dominator-opts -fno-thread-jumps -fno-tree-pta -fno-ipa-modref
         -fno-tree-loop-optimize -fno-forward-propagate -fno-dse -fno-cprop-registers -fno-tree-slsr -fno-tree-reassoc
         -fno-tree-bit-ccp -fno-tree-sink -fno-move-loop-invariants)
  endif()
  set(flags_test -Og)
  set(flags_probe -O1)
  target_link_libraries(${target} PRIVATE parley_options)
  set_target_properties(${target} PROPERTIES PARLEY_UNCHECKED ON)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:${flags_${level}}>)
  # Explanations run a probe from states that the protocol cannot reach, so every build type checks its indices.
  if(level STREQUAL "probe")
    target_compile_options(${target} PRIVATE -D_GLIBCXX_ASSERTIONS)
  endif()
  # Without inlining, a sanitizer checks each temporary of each small function, and long searches take hours.
  if(PARLEY_SANITIZE AND level MATCHES "hot|warm" AND NOT "PLUGIN" IN_LIST ARGN)
    target_compile_options(${target} PRIVATE $<$<CONFIG:RelWithDebInfo>:-O1>)
  endif()
  if(level STREQUAL "test")
    target_link_libraries(${target} PRIVATE GTest::gtest)
  endif()
  # A precompiled header pays only if many units share it.
  if("NO_PRECOMPILED" IN_LIST ARGN)
    return()
  endif()
  # Protocols get no streams, clocks or threads: those bring templates of <format>, which GCC instantiates again in
  # every unit, for about two seconds.
  set(headers_hot <protocols/core/erase.hpp>)
  set(headers_warm <modules/module.hpp>)
  set(headers_probe <checker/campaign/probe/checked_iterators.hpp> <protocols/core/erase.hpp>)
  set(headers_cold <cmake/precompiled.hpp> <modules/study.hpp>)
  set(headers_test <cmake/precompiled.hpp> <protocols/core/process.hpp> <nlohmann/json.hpp> <gtest/gtest.h>
                   <rapidcheck.h>)
  set(precompiled parley_precompiled_${level})
  if(NOT TARGET ${precompiled})
    file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/empty.cpp CONTENT "")
    add_library(${precompiled} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/generated/empty.cpp)
    target_precompile_headers(${precompiled} PRIVATE ${headers_${level}})
    parley_compile_as(${precompiled} ${level} NO_PRECOMPILED)
  endif()
  target_precompile_headers(${target} REUSE_FROM ${precompiled})
endfunction()

# parley_together(result name sources...): what to compile instead of the sources: one file that includes them, and
# those that PARLEY_APART or PARLEY_TOGETHER take out. Private names must differ within that file. CMake's own unity
# build would do but for absolute paths in its files, by which a compiler cache misses in another clone.
function(parley_together result name)
  set(compiled)
  set(text "")
  foreach(source ${ARGN})
    get_filename_component(source ${source} ABSOLUTE)
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${source})
    string(FIND ${source} ${PROJECT_BINARY_DIR}/ place)
    if(place EQUAL 0)
      file(RELATIVE_PATH path ${CMAKE_CURRENT_BINARY_DIR}/together ${source})
    endif()
    if(NOT PARLEY_TOGETHER OR (PARLEY_APART AND path MATCHES "${PARLEY_APART}"))
      list(APPEND compiled ${source})
    else()
      string(APPEND text "#include \"${path}\"\n")
    endif()
  endforeach()
  if(text)
    set(file ${CMAKE_CURRENT_BINARY_DIR}/together/${name}.cpp)
    file(CONFIGURE OUTPUT ${file} CONTENT "${text}" @ONLY)
    list(APPEND compiled ${file})
  endif()
  set(${result} ${compiled} PARENT_SCOPE)
endfunction()

# parley_take(result list pattern...): moves the paths that start with one of the patterns from `list` to `result`.
function(parley_take result list)
  list(JOIN ARGN "|" pattern)
  set(taken ${${list}})
  list(FILTER taken INCLUDE REGEX "^(${pattern})")
  list(FILTER ${list} EXCLUDE REGEX "^(${pattern})")
  set(${result} ${taken} PARENT_SCOPE)
  set(${list} ${${list}} PARENT_SCOPE)
endfunction()
