package paxcheck;

import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** A logger of the JDK itself. It shows only the errors that HttpServer would swallow. */
final class SystemLogger extends Logger {
  SystemLogger(String name) {
    super(name, null);
    setLevel(name.equals("com.sun.net.httpserver") ? Level.ALL : Level.OFF);
  }

  @Override
  public void log(LogRecord entry) {
    if (entry.getThrown() instanceof RuntimeException error && !Runner.current.threads.isOver) {
      Console.notify("HttpServer has caught " + Runner.current.failures.format(error));
    }
  }
}
