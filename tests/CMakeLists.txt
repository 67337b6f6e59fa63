# Each folder with *_test.cpp files is one test for CTest. Related folders share a program, because every program
# compiles the same templates again. Speed is measured in bench/, so tests are compiled for a quick build.
include(${PROJECT_SOURCE_DIR}/cmake/Tests.cmake)
add_library(parley_test_main OBJECT main.cpp)
parley_compile_as(parley_test_main test)

file(GLOB_RECURSE test_sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} *_test.cpp)
list(FILTER test_sources EXCLUDE REGEX "/data/")
parley_test_program(raft protocols/consensus/raft/)
parley_test_program(consensus protocols/consensus/)
parley_test_program(broadcast protocols/broadcast/)
parley_test_program(core protocols/core/ support/ faults/)
parley_test_program(protocols protocols/)
parley_test_program(studies studies/)
parley_test_program(explore checker/explore/)
parley_test_program(smt models/ "checker/(concretize|conform|history|inductive|smt)/")
parley_test_program(tcp "net/(pages|store|tcp|wire)/")
parley_test_program(cli cli/ compat/ experiment/)
parley_test_program(tidy tidy/ tools/)
# Any other folder has a program of its own.
while(test_sources)
  list(GET test_sources 0 first)
  string(REGEX MATCH "^tests/((.*/)?([^/]+))/[^/]+$" ignored ${first})
  parley_test_program(${CMAKE_MATCH_3} "${CMAKE_MATCH_1}/[^/]+$")
endwhile()
if(TARGET test_tcp)
  # As in net/wire: generated code is compiled without the project's warnings.
  add_library(next_envelope OBJECT)
  set(generated ${CMAKE_CURRENT_BINARY_DIR}/generated)
  file(MAKE_DIRECTORY ${generated})
  protobuf_generate(TARGET next_envelope LANGUAGE cpp PROTOS ${CMAKE_CURRENT_SOURCE_DIR}/net/wire/next_envelope.proto
                    IMPORT_DIRS ${CMAKE_CURRENT_SOURCE_DIR}/net/wire PROTOC_OUT_DIR ${generated})
  target_include_directories(next_envelope SYSTEM PUBLIC ${generated})
  target_link_libraries(next_envelope PUBLIC protobuf::libprotobuf-lite)
  target_link_libraries(test_tcp PRIVATE next_envelope protobuf::libprotobuf-lite)
  target_include_directories(test_tcp SYSTEM PRIVATE ${generated})
endif()
if(TARGET test_gpu)
  set(ptxas_log)  # empty: nvcc does not work here
  set(on_host)
  if(TARGET parley_cuda)
    get_target_property(ptxas_log parley_cuda PARLEY_PTXAS_LOG)
    get_target_property(object parley_cuda PARLEY_OBJECT)
    get_target_property(cuda_include parley_cuda PARLEY_INCLUDE)
    # The backend's object with another runtime.
    add_library(cuda_on_host SHARED gpu/cuda_on_host.cpp ${PROJECT_SOURCE_DIR}/gpu/batch.cpp
                                    ${PROJECT_SOURCE_DIR}/gpu/ed25519/key_registry.cpp)
    target_include_directories(cuda_on_host SYSTEM PRIVATE ${cuda_include})
    target_compile_definitions(cuda_on_host PRIVATE CUDA_API_PER_THREAD_DEFAULT_STREAM)  # as the backend is compiled
    target_link_libraries(cuda_on_host PRIVATE parley_options PkgConfig::sodium Threads::Threads ${object}
                                               -Wl,--no-undefined)
    set(on_host $<TARGET_FILE:cuda_on_host>)
    add_dependencies(cuda_on_host parley_cuda)
    add_dependencies(test_gpu parley_cuda cuda_on_host)
  endif()
  target_compile_definitions(test_gpu PRIVATE PARLEY_PTXAS_LOG="${ptxas_log}" PARLEY_CUDA_ON_HOST="${on_host}")
endif()
# The example of a property test is built and run like any other.
add_executable(property_test ${PROJECT_SOURCE_DIR}/examples/property_test.cpp)
parley_test_needs(needed examples/property_test.cpp)
parley_compile_as(property_test test)
target_link_libraries(property_test PRIVATE ${needed} parley_library rapidcheck GTest::gtest)
add_test(NAME property_test COMMAND property_test)
set_tests_properties(property_test PROPERTIES LABELS property_test)
# The distribution's interpreter comes first: it is the one that has python3-jsonschema.
find_program(PARLEY_PYTHON python3 HINTS /usr/bin)
add_test(NAME cli/schema COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/schema_test.py $<TARGET_FILE:parley>)
add_test(NAME cli/replacement
         COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/replacement_test.py $<TARGET_FILE:parley>)
add_test(NAME cli/hosts COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/hosts_test.py $<TARGET_FILE:parley>)
add_test(NAME cli/specs COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/specs_test.py $<TARGET_FILE:parley>
                                ${PROJECT_BINARY_DIR}/quint/node_modules/.bin/quint -v)
set_tests_properties(cli/hosts cli/schema cli/replacement cli/specs PROPERTIES LABELS parley_dist)
# The longest start first, so that no core idles at the end.
set_tests_properties(cli checker/mutants experiment/modules PROPERTIES COST 1000)
# These run clusters against the clock, and fall ever further behind when other tests take the cores.
set_tests_properties(net/store cli/hosts cli/replacement cli/foreign PROPERTIES RUN_SERIAL TRUE)
# Later releases of libraft changed its interface.
pkg_check_modules(libraft QUIET IMPORTED_TARGET raft=0.15.0)
if(libraft_FOUND)
  add_executable(libraft_node ${PROJECT_SOURCE_DIR}/examples/libraft/node.cpp)
  parley_compile_as(libraft_node cold NO_PRECOMPILED)
  target_link_libraries(libraft_node PRIVATE PkgConfig::libraft)
  add_dependencies(test_cli libraft_node)
endif()
# Debian's Go sources form a GOPATH.
find_program(PARLEY_GO go)
if(PARLEY_GO AND EXISTS /usr/share/gocode/src/go.etcd.io/etcd/raft/rawnode.go)
  file(GLOB etcd_sources ${PROJECT_SOURCE_DIR}/examples/go/etcd_raft/*.go)
  add_custom_command(OUTPUT ${PROJECT_BINARY_DIR}/etcd_raft_node
                     COMMAND ${CMAKE_COMMAND} -E env GO111MODULE=off GOPATH=${PROJECT_SOURCE_DIR}/go:/usr/share/gocode
                             GOCACHE=${PROJECT_BINARY_DIR}/go_cache
                             ${PARLEY_GO} build -o ${PROJECT_BINARY_DIR}/etcd_raft_node ${etcd_sources}
                     DEPENDS ${etcd_sources} ${PROJECT_SOURCE_DIR}/go/src/parley/node.go VERBATIM)
  add_custom_target(etcd_raft DEPENDS ${PROJECT_BINARY_DIR}/etcd_raft_node)
  add_dependencies(test_cli etcd_raft)
endif()
add_subdirectory(compile_fail)
if(NOT PARLEY_FUZZ AND EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/CMakeLists.txt)
  add_subdirectory(fuzz)
endif()
