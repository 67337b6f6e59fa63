# The CPU's kernels are always there; those for an instruction set are chosen at run time.
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64)$")
  set(options_avx2 -mavx2 -Wno-ignored-attributes)
  # Optimised in every build: of a function that is not inlined the linker might give this copy to all callers.
  set(options_avx512 -O3 -mavx512f -mavx512bw)
  set(options_sha -msha -msse4.1 -Wno-ignored-attributes)
  foreach(set avx2 avx512 sha)
    file(GLOB sources CONFIGURE_DEPENDS cpu/*_${set}.cpp)
    parley_together(compiled ${set} ${sources})
    target_sources(parley_part_gpu PRIVATE ${compiled})
    set_source_files_properties(${compiled} TARGET_DIRECTORY parley_part_gpu
                                PROPERTIES COMPILE_OPTIONS "${options_${set}}")
  endforeach()
endif()
target_link_libraries(parley_part_gpu PRIVATE PkgConfig::isal PkgConfig::openssl)
target_compile_definitions(parley_part_gpu PRIVATE OPENSSL_API_COMPAT=10101)
include(cuda.cmake)
