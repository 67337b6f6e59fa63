# parley.json (modules/installation.hpp), and the relocatable installation.
function(parley_json_list result)
  list(TRANSFORM ARGN REPLACE "[\\\"]" "\\\\\\0")
  list(TRANSFORM ARGN REPLACE ".+" "\"\\0\"")
  list(JOIN ARGN ", " text)
  set(${result} "[${text}]" PARENT_SCOPE)
endfunction()

function(parley_write_settings file)
  cmake_parse_arguments(ARG "" "DATA" "INCLUDES;BUILD" ${ARGN})
  set(compiler ${CMAKE_CXX_COMPILER} -std=c++${CMAKE_CXX_STANDARD})
  if(PARLEY_SANITIZE)
    list(APPEND compiler -fsanitize=${PARLEY_SANITIZE})
  endif()
  get_target_property(json_includes nlohmann_json::nlohmann_json INTERFACE_INCLUDE_DIRECTORIES)
  foreach(folder ${Boost_INCLUDE_DIRS} ${json_includes})
    if(NOT folder IN_LIST CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES)
      list(APPEND compiler -isystem ${folder})
    endif()
  endforeach()
  set(libraries)
  foreach(unit ${units})
    if(NOT unit MATCHES "^studies/")
      parley_json_list(list ${libraries_${unit}})
      list(APPEND libraries "\"${unit}\": ${list}")
    endif()
  endforeach()
  list(JOIN libraries ",\n    " libraries)
  foreach(list ARG_INCLUDES ARG_BUILD compiler PARLEY_PROTOCOLS PARLEY_STUDIES)
    parley_json_list(${list} ${${list}})
  endforeach()
  set(builds_studies false)
  if(PARLEY_WITH_STUDIES)
    set(builds_studies true)
  endif()
  file(CONFIGURE OUTPUT ${file} @ONLY CONTENT [[{
  "data": "@ARG_DATA@",
  "includes": @ARG_INCLUDES@,
  "compiler": @compiler@,
  "build": @ARG_BUILD@,
  "protocols": @PARLEY_PROTOCOLS@,
  "studies": @PARLEY_STUDIES@,
  "builds_studies": @builds_studies@,
  "libraries": {
    @libraries@
  }
}
]])
endfunction()

parley_write_settings(${PROJECT_BINARY_DIR}/parley.json DATA ${PROJECT_SOURCE_DIR}
                      INCLUDES ${PROJECT_SOURCE_DIR}
                      BUILD ${CMAKE_COMMAND} --build ${CMAKE_BINARY_DIR} --target)
add_library(Parley::protocols ALIAS parley_catalog)
if(NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

# The program, its library and the modules stay together; bin/parley is a link.
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME main)
set(private_dir lib/parley)
set(include_dir include/parley)
parley_write_settings(${PROJECT_BINARY_DIR}/package/parley.json DATA ../../share/parley INCLUDES ../../${include_dir})
file(CREATE_LINK ../${private_dir}/parley ${PROJECT_BINARY_DIR}/package/parley SYMBOLIC)
get_property(modules GLOBAL PROPERTY PARLEY_MODULES)
# A package may add the compiler's runtimes in the folder `system` (decision 35).
set_target_properties(parley PROPERTIES INSTALL_RPATH "$ORIGIN;$ORIGIN/system" EXPORT_NAME program)
set_target_properties(parley_library parley_runtime PROPERTIES INSTALL_RPATH "$ORIGIN/system")
set_target_properties(parley_python_native PROPERTIES INSTALL_RPATH "$ORIGIN/../system")
if(TARGET parley_tracer)
  set_target_properties(parley_tracer PROPERTIES INSTALL_RPATH "$ORIGIN/../system")
endif()
set_target_properties(${modules} PROPERTIES INSTALL_RPATH "$ORIGIN;$ORIGIN/..;$ORIGIN/../system")
set_target_properties(parley parley_library parley_runtime ${modules} PROPERTIES INSTALL_RPATH_USE_LINK_PATH ON)
install(TARGETS parley parley_library parley_runtime EXPORT ParleyTargets DESTINATION ${private_dir}
        INCLUDES DESTINATION ${include_dir})
if(PARLEY_WITH_STUDIES)
  parley_take(study_modules modules parley_module_study_)
  install(TARGETS ${study_modules} DESTINATION ${private_dir}/modules COMPONENT studies)
