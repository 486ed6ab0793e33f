package paxcheck;

import java.io.File;
import java.lang.ref.Reference;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.List;
import paxcheck.Patcher.Filters;
import paxcheck.Patcher.Replaces;

/** Shows each path to the node's {@link Disk} before the system gets it. */
public final class FileHooks {
  private static final String IO = "java.io.UnixFileSystem.";
  private static final String CALLS = "sun.nio.fs.UnixNativeDispatcher";
  private static final String NIO = CALLS + ".";
  private static final String PROVIDER = "sun.nio.fs.UnixFileSystemProvider";
  private static final String LOCKS = "sun.nio.ch.FileLockTable";

  private static final int RANDOM_ACCESS_READ_ONLY = 1;
  private static final int ACCESS_MODES = 3;
  private static final int READ_ONLY = 0;
  private static final int WRITE_ONLY = 1;
  private static final int ONLY_IF_NEW =
      System.getProperty("os.name").equals("Linux") ? 0x80 : 0x800;

  private FileHooks() {}

  private static Disk disk() {
    return Runner.current.disk;
  }

  private static OpenFiles files() {
    return Runner.current.files;
  }

  /** It runs before the other hooks, since other threads may change what those find. */
  @Filters({
    "java.io.FileInputStream.open",
    "java.io.FileOutputStream.open",
    "java.io.RandomAccessFile.open",
    IO + "createFileExclusively",
    IO + "delete",
    IO + "rename",
    NIO + "open",
    NIO + "rename",
    NIO + "rmdir",
    NIO + "unlink"
  })
  public static void switching() {
    Runner.current.pause.reachSwitchPoint();
  }

  private static String opening(String name, boolean reads, boolean writes) {
    if (Devices.isKeyboard(name)) {
      throw Runner.current.failures.limit(name + ". Read from System.in instead");
    }
    // Standard output carries the answers, so DeviceHooks prints what goes to a screen.
    if (Devices.isScreen(name)
        || (writes && (Devices.isRandom(name) || disk().isLinkToDevice(name)))) {
      return Devices.NULL;
    }
    files().beforeOpening(name);
    if (reads) {
      disk().noteReading(name);
    }
    if (writes) {
      disk().noteWriting(name);
    }
    return disk().locate(name);
  }

  @Filters("java.io.FileInputStream.open")
  public static String reading(String name) {
    return opening(name, true, false);
  }

  @Filters("java.io.FileOutputStream.open")
  public static String writing(String name) {
    return opening(name, false, true);
  }

  @Filters("java.io.RandomAccessFile.open")
  public static String accessing(String name, int mode) {
    return opening(name, true, mode != RANDOM_ACCESS_READ_ONLY);
  }

  @Filters(IO + "createFileExclusively")
  public static String creating(String name) {
    return disk().locate(name);
  }

  @Filters({
    IO + "getBooleanAttributes",
    IO + "hasBooleanAttributes",
    IO + "checkAccess",
    IO + "getLastModifiedTime",
    IO + "getLength",
    IO + "createDirectory"
  })
  public static File inspecting(File file) {
    return new File(disk().locate(file.getPath()));
  }

  @Filters(IO + "delete")
  public static File removing(File file) {
    disk().noteChange(file.getPath());
    files().beforeUnlinking(file.getPath());
    return listing(file);
  }

  @Filters(IO + "rename")
  public static File moving(File file) {
    disk().noteMove(file.getPath());
    files().beforeUnlinking(file.getPath());
    return inspecting(file);
  }

  @Filters(IO + "list")
  public static File listing(File folder) {
    disk().noteListing(folder.getPath());
    return inspecting(folder);
  }

  /** A change of attributes would reach an old file through its link. */
  @Filters({IO + "setPermission", IO + "setLastModifiedTime", IO + "setReadOnly"})
  public static File marking(File file) {
    disk().copy(file.getPath());
    return inspecting(file);
  }

  /** Every path of java.nio.file passes through here, after any of the hooks below. */
  @Filters(NIO + "copyToNativeBuffer")
  public static Path inspecting(Path path) {
    return Path.of(disk().locate(path.toString()));
  }

  @Filters(NIO + "open")
  public static Path opening(Path path, int flags) {
    int mode = flags & ACCESS_MODES;
    boolean mayExist = (flags & ONLY_IF_NEW) == 0;
    String name = path.toString();
    String real = opening(name, mayExist && mode != WRITE_ONLY, mayExist && mode != READ_ONLY);
    return Devices.isDevice(real) ? Path.of(real) : path;
  }

  /** The link to an old file must look like the file. */
  @Filters("sun.nio.fs.UnixFileAttributes.get")
  public static boolean followingLinks(boolean follows) {
    return follows || !Disk.isBypassed();
  }

  @Filters(NIO + "rename")
  public static Path moving(Path path) {
    disk().noteMove(path.toString());
    files().beforeUnlinking(path.toString());
    return path;
  }

  @Filters({NIO + "unlink", NIO + "rmdir"})
  public static Path removing(Path path) {
    disk().noteChange(path.toString());
    files().beforeUnlinking(path.toString());
    return path;
  }

  @Filters({PROVIDER + ".newDirectoryStream", NIO + "rmdir"})
  public static Path listing(Path folder) {
    disk().noteListing(folder.toString());
    return folder;
  }

  @Filters({NIO + "chmod", NIO + "chown", NIO + "utimensat"})
  public static Path marking(Path path) {
    disk().copy(path.toString());
    return path;
  }

  // A file that is open for reading may be an old one, and so may a name in an open folder.

  @Replaces(CALLS)
  public static void futimens(int file, long accessNanos, long changeNanos) {}

  @Replaces(CALLS)
  public static void fchmod(int file, int mode) {}

  @Replaces(CALLS)
  public static void fchown(int file, int user, int group) {}

  @Replaces(CALLS)
  public static boolean xattrSupported() {
    return false;
  }

  @Replaces(CALLS)
  public static boolean openatSupported() {
    return false;
  }

  @Filters({PROVIDER + ".createSymbolicLink", PROVIDER + ".createLink"})
  public static void linking() {
    if (!Disk.isBypassed()) {
      throw Runner.current.failures.limit(
          "a link, through which the program could change your files. Write a plain file instead");
    }
  }

  @Filters(LOCKS + ".add")
  public static FileLock locking(FileLock lock) {
    Runner.current.statics.weaklyHeld.add(lock);
    return lock;
  }

  /** Separate programs would wait for each other, and must not get the error of a single one. */
  @Replaces(LOCKS)
  public static void checkList(Object table, List<Reference<FileLock>> held, long from, long size) {
    boolean overlaps = held.stream().anyMatch(lock -> lock.get().overlaps(from, size));
    if (overlaps && Runner.current.launcher.mainCount <= 1) {
      throw new OverlappingFileLockException();
    }
  }
}
