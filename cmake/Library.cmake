# The code that is no protocol or study, in libparley and its plugins. A checkout and an installation have the same
# files, but a checkout builds each plugin on first use (modules/plugin.hpp).
set(PARLEY_MODULE_DIR ${PROJECT_BINARY_DIR}/modules)
add_library(parley_library SHARED)
add_library(Parley::parley ALIAS parley_library)
target_compile_features(parley_library PUBLIC cxx_std_20)
target_include_directories(parley_library INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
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
set_target_properties(parley_library PROPERTIES OUTPUT_NAME parley EXPORT_NAME parley
                      LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR} LINK_OPTIONS "${PARLEY_LINK_OPTIONS}")

file(GLOB_RECURSE unclaimed CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} support/*.cpp gpu/*.cpp
     protocols/core/*.cpp protocols/crypto/*.cpp models/*.cpp faults/*.cpp net/*.cpp checker/*.cpp experiment/*.cpp
     modules/*.cpp verbs/*.cpp explain/*.cpp deploy/*.cpp targets/*.cpp cli/*.cpp tracer/*.cpp)
parley_take(elsewhere unclaimed models/maps/ models/refinements/ cli/main.cpp "gpu/.*_(avx2|avx512|sha)[.]")
parley_take(preload_sources unclaimed tracer/preload/)
parley_take(tracer_sources unclaimed tracer/ net/foreign/stand_in/)
# A target's options are needed to parse any command, so no plugin has them.
parley_take(option_sources unclaimed "targets/[a-z_]+/options")

# parley_plugin(name LEVEL header Table folder... [LINKS plugin...]): plugin_<name>.so, one unit of the sources in the
# folders. It exports a `Table`, which the header defines. It links the plugins that it calls without their tables.
add_library(parley_plugins INTERFACE)  # for tests and benchmarks, which may call anything
set(PARLEY_PLUGINS "")
set(plugin_sources "")
function(parley_plugin name level header table)
  cmake_parse_arguments(ARG "" "" "LINKS" ${ARGN})
  parley_take(sources unclaimed ${ARG_UNPARSED_ARGUMENTS})
  set(export ${PROJECT_BINARY_DIR}/generated/${name}_plugin.cpp)
  file(CONFIGURE OUTPUT ${export} @ONLY CONTENT [[#include "@header@"
extern "C" const parley::modules::Plugin* parley_plugin() {
  static const parley::@table@ kTable;
  return &kTable;
}
]])
  parley_together(compiled ${name} ${sources} ${export})
  add_library(plugin_${name} SHARED ${compiled})
  set_target_properties(plugin_${name} PROPERTIES PREFIX "" DEFINE_SYMBOL "" BUILD_RPATH_USE_ORIGIN ON
                                                  LINK_OPTIONS "${PARLEY_LINK_OPTIONS}")
  parley_compile_as(plugin_${name} ${level} NO_PRECOMPILED PLUGIN)
  list(TRANSFORM ARG_LINKS PREPEND plugin_)
  target_link_libraries(plugin_${name} PRIVATE parley_library ${ARG_LINKS})
  target_link_libraries(parley_plugins INTERFACE plugin_${name})
  list(APPEND PARLEY_PLUGINS ${name})
  list(APPEND plugin_sources ${sources})
  return(PROPAGATE unclaimed PARLEY_PLUGINS plugin_sources)
endfunction()

target_link_libraries(parley_plugins INTERFACE parley_library)
parley_plugin(first_order warm targets/first_order/options.hpp targets::FirstOrderPlugin
              targets/first_order/ verbs/conform/first_order/ checker/conform/first_order/ checker/inductive/
              models/first_order/)
parley_plugin(specs warm targets/specs/follow_in_spec.hpp targets::SpecsPlugin
              targets/specs/ checker/finite/ models/finite/ models/readers/tla/)
parley_plugin(mappings warm targets/mappings/options.hpp targets::MappingsPlugin targets/mappings/)
parley_plugin(histories warm targets/histories/options.hpp targets::HistoriesPlugin
              targets/histories/ deploy/history/ explain/timeline/ checker/history/files/ checker/history/kafka/
              checker/history/objects/ checker/history/transactions/)
parley_plugin(foreign warm targets/foreign/verbs.hpp targets::ForeignPlugin
              targets/foreign/ net/foreign/ LINKS histories)
parley_plugin(servers cold targets/servers/options.hpp targets::ServersPlugin targets/servers/ LINKS foreign histories)
parley_plugin(hosted warm verbs/core/hosted.hpp verbs::HostedPlugin verbs/hosted/ modules/hosted/)
parley_plugin(stores warm targets/protocol/verbs.hpp targets::StoresPlugin
              targets/protocol/stores/ deploy/store/ net/store/gateway/ net/store/load/ LINKS histories)
parley_plugin(hosts cold cli/report/hosts/plugin.hpp cli::HostsPlugin
              cli/report/hosts/ targets/protocol/hosts/ deploy/hosts/ deploy/fleet/ deploy/simulated/
              LINKS stores histories)
parley_plugin(walk cold targets/core/walk/serve.hpp targets::WalkPlugin targets/core/walk/)
parley_plugin(plain hot verbs/explore/plain/explore_plain.hpp verbs::PlainPlugin
              verbs/explore/plain/ checker/explore/plain/)
parley_plugin(quantas cold targets/protocol/verbs.hpp targets::QuantasPlugin
              targets/protocol/quantas/ verbs/sweep/quantas/)
parley_plugin(synthesis cold targets/automata/options.hpp targets::SynthesisPlugin
              targets/automata/synthesis/ checker/smt/synthesis/)
parley_plugin(kernels cold verbs/list/kernels.hpp verbs::KernelsPlugin verbs/list/)
list(APPEND unclaimed ${option_sources})

# parley_part(name LEVEL path...): one unit of libparley, of the sources in these folders or files that nothing above
# has taken.
foreach(level hot warm cold)
  set(parts_${level} "")
endforeach()
function(parley_part name level)
  parley_take(sources unclaimed ${ARGN})
  parley_together(compiled ${name} ${sources})
  add_library(parley_part_${name} OBJECT EXCLUDE_FROM_ALL ${compiled})
  parley_compile_as(parley_part_${name} ${level} NO_PRECOMPILED)
  list(APPEND parts_${level} ${name})
  return(PROPAGATE unclaimed parts_${level})
endfunction()

parley_part(system_calls warm modules/system_calls.cpp)  # alone, since it replaces functions of the C library
parley_part(explorer hot protocols/core/ checker/explore/)
parley_part(gpu hot gpu/ protocols/crypto/)
parley_part(runtime warm net/runtime/ net/tcp/ net/wire/ deploy/runtime/)
parley_part(log cold deploy/node/event_log.cpp)  # alone, since spdlog may bring another release of fmt
parley_part(network warm net/http/ net/store/ deploy/node/ verbs/binding/simulator.cpp)
parley_part(automata warm models/automata/ checker/smt/)
# Each unit costs about ten seconds for its headers alone, so the cold code is in three, of about the same size.
parley_part(evidence cold checker/derive/ checker/scenario/ verbs/test/ verbs/verify/handlers/ explain/code/
            targets/protocol/proofs/ targets/protocol/scenarios/)
parley_part(verbs cold modules/ verbs/attack/ verbs/binding/ verbs/conform/ verbs/core/ verbs/explore/ verbs/replay/
            verbs/simulate/ experiment/traces/ explain/execution/ explain/steps/ deploy/ net/cluster/)
parley_part(cli cold cli/ targets/ explain/ verbs/ experiment/ models/ checker/concretize/ checker/conform/)
parley_part(search warm support/ faults/ net/ checker/)

add_subdirectory(gpu)
target_link_libraries(parley_part_log PRIVATE spdlog::spdlog)
target_link_libraries(plugin_specs PRIVATE parley_cadical parley_tla_grammar)
target_link_libraries(parley_part_cli PRIVATE CLI11::CLI11)
if(PARLEY_MPI_FOUND)
  target_link_libraries(parley_part_cli PRIVATE MPI::MPI_CXX)
  target_compile_definitions(parley_part_cli PRIVATE PARLEY_MPI)
endif()

# The most optimised first: of an inline function's copies, the linker keeps the first.
foreach(name ${parts_hot} ${parts_warm} ${parts_cold})
  target_link_libraries(parley_library PRIVATE $<BUILD_INTERFACE:parley_part_${name}>)
endforeach()
target_link_libraries(parley_library PRIVATE $<BUILD_INTERFACE:parley_options>)

# libparley_runtime: a node for the user's own program (parley/node.hpp), without any checker. The few files that it
# needs of other parts are compiled once more, since those also hold engines.
file(GLOB_RECURSE base_sources CONFIGURE_DEPENDS protocols/core/*.cpp)
parley_together(compiled runtime_base ${base_sources} support/contain.cpp
                support/document_file.cpp support/json_text.cpp support/place.cpp support/privacy.cpp
                support/resources.cpp support/text_file.cpp faults/contained_types.cpp net/cluster/shell_words.cpp
                net/world/crash.cpp net/world/trace.cpp experiment/readers/parameters.cpp)
add_library(parley_runtime SHARED ${compiled})
add_library(Parley::runtime ALIAS parley_runtime)
set_target_properties(parley_runtime PROPERTIES EXPORT_NAME runtime LINK_OPTIONS "${PARLEY_LINK_OPTIONS}"
                                                LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
parley_compile_as(parley_runtime warm NO_PRECOMPILED)
target_compile_features(parley_runtime PUBLIC cxx_std_20)
target_include_directories(parley_runtime INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
target_link_libraries(parley_runtime PUBLIC Boost::headers Threads::Threads
                      PRIVATE $<BUILD_INTERFACE:parley_part_gpu> $<BUILD_INTERFACE:parley_part_runtime>)
