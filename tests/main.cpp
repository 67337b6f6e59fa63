// A test program holds several test files. CTest runs one at a time:
//   test_NAME [options of GoogleTest] [tests/FOLDER/FILE_test.cpp]
#include <cstdlib>
#include <gtest/gtest.h>
#include <iostream>
#include <string>
#include <string_view>
#include <vector>

namespace {

std::vector<const testing::TestInfo*> all_tests() {
  std::vector<const testing::TestInfo*> tests;
  const testing::UnitTest& all = *testing::UnitTest::GetInstance();
  for (int index = 0; index < all.total_test_suite_count(); ++index) {
    const testing::TestSuite& suite = *all.GetTestSuite(index);
    for (int place = 0; place < suite.total_test_count(); ++place) tests.push_back(suite.GetTestInfo(place));
  }
  return tests;
}

std::string name_of(const testing::TestInfo& test) {
  return std::string(test.test_suite_name()) + "." + test.name();
}

// Excluding, rather than selecting, keeps --gtest_filter in force and cannot lose a test that a header defines.
void exclude_other_files(std::string_view wanted) {
  std::string filter = GTEST_FLAG_GET(filter);
  if (filter.find('-') == std::string::npos) filter += '-';
  for (const testing::TestInfo* test : all_tests()) {
    const std::string_view file = test->file();
    if (file.ends_with("_test.cpp") && !file.ends_with(wanted)) filter += ":" + name_of(*test);
  }
  GTEST_FLAG_SET(filter, filter);
}

// ./test repeats these lines at its end.
void print_skipped() {
  for (const testing::TestInfo* test : all_tests())
    if (const testing::TestResult& result = *test->result(); result.Skipped())
      std::cout << "Skipped " << name_of(*test) << ": "
                << result.GetTestPartResult(result.total_part_count() - 1).message() << '\n';
}

}  // namespace

int main(int argc, char** argv) {
  setenv("RC_PARAMS", "seed=1", 0);  // NOLINT(concurrency-mt-unsafe): there is no other thread yet
  testing::InitGoogleTest(&argc, argv);
  if (argc > 1) exclude_other_files(argv[1]);
  const int status = RUN_ALL_TESTS();
  print_skipped();
  if (argc > 1 && testing::UnitTest::GetInstance()->test_to_run_count() == 0) {
    std::cerr << "no test of " << argv[1] << " was selected\n";
    return 1;
  }
  return status;
}
