package paxcheck;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * Asks Linux to refuse what would get past the hooks. It binds the calling thread, which carries
 * all of the program's. Landlock keeps changes within the test's folder, and a seccomp filter
 * refuses sockets and signals, and ignores changes of a file's attributes.
 */
final class Confinement {
  private static final List<String> MACHINES = List.of("amd64", "aarch64");
  private static final int[] ARCHITECTURES = {0xc000003e, 0xc00000b7};

  // The numbers of system calls on each machine. The filter skips a call that a machine lacks.
  private static final int NONE = -1;
  private static final int[] PRCTL = {157, 167};
  private static final int[] SECCOMP = {317, 277};
  private static final int[] OPENAT = {257, 56};
  private static final int[] CLOSE = {3, 57};
  private static final int[][] REFUSED_CALLS = {
    {42, 203}, // connect
    {49, 200}, // bind
    {50, 201}, // listen
    {44, 206}, // sendto
    {46, 211}, // sendmsg
    {307, 269}, // sendmmsg
    {425, 425}, // io_uring_setup
    {62, 129}, // kill
    {129, 138}, // rt_sigqueueinfo
    {424, 424}, // pidfd_send_signal
  };
  private static final int[][] IGNORED_CALLS = {
    {90, NONE}, // chmod
    {91, 52}, // fchmod
    {268, 53}, // fchmodat
    {452, 452}, // fchmodat2
    {92, NONE}, // chown
    {93, 55}, // fchown
    {94, NONE}, // lchown
    {260, 54}, // fchownat
    {235, NONE}, // utimes
    {280, 88}, // utimensat
    {188, 5}, // setxattr
    {190, 7}, // fsetxattr
    {197, 14}, // removexattr
    {199, 16}, // fremovexattr
  };

  private static final int NO_NEW_PRIVILEGES = 38;
  private static final int SET_FILTER = 1;
  private static final int KEEP_SPECULATION = 4;
  private static final int LOAD = 0x20;
  private static final int JUMP_IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;
  private static final int ARCHITECTURE_OFFSET = 4;
  private static final int ALLOW = 0x7fff0000;
  private static final int SUCCEED = 0x00050000;
  private static final int REFUSE = SUCCEED | 13;

  private static final int CREATE_RULESET = 444;
  private static final int ADD_RULE = 445;
  private static final int RESTRICT_SELF = 446;
  private static final int ASK_VERSION = 1;
  private static final int BENEATH_PATH = 1;
  private static final int FIRST_VERSION_WITH_TRUNCATION = 3;
  private static final long WRITE = 1 << 1;
  private static final long CHANGES = WRITE | 0x7ff0;
  private static final int FROM_WORKING_FOLDER = -100;
  private static final int ONLY_PATH = 0x200000;

  private static final int MAX_ARGUMENTS = 6;

  private final int machine = MACHINES.indexOf(System.getProperty("os.arch"));
  private final Arena memory = Arena.global();
  private MethodHandle syscall;
  private boolean hasFilter;
  private boolean hasLandlock;

  Confinement() {
    if (machine >= 0 && System.getProperty("os.name").equals("Linux")) {
      syscall = findSyscall();
      hasFilter = call(PRCTL[machine], NO_NEW_PRIVILEGES, 1) == 0 && installFilter();
      hasLandlock =
          hasFilter && call(CREATE_RULESET, 0, 0, ASK_VERSION) >= FIRST_VERSION_WITH_TRUNCATION;
    }
  }

  boolean confines() {
    return hasLandlock;
  }

  /** It cannot be undone or widened. */
  void confineTo(Path folder) {
    if (hasLandlock) {
      long ruleset = require(CREATE_RULESET, addressOf(CHANGES), Long.BYTES, 0);
      allow(ruleset, folder.toString(), CHANGES);
      allow(ruleset, "/dev/null", WRITE);
      require(RESTRICT_SELF, ruleset, 0);
      require(CLOSE[machine], ruleset);
    }
  }

  private void allow(long ruleset, String path, long rights) {
    long name = memory.allocateFrom(path).address();
    long descriptor = require(OPENAT[machine], FROM_WORKING_FOLDER, name, ONLY_PATH);
    require(ADD_RULE, ruleset, BENEATH_PATH, addressOf(rights, descriptor), 0);
    require(CLOSE[machine], descriptor);
  }

  private boolean installFilter() {
    List<Long> filter = new ArrayList<>(List.of(instruction(LOAD, 0, 0, ARCHITECTURE_OFFSET)));
    filter.add(instruction(JUMP_IF_EQUAL, 1, 0, ARCHITECTURES[machine]));
    filter.add(instruction(RETURN, 0, 0, REFUSE));
    filter.add(instruction(LOAD, 0, 0, 0));
    addRules(filter, REFUSED_CALLS, REFUSE);
    addRules(filter, IGNORED_CALLS, SUCCEED);
    filter.add(instruction(RETURN, 0, 0, ALLOW));
    long code = addressOf(filter.stream().mapToLong(Long::longValue).toArray());
    return call(SECCOMP[machine], SET_FILTER, KEEP_SPECULATION, addressOf(filter.size(), code))
        == 0;
  }

  private void addRules(List<Long> filter, int[][] calls, int answer) {
    for (int[] numbers : calls) {
      if (numbers[machine] != NONE) {
        filter.add(instruction(JUMP_IF_EQUAL, 0, 1, numbers[machine]));
        filter.add(instruction(RETURN, 0, 0, answer));
      }
    }
  }

  private static long instruction(int code, int skippedIfTrue, int skippedIfFalse, int operand) {
    return code | skippedIfTrue << 16 | skippedIfFalse << 24 | (long) operand << 32;
  }

  private long addressOf(long... words) {
    return memory.allocateFrom(JAVA_LONG, words).address();
  }

  @SuppressWarnings("restricted")
  private static MethodHandle findSyscall() {
    Linker linker = Linker.nativeLinker();
    var parameters = Collections.nCopies(1 + MAX_ARGUMENTS, JAVA_LONG).toArray(MemoryLayout[]::new);
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("syscall"),
        FunctionDescriptor.of(JAVA_INT, parameters),
        Linker.Option.firstVariadicArg(1));
  }

  private long call(long number, long... arguments) {
    long[] all = Arrays.copyOf(arguments, MAX_ARGUMENTS);
    try {
      return (int) syscall.invokeExact(number, all[0], all[1], all[2], all[3], all[4], all[5]);
    } catch (Throwable error) {
      throw new IllegalStateException(error);
    }
  }

  private long require(long number, long... arguments) {
    long result = call(number, arguments);
    if (result < 0) {
      throw new IllegalStateException(
          "The kernel fails to confine the nodes, in its call " + number + ".");
    }
    return result;
  }
}
