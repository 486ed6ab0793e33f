package paxcheck;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Resolves names without DNS, and finds the node at an address. */
final class Addresses {
  /** The names that this run's nodes have resolved, since one may send another a bare address. */
  private static final Map<InetAddress, String> NAMES = new HashMap<>();

  private final Runner runner;

  Addresses(Runner runner) {
    this.runner = runner;
  }

  static void forgetNames() {
    NAMES.clear();
  }

  static InetAddress resolve(String name) {
    if (name.contains(":")
        || name.chars().allMatch(next -> next == '.' || Character.isDigit(next))) {
      return InetAddress.ofLiteral(name);
    }
    int hash = name.hashCode();
    byte[] own = {10, (byte) (hash >> 16), (byte) (hash >> 8), (byte) (1 + (hash & 0xff) % 254)};
    try {
      byte[] bytes = name.equalsIgnoreCase("localhost") ? new byte[] {127, 0, 0, 1} : own;
      InetAddress address = InetAddress.getByAddress(name, bytes);
      NAMES.put(address, name);
      return address;
    } catch (UnknownHostException impossible) {
      throw new AssertionError(impossible);
    }
  }

  static String nameOf(InetAddress address) {
    String ip = address.getHostAddress();
    return ip.equals("127.0.0.1") ? "localhost" : NAMES.getOrDefault(address, ip);
  }

  static boolean isGroup(InetAddress address) {
    return address.isMulticastAddress()
        || (address instanceof Inet4Address && address.getAddress()[3] == -1);
  }

  static List<Object> encode(InetSocketAddress address) {
    return List.of(nameOf(address.getAddress()), address.getPort());
  }

  static InetSocketAddress decode(Object json) {
    List<?> fields = (List<?>) json;
    return new InetSocketAddress(
        resolve((String) fields.get(0)), ((Number) fields.get(1)).intValue());
  }

  InetAddress own() {
    return resolve(runner.node.hostname);
  }

  /** Returns the address that a peer sees of a socket, which may not be bound. */
  InetSocketAddress sourceOf(InetAddress bound, int port) {
    boolean isSpecific = bound != null && !bound.isAnyLocalAddress() && !isGroup(bound);
    return new InetSocketAddress(isSpecific ? bound : own(), port);
  }

  /** The program might catch the adapter's error, and take it for a lost call. */
  private int askAdapter(String host, int port) {
    try {
      return runner.program.nodeOf(host, port);
    } catch (RuntimeException error) {
      runner.failures.blameAdapter(error);
      throw error;
    }
  }

  /** Returns null if the adapter says that nobody listens there. */
  String findNode(InetSocketAddress address) {
    List<String> nodes = runner.host.nodes;
    int port = address.getPort();
    String host = nameOf(address.getAddress());
    int owner = runner.ports.findOwner(port);
    int index = owner >= 0 ? owner : askAdapter(host, port);
    if (index >= 0 && index < nodes.size()) {
      return nodes.get(index);
    }
    if (index == Program.NOBODY) {
      return null;
    }
    throw runner.failures.limit(
        "the address "
            + host
            + ":"
            + port
            + ", for which `nodeOf` names none of the "
            + nodes.size()
            + " nodes. Correct `nodeOf`, or give --nodes if the program expects a certain number");
  }
}
