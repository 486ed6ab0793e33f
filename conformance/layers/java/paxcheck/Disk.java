package paxcheck;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A node's view of the files. Every path leads into its own folder. There, an *old* file, which
 * existed before the test, appears as a symbolic link once its path is first used. A change removes
 * that link first.
 */
final class Disk {
  private static final Path PROJECT = Path.of("").toAbsolutePath();
  private static final List<Path> READ_DIRECTLY =
      List.of(Path.of(System.getProperty("java.home")), Path.of("/proc"), Path.of("/sys"));

  interface Work<T> {
    T run() throws IOException;
  }

  /** True while the layer itself uses files. */
  private static boolean isBypassed;

  final Path root;

  private final Set<Path> usedPaths = new HashSet<>();
  private final Set<Path> readOldFiles = new TreeSet<>();
  private final List<PathMatcher> hidden = new ArrayList<>();

  Disk(Path root) {
    this.root = root;
  }

  static boolean isBypassed() {
    return isBypassed;
  }

  static <T> T bypassing(Work<T> work) {
    boolean wasBypassed = isBypassed;
    isBypassed = true;
    try {
      return work.run();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    } finally {
      isBypassed = wasBypassed;
    }
  }

  /** Returns the path that the system gets in place of the program's. */
  String locate(String name) {
    if (isBypassed) {
      return name;
    }
    Runner.current.threads.stopIfOver();
    Path path = seenPathOf(name);
    boolean isDirect =
        Devices.isDevice(path.toString()) || READ_DIRECTLY.stream().anyMatch(path::startsWith);
    return (isDirect ? path : bypassing(() -> reveal(path))).toString();
  }

  /** The program may have learned of its own folder, as a file's real path. */
  private Path seenPathOf(String name) {
    Path path = PROJECT.resolve(name).normalize();
    return path.startsWith(root) ? path.getRoot().resolve(root.relativize(path)) : path;
  }

  private Path reveal(Path path) throws IOException {
    Path own = root.resolve(path.getRoot().relativize(path));
    if (!usedPaths.add(path)) {
      return own;
    }
    boolean hasFolder = path.getParent() == null || Files.isDirectory(reveal(path.getParent()));
    if (hasFolder && !isHidden(path) && !Files.exists(own, NOFOLLOW_LINKS)) {
      if (Files.isDirectory(path)) {
        Files.createDirectories(own);
      } else if (Files.exists(path)) {
        Files.createSymbolicLink(own, path);
      }
    }
    return own;
  }

  /** A hidden folder stays empty if the program makes it anew. */
  private boolean isHidden(Path path) {
    return path != null
        && !PROJECT.startsWith(path)
        && (hidden.stream().anyMatch(pattern -> pattern.matches(path))
            || isHidden(path.getParent()));
  }

  /** Returns the old file that the program would reach under this name, or null. */
  private Path findOldFile(String name) {
    Path own = Path.of(locate(name));
    boolean mayBeLink = !isBypassed && own.startsWith(root);
    return bypassing(
        () -> mayBeLink && Files.isSymbolicLink(own) ? Files.readSymbolicLink(own) : null);
  }

  /** Follows old links one by one, since /dev/stdout is itself a link. */
  boolean isLinkToDevice(String name) {
    Path old = findOldFile(name);
    return bypassing(() -> {
      Path path = old;
      while (path != null && Files.isSymbolicLink(path)) {
        path = path.resolveSibling(Files.readSymbolicLink(path));
        if (Devices.isDevice(path.normalize().toString())) {
          return true;
        }
      }
      return false;
    });
  }

  void noteReading(String name) {
    if (findOldFile(name) instanceof Path old) {
      readOldFiles.add(old);
    }
  }

  /** The path may be removed or replaced. */
  void noteChange(String name) {
    if (findOldFile(name) instanceof Path old && readOldFiles.contains(old)) {
      throw refuse(Set.of(old), "reads and changes");
    }
  }

  /** A folder takes its old files along. */
  void noteMove(String name) {
    noteChange(name);
    if (Path.of(locate(name)).startsWith(root) && !isBypassed) {
      bypassing(() -> revealTree(seenPathOf(name)));
    }
  }

  private Path revealTree(Path path) throws IOException {
    Path own = reveal(path);
    for (Path child : Files.isDirectory(own) ? listReal(path) : List.<Path>of()) {
      revealTree(child);
    }
    return own;
  }

  /** An old file that the program has not read, such as a log, begins empty. */
  void noteWriting(String name) {
    noteChange(name);
    if (findOldFile(name) != null) {
      Path own = Path.of(locate(name));
      bypassing(() -> {
        Files.delete(own);
        return Files.createFile(own);
      });
    }
  }

  void noteListing(String name) {
    Path folder = seenPathOf(name);
    if (Path.of(locate(name)).startsWith(root) && !isBypassed) {
      bypassing(() -> {
        for (Path child : listReal(folder)) {
          reveal(child);
        }
        return null;
      });
    }
  }

  private static List<Path> listReal(Path folder) {
    String[] names = folder.toFile().list();
    return names == null
        ? List.of()
        : List.of(names).stream().sorted().map(folder::resolve).toList();
  }

  /** Call it when a node shows a decision that nobody has requested. */
  void refuseOldState() {
    if (!readOldFiles.isEmpty()) {
      throw refuse(readOldFiles, "reads before it shows a decision that nobody has requested");
    }
  }

  /** A number in a name is usually the node's, so the advice covers every number. */
  private static Error refuse(Set<Path> old, String deed) {
    List<String> names =
        old.stream()
            .map(path -> (path.startsWith(PROJECT) ? PROJECT.relativize(path) : path).toString())
            .toList();
    String patterns = String.join("\", \"", names).replaceAll("\\d+", "[0-9]*");
    return Runner.current.failures.limit(
        "the file "
            + String.join(" or ", names)
            + ", which existed before the test, and which the program "
            + deed
            + ". If it holds the state of an earlier run, call `node.hide(\""
            + patterns
            + "\")` at the top of `start`, with all such files and no others."
            + " To give each node its own copy, call `node.copy`");
  }

  private void hide(String name) {
    Path path = seenPathOf(name);
    bypassing(() -> reveal(path.getParent()));
    usedPaths.add(path);
  }

  void hideMatching(String pattern) {
    String project = PROJECT.toString().replaceAll("[\\\\*?\\[{]", "\\\\$0");
    Path glob = Path.of(project).resolve(pattern).normalize();
    hidden.add(FileSystems.getDefault().getPathMatcher("glob:" + glob));
  }

  void copyTree(String name) {
    copy(name);
    bypassing(() -> listReal(seenPathOf(name))).forEach(child -> copyTree(child.toString()));
  }

  void copy(String name) {
    if (findOldFile(name) instanceof Path old) {
      Path own = Path.of(locate(name));
      bypassing(() -> {
        Files.delete(own);
        return Files.write(own, Files.readAllBytes(old));
      });
      Runner.current.fileLog.addUnlisted();
    }
  }

  /** Makes a file in place of any old one, unless the node has its own. */
  void provide(String name, String text) {
    hide(name);
    Path own = Path.of(locate(name));
    if (!bypassing(() -> Files.exists(own))) {
      bypassing(() -> {
        Files.createDirectories(own.getParent());
        return Files.writeString(own, text);
      });
      Runner.current.fileLog.addUnlisted();
    }
  }

  /** The folder's name differs from run to run. */
  String withoutFolder(String text) {
    return text.replace(root.toString(), "");
  }
}
