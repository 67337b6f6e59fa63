# Run by CPack on the staged files: adds what Debian asks of every package, and compresses the man page.
if(NOT CPACK_GENERATOR STREQUAL "DEB")
  return()
endif()
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
set(package_main parley)
set(package_studies parley-studies)
foreach(component ${CPACK_COMPONENTS_ALL})
  set(package ${package_${component}})
  set(share ${CPACK_TEMPORARY_DIRECTORY}/${component}/usr/share)
  file(WRITE ${share}/doc/${package}/copyright
       "Copyright 2026 The Parley project\n\nParley is licensed under the Apache License, Version 2.0.\n"
       "On Debian systems, its text is in /usr/share/common-licenses/Apache-2.0.\n")
  file(WRITE ${share}/doc/${package}/changelog
       "${package} (${CPACK_PACKAGE_VERSION}) unstable; urgency=medium\n\n"
       "  * See /usr/share/doc/parley/CHANGELOG.md.\n\n -- ${CPACK_PACKAGE_CONTACT}  ${date}\n")
  file(GLOB pages ${share}/man/man1/*.1)
  execute_process(COMMAND gzip -9n ${share}/doc/${package}/changelog ${pages} COMMAND_ERROR_IS_FATAL ANY)
endforeach()
# Debian has MPI's libraries on the default path, and allows no search path into another package's folder.
set(private ${CPACK_TEMPORARY_DIRECTORY}/main/usr/lib/parley)
file(RPATH_SET FILE ${private}/libparley.so NEW_RPATH "$ORIGIN/system")

# No package of the distribution has the runtimes of a compiler that is not its own.
foreach(name libstdc++.so.6 libgcc_s.so.1)
  execute_process(COMMAND ${CPACK_PARLEY_COMPILER} -print-file-name=${name} OUTPUT_VARIABLE runtime
                  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  file(REAL_PATH ${runtime} runtime)
  if(NOT runtime MATCHES "^(/usr)?/lib")
    file(MAKE_DIRECTORY ${private}/system)
    execute_process(COMMAND strip --strip-unneeded ${runtime} -o ${private}/system/${name} COMMAND_ERROR_IS_FATAL ANY)
    file(CHMOD ${private}/system/${name} PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
    file(APPEND ${CPACK_TEMPORARY_DIRECTORY}/main/usr/share/doc/parley/copyright
         "\n${name} is part of GCC, Copyright Free Software Foundation, Inc. It is under the GNU GPL, version 3\n"
         "(/usr/share/common-licenses/GPL-3), with the GCC Runtime Library Exception, version 3.1.\n")
  endif()
endforeach()
