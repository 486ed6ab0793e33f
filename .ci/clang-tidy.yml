WarningsAsErrors: '*'
Checks:
  - bugprone-*
  - clang-analyzer-*
  - -bugprone-easily-swappable-parameters
  # Macros such as _GNU_SOURCE have such names.
  - -bugprone-reserved-identifier
  # The sample and the tests' programs trust their arguments and their peers, and hold a lock while they read.
  - -bugprone-unchecked-string-to-number-conversion
  - -clang-analyzer-security.ArrayBound
  - -clang-analyzer-security.insecureAPI.*
  - -clang-analyzer-unix.BlockInCriticalSection
  # They check the result of a call on a descriptor, rather than the descriptor.
  - -clang-analyzer-unix.StdCLibraryFunctions
  - -clang-analyzer-unix.Stream