endif()
install(TARGETS ${modules} ${PARLEY_PROTOCOL_LIBRARIES} DESTINATION ${private_dir}/modules)
get_property(notes GLOBAL PROPERTY PARLEY_COVERAGE_NOTES)
install(FILES ${notes} DESTINATION ${private_dir}/modules)
foreach(target parley_tracer parley_preload parley_python_native)
  if(TARGET ${target})
    install(TARGETS ${target} DESTINATION ${private_dir}/modules)
  endif()
endforeach()
if(TARGET parley_cuda)
  install(TARGETS parley_cuda DESTINATION ${private_dir} OPTIONAL)
endif()
install(FILES ${PROJECT_BINARY_DIR}/package/parley.json DESTINATION ${private_dir})
install(FILES ${PROJECT_BINARY_DIR}/package/parley DESTINATION bin)
install(CODE "set(source_dir [[${PROJECT_SOURCE_DIR}]])\nset(include_dir ${include_dir})")
install(SCRIPT cmake/InstallHeaders.cmake)
# Explanations quote the handlers.
install(DIRECTORY protocols DESTINATION ${include_dir} FILES_MATCHING PATTERN *.cpp PATTERN core EXCLUDE
        PATTERN crypto EXCLUDE PATTERN tests EXCLUDE)
install(DIRECTORY models DESTINATION share/parley REGEX "\\.[ch]pp$|/models/(automata|maps|readers|refinements)$"
        EXCLUDE)
install(DIRECTORY examples DESTINATION share/parley USE_SOURCE_PERMISSIONS PATTERN out EXCLUDE PATTERN build EXCLUDE
        PATTERN __pycache__ EXCLUDE PATTERN target EXCLUDE)
install(FILES python/parley_client.py python/parley_node.py python/parley_workload.py python/pyproject.toml
        DESTINATION share/parley/python)
install(DIRECTORY python/parley DESTINATION share/parley/python PATTERN __pycache__ EXCLUDE)
install(DIRECTORY kits DESTINATION share/parley PATTERN target EXCLUDE)
# Users' projects name a kit by this shorter path.
foreach(kit cpp go rust)
  file(CREATE_LINK kits/${kit} ${PROJECT_BINARY_DIR}/package/${kit} SYMBOLIC)
  install(FILES ${PROJECT_BINARY_DIR}/package/${kit} DESTINATION share/parley)
endforeach()
install(DIRECTORY docs DESTINATION share/doc/parley)
install(FILES README.md CHANGELOG.md LICENSE DESTINATION share/doc/parley)
# Debian has CaDiCaL only as a static library, so ours contains it.
install(FILES ${PARLEY_CADICAL_INCLUDE}/../share/doc/libcadical-dev/copyright DESTINATION share/doc/parley
        RENAME cadical.copyright OPTIONAL)
install(FILES ${PARLEY_TLA_GRAMMAR}/LICENSE DESTINATION share/doc/parley RENAME tree-sitter-tlaplus.copyright)
install(FILES tools/completion.sh DESTINATION share/bash-completion/completions RENAME parley)

set(man_page ${PROJECT_BINARY_DIR}/package/parley.1)
add_custom_command(OUTPUT ${man_page} COMMAND ${PROJECT_SOURCE_DIR}/tools/man_page.sh $<TARGET_FILE:parley> ${man_page}
                   DEPENDS parley parley_library tools/man_page.sh VERBATIM)
install(FILES ${man_page} DESTINATION share/man/man1)
# Everything that is installed, without the tests.
add_custom_target(parley_dist ALL DEPENDS ${man_page})
add_dependencies(parley_dist parley parley_library parley_runtime parley_modules)

include(CMakePackageConfigHelpers)
configure_package_config_file(cmake/ParleyConfig.cmake.in package/ParleyConfig.cmake
                              INSTALL_DESTINATION lib/cmake/Parley PATH_VARS include_dir private_dir)
write_basic_package_version_file(package/ParleyConfigVersion.cmake COMPATIBILITY AnyNewerVersion)
install(EXPORT ParleyTargets NAMESPACE Parley:: DESTINATION lib/cmake/Parley)
install(FILES ${PROJECT_BINARY_DIR}/package/ParleyConfig.cmake ${PROJECT_BINARY_DIR}/package/ParleyConfigVersion.cmake
              cmake/ParleyAddProtocol.cmake DESTINATION lib/cmake/Parley)

include(cmake/Package.cmake)
