package paxcheck;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The listeners and connections of one start, and the timers with which those retry. */
final class Tcp {
  private static final int RETRY_MS = 1000;

  /** How often an idle connection checks that its peer still exists. */
  private static final int KEEPALIVE_MS = 15_000;

  /** Retries must not exceed what a step may send, so further ones wait for the next timer. */
  private static final int MAX_RETRIED_BYTES = 250_000;

  /** For each port, the connections that wait to be accepted. */
  final Map<Integer, Deque<Stream>> listeners = new HashMap<>();

  final Set<Connection> toFlush = new LinkedHashSet<>();
  final Set<Connection> watched = new LinkedHashSet<>();

  /** Connecting to one of these takes no round trip. If it has gone, the connection is reset. */
  final Set<String> knownListeners = new HashSet<>();

  private final Runner runner;
  private final Map<String, Connection> connections = new LinkedHashMap<>();
  private final Map<String, Integer> dialCounts = new HashMap<>();
  private final Set<String> timers = new HashSet<>();

  Tcp(Runner runner) {
    this.runner = runner;
  }

  /** Returns null if the connection is refused at once. */
  Stream dial(String peer, InetSocketAddress local, InetSocketAddress remote, boolean isClient) {
    boolean isImmediate = isClient || runner.rmi.isRegistry(remote.getPort());
    if (peer.equals(runner.host.id) && isImmediate) {
      var direct = new Stream.Direct(local, remote, null);
      Deque<Stream> backlog = listeners.get(remote.getPort());
      return backlog != null && backlog.add(direct.twin) ? direct : null;
    }
    if (!peer.equals(runner.host.id) && runner.faults.refusesDial(peer)) {
      return null;
    }
    String name = runner.host.incarnation + "." + dialCounts.merge(peer, 1, Integer::sum);
    Connection connection = add(new Connection(runner, peer, name, true, local, remote));
    if (knownListeners.contains(peer + " " + remote.getPort())) {
      connection.establish();
    } else {
      connection.connect();
    }
    return connection;
  }

  private Connection add(Connection connection) {
    connections.put(
        connection.peer + " " + connection.name + " " + connection.isDialer, connection);
    return connection;
  }

  void receive(String sender, Map<String, Object> wire) {
    String name = Json.get(wire, "connection");
    if (sender.equals(runner.host.id) && !name.startsWith(runner.host.incarnation + ".")) {
      return; // Both ends have died in the crash.
    }
    Connection connection = connections.get(sender + " " + name + " " + !isFromDialer(wire));
    String kind = Json.get(wire, "tcp");
    switch (kind) {
      case "connect" -> answer(sender, wire, backlogFor(wire) == null ? "refuse" : "accept");
      case "accept" -> {
        if (connection != null && connection.isConnecting) {
          connection.establish();
        }
      }
      case "refuse", "reset" -> {
        if (connection != null && (connection.isConnecting || kind.equals("reset"))) {
          connection.reset();
        }
      }
      default -> receiveData(sender, wire, connection == null ? accept(sender, wire) : connection);
    }
  }

  private void receiveData(String sender, Map<String, Object> wire, Connection connection) {
    boolean isRetry = wire.get("tcp").equals("retry");
    if (connection == null || (connection.isBroken && isRetry)) {
      answer(sender, wire, "reset");
    } else if (!connection.isBroken) {
      connection.receiveParts(wire);
      if (isRetry) {
        connection.acknowledge();
      }
    }
  }

  private Connection accept(String sender, Map<String, Object> wire) {
    String name = Json.get(wire, "connection");
    // A refusal is final too.
    boolean isNew =
        isFromDialer(wire) && runner.host.machine.acceptedConnections.add(sender + " " + name);
    Deque<Stream> backlog = backlogFor(wire);
    if (!isNew || backlog == null) {
      return null;
    }
    InetSocketAddress local = Addresses.decode(wire.get("to"));
    var connection =
        new Connection(runner, sender, name, false, local, Addresses.decode(wire.get("from")));
    backlog.add(connection);
    return add(connection);
  }

  private Deque<Stream> backlogFor(Map<String, Object> wire) {
    return listeners.get(Addresses.decode(wire.get("to")).getPort());
  }

  private static boolean isFromDialer(Map<String, Object> wire) {
    return Json.<Boolean>get(wire, "dials");
  }

  private void answer(String sender, Map<String, Object> wire, String kind) {
    int port = Addresses.decode(wire.get(isFromDialer(wire) ? "to" : "from")).getPort();
    var reply =
        Json.object(
            "tcp", kind, "connection", wire.get("connection"), "dials", !isFromDialer(wire));
    runner.host.send(sender, Label.ofControl(kind, port), reply);
  }

  boolean awaitsAnswer() {
    return !toFlush.isEmpty()
        || watched.stream().anyMatch(one -> one.needsAnswer && !one.isFinished());
  }

  boolean hasSockets() {
    return !listeners.isEmpty() || connections.values().stream().anyMatch(one -> !one.isClosed());
  }

  void closeAll() {
    listeners.clear();
    connections.values().forEach(connection -> connection.end(Stream.CLOSE));
  }

  void finishStep() {
    toFlush.removeIf(connection -> connection.isBroken);
    toFlush.forEach(Connection::flush);
    toFlush.clear();
    watched.removeIf(Connection::isFinished);
    keepTimer("tcp-retry", RETRY_MS, true);
    keepTimer("tcp-keepalive", KEEPALIVE_MS, false);
  }

  private void keepTimer(String name, int delayMs, boolean needsAnswer) {
    if (listWatched(needsAnswer).isEmpty()) {
      timers.remove(name);
      runner.host.cancelTimer(name);
    } else if (timers.add(name)) {
      Runnable retry =
          () -> {
            timers.remove(name);
            listWatched(needsAnswer).stream()
                .takeWhile(_ -> runner.host.countSentBytes() < MAX_RETRIED_BYTES)
                .forEach(Connection::retry);
          };
      runner.host.setTimer(name, delayMs, retry);
    }
  }

  private List<Connection> listWatched(boolean needsAnswer) {
    List<Connection> found = new ArrayList<>(watched);
    found.removeIf(connection -> connection.needsAnswer != needsAnswer);
    return found;
  }
}
