#include "targets/studies/options.hpp"

namespace parley::targets {

const TargetType kStudyTarget{"a study", open_study_case};

}  // namespace parley::targets
