package paxcheck;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;

/** A pipe within one start. It is never full. */
final class ChannelPipe extends Pipe {
  private final Inbox inbox = new Inbox(false);
  private final Source source = new Source();
  private final Sink sink = new Sink();

  @Override
  public SourceChannel source() {
    return source;
  }

  @Override
  public SinkChannel sink() {
    return sink;
  }

  private final class Source extends SourceChannel implements Selectable {
    Source() {
      super(ChannelProvider.INSTANCE);
    }

    @Override
    public int readyOps() {
      return inbox.isReadable() ? SelectionKey.OP_READ : 0;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
      return (int) read(new ByteBuffer[] {into});
    }

    @Override
    public long read(ByteBuffer[] into) throws IOException {
      return read(into, 0, into.length);
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
      return readFrom(inbox, new Buffers(into, offset, length));
    }

    @Override
    protected void implCloseSelectableChannel() {}

    @Override
    protected void implConfigureBlocking(boolean blocks) {}
  }

  private final class Sink extends SinkChannel implements Selectable {
    Sink() {
      super(ChannelProvider.INSTANCE);
    }

    @Override
    public int readyOps() {
      return SelectionKey.OP_WRITE;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
      return (int) write(new ByteBuffer[] {from});
    }

    @Override
    public long write(ByteBuffer[] from) throws IOException {
      return write(from, 0, from.length);
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
      requireOpen();
      if (!source.isOpen()) {
        throw new IOException("Broken pipe");
      }
      var buffers = new Buffers(from, offset, length);
      int count = buffers.countRemaining();
      if (count > 0) {
        inbox.add(buffers.take(count));
        inbox.join();
      }
      return count;
    }

    @Override
    protected void implCloseSelectableChannel() {
      inbox.hasEnded = true;
    }

    @Override
    protected void implConfigureBlocking(boolean blocks) {}
  }
}
