package paxcheck;

import java.net.InetSocketAddress;
import java.net.SocketException;

/** One end of a TCP connection, as its program sees it. A subclass carries what it writes. */
abstract class Stream {
  // How a sender ends. A Socket shuts down before it closes, so unread bytes cause no abort.
  static final String OPEN = "";
  static final String SHUTDOWN = "shutdown";
  static final String CLOSE = "close";
  static final String ABORT = "abort";

  static final byte[] NO_DATA = {};

  final InetSocketAddress local;
  final InetSocketAddress remote;
  final Inbox inbox = new Inbox(true);
  boolean isConnecting;
  boolean isBroken;

  private String ownEnding = OPEN;
  private String peerEnding = OPEN;

  Stream(InetSocketAddress local, InetSocketAddress remote) {
    this.local = local;
    this.remote = remote;
  }

  abstract void carry(byte[] data, String ending);

  boolean isClosed() {
    return ownEnding.equals(CLOSE) || ownEnding.equals(ABORT);
  }

  boolean isPeerGone() {
    return isBroken || peerEnding.equals(CLOSE);
  }

  void write(byte[] data) throws SocketException {
    if (isBroken || !ownEnding.isEmpty()) {
      Runner.current.threads.running.hasLostCall = true;
      throw new SocketException(isClosed() ? "Socket closed" : "Broken pipe");
    }
    if (isPeerGone()) {
      breakOff(); // The peer's reset fails only the next write.
    } else {
      carry(data, OPEN);
    }
  }

  void end(String ending) {
    if (!isClosed() && !ownEnding.equals(ending)) {
      ownEnding = ending;
      if (!isPeerGone()) {
        carry(NO_DATA, ownEnding);
      }
    }
  }

  void receive(byte[] data, String ending) {
    if (data.length > 0) {
      inbox.add(data);
    }
    if (ending.equals(ABORT)) {
      breakOff();
    } else if (!ending.isEmpty()) {
      peerEnding = ending;
      inbox.hasEnded = true;
      Runner.current.failures.mayHaveLostCall = true;
    }
  }

  void breakOff() {
    Runner.current.failures.mayHaveLostCall = true;
    isBroken = true;
    isConnecting = false;
    inbox.isReset = !inbox.hasEnded;
  }

  /** A connection within a node, which bypasses the simulated network. */
  static final class Direct extends Stream {
    final Direct twin;

    Direct(InetSocketAddress local, InetSocketAddress remote, Direct other) {
      super(local, remote);
      twin = other == null ? new Direct(remote, local, this) : other;
    }

    @Override
    void carry(byte[] data, String ending) {
      twin.receive(data, ending);
    }
  }
}
