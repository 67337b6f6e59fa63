# The Debian packages parley and parley-studies. tools/check_packages.sh checks them.
set(PARLEY_MAINTAINER "The Parley project <parley@example.org>" CACHE STRING "The maintainer of the Debian packages")
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_CONTACT ${PARLEY_MAINTAINER})
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "testbed for distributed protocols")
set(CPACK_PACKAGE_DIRECTORY ${PROJECT_BINARY_DIR})
set(CPACK_STRIP_FILES ON)
set(CPACK_PRE_BUILD_SCRIPTS ${PROJECT_SOURCE_DIR}/cmake/DebianPolicy.cmake)
set(CPACK_PARLEY_COMPILER ${CMAKE_CXX_COMPILER})  # for that script
set(CPACK_DEB_COMPONENT_INSTALL ON)
# Unless it is named, CPack takes a lone component for none.
set(CPACK_COMPONENTS_ALL main)
if(PARLEY_WITH_STUDIES)
  list(APPEND CPACK_COMPONENTS_ALL studies)
endif()
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS ${PROJECT_BINARY_DIR} ${PARLEY_MODULE_DIR})

set(CPACK_DEBIAN_MAIN_PACKAGE_NAME parley)
set(CPACK_DEBIAN_MAIN_DESCRIPTION "Explores, simulates, attacks and deploys one implementation of a protocol.")
# Apart from the studies, what the user's own protocol and its tests need.
string(JOIN ", " CPACK_DEBIAN_MAIN_PACKAGE_RECOMMENDS parley-studies "g++ (>= 4:16)" "cmake (>= 4.4)"
       "libboost1.81-dev | libboost-dev (>= 1.81)" nlohmann-json3-dev libfmt-dev librapidcheck-dev python3)
set(CPACK_DEBIAN_MAIN_PACKAGE_SUGGESTS "golang-go, cargo")

set(CPACK_DEBIAN_STUDIES_DESCRIPTION "Parley's studies, which check the claims of research papers.")
set(CPACK_DEBIAN_STUDIES_PACKAGE_DEPENDS "parley (= ${PROJECT_VERSION})")
# Earlier releases had the studies in the main package.
set(CPACK_DEBIAN_STUDIES_PACKAGE_REPLACES "parley (<< 0.3.0)")
set(CPACK_DEBIAN_STUDIES_PACKAGE_BREAKS "parley (<< 0.3.0)")
include(CPack)
