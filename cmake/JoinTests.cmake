# cmake -DOUTPUT=file -DSOURCES=a,b -P JoinTests.cmake: one translation unit of several test files. A file whose only
# unnamed namespace reaches to its end gets a namespace of its own in there, so its names collide with no other file's.
# Other files come last. -DTABLES=raft,pbft names protocols whose tables the program links (cmake/Catalog.cmake).
string(REPLACE "," ";" SOURCES ${SOURCES})
# One file's helpers in parley::testing must not hide GoogleTest's namespace from the next file.
set(isolated "namespace testing {} namespace parley::testing { using namespace ::testing; }\n")
string(REPLACE "," ";" TABLES "${TABLES}")
foreach(name ${TABLES})
  string(APPEND isolated "#include \"protocols/core/erase.hpp\"\nnamespace parley::${name} { struct Protocol; }\n"
                         "extern template struct parley::TableOf<parley::${name}::Protocol>;\n")
endforeach()
set(others "")
foreach(source ${SOURCES})
  file(READ ${source} text)
  string(REGEX MATCHALL "\nnamespace {\n" openings "${text}")
  list(LENGTH openings count)
  if(count EQUAL 1 AND text MATCHES "\n}  // namespace\n+(}  // namespace [a-z_:0-9]+\n)?$")
    string(MAKE_C_IDENTIFIER ${source} name)
    string(REPLACE "\nnamespace {\n" "\nnamespace { namespace ${name} {\n" text "${text}")
    string(APPEND isolated "#line 1 \"${source}\"\n${text}}\n")
  else()
    string(APPEND others "#line 1 \"${source}\"\n${text}")
  endif()
endforeach()
file(WRITE ${OUTPUT} "${isolated}${others}")
