# The CPU's kernels are always there; those for an instruction set are chosen at run time.
file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp ${CMAKE_CURRENT_SOURCE_DIR}/cpu/*.cpp
     ${CMAKE_CURRENT_SOURCE_DIR}/ed25519/*.cpp ${CMAKE_CURRENT_SOURCE_DIR}/commitment/*.cpp)
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64)$")
  foreach(source ${sources})
    if(source MATCHES "_avx2\\.cpp$")
      set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS "-mavx2;-Wno-ignored-attributes")
    elseif(source MATCHES "_avx512\\.cpp$")
      # Optimised in every build: of a function that is not inlined the linker might give this copy to all callers.
      set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS "-O3;-mavx512f;-mavx512bw")
    elseif(source MATCHES "_sha\\.cpp$")
      set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS "-msha;-msse4.1;-Wno-ignored-attributes")
    endif()
  endforeach()
else()
  list(FILTER sources EXCLUDE REGEX "_(avx2|avx512|sha)\\.cpp$")
endif()

# Each for an instruction set of its own, and few headers.
parley_part(gpu hot SOURCES ${sources})
set_target_properties(parley_part_gpu PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
if(isal_FOUND)
  target_link_libraries(parley_part_gpu PRIVATE PkgConfig::isal)
  target_compile_definitions(parley_part_gpu PRIVATE PARLEY_ISAL)
endif()
include(cuda.cmake)
