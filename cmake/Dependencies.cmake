# Everything but the grammar of TLA+ comes from the distribution's packages or from environment.yml.
if(EXISTS ${PROJECT_SOURCE_DIR}/build/unpacked/usr)  # packages that tools/setup.sh could not install beside the user's
  list(PREPEND CMAKE_PREFIX_PATH ${PROJECT_SOURCE_DIR}/build/unpacked/usr)
endif()
find_package(Threads REQUIRED)
find_package(Boost 1.81 REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(CLI11 REQUIRED)
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(pugixml REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(sodium REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(yaml REQUIRED IMPORTED_TARGET yaml-0.1)
pkg_check_modules(zlib REQUIRED IMPORTED_TARGET zlib)
pkg_check_modules(isal IMPORTED_TARGET libisal)  # codes over GF(2^8); without it the project's own are used
pkg_check_modules(openssl IMPORTED_TARGET libcrypto)  # SHA-2 of a lone message; without it libsodium's is used
option(PARLEY_MPI "Share work among the ranks of mpirun, where MPI is found" ON)
if(PARLEY_MPI)
  set(MPI_CXX_SKIP_MPICXX ON)  # the C interface alone
  find_package(MPI COMPONENTS CXX QUIET)
endif()
set(PARLEY_MPI_FOUND ${MPI_CXX_FOUND})
find_library(PARLEY_Z3_LIBRARY z3 REQUIRED)
find_path(PARLEY_Z3_INCLUDE z3++.h REQUIRED)
add_library(parley_z3 INTERFACE)
target_link_libraries(parley_z3 INTERFACE ${PARLEY_Z3_LIBRARY})
target_include_directories(parley_z3 SYSTEM INTERFACE ${PARLEY_Z3_INCLUDE})
find_library(PARLEY_CADICAL_LIBRARY cadical REQUIRED)
find_path(PARLEY_CADICAL_INCLUDE cadical.hpp REQUIRED)
add_library(parley_cadical INTERFACE)
target_link_libraries(parley_cadical INTERFACE ${PARLEY_CADICAL_LIBRARY})
target_include_directories(parley_cadical SYSTEM INTERFACE ${PARLEY_CADICAL_INCLUDE})

# The grammar of TLA+ is not packaged. tools/setup.sh compiles it for a checkout; a project that fetches Parley runs no
# set-up, so there it is compiled here.
pkg_check_modules(tree_sitter REQUIRED IMPORTED_TARGET tree-sitter)
set(PARLEY_TLA_GRAMMAR ${PROJECT_SOURCE_DIR}/build/tla-grammar CACHE PATH "Where tools/tla_grammar.sh has written")
set(grammar ${PARLEY_TLA_GRAMMAR}/grammar.o)
if(NOT EXISTS ${grammar} AND NOT PROJECT_IS_TOP_LEVEL)
  execute_process(COMMAND ${PROJECT_SOURCE_DIR}/tools/tla_grammar.sh ${PARLEY_TLA_GRAMMAR})
endif()
if(NOT EXISTS ${grammar})
  message(FATAL_ERROR "The grammar of TLA+ is missing. This command makes it, and needs npm:\n"
                      "  ${PROJECT_SOURCE_DIR}/tools/tla_grammar.sh ${PARLEY_TLA_GRAMMAR}")
endif()
add_library(parley_tla_grammar INTERFACE)
target_link_libraries(parley_tla_grammar INTERFACE PkgConfig::tree_sitter ${grammar})

if(PARLEY_TESTS OR PARLEY_FUZZ)
  find_package(GTest REQUIRED)
  find_package(Protobuf CONFIG QUIET)  # unlike CMake's module, it knows of Abseil
  if(NOT Protobuf_FOUND)
    find_package(Protobuf REQUIRED)
  endif()
  find_library(PARLEY_RAPIDCHECK_LIBRARY rapidcheck REQUIRED)
  add_library(rapidcheck INTERFACE)
  target_link_libraries(rapidcheck INTERFACE ${PARLEY_RAPIDCHECK_LIBRARY})
  # The oracle of the arithmetic in gpu/.
  find_library(PARLEY_GMP_LIBRARY gmp REQUIRED)
  find_library(PARLEY_GMPXX_LIBRARY gmpxx REQUIRED)
  add_library(parley_gmp INTERFACE)
  target_link_libraries(parley_gmp INTERFACE ${PARLEY_GMPXX_LIBRARY} ${PARLEY_GMP_LIBRARY})
endif()
if(PARLEY_BENCH)
  find_package(benchmark REQUIRED)
  pkg_check_modules(openssl REQUIRED IMPORTED_TARGET libcrypto)  # what bench/gpu_bench.cpp compares with
endif()
