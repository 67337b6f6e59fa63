# libparley: everything but protocols and studies. The program, the modules and the tests link it, so they share one
# copy of the engines.
add_library(parley_library SHARED)
add_library(Parley::parley ALIAS parley_library)
set_target_properties(parley_library PROPERTIES OUTPUT_NAME parley EXPORT_NAME parley
                                                LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
target_compile_features(parley_library PUBLIC cxx_std_20)
target_include_directories(parley_library INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                                                    $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/released>)
target_link_libraries(parley_library PUBLIC Boost::headers nlohmann_json::nlohmann_json fmt::fmt Threads::Threads
                                     PRIVATE $<BUILD_INTERFACE:parley_options>)
target_link_options(parley_library PRIVATE -Wl,-Bsymbolic-functions)
if(NOT PARLEY_SANITIZE)
  target_link_options(parley_library PRIVATE -Wl,--no-undefined)
endif()

# Generated code is compiled without the project's warnings.
set(wire ${PROJECT_BINARY_DIR}/wire)
file(MAKE_DIRECTORY ${wire})
add_library(parley_wire_proto STATIC)
protobuf_generate(TARGET parley_wire_proto LANGUAGE cpp PROTOS ${PROJECT_SOURCE_DIR}/net/wire/envelope.proto
                  APPEND_PATH PROTOC_OUT_DIR ${wire})
target_compile_options(parley_wire_proto PRIVATE -fPIC -fvisibility=hidden)
target_include_directories(parley_wire_proto SYSTEM PUBLIC ${wire})
target_link_libraries(parley_wire_proto PUBLIC protobuf::libprotobuf-lite)

# The most optimised first: of an inline function's copies, the linker keeps the first.
parley_folder(protocols/core hot)
parley_folder(protocols/crypto hot)
parley_folder(checker/explore hot APART plain/raft_membership.cpp)
parley_folder(net/sim warm)
parley_folder(checker/campaign warm BY_PREFIX campaign.cpp|instances.cpp)
add_subdirectory(gpu)
parley_folder(checker/history warm)
parley_folder(checker/smt warm APART synthesis.cpp twins.cpp)
parley_folder(checker/inductive warm)
parley_folder(net/wire warm DEPS parley_wire_proto)
parley_folder(net/tcp warm)
parley_folder(net/http warm)
parley_folder(net/store warm)
parley_folder(net/world warm)
parley_folder(support warm)
parley_part(generic warm SOURCES experiment/engines/generic.cpp)
parley_folder(faults warm)
parley_folder(models/automata warm)
parley_folder(models/readers cold BY_PREFIX ta_ tla_)
parley_folder(models/first_order warm)
parley_folder(checker/conform cold)
parley_folder(checker/concretize cold)
parley_folder(net/cluster cold)
parley_folder(net/foreign warm)
parley_folder(experiment cold WITHOUT engines/generic.cpp DEPS spdlog::spdlog
              APART ranks.cpp engines/entry.cpp foreign/protocol.cpp readers/topology_reader.cpp)
if(PARLEY_MPI_FOUND)
  target_link_libraries(parley_library PRIVATE MPI::MPI_CXX)
  set_source_files_properties(experiment/ranks.cpp PROPERTIES
                              COMPILE_DEFINITIONS "PARLEY_MPI;${MPI_CXX_COMPILE_DEFINITIONS}"
                              INCLUDE_DIRECTORIES "${MPI_CXX_INCLUDE_DIRS}")
endif()
