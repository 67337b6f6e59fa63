// The Protobuf code of a user's folder, as one shared library. A module and its instrumented copies are loaded side by
// side, and Protobuf aborts if two of them register the same file.
#pragma once

#include "modules/compiled/build_options.hpp"
#include "modules/compiled/source_folder.hpp"

namespace parley::modules {

// Adds that library, if the folder has generated sources, includes the header of one of its .proto files, or names a
// static library with generated classes. Runs protoc for the headers that are missing. Throws EnvironmentError.
Dependencies with_protobuf_library(const SourceFolder& folder, Dependencies dependencies);

}  // namespace parley::modules
