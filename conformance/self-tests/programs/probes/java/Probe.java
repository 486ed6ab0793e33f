import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Usage: Probe OWN_PORT PEER_PORT. Reads one operation per line, such as `recv 2`, and prints what
 * it saw. An operation acts on a file or on the newest socket.
 */
public class Probe {
  /** By a part of the exception's class or message. */
  private static final Map<String, String> ERROR_NAMES =
      Map.ofEntries(
          Map.entry("already in use", "in use"),
          Map.entry(" closed", "closed"),
          Map.entry("ClosedChannel", "closed"),
          Map.entry("refused", "refused"),
          Map.entry("reset", "reset"),
          Map.entry("Broken pipe", "broken pipe"),
          Map.entry("output is shutdown", "broken pipe"),
          Map.entry("SocketTimeout", "timeout"),
          Map.entry("too long", "too long"),
          Map.entry("FileAlreadyExists", "exists"),
          Map.entry("NoSuchFile", "missing"),
          Map.entry("Is a directory", "is a folder"),
          Map.entry("Not a directory", "not a folder"),
          Map.entry("NotDirectory", "not a folder"),
          Map.entry("not empty", "not empty"),
          Map.entry("NotEmpty", "not empty"),
          Map.entry("Invalid argument", "invalid"));

  final InetSocketAddress own;
  final InetSocketAddress peer;
  final List<ServerSocket> listeners = new ArrayList<>();
  final List<Closeable> sockets = new ArrayList<>();
  SocketAddress sender;

  Probe(String[] ports) {
    own = new InetSocketAddress("127.0.0.1", Integer.parseInt(ports[0]));
    peer = new InetSocketAddress("127.0.0.1", Integer.parseInt(ports[1]));
    sender = peer;
  }

  public static void main(String[] ports) throws Exception {
    var probe =
        System.getenv("PROBE_SELECTS") == null ? new Probe(ports) : new SelectingProbe(ports);
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = (line + "  ").split(" ", -1);
      try {
        System.out.println(probe.ask(words[0], words[1], words[2]));
      } catch (IOException error) {
        System.out.println(nameOf(error));
      }
    }
  }

  private static String nameOf(IOException error) {
    return ERROR_NAMES.keySet().stream()
        .filter(error.toString()::contains)
        .findAny()
        .map(ERROR_NAMES::get)
        .orElse(error.toString());
  }

  private static int number(String text) {
    return text.isEmpty() ? 0 : Integer.parseInt(text);
  }

  private static String pattern(int size) {
    var text = new StringBuilder();
    for (int i = 0; i < size; i++) {
      text.append((char) (i % 251));
    }
    return text.toString();
  }

  private String ask(String operation, String argument, String second) throws Exception {
    return switch (operation) {
      case "call" -> {
        connect(peer, 0);
        send("hello");
        yield receive(99);
      }
      case "recv" -> receive(number(argument));
      case "recv_pattern" -> {
        var text = new StringBuilder();
        for (String part = ""; text.length() < number(argument) && !part.equals("eof"); ) {
          text.append(part = receive(number(argument) - text.length()));
        }
        yield text.toString().equals(pattern(number(argument))) ? "ok" : "damaged";
      }
      case "drain" -> drain();
      case "ports" -> nameOf(stream().getLocalPort()) + " to " + nameOf(stream().getPort());
      case "recvfrom" ->
          "[" + receive(number(argument)) + "] from " + (sender.equals(peer) ? "peer" : "other");
      default -> act(operation, argument) ? "ok" : FileProbe.ask(operation, argument, second);
    };
  }

  /** Returns false if the operation is not one on sockets. */
  private boolean act(String operation, String argument) throws Exception {
    switch (operation) {
      case "swap" -> Collections.reverse(sockets);
      case "exit" -> System.exit(0);
      case "listen" -> listeners.add(listen());
      case "unlisten" -> listeners.removeLast().close();
      case "accept" -> sockets.add(accept(number(argument)));
      case "connect" -> connect(argument.equals("self") ? own : peer, 0);
      case "connect_within" -> connect(peer, number(argument));
      case "connect_until_error" -> {
        for (long ms = 2; ; Thread.sleep(ms *= 2)) {
          new Socket(peer.getAddress(), peer.getPort()).close();
        }
      }
      case "send", "sendto" -> send(argument);
      case "send_pattern" -> send(pattern(number(argument)));
      case "send_until_error" -> {
        for (long ms = 2; ; Thread.sleep(ms *= 2)) {
          send("x");
        }
      }
      case "timeout" -> setTimeout(number(argument));
      case "shutdown" -> stream().shutdownOutput();
      case "close" -> sockets.getLast().close();
      case "abort" -> {
        stream().setSoLinger(true, 0);
        stream().close();
      }
      case "udp" -> openDatagrams(argument);
      case "udp_many" -> {
        for (int i = 0; i < number(argument); i++) {
          new DatagramSocket(0, own.getAddress()).close();
        }
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  ServerSocket listen() throws IOException {
    return new ServerSocket(own.getPort(), 0, own.getAddress());
  }

  Socket accept(int limitMs) throws IOException {
    listeners.getLast().setSoTimeout(limitMs);
    return listeners.getLast().accept();
  }

  Socket stream() {
    return (Socket) sockets.getLast();
  }

  private String nameOf(int port) {
    return port == own.getPort() ? "own" : port == peer.getPort() ? "peer" : "other";
  }

  void connect(InetSocketAddress target, int limitMs) throws IOException {
    var socket = new Socket();
    socket.connect(target, limitMs);
    sockets.add(socket);
  }

  void openDatagrams(String kind) throws IOException {
    var socket = new DatagramSocket(kind.equals("bound") ? own.getPort() : 0, own.getAddress());
    if (kind.equals("connected")) {
      socket.connect(peer);
    }
    sockets.add(socket);
  }

  private void setTimeout(int ms) throws IOException {
    if (sockets.getLast() instanceof DatagramSocket socket) {
      socket.setSoTimeout(ms);
    } else {
      stream().setSoTimeout(ms);
    }
  }

  /** A datagram goes to the sender of the latest one, or else to the peer. */
  void send(String text) throws IOException {
    byte[] data = text.getBytes(ISO_8859_1);
    if (sockets.getLast() instanceof DatagramSocket socket) {
      socket.send(new DatagramPacket(data, data.length, sender));
    } else {
      stream().getOutputStream().write(data);
    }
  }

  String receive(int size) throws IOException {
    byte[] data = new byte[size];
    if (sockets.getLast() instanceof DatagramSocket socket) {
      var packet = new DatagramPacket(data, size);
      socket.receive(packet);
      sender = packet.getSocketAddress();
      return new String(data, 0, packet.getLength(), ISO_8859_1);
    }
    int count = stream().getInputStream().read(data);
    return count < 0 ? "eof" : new String(data, 0, count, ISO_8859_1);
  }

  /** Returns all that arrives, and how the stream ends. */
  private String drain() {
    var text = new StringBuilder();
    try {
      for (String part = receive(99); !part.equals("eof"); part = receive(99)) {
        text.append(part);
      }
      return text + ", eof";
    } catch (IOException error) {
      return text + ", " + nameOf(error);
    }
  }
}
