package paxcheck;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.Channel;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.IllegalBlockingModeException;
import java.util.function.BooleanSupplier;

/** What all simulated channels share. Each must extend another class of the JDK. */
interface Selectable extends Channel {
  /** Returns the operations of SelectionKey that would not wait. */
  int readyOps();

  boolean isBlocking();

  default void requireOpen() throws ClosedChannelException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
  }

  /** Returns whether an operation can go on. In blocking mode, it waits for that. */
  default boolean await(BooleanSupplier isReady, String kind) throws IOException {
    return await(isReady, 0, kind);
  }

  private boolean await(BooleanSupplier isReady, int limitMs, String kind) throws IOException {
    requireOpen();
    if (isBlocking()) {
      Runner runner = Runner.current;
      runner.threads.await(() -> !isOpen() || isReady.getAsBoolean(), limitMs, kind, true);
      boolean isInterrupted = Thread.currentThread().isInterrupted();
      if (isInterrupted || !isOpen()) {
        runner.failures.mayHaveLostCall = true;
        close();
        throw isInterrupted ? new ClosedByInterruptException() : new AsynchronousCloseException();
      }
    }
    return isReady.getAsBoolean();
  }

  /** Waits for a call of the channel's `socket()`, which has a timeout. */
  default void awaitAsSocket(BooleanSupplier isReady, int limitMs, String kind) throws IOException {
    if (!isBlocking()) {
      throw new IllegalBlockingModeException();
    }
    if (!await(isReady, limitMs, kind)) {
      throw new SocketTimeoutException("Timed out");
    }
  }

  default long readFrom(Inbox inbox, Buffers into) throws IOException {
    requireOpen();
    int room = into.countRemaining();
    if (room == 0 || !await(inbox::isReadable, "recv")) {
      return 0;
    }
    byte[] data = new byte[Math.clamp(inbox.available(), 1, room)];
    int count = inbox.read(data, 0, data.length);
    return count < 0 ? count : into.put(data);
  }
}
