package paxcheck;

import java.util.Map;
import paxcheck.Patcher.Filters;
import paxcheck.Patcher.Follows;
import paxcheck.Patcher.Replaces;

/** Leads channels, and the libraries that are built on them, into the simulation. */
public final class ChannelHooks {
  private static final String NETTY = "io.netty.";

  /** They keep Netty from native code, from memory that a crash leaks, and from the collector. */
  private static final Map<String, String> NETTY_DEFAULTS =
      Map.of(
          "transport.noNative", "true",
          "handler.ssl.noOpenSsl", "true",
          "allocator.type", "unpooled",
          "noPreferDirect", "true",
          "leakDetection.level", "disabled",
          "jfr.enabled", "false",
          "processId", "1",
          "machineId", "02:00:00:00:00:01");

  private static final String REAL_SOCKET =
      "a socket of the JDK's private classes. Open it with SocketChannel.open";

  private ChannelHooks() {}

  @Replaces("java.nio.channels.spi.SelectorProvider")
  public static Object provider() {
    return ChannelProvider.INSTANCE;
  }

  /** Their threads would wait in the kernel. */
  @Filters("java.nio.channels.spi.AsynchronousChannelProvider.provider")
  public static void openingAsynchronously() {
    throw Runner.current.failures.limit(
        "asynchronous channels. Choose a transport with a Selector for this test");
  }

  @Filters({"sun.security.ssl.SSLEngineImpl.wrap", "sun.security.ssl.SSLEngineImpl.unwrap"})
  public static void encrypting() {
    throw Runner.current.failures.limit("TLS. Turn it off for this test");
  }

  @Replaces("sun.nio.ch.Net")
  public static Object socket(Object family, boolean isStream) {
    throw Runner.current.failures.limit(REAL_SOCKET);
  }

  @Replaces("sun.nio.ch.Net")
  public static Object serverSocket(Object family) {
    throw Runner.current.failures.limit(REAL_SOCKET);
  }

  /** The collector would stop a client at a time that does not repeat. */
  @Follows("jdk.internal.net.http.HttpClientFacade.<init>")
  public static void createdHttpClient(Object client, Object inner) {
    Runner.current.statics.weaklyHeld.add(client);
  }

  @Follows("java.lang.System.getLogger")
  public static System.Logger withHttpServerLog(System.Logger logger, String name) {
    return name.equals(HttpServerLog.NAME) ? new HttpServerLog() : logger;
  }

  /** A shaded copy of Netty puts its own package before the names of its properties. */
  @Follows("java.lang.System.getProperty")
  public static String withNettyDefault(String value, String name) {
    int start = value == null ? name.lastIndexOf(NETTY) : -1;
    return start < 0 ? value : NETTY_DEFAULTS.get(name.substring(start + NETTY.length()));
  }
}
