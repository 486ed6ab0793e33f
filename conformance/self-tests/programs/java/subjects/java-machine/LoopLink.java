import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.channels.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;

/** A connection that one selector serves. With BUG=short-write, it ignores what a write returns. */
class LoopLink implements LogNode.Link {
  /** It holds one message, so the second of two is cut. */
  private static final int SEND_BUFFER_BYTES = 20;

  private static final Queue<LoopLink> CHANGED = new ConcurrentLinkedQueue<>();
  private static Selector selector;

  private final SocketChannel channel;
  private final StringBuilder received = new StringBuilder();
  private final Queue<ByteBuffer> unsent = new ConcurrentLinkedQueue<>();

  /** The lines that have arrived, and then an IOException. An empty line says that it connects. */
  private final BlockingQueue<Object> inputs = new LinkedBlockingQueue<>();

  private volatile boolean isClosing;

  private LoopLink(SocketChannel channel) throws IOException {
    this.channel = channel;
    channel.setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES).configureBlocking(false);
  }

  static LoopLink to(InetSocketAddress peer) throws IOException {
    var link = new LoopLink(SocketChannel.open());
    link.channel.connect(peer);
    link.tellLoop();
    try {
      link.takeLine();
    } catch (IOException error) {
      link.close();
      throw error;
    }
    return link;
  }

  static void loop(InetSocketAddress own, Consumer<LoopLink> serve) throws IOException {
    selector = Selector.open();
    var listener = ServerSocketChannel.open().bind(own);
    listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    while (true) {
      selector.select();
      for (SelectionKey key : selector.selectedKeys()) {
        if (key.attachment() instanceof LoopLink link) {
          CHANGED.add(link);
        } else {
          var link = new LoopLink(listener.accept());
          CHANGED.add(link);
          serve.accept(link);
        }
      }
      selector.selectedKeys().clear();
      for (LoopLink link; (link = CHANGED.poll()) != null; ) {
        link.advance();
      }
    }
  }

  private void advance() throws IOException {
    try {
      if (channel.isConnectionPending() && channel.finishConnect()) {
        inputs.add("");
      }
      int interests = channel.isConnected() ? transfer() : SelectionKey.OP_CONNECT;
      if (isClosing && unsent.isEmpty()) {
        channel.close();
      } else {
        channel.register(selector, interests, this);
      }
    } catch (IOException error) {
      inputs.add(error);
      channel.close();
    }
  }

  /** Returns what to wait for. */
  private int transfer() throws IOException {
    while (unsent.peek() instanceof ByteBuffer next) {
      channel.write(next);
      if (next.hasRemaining() && !LogNode.BUG.equals("short-write")) {
        break;
      }
      unsent.poll();
    }
    var buffer = ByteBuffer.allocate(4096);
    if (channel.read(buffer) < 0) {
      throw new EOFException();
    }
    received.append(UTF_8.decode(buffer.flip()));
    for (int end; (end = findEnd()) >= 0; received.delete(0, end + 1)) {
      inputs.add(received.substring(0, end));
    }
    return SelectionKey.OP_READ | (unsent.isEmpty() ? 0 : SelectionKey.OP_WRITE);
  }

  private int findEnd() {
    return LogNode.BUG.equals("one-read") ? received.length() - 1 : received.indexOf("\n");
  }

  private void tellLoop() {
    CHANGED.add(this);
    selector.wakeup();
  }

  private String takeLine() throws IOException {
    try {
      return switch (inputs.poll(LogNode.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
        case String line -> line;
        case IOException error -> throw error;
        case null, default -> throw new SocketTimeoutException();
      };
    } catch (InterruptedException interrupt) {
      throw new InterruptedIOException();
    }
  }

  @Override
  public LogNode.Message read() throws IOException {
    return LogNode.Message.parse(takeLine());
  }

  @Override
  public void write(LogNode.Message message) {
    unsent.add(UTF_8.encode(message.toLine()));
    tellLoop();
  }

  @Override
  public void close() {
    isClosing = true;
    tellLoop();
  }
}
