# Every <name>_bench.cpp is one program of Google Benchmark. The target `benchmarks` builds them all.
add_custom_target(benchmarks)
file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_bench.cpp)
foreach(source ${sources})
  get_filename_component(name ${source} NAME_WE)
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE parley_options parley_catalog PkgConfig::openssl benchmark::benchmark
                                        benchmark::benchmark_main)
  add_dependencies(benchmarks ${name})
endforeach()

if(isal_FOUND)
  target_link_libraries(gpu_bench PRIVATE PkgConfig::isal)
endif()

add_executable(preload_store preload_store.cpp)
target_link_libraries(preload_store PRIVATE parley_options parley_catalog)
add_dependencies(benchmarks preload_store)

# What Raft is measured beside, where it is installed.
pkg_check_modules(canonical_raft IMPORTED_TARGET raft libuv)
if(canonical_raft_FOUND)
  target_sources(consensus_bench PRIVATE canonical_raft.cpp)
  target_link_libraries(consensus_bench PRIVATE PkgConfig::canonical_raft)
endif()
