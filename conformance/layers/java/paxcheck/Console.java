package paxcheck;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Properties;

/**
 * The standard streams and system properties of one start, which the JDK keeps in static fields.
 */
final class Console {
  private static final PrintStream LOG =
      new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);
  private static final Properties FIRST_PROPERTIES = System.getProperties();

  /** Bounds the lines of a node whose adapter reads none. */
  private static final int MAX_UNREAD_LINES = 10_000;

  /** The printed lines that the adapter has yet to see. */
  final Deque<String> lines = new ArrayDeque<>();

  /** Takes what the program writes to a name such as /dev/stdout. */
  final PrintStream device = new PrintStream(new Screen(), true, UTF_8);

  String lastLine = "";

  private final Inbox typed = new Inbox(false);
  private InputStream in = typed;
  private PrintStream out = new PrintStream(new Screen(), true, UTF_8);
  private PrintStream err = new PrintStream(new Screen(), true, UTF_8);
  private Properties properties = (Properties) FIRST_PROPERTIES.clone();

  /** Adds a line that the program has not printed. */
  static void notify(String text) {
    LOG.println("paxcheck: " + text);
  }

  void type(String line) {
    typed.add((line + "\n").getBytes(UTF_8));
  }

  void enter() {
    System.setIn(in);
    System.setOut(out);
    System.setErr(err);
    System.setProperties(properties);
  }

  /** The program may have replaced any of them. */
  void leave() {
    in = System.in;
    out = System.out;
    err = System.err;
    properties = System.getProperties();
    System.setErr(LOG);
  }

  private void add(String line) {
    LOG.println(line);
    Lines explained = Runner.current.host.lines;
    explained.add("printed", line, explained.findStack());
    lastLine = line;
    lines.add(line);
    if (lines.size() > MAX_UNREAD_LINES) {
      lines.poll();
    }
  }

  /** A static field of the JDK may keep this stream, so a line belongs to whoever is running. */
  private static final class Screen extends OutputStream {
    private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();

    @Override
    public void write(int next) {
      if (next != '\n') {
        unfinished.write(next);
        return;
      }
      if (!Runner.current.threads.isOver) {
        Runner.current.console.add(unfinished.toString(UTF_8));
      }
      unfinished.reset();
    }
  }
}
