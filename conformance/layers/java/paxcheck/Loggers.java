package paxcheck;

import java.util.HashMap;
import java.util.Map;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The loggers of one start. Those of java.util.logging would be shared by all nodes. */
final class Loggers {
  private final Map<String, Logger> loggers = new HashMap<>();

  Logger get(String name) {
    if (!loggers.containsKey(name)) {
      Logger logger = new Logger(name, null) {};
      if (name.isEmpty()) {
        logger.setLevel(Level.INFO);
        logger.addHandler(new ConsoleHandler());
      } else {
        logger.setParent(get(name.substring(0, Math.max(0, name.lastIndexOf('.')))));
      }
      loggers.put(name, logger);
    }
    return loggers.get(name);
  }

  void reset() {
    get("");
    for (Logger logger : loggers.values()) {
      for (Handler handler : logger.getHandlers()) {
        logger.removeHandler(handler);
      }
    }
  }
}
