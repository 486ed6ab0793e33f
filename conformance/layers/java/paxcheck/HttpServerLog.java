package paxcheck;

import java.util.ResourceBundle;

/** Shows the errors of a handler, which HttpServer logs at a level that nobody sees. */
final class HttpServerLog implements System.Logger {
  static final String NAME = "com.sun.net.httpserver";

  @Override
  public String getName() {
    return NAME;
  }

  @Override
  public boolean isLoggable(Level level) {
    return false;
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String text, Throwable error) {
    if (error instanceof RuntimeException && !Runner.current.threads.isOver) {
      Console.notify("HttpServer has caught " + Runner.current.failures.format(error));
    }
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... values) {}
}
