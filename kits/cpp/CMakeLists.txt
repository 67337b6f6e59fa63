# Parley's kit for libraries in C and C++ (docs/cpp-kit.md). Add it with add_subdirectory.
file(GLOB sources ${CMAKE_CURRENT_SOURCE_DIR}/runtime/*.cpp)
# Objects, since they replace functions that only shared libraries may call.
add_library(parley_kit OBJECT ${sources})
# CMake leaves the files that it scans for modules out of a unity build.
set_target_properties(parley_kit PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0 CXX_SCAN_FOR_MODULES OFF
                                            POSITION_INDEPENDENT_CODE ON)
target_compile_features(parley_kit PUBLIC cxx_std_20)
# A sanitizer calls the kit before it is ready itself, and fortified headers define some of the same functions.
target_compile_options(parley_kit PRIVATE -O1 -g0 -fno-sanitize=all -fno-lto -fvisibility=default -U_FORTIFY_SOURCE)
target_link_libraries(parley_kit INTERFACE ${CMAKE_DL_LIBS} -pthread)
file(WRITE ${CMAKE_BINARY_DIR}/adapters.txt "") # Parley finds the programs by this list

# Libraries write whole structs to messages and files. What the stack has left in their padding would differ each time.
function(parley_fill_variables target)
  target_compile_options(${target} PRIVATE -ftrivial-auto-var-init=pattern)
endfunction()

# With DWARF 5, addr2line 2.40 puts the lines of a header's functions into the file that includes it.
function(parley_keep_lines target)
  target_compile_options(${target} PRIVATE -gdwarf-4 -g1)
endfunction()

# parley_instrument(TARGET...): the code under test, which gets coverage and keeps its assertions. Link it statically.
function(parley_instrument)
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE -UNDEBUG -fsanitize-coverage=trace-pc)
    parley_keep_lines(${target})
    parley_fill_variables(${target})
  endforeach()
endfunction()

# parley_adapter(NAME SOURCE...): the program adapters/NAME, which calls kit::serve.
function(parley_adapter name)
  add_executable(${name} ${ARGN})
  file(APPEND ${CMAKE_BINARY_DIR}/adapters.txt "${name}\n")
  set_target_properties(${name} PROPERTIES ENABLE_EXPORTS ON RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/adapters)
  target_compile_options(${name} PRIVATE -UNDEBUG) # as for the library, whose headers may depend on it
  parley_keep_lines(${name})
  parley_fill_variables(${name})
  target_link_libraries(${name} PRIVATE parley_kit)
  add_custom_command(TARGET ${name} POST_BUILD COMMAND ${name} --write-lines VERBATIM)
endfunction()
