# libparley: everything but protocols and studies. It is linked twice from the same objects, under one name:
#   parley_library   whole/libparley.so, which is Parley::parley and is installed
#   parley_starter   libparley.so beside a checkout's program. It leaves out the parts that the first tour does not run,
#                    and builds and loads each as a module on first use (cli/deferred.hpp).
add_library(parley_library SHARED)
add_library(parley_starter SHARED EXCLUDE_FROM_ALL)
add_library(Parley::parley ALIAS parley_library)
set_target_properties(parley_library PROPERTIES EXPORT_NAME parley LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/whole)
set_target_properties(parley_starter PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
target_compile_features(parley_library PUBLIC cxx_std_20)
target_include_directories(parley_library INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                                                    $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/released>)
target_link_libraries(parley_library PUBLIC Boost::headers nlohmann_json::nlohmann_json fmt::fmt Threads::Threads)
# Whatever links the library may compile handlers, so it gets the checks of --source.
set(is_checked "$<AND:$<COMPILE_LANGUAGE:CXX>,$<NOT:$<BOOL:$<TARGET_PROPERTY:PARLEY_UNCHECKED>>>>")
set(checks "-UNDEBUG -D_GLIBCXX_ASSERTIONS -include checker/campaign/probe/checked_iterators.hpp")
set(checks "$<${is_checked}:SHELL:${checks}>")
if(PROJECT_IS_TOP_LEVEL)
  set(checks "$<INSTALL_INTERFACE:${checks}>")
endif()
target_compile_options(parley_library INTERFACE "${checks}")
if(PARLEY_SANITIZE)
  # The library replaces functions such as pthread_create, and its own calls must reach the sanitizer's first.
  set(PARLEY_LINK_OPTIONS "")
  target_link_options(parley_library INTERFACE -fsanitize=${PARLEY_SANITIZE})
else()
  set(PARLEY_LINK_OPTIONS -Wl,-Bsymbolic-functions -Wl,--no-undefined)
endif()
set_target_properties(parley_library parley_starter PROPERTIES OUTPUT_NAME parley LINK_OPTIONS "${PARLEY_LINK_OPTIONS}")
# What the program and the built-in modules link. Another project's modules may use any part.
set(PARLEY_PROGRAM_LIBRARY parley_library)
if(PROJECT_IS_TOP_LEVEL)
  set(PARLEY_PROGRAM_LIBRARY parley_starter)
endif()

file(GLOB_RECURSE unclaimed CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} support/*.cpp gpu/*.cpp
     protocols/core/*.cpp protocols/crypto/*.cpp models/*.cpp faults/*.cpp net/*.cpp checker/*.cpp experiment/*.cpp
     explain/*.cpp deploy/*.cpp targets/*.cpp cli/*.cpp compat/*.cpp tracer/*.cpp)
parley_take(elsewhere unclaimed models/maps/ models/refinements/ cli/main.cpp "gpu/.*_(avx2|avx512|sha)[.]")
parley_take(preload_sources unclaimed tracer/preload/)
parley_take(tracer_sources unclaimed tracer/ net/foreign/stand_in/)
foreach(list parts_hot parts_warm parts_cold PARLEY_DEFERRED deferred_sources forwarders)
  set(${list} "")
endforeach()

# parley_part(name LEVEL pattern... [DEFERRED] [OPENS function] [VERBS function...]): the target parley_part_<name>, one
# unit of the sources whose paths start with a pattern and that no earlier part has taken. For a deferred part, OPENS
# names the entry point of its target, and VERBS names the verbs that it runs for another target.
function(parley_part name level)
  cmake_parse_arguments(ARG "DEFERRED" "OPENS" "VERBS" ${ARGN})
  foreach(open ${ARG_OPENS})
    string(APPEND forwarders "Target ${open}(Command command) { return from_part<${open}>(\"${name}\")(command); }\n")
  endforeach()
  foreach(verb ${ARG_VERBS})
    string(APPEND forwarders
           "VerbOutcome ${verb}(const VerbCall& call) { return from_part<${verb}>(\"${name}\")(call); }\n")
  endforeach()
  parley_take(sources unclaimed ${ARG_UNPARSED_ARGUMENTS})
  parley_together(compiled ${name} ${sources})
  add_library(parley_part_${name} OBJECT EXCLUDE_FROM_ALL ${compiled})
  parley_compile_as(parley_part_${name} ${level} NO_PRECOMPILED ${ARGN})
  list(APPEND parts_${level} ${name})
  if(ARG_DEFERRED)
    list(APPEND PARLEY_DEFERRED ${name})
    list(APPEND deferred_sources ${sources})
  endif()
  return(PROPAGATE unclaimed parts_${level} PARLEY_DEFERRED deferred_sources forwarders)
endfunction()

# A target's options are needed to parse any command, so they go with the command line.
parley_take(option_sources unclaimed "targets/[a-z_]+/options")

# Each target, or verb of the protocol target, with the engines that only it needs.
parley_part(first_order warm DEFERRED targets/first_order/ models/first_order/ checker/inductive/
            checker/conform/first_order/ experiment/conformance/campaign/ experiment/conformance/prove
            experiment/conformance/trace_ OPENS open_first_order)
parley_part(foreign warm DEFERRED targets/foreign/ net/foreign/ OPENS open_nodes)
parley_part(servers cold DEFERRED targets/servers/ OPENS open_servers)
parley_part(specs warm DEFERRED targets/specs/ models/finite/ checker/finite/ OPENS open_specification)
parley_part(mappings warm DEFERRED targets/mappings/ OPENS open_mapping)
parley_part(histories warm DEFERRED targets/histories/ explain/views/timeline deploy/cluster/store_history
            "checker/history/(edn|history_file|jepsen|kafka/|objects/|transactions/|violation)" OPENS open_histories)
parley_part(hosted warm DEFERRED targets/hosted/)
parley_part(stores warm DEFERRED targets/protocol/stores/ targets/serve/ deploy/store/
            "net/store/(fenced|hist|http|line|load|patient|session_pool|workload)"
            VERBS load_store manage_members serve_store serve_walk)
parley_part(hosts cold DEFERRED targets/protocol/hosts/ deploy/hosts/ deploy/fleet/ deploy/simulated/ cli/report/hosts/
            VERBS run_on_hosts)
parley_part(plain hot DEFERRED checker/explore/plain/ experiment/exploration/explore_plain)
parley_part(extras cold DEFERRED targets/protocol/quantas/ experiment/sweeps/quantas/ experiment/kernels/
            targets/automata/synthesis/ "checker/smt/(candidates|generalize|synthesis|weaker)"
            models/automata/sketch_evaluator models/readers/cfg_ models/readers/tla_ VERBS synthesize_thresholds)
parley_part(released_verbs cold DEFERRED compat/cli/ compat/inductive/)
parley_part(released warm DEFERRED "compat/campaign/[^r]")
set(entry_points ${PROJECT_BINARY_DIR}/generated/entry_points.cpp)
file(CONFIGURE OUTPUT ${entry_points} CONTENT [[#include "cli/deferred.hpp"
#include "targets/core/target.hpp"
namespace parley::cli {
@forwarders@}
]] @ONLY)
list(APPEND unclaimed ${entry_points})
parley_part(forwarders cold cli/deferred.cpp "/.*entry_points")

parley_part(system_calls warm experiment/modules/system_calls)  # alone, since it replaces functions of the C library
parley_part(explorer hot protocols/core/ checker/explore/)
parley_part(gpu hot gpu/ protocols/crypto/)
parley_take(runtime_sources unclaimed "net/(runtime|tcp|wire)/" "experiment/node/(embedded|first_start|start_up)")
list(APPEND unclaimed ${runtime_sources})
parley_part(network warm "net/(http|runtime|store|tcp|wire)/" experiment/binding/generic
            "experiment/node/(embedded|first_start|node_|start_up)")
parley_part(automata warm models/automata/ checker/smt/)
parley_part(log cold experiment/event_log)  # alone, since spdlog may bring another release of fmt
# Each unit costs about ten seconds for its headers alone, so the cold code is in three, of about the same size.
parley_part(evidence cold "(checker|experiment)/(derive|scenarios?)/" explain/code/
            "targets/protocol/(proofs|scenarios)/" targets/search/keep_going)
parley_take(cli_sources unclaimed "experiment/(command/|driver/|readers/|sweeps/|verify/|[^/]+$)"
            "explain/(cause|views)/")
parley_part(experiment cold experiment/ explain/ deploy/ "targets/(compiled|source)/" net/cluster/)
list(APPEND unclaimed ${cli_sources} ${option_sources})
parley_part(cli cold cli/ targets/ experiment/ explain/ models/ "checker/(concretize|conform)/")
parley_part(search warm support/ faults/ net/ checker/ compat/)

add_subdirectory(gpu)
target_link_libraries(parley_part_log PRIVATE spdlog::spdlog)
target_link_libraries(parley_part_specs PRIVATE parley_cadical parley_tla_grammar)
target_link_libraries(parley_part_cli PRIVATE CLI11::CLI11)
if(NOT grammar)
  target_compile_definitions(parley_part_cli PRIVATE PARLEY_WITHOUT_TLA_GRAMMAR)
endif()
if(PARLEY_MPI_FOUND)
  target_link_libraries(parley_part_cli PRIVATE MPI::MPI_CXX)
  target_compile_definitions(parley_part_cli PRIVATE PARLEY_MPI)
endif()

# The most optimised first: of an inline function's copies, the linker keeps the first.
foreach(name ${parts_hot} ${parts_warm} ${parts_cold})
  if(NOT name STREQUAL "forwarders")
    target_link_libraries(parley_library PRIVATE $<BUILD_INTERFACE:parley_part_${name}>)
  endif()
  if(NOT name IN_LIST PARLEY_DEFERRED)
    target_link_libraries(parley_starter PRIVATE parley_part_${name})
  endif()
endforeach()
target_link_libraries(parley_library PRIVATE $<BUILD_INTERFACE:parley_options>)
target_link_libraries(parley_starter PRIVATE parley_options)

# libparley_runtime: a node for the user's own program (parley/node.hpp), without any checker. What it needs of the
# parts is compiled once more, since they also hold engines.
file(GLOB_RECURSE base_sources CONFIGURE_DEPENDS protocols/core/*.cpp)
parley_together(compiled runtime ${base_sources} ${runtime_sources} support/contain.cpp
                support/document_file.cpp support/json_text.cpp support/place.cpp support/privacy.cpp
                support/resources.cpp faults/contained_types.cpp net/cluster/shell_words.cpp
                net/world/crash.cpp net/world/trace.cpp experiment/readers/parameters.cpp)
add_library(parley_runtime SHARED ${compiled})
add_library(Parley::runtime ALIAS parley_runtime)
set_target_properties(parley_runtime PROPERTIES EXPORT_NAME runtime LINK_OPTIONS "${PARLEY_LINK_OPTIONS}"
                                                LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/whole)
parley_compile_as(parley_runtime warm NO_PRECOMPILED)
target_compile_features(parley_runtime PUBLIC cxx_std_20)
target_include_directories(parley_runtime INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
target_link_libraries(parley_runtime PUBLIC Boost::headers Threads::Threads
                      PRIVATE $<BUILD_INTERFACE:parley_part_gpu>)
