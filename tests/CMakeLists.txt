# Each *_test.cpp file is one test for CTest. Related files share a program, because every program compiles the same
# templates again. Speed is measured in bench/, so tests are compiled for a quick build.
include(${PROJECT_SOURCE_DIR}/cmake/Tests.cmake)
add_library(parley_test_main OBJECT main.cpp)
parley_compile_as(parley_test_main test)

add_library(program_for_tests INTERFACE)
target_link_libraries(program_for_tests INTERFACE CLI11::CLI11)
target_compile_definitions(program_for_tests INTERFACE PARLEY_PROGRAM="$<TARGET_FILE:parley>")
add_dependencies(program_for_tests parley)

# Generated code is compiled without the project's warnings.
add_library(next_envelope STATIC)
set(generated ${CMAKE_CURRENT_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${generated})
protobuf_generate(TARGET next_envelope LANGUAGE cpp PROTOS ${CMAKE_CURRENT_SOURCE_DIR}/net/wire/next_envelope.proto
                  IMPORT_DIRS ${CMAKE_CURRENT_SOURCE_DIR}/net/wire PROTOC_OUT_DIR ${generated})
target_include_directories(next_envelope SYSTEM PUBLIC ${generated})
target_link_libraries(next_envelope PUBLIC protobuf::libprotobuf-lite)

add_library(all_fields STATIC)
protobuf_generate(TARGET all_fields LANGUAGE cpp PROTOS ${CMAKE_CURRENT_SOURCE_DIR}/parley/all_fields.proto
                  IMPORT_DIRS ${CMAKE_CURRENT_SOURCE_DIR}/parley PROTOC_OUT_DIR ${generated})
target_include_directories(all_fields SYSTEM PUBLIC ${generated})
target_link_libraries(all_fields PUBLIC protobuf::libprotobuf)

add_library(cuda_for_tests INTERFACE)
set(ptxas_log)  # empty: nvcc does not work here
set(on_host)
if(TARGET parley_cuda)
  get_target_property(ptxas_log parley_cuda PARLEY_PTXAS_LOG)
  get_target_property(object parley_cuda PARLEY_OBJECT)
  get_target_property(cuda_include parley_cuda PARLEY_INCLUDE)
  # The backend's object with another runtime.
  add_library(cuda_on_host SHARED gpu/cuda_on_host.cpp ${PROJECT_SOURCE_DIR}/gpu/batch.cpp
                                  ${PROJECT_SOURCE_DIR}/gpu/ed25519/key_registry.cpp)
  target_sources(cuda_on_host PRIVATE gpu/device/execute.cpp gpu/device/instructions.cpp gpu/device/read_ptx.cpp)
  set_source_files_properties(gpu/device/instructions.cpp gpu/device/read_ptx.cpp PROPERTIES COMPILE_OPTIONS -O1)
  target_include_directories(cuda_on_host SYSTEM PRIVATE ${cuda_include})
  target_compile_definitions(cuda_on_host PRIVATE CUDA_API_PER_THREAD_DEFAULT_STREAM)  # as the backend is compiled
  target_link_libraries(cuda_on_host PRIVATE parley_options PkgConfig::sodium Threads::Threads ${object}
                                             -Wl,--no-undefined)
  if(PARLEY_SANITIZE)  # otherwise a node's self-check outlasts the patience of its clients
    target_compile_options(cuda_on_host PRIVATE -O3)
  endif()
  set(on_host $<TARGET_FILE:cuda_on_host>)
  add_dependencies(cuda_on_host parley_cuda)
endif()
target_compile_definitions(cuda_for_tests INTERFACE PARLEY_PTXAS_LOG="${ptxas_log}"
                                                    PARLEY_CUDA_ON_HOST="${on_host}")

# ./test writes the names of the tests that it is about to run.
set(selection ${PROJECT_BINARY_DIR}/selected_tests.txt)
file(APPEND ${selection} "")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${selection})
file(STRINGS ${selection} selected_sources)
list(TRANSFORM selected_sources REPLACE "^docs/.+" cli/docs)
list(TRANSFORM selected_sources REPLACE ".+" "tests/\\0_test.cpp")

