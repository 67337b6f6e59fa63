# Every <name>_bench.cpp is one program of Google Benchmark. The target `benchmarks` builds them all.
file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_bench.cpp)
# What Raft is measured beside, where it is installed.
pkg_check_modules(canonical_raft IMPORTED_TARGET raft libuv)

# parley_benchmarks(suffix option...)
function(parley_benchmarks suffix)
  add_custom_target(benchmarks${suffix})
  foreach(source ${sources} preload_store.cpp)
    get_filename_component(name ${source} NAME_WE)
    add_executable(${name}${suffix} ${source})
    target_compile_options(${name}${suffix} PRIVATE ${ARGN})
    target_link_libraries(${name}${suffix} PRIVATE parley_catalog parley_plugins parley_options PkgConfig::openssl
                                                   benchmark::benchmark benchmark::benchmark_main)
    add_dependencies(benchmarks${suffix} ${name}${suffix})
  endforeach()
  target_link_libraries(gpu_bench${suffix} PRIVATE PkgConfig::isal)
  if(canonical_raft_FOUND)
    target_sources(consensus_bench${suffix} PRIVATE canonical_raft.cpp)
    target_link_libraries(consensus_bench${suffix} PRIVATE PkgConfig::canonical_raft)
  endif()
endfunction()

parley_benchmarks("")
# CI only needs to know that they compile and link.
parley_benchmarks(_unoptimized -O0)
