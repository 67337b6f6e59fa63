# Installs the headers that users' code can reach: the public ones, those of the built-in protocols and their model
# maps, the templates of generated modules, and whatever these include.
block(SCOPE_FOR VARIABLES PROPAGATE CMAKE_INSTALL_MANIFEST_FILES)
  file(GLOB_RECURSE open RELATIVE ${source_dir} ${source_dir}/parley/*.hpp ${source_dir}/protocols/*.hpp
       ${source_dir}/models/maps/*.hpp ${source_dir}/models/refinements/*.hpp ${source_dir}/modules/*_module.cpp.in)
  list(APPEND open modules/hot_loops.hpp)  # --optimize adds it to a module
  list(APPEND open modules/refused_fields.hpp)  # --source names refused fields with it
  list(APPEND open checker/explore/model_system.hpp gpu/dispatcher.hpp gpu/vrf.hpp)  # the manual offers them
  set(installed "")
  while(open)
    list(POP_FRONT open header)
    list(APPEND installed ${header})
    cmake_path(GET header PARENT_PATH folder)
    file(INSTALL ${source_dir}/${header} DESTINATION ${CMAKE_INSTALL_PREFIX}/${include_dir}/${folder})
    file(STRINGS ${source_dir}/${header} includes REGEX "^#include \"")
    list(TRANSFORM includes REPLACE "^#include \"([^\"]+)\".*" "\\1")
    list(APPEND open ${includes})
    list(REMOVE_ITEM open ${installed})
  endwhile()
endblock()