file(GLOB_RECURSE test_sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} *_test.cpp)
list(FILTER test_sources EXCLUDE REGEX "/data/")
# A program that calls into a plugin (cmake/Library.cmake) links parley_plugins.
parley_test_program(raft protocols/consensus/raft/ LINKS parley_library)
parley_test_program(consensus protocols/consensus/ LINKS parley_library)
parley_test_program(broadcast protocols/broadcast/ LINKS parley_library)
parley_test_program(core protocols/core/ support/ faults/ LINKS parley_library)
parley_test_program(protocols protocols/ LINKS parley_library)
parley_test_program(studies studies/ LINKS parley_library)
parley_test_program(mutants checker/mutants/ LINKS parley_library)
parley_test_program(search checker/search/ LINKS parley_library)
parley_test_program(oracle checker/oracle/ LINKS parley_library)
parley_test_program(sim net/sim/ LINKS parley_library)
parley_test_program(gpu gpu/ LINKS parley_library cuda_for_tests)
parley_test_program(explore checker/explore/ LINKS parley_plugins)
parley_test_program(smt models/ "checker/(concretize|conform|history|inductive|smt)/" LINKS parley_plugins)
parley_test_program(tcp "net/(pages|store|tcp|wire)/" LINKS parley_plugins next_envelope)
parley_test_program(commands
                    "cli/(digests|docs|edges|fault_model|horizons|progress|scenarios|smoke|standard_invariants)_test"
                    LINKS program_for_tests)
parley_test_program(cli cli/ stored/ experiment/ targets/ LINKS parley_plugins program_for_tests)
parley_test_program(public parley/ LINKS parley_library all_fields)
parley_test_program(runtime examples/embedded_node LINKS parley_runtime)
parley_test_program(tidy tidy/ tools/)
# Any other folder has a program of its own.
while(test_sources)
  list(GET test_sources 0 first)
  string(REGEX MATCH "^tests/((.*/)?([^/]+))/[^/]+$" ignored ${first})
  parley_test_program(${CMAKE_MATCH_3} "${CMAKE_MATCH_1}/[^/]+$" LINKS parley_plugins)
endwhile()
parley_test_pages()

# The example of a property test is built and run like any other.
add_executable(property_test ${PROJECT_SOURCE_DIR}/examples/property_test.cpp)
parley_test_needs(needed examples/property_test.cpp)
parley_compile_as(property_test test)
target_link_libraries(property_test PRIVATE ${needed} parley_library rapidcheck GTest::gtest)
parley_add_test(examples/property_test COMMAND $<TARGET_FILE:property_test> NEEDS property_test)
# Programs that follow the manuals of earlier releases.
function(parley_released_program name library)
  add_executable(${name} ${ARGN})
  parley_compile_as(${name} test NO_PRECOMPILED)
  target_link_libraries(${name} PRIVATE ${library} rapidcheck GTest::gtest_main)
  parley_add_test(stored/${name} COMMAND $<TARGET_FILE:${name}> NEEDS ${name})
