package paxcheck;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.stream.Stream;
import paxcheck.Patcher.Replaces;

/** Gives each node two network interfaces: the loopback, and one with its own address. */
public final class InterfaceHooks {
  private static final String INTERFACE = "java.net.NetworkInterface";
  private static final String LOOPBACK = "lo";
  private static final short PREFIX_BITS = 8;
  private static final int MTU_BYTES = 1500;

  private InterfaceHooks() {}

  /** Programs look here for an address that is not local, so even a node on localhost has one. */
  @Replaces(INTERFACE)
  public static Stream<NetworkInterface> networkInterfaces() {
    InetAddress own = Runner.current.addresses.own();
    InetAddress outer = own.isLoopbackAddress() ? Addresses.resolve(Runner.current.node.id) : own;
    return Stream.of(
        describe("eth0", 2, outer), describe(LOOPBACK, 1, InetAddress.getLoopbackAddress()));
  }

  @Replaces(INTERFACE)
  public static Enumeration<NetworkInterface> getNetworkInterfaces() {
    return Collections.enumeration(networkInterfaces().toList());
  }

  @Replaces(INTERFACE)
  public static NetworkInterface getByName(String name) {
    return networkInterfaces().filter(each -> name.equals(each.getName())).findAny().orElse(null);
  }

  @Replaces(INTERFACE)
  public static NetworkInterface getByIndex(int index) {
    return networkInterfaces().filter(each -> each.getIndex() == index).findAny().orElse(null);
  }

  @Replaces(INTERFACE)
  public static NetworkInterface getByInetAddress(InetAddress address) {
    return address.isLoopbackAddress()
        ? getByName(LOOPBACK)
        : networkInterfaces()
            .filter(each -> each.inetAddresses().anyMatch(address::equals))
            .findAny()
            .orElse(null);
  }

  @Replaces(INTERFACE)
  public static boolean isUp(NetworkInterface card) {
    return true;
  }

  @Replaces(INTERFACE)
  public static boolean isLoopback(NetworkInterface card) {
    return card.getName().equals(LOOPBACK);
  }

  @Replaces(INTERFACE)
  public static boolean isPointToPoint(NetworkInterface card) {
    return false;
  }

  @Replaces(INTERFACE)
  public static boolean supportsMulticast(NetworkInterface card) {
    return !isLoopback(card);
  }

  @Replaces(INTERFACE)
  public static int getMTU(NetworkInterface card) {
    return MTU_BYTES;
  }

  /** Programs derive a node's id from it, so nodes that share an address differ here. */
  @Replaces(INTERFACE)
  public static byte[] getHardwareAddress(NetworkInterface card) {
    return isLoopback(card) ? null : new byte[] {2, 0, 0, 0, 0, (byte) Runner.current.node.index};
  }

  private static NetworkInterface describe(String name, int index, InetAddress address) {
    InetAddress broadcast = InetAddress.ofLiteral("10.255.255.255");
    Map<String, Object> binding =
        name.equals(LOOPBACK)
            ? Map.of("address", address, "maskLength", PREFIX_BITS)
            : Map.of("address", address, "maskLength", PREFIX_BITS, "broadcast", broadcast);
    return create(
        NetworkInterface.class,
        Map.ofEntries(
            Map.entry("name", name),
            Map.entry("displayName", name),
            Map.entry("index", index),
            Map.entry("addrs", new InetAddress[] {address}),
            Map.entry("bindings", new InterfaceAddress[] {create(InterfaceAddress.class, binding)}),
            Map.entry("childs", new NetworkInterface[0])));
  }

  /** Only the JDK's native code fills in these classes. */
  private static <T> T create(Class<T> type, Map<String, Object> fields) {
    try {
      Constructor<T> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      T object = constructor.newInstance();
      for (Map.Entry<String, Object> entry : fields.entrySet()) {
        Field field = type.getDeclaredField(entry.getKey());
        field.setAccessible(true);
        field.set(object, entry.getValue());
      }
      return object;
    } catch (ReflectiveOperationException error) {
      throw new AssertionError(error);
    }
  }
}
