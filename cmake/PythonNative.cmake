# The native code of the Python package (python/native/). It lies among the modules, and a checkout builds it with the
# plugin that starts Python. The interpreter loads it, so it gets none of Parley's libraries and no sanitizer.
file(GLOB native_sources CONFIGURE_DEPENDS python/native/*.cpp)
parley_together(compiled python_native ${native_sources})
add_library(parley_python_native MODULE EXCLUDE_FROM_ALL ${compiled})
target_include_directories(parley_python_native PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_options(parley_python_native PRIVATE $<TARGET_PROPERTY:parley_options,INTERFACE_COMPILE_OPTIONS> -O2
                                                    -fvisibility=hidden -fno-plt -fno-sanitize=all)
target_link_options(parley_python_native PRIVATE -fno-sanitize=all)
set_target_properties(parley_python_native PROPERTIES PREFIX "" OUTPUT_NAME python_native
                                                      LIBRARY_OUTPUT_DIRECTORY ${PARLEY_MODULE_DIR})
add_dependencies(plugin_hosted parley_python_native)
