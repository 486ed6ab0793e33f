package paxcheck;

import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One end of a connection between nodes, in the protocol that ../../README.md describes. */
final class Connection extends Stream {
  private static final int MAX_RETRIES = 4;

  /** What the program has written in one step. `fields` are the ending, and then each write. */
  private record Part(List<String> fields, Label label, int size) {}

  final String peer;
  final String name;
  final boolean isDialer;
  boolean needsAnswer;

  /** The peer then takes all later writes for regrouped, since their bounds may be wrong. */
  boolean hasHadShortWrite;

  private final Runner runner;
  private final List<byte[]> unsent = new ArrayList<>();

  /** The sent parts from number `acknowledgedCount` on. Each end numbers its own from 0. */
  private final List<Part> unacknowledged = new ArrayList<>();

  /** The peer's parts that wait for a missing one, by number. All lie above `receivedCount`. */
  private final Map<Long, List<String>> early = new HashMap<>();

  private final Labeller labeller = new Labeller();
  private String unsentEnding = OPEN;
  private List<String> unsentStack = List.of();

  /** The highest `ack` from the peer, which is at most the peer's `reportedCount`. */
  private long acknowledgedCount;

  /** How many of the peer's parts were passed to the stream, in order and each once. */
  private long receivedCount;

  /** The `ack` of the latest message to the peer, which is at most `receivedCount`. */
  private long reportedCount;

  private int retryCount;

  /** How many of the step's operations on files precede what is unsent. */
  private int earlierFileOperations;

  /** The part that has only an object stream's header. It travels as upkeep, like a connect. */
  private Long headerPart;

  Connection(
      Runner runner,
      String peer,
      String name,
      boolean isDialer,
      InetSocketAddress local,
      InetSocketAddress remote) {
    super(local, remote);
    this.runner = runner;
    this.peer = peer;
    this.name = name;
    this.isDialer = isDialer;
  }

  @Override
  void carry(byte[] data, String ending) {
    if (isConnecting) {
      breakOff(); // It was closed before the peer could know of it.
      return;
    }
    if (data.length > 0 || unsent.isEmpty()) {
      earlierFileOperations = runner.fileLog.size();
    }
    if (data.length > 0) {
      unsent.add(data);
      if (unsentStack.isEmpty() && !Arrays.equals(data, ObjectStreams.HEADER)) {
        unsentStack = runner.host.lines.findSender();
      }
    }
    unsentEnding = ending.isEmpty() ? unsentEnding : ending;
    runner.tcp.toFlush.add(this);
  }

  /** Returns the bytes that would fill a real socket's send buffer. */
  int countUnacknowledged() {
    return unsent.stream().mapToInt(write -> write.length).sum()
        + unacknowledged.stream().mapToInt(Part::size).sum();
  }

  void flush() {
    var all = new ByteArrayOutputStream();
    unsent.forEach(all::writeBytes);
    byte[] data = all.toByteArray();
    Label label = data.length > 0 ? labeller.label(data) : null;
    List<String> fields = new ArrayList<>(List.of(unsentEnding));
    if (headerPart == null && Arrays.equals(data, ObjectStreams.HEADER)) {
      headerPart = acknowledgedCount + unacknowledged.size();
      label = null;
    } else {
      unsent.forEach(write -> fields.add(Base64.getEncoder().encodeToString(write)));
    }
    unacknowledged.add(new Part(fields, label, data.length));
    // A dialer retries until it is acknowledged, which also fetches a lost reply.
    needsAnswer |= isDialer || receivedCount == reportedCount;
    Label shown = label == null ? control(unsentEnding.isEmpty() ? "open" : "close") : label;
    runner.fileLog.putNextMessageBefore(earlierFileOperations);
    send("data", shown, List.of(unacknowledged.getLast()));
    runner.host.explainLatest(unsentStack);
    unsent.clear();
    unsentStack = List.of();
    unsentEnding = OPEN;
  }

  void connect() {
    isConnecting = true;
    needsAnswer = true;
    send("connect", control("connect"), List.of());
  }

  void establish() {
    isConnecting = false;
    needsAnswer = false;
    retryCount = 0;
    runner.tcp.knownListeners.add(peer + " " + remote.getPort());
    earlierFileOperations = runner.fileLog.size();
    runner.tcp.toFlush.add(this); // Even a silent connection must be accepted.
  }

  void reset() {
    if (isDialer) {
      runner.tcp.knownListeners.remove(peer + " " + remote.getPort());
    }
    breakOff();
  }

  void retry() {
    if (++retryCount > MAX_RETRIES && !peer.equals(runner.host.id)) {
      reset();
    } else if (isConnecting) {
      connect();
    } else {
      needsAnswer = true;
      sendAgain("retry");
    }
  }

  void acknowledge() {
    needsAnswer |= !unacknowledged.isEmpty();
    sendAgain("ack");
  }

  private void sendAgain(String kind) {
    Label shown = control(kind);
    var text = new StringBuilder(shown.text());
    unacknowledged.stream()
        .filter(part -> part.label() != null)
        .forEach(part -> text.append(": ").append(part.label().text()));
    send(kind, new Label(shown.kind(), text.toString()), unacknowledged);
  }

  private Label control(String kind) {
    return Label.ofControl(kind, (isDialer ? remote : local).getPort());
  }

  private void send(String kind, Label label, List<Part> latest) {
    reportedCount = receivedCount;
    Map<String, Object> wire = Json.object("tcp", kind, "connection", name, "dials", isDialer);
    wire.put("from", Addresses.encode(local));
    wire.put("to", Addresses.encode(remote));
    wire.put("ack", receivedCount);
    wire.put("first", acknowledgedCount + unacknowledged.size() - latest.size());
    wire.put("segments", latest.stream().map(Part::fields).toList());
    if (headerPart != null) {
      wire.put("header", headerPart);
    }
    if (hasHadShortWrite) {
      wire.put("short", true);
    }
    runner.host.send(peer, label, wire);
    runner.tcp.watched.add(this);
  }

  void receiveParts(Map<String, Object> wire) {
    retryCount = 0;
    inbox.isRegrouping |= wire.containsKey("short");
    for (; acknowledgedCount < Json.number(wire, "ack"); acknowledgedCount++) {
      unacknowledged.removeFirst();
    }
    long number = Json.number(wire, "first");
    for (List<String> fields : Json.<List<List<String>>>get(wire, "segments")) {
      if (wire.containsKey("header") && number == Json.number(wire, "header")) {
        fields.add(Base64.getEncoder().encodeToString(ObjectStreams.HEADER));
      }
      if (number >= receivedCount) {
        early.put(number, fields);
      }
      number++;
    }
    for (; early.remove(receivedCount) instanceof List<String> fields; receivedCount++) {
      fields.stream().skip(1).forEach(write -> receiveWrite(Base64.getDecoder().decode(write)));
      receive(NO_DATA, fields.getFirst());
    }
    if (runner.faults.has("join") && inbox.join()) {
      runner.faults.meet("join", "");
    }
    // The answer to a retry fills a gap.
    needsAnswer = !early.isEmpty() || (needsAnswer && !unacknowledged.isEmpty());
    runner.tcp.watched.add(this);
  }

  private void receiveWrite(byte[] data) {
    if (data.length > runner.faults.maxReadBytes()) {
      inbox.addInParts(data, runner.faults.maxReadBytes());
      runner.faults.meet("split", "");
    } else {
      receive(data, OPEN);
    }
  }

  boolean isFinished() {
    return isPeerGone() || (isClosed() && !needsAnswer);
  }
}
