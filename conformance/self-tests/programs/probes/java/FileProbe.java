import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The probe's operations on files, which ../file-scenarios.ts lists. */
final class FileProbe {
  private FileProbe() {}

  private static Path locate(String path) {
    if (path.startsWith("$")) {
      return Path.of(System.getenv("PROBE_FOLDER"), path.substring(1));
    }
    return path.startsWith("%") ? Path.of(path.substring(1)).toAbsolutePath() : Path.of(path);
  }

  static String ask(String operation, String name, String argument) throws IOException {
    Path path = locate(name);
    return switch (operation) {
      case "read" -> Files.readString(path);
      case "stat" -> inspect(path).isDirectory() ? "folder" : "file of " + inspect(path).size();
      case "list" -> inspect(path).isDirectory() ? namesOf(Files.list(path)) : "not a folder";
      case "glob" -> {
        var pattern = path.getFileSystem().getPathMatcher("glob:" + path);
        yield namesOf(Files.walk(locate(name.split("/")[0])).filter(pattern::matches));
      }
      default -> {
        change(operation, path, argument);
        yield "ok";
      }
    };
  }

  private static void change(String operation, Path path, String argument) throws IOException {
    switch (operation) {
      case "write" -> Files.writeString(path, argument);
      case "append" -> Files.writeString(path, argument, CREATE, APPEND);
      case "update" -> Files.writeString(path, argument, WRITE);
      case "create" -> Files.createFile(path);
      case "replace" -> {
        Path temporary = Files.createTempFile(path.getParent(), null, null);
        Files.move(Files.writeString(temporary, argument), path, ATOMIC_MOVE);
      }
      case "truncate" -> {
        try (var file = FileChannel.open(path, WRITE)) {
          file.truncate(1);
        }
      }
      case "mkdir" -> Files.createDirectory(path);
      case "remove", "rmdir" -> {
        boolean isFolder = inspect(path).isDirectory();
        if (isFolder != operation.equals("rmdir")) {
          throw new FileSystemException(isFolder ? "Is a directory" : "Not a directory");
        }
        Files.delete(path);
      }
      case "remove_all" -> {
        try (var all = Files.walk(path)) {
          for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(each);
          }
        }
      }
      case "rename" -> Files.move(path, locate(argument), ATOMIC_MOVE);
      default -> throw new IllegalArgumentException(operation);
    }
  }

  private static BasicFileAttributes inspect(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
  }

  private static String namesOf(Stream<Path> paths) {
    try (paths) {
      List<String> names = paths.map(path -> path.getFileName().toString()).sorted().toList();
      return names.isEmpty() ? "nothing" : String.join(" ", names);
    }
  }
}