endfunction()
# Programs of earlier releases may be C++20 (decision 52).
file(GLOB public_headers CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/parley/*.hpp)
list(TRANSFORM public_headers PREPEND -include)
list(TRANSFORM Boost_INCLUDE_DIRS PREPEND -I OUTPUT_VARIABLE boost_folders)
parley_add_test(stored/cxx20 NEEDS parley
                COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -pedantic-errors -fsyntax-only -I${PROJECT_SOURCE_DIR}
                        ${boost_folders} ${public_headers} ${PROJECT_SOURCE_DIR}/examples/embedded/main.cpp)
parley_released_program(api_0_6 Parley::parley stored/api/release_0_6.cpp)
target_link_libraries(api_0_6 PRIVATE ${libraries_protocols/broadcast/bracha})
parley_released_program(api_0_7 Parley::parley stored/api/release_0_7.cpp)
target_link_libraries(api_0_7 PRIVATE ${libraries_protocols/broadcast/bracha})
parley_released_program(api_0_8 Parley::parley stored/api/release_0_8.cpp)
# The distribution's interpreter comes first: it is the one that has python3-jsonschema.
find_program(PARLEY_PYTHON python3 HINTS /usr/bin)
set(arguments_specs ${PROJECT_BINARY_DIR}/quint/node_modules/.bin/quint -v)
set(arguments_kernels ${on_host})
foreach(name first_steps founding hosts inventory kernels liveness overload performance rented replacement schema specs
        stake readiness life_cycle front_page orders durability real_nodes)
  parley_named_modules(modules tests/cli/${name}_test.py)
  parley_add_test(cli/${name} NEEDS parley ${PARLEY_PLUGIN_MODULES} ${modules}
                  COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/${name}_test.py $<TARGET_FILE:parley>
                          ${arguments_${name}})
endforeach()
set(modules_offered module_hashed_bracha module_htlc_network)
foreach(name figures findings hand_over offered)
  parley_add_test(cli/real/${name} NEEDS parley ${PARLEY_PLUGIN_MODULES} module_bracha module_pbft module_raft
                  ${modules_${name}}
                  COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/real/${name}_test.py $<TARGET_FILE:parley>)
endforeach()
parley_add_test(symbolic/verify NEEDS parley ${PARLEY_PLUGIN_MODULES} module_two_phase_commit
                COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/symbolic/symbolic_test.py $<TARGET_FILE:parley>
                        ${arguments_specs})
parley_add_test(symbolic/explicit NEEDS parley ${PARLEY_PLUGIN_MODULES}
                COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/symbolic/explicit_test.py $<TARGET_FILE:parley>
                        ${arguments_specs})
foreach(name pluscal tlc_command)
  parley_add_test(symbolic/${name} NEEDS parley ${PARLEY_PLUGIN_MODULES}
                  COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/symbolic/${name}_test.py $<TARGET_FILE:parley>)
endforeach()
parley_add_test(symbolic/tlc_features NEEDS parley ${PARLEY_PLUGIN_MODULES}
                COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/symbolic/tlc_features_test.py $<TARGET_FILE:parley>
                        ${arguments_specs})
if(TARGET parley_preload)
  foreach(name servers server_model server_checks server_operations server_service)
    parley_add_test(cli/${name} NEEDS parley module_plugin_servers module_plugin_stores module_raft
                    COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/servers/${name}_test.py
                            $<TARGET_FILE:parley> ${PROJECT_BINARY_DIR}/etcd/usr/bin)
  endforeach()
  set(campaigns ${CMAKE_CURRENT_SOURCE_DIR}/cli/campaigns)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${campaigns}/campaign_case.py)
  file(STRINGS ${campaigns}/campaign_case.py routes REGEX ": Route[(]")
  list(TRANSFORM routes REPLACE "^ *\"([a-z_]+)\".*" "\\1")
  set(needs parley module_bracha probe_bracha ${PARLEY_PLUGIN_MODULES})
  foreach(route ${routes})
    parley_add_test(cli/campaigns/${route} NEEDS ${needs}
                    COMMAND ${PARLEY_PYTHON} ${campaigns}/contract_test.py $<TARGET_FILE:parley> ${route})
  endforeach()
  parley_add_test(cli/campaigns/commands NEEDS ${needs}
                  COMMAND ${PARLEY_PYTHON} ${campaigns}/commands_test.py $<TARGET_FILE:parley>)
  foreach(name folders known)
    parley_add_test(cli/campaigns/${name} NEEDS ${needs} module_raft
                    COMMAND ${PARLEY_PYTHON} ${campaigns}/${name}_test.py $<TARGET_FILE:parley>)
  endforeach()
  parley_add_test(stored/results_0_6 NEEDS ${needs} module_bully
                  COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/stored/results_0_6_test.py $<TARGET_FILE:parley>)
endif()
foreach(name builds cpp handlers models oracle quorums)
  parley_add_test(cli/proofs/${name} NEEDS parley ${PARLEY_PLUGIN_MODULES}
                  COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/proofs/${name}_test.py $<TARGET_FILE:parley>)
endforeach()
foreach(name adversary engines faults flaws minimal native oracle ordinary progress results search sharing soundness verbs
        kernels keys crashes)
  parley_add_test(cli/python/${name} NEEDS parley module_plugin_hosted
                  COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/python/${name}_test.py $<TARGET_FILE:parley>)
endforeach()
foreach(language Go Rust)
  string(TOLOWER ${language} name)
  parley_add_test(cli/kits/${name} NEEDS parley module_plugin_hosted COMMAND
                  ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/python/kits_test.py $<TARGET_FILE:parley> ${language})
  parley_add_test(cli/shipped/${name} NEEDS parley module_plugin_hosted COMMAND
                  ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/python/shipped_test.py $<TARGET_FILE:parley>
                  ${language})
endforeach()
parley_add_test(cli/kits/cpp NEEDS parley module_plugin_hosted COMMAND
                ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/python/cpp_kit_test.py $<TARGET_FILE:parley>)
add_executable(planted_testbed cli/planted/testbed_main.cpp)
parley_compile_as(planted_testbed test)
target_link_libraries(planted_testbed PRIVATE parley_library)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/cli/planted/routes.py)
file(STRINGS cli/planted/routes.py routes REGEX "^    \"[a-z_]+\": [a-z_]+[(]")
list(TRANSFORM routes REPLACE "^ *\"([a-z_]+)\".*" "\\1")
if(NOT TARGET parley_preload)
  list(REMOVE_ITEM routes bin_traced servers)
endif()
foreach(route ${routes})
  parley_add_test(cli/planted/${route} NEEDS parley planted_testbed ${PARLEY_PLUGIN_MODULES} COMMAND ${PARLEY_PYTHON}
                  ${CMAKE_CURRENT_SOURCE_DIR}/cli/planted/matrix_test.py $<TARGET_FILE:parley> ${route})
endforeach()
foreach(name kinds mistakes)
  parley_add_test(cli/input/${name} NEEDS parley module_bracha probe_bracha ${PARLEY_PLUGIN_MODULES}
                  COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/input/${name}_test.py $<TARGET_FILE:parley>)
endforeach()
parley_add_test(cli/byzantine_nodes NEEDS parley module_plugin_foreign COMMAND
                ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/python/byzantine_nodes_test.py $<TARGET_FILE:parley>)
foreach(name chain commitments deadlines faults figures files paths routing)
  parley_add_test(cli/payments/${name} NEEDS parley module_lightning_network module_lightning_routed
                  probe_lightning_network probe_lightning_routed COMMAND ${PARLEY_PYTHON}
                  ${CMAKE_CURRENT_SOURCE_DIR}/cli/payments/${name}_test.py $<TARGET_FILE:parley>)
endforeach()
parley_add_test(targets/compiled/library_use NEEDS parley COMMAND ${PARLEY_PYTHON}
                ${CMAKE_CURRENT_SOURCE_DIR}/targets/compiled/library_use_test.py $<TARGET_FILE:parley>)
add_executable(toy targets/toy/toy.cpp)
parley_compile_as(toy test NO_PRECOMPILED)
target_link_libraries(toy PRIVATE parley_library CLI11::CLI11)
parley_add_test(targets/toy NEEDS toy
                COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/targets/toy/toy_test.py $<TARGET_FILE:toy>)
parley_add_test(cli/objects NEEDS parley module_plugin_histories
                COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/objects_test.py $<TARGET_FILE:parley>)
parley_add_test(examples/keys NEEDS parley module_sortition probe_sortition module_study_stake_shares
                COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/examples/keys_test.py $<TARGET_FILE:parley>)
foreach(name bounds designs)
  parley_add_test(examples/${name} NEEDS parley
                  COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/examples/${name}_test.py $<TARGET_FILE:parley>)
endforeach()
add_executable(embedded ${PROJECT_SOURCE_DIR}/examples/embedded/main.cpp)
parley_compile_as(embedded test NO_PRECOMPILED)
target_link_libraries(embedded PRIVATE Parley::runtime)
parley_add_test(examples/embedded NEEDS parley embedded
                COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/examples/embedded_test.py $<TARGET_FILE:parley>
                        $<TARGET_FILE:embedded>)
set(tutorials ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/cli/tutorials_test.py $<TARGET_FILE:parley>)
parley_add_test(cli/tutorials/comparison NEEDS parley ${PARLEY_PLUGIN_MODULES} COMMAND ${tutorials} Comparison)
set(needs_cpp embedded)
set(needs_hosts module_raft module_pbft)
foreach(name cpp hosts pluscal python server)
  if(TARGET parley_preload OR NOT name STREQUAL "server")
    parley_add_test(cli/tutorials/${name} NEEDS parley ${PARLEY_PLUGIN_MODULES} ${needs_${name}}
                    COMMAND ${tutorials} Tutorials.test_${name})
  endif()
endforeach()
parley_add_test(site/checks NEEDS parley COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/tools/site_test.py)
foreach(name fork_depth_law sanitizers scheduling setup skips)
  parley_add_test(tools/${name} NEEDS parley COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/tools/${name}_test.py)
endforeach()
parley_add_test(bench/reported_bugs NEEDS parley
                COMMAND ${PARLEY_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/tools/reported_bugs_test.py)

# The quick tier takes whole programs, so that the other tier compiles nothing again.
parley_mark_tests("(tidy|tools|support|faults|protocols/core|protocols/consensus/raft|checker/search)/.*" LABELS quick)
parley_mark_tests("cli/(docs|scenarios|smoke)|docs/(tutorial|foreign|histories|transactions)" LABELS quick)

# What a test's text does not tell about its needs.
parley_mark_tests("cli/schema|docs/(protocols|studies)|targets/compiled/(hot_loops|source)" LABELS parley_dist)
parley_mark_tests("docs/(applications|histories)|cli/smoke" LABELS module_plugin_stores)
parley_mark_tests("docs/applications|cli/(smoke|kits/(go|rust))" LABELS module_plugin_hosts)
parley_mark_tests("docs/(histories|transactions)|cli/(smoke|server.*)" LABELS module_plugin_histories)
parley_mark_tests("docs/(applications|deploy)" LABELS module_raft)
parley_mark_tests(cli/front_page LABELS property_test module_plugin_hosted)
parley_mark_tests(docs/python LABELS module_plugin_hosted)
parley_mark_tests("docs/(explore|handler-proofs)" LABELS module_plugin_hosted)
parley_mark_tests(docs/foreign LABELS module_plugin_foreign)
parley_mark_tests(cli/smoke LABELS module_plugin_first_order module_plugin_plain)
if(TARGET cuda_on_host)
  parley_mark_tests("gpu/(backend|cuda_.*)|cli/kernels" LABELS cuda_on_host)
endif()

# Later releases of libraft changed its interface.
pkg_check_modules(libraft QUIET IMPORTED_TARGET raft=0.15.0)
if(libraft_FOUND)
  add_executable(libraft_node ${PROJECT_SOURCE_DIR}/examples/libraft/node.cpp)
  parley_compile_as(libraft_node cold NO_PRECOMPILED)
  target_link_libraries(libraft_node PRIVATE PkgConfig::libraft)
  parley_mark_tests(cli/foreign/virtual_time LABELS libraft_node)
endif()
# Debian's Go sources form a GOPATH.
find_program(PARLEY_GO go)
if(PARLEY_GO AND EXISTS /usr/share/gocode/src/go.etcd.io/etcd/raft/rawnode.go)
  file(GLOB etcd_sources ${PROJECT_SOURCE_DIR}/examples/go/etcd_raft/*.go)
  add_custom_command(OUTPUT ${PROJECT_BINARY_DIR}/etcd_raft_node
                     COMMAND ${CMAKE_COMMAND} -E env GO111MODULE=off GOPATH=${PROJECT_SOURCE_DIR}/kits/go:/usr/share/gocode
                             ${PARLEY_GO} build -o ${PROJECT_BINARY_DIR}/etcd_raft_node ${etcd_sources}
                     DEPENDS ${etcd_sources} ${PROJECT_SOURCE_DIR}/kits/go/src/parley/node.go VERBATIM)
  add_custom_target(etcd_raft ALL DEPENDS ${PROJECT_BINARY_DIR}/etcd_raft_node)
  parley_mark_tests(cli/foreign/traced LABELS etcd_raft)
endif()
add_subdirectory(compile_fail)
if(NOT PARLEY_FUZZ AND EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/CMakeLists.txt)
  add_subdirectory(fuzz)
endif()

# Z3 and the compiler are faster with transparent huge pages, which some kernels give only on request.
foreach(pattern "(compile_fail|examples|targets/compiled|models)/.*" "cli/(liveness|conformance/.*)"
        "checker/(concretize|conform|inductive|smt)/.*")
  parley_mark_tests(${pattern} ENVIRONMENT GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=16777216)
endforeach()

# The longest start first, so that no core idles at the end.
set(long "cli/(liveness|server.*|specs|foreign/(traced|virtual_time)|(conformance|input|kits|planted|shipped)/.*)")
parley_mark_tests("${long}|cli/tutorials/server|(docs|targets/compiled)/.*|examples/bounds|cli/payments/faults" COST 1000)

# Clusters that run against the clock fall ever further behind when other tests take the cores. Those that need whole
# cores run alone.
parley_schedule_tests(
  ALONE "net/store/.*" "cli/(front_page|kernels|real/findings|real/hand_over|foreign/workloads)"
  REAL_TIME "cli/(durability|founding|hosts|readiness|life_cycle|rented|replacement|real/figures|real/offered)"
            "cli/foreign/(clients|real_time)" cli/tutorials/hosts
  ASLEEP "cli/(campaigns/(known|servers_real)|planted/bin_real|real_runs|server_model|store)")
