package paxcheck;

import java.nio.file.Path;
import java.util.Set;

/** Devices are no files, so a node has no copy of one, and stores nothing in it. */
final class Devices {
  static final String NULL = "/dev/null";

  private static final Set<String> SCREENS =
      Set.of(
          "/dev/stdout",
          "/dev/stderr",
          "/dev/tty",
          "/dev/fd/1",
          "/dev/fd/2",
          "/proc/self/fd/1",
          "/proc/self/fd/2");
  private static final Set<String> KEYBOARDS = Set.of("/dev/stdin", "/dev/fd/0", "/proc/self/fd/0");
  private static final Set<String> RANDOM = Set.of("/dev/random", "/dev/urandom");

  private Devices() {}

  /** Programs write /dev/./urandom. The name of a stream without a file is null. */
  private static boolean isAmong(Set<String> devices, String name) {
    return name != null
        && (name.startsWith("/dev/") || name.startsWith("/proc/"))
        && devices.contains(Path.of(name).normalize().toString());
  }

  static boolean isDevice(String name) {
    return isAmong(Set.of(NULL, "/dev/zero"), name) || isRandom(name) || isScreen(name);
  }

  static boolean isScreen(String name) {
    return isAmong(SCREENS, name);
  }

  static boolean isKeyboard(String name) {
    return isAmong(KEYBOARDS, name);
  }

  static boolean isRandom(String name) {
    return isAmong(RANDOM, name);
  }
}
