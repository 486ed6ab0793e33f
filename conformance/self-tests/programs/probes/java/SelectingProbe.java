import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** Has channels that do not block, and waits for each with a selector. */
class SelectingProbe extends Probe {
  SelectingProbe(String[] ports) {
    super(ports);
  }

  private static void await(SelectableChannel channel, int operation, int limitMs)
      throws IOException {
    try (var selector = Selector.open()) {
      channel.configureBlocking(false).register(selector, operation);
      if (selector.select(limitMs) == 0) {
        throw new SocketTimeoutException();
      }
    }
  }

  @Override
  ServerSocket listen() throws IOException {
    return ServerSocketChannel.open().bind(own).socket();
  }

  @Override
  Socket accept(int limitMs) throws IOException {
    ServerSocketChannel listener = listeners.getLast().getChannel();
    await(listener, SelectionKey.OP_ACCEPT, limitMs);
    return listener.accept().socket();
  }

  @Override
  void connect(InetSocketAddress target, int limitMs) throws IOException {
    var channel = SocketChannel.open();
    channel.configureBlocking(false);
    if (!channel.connect(target)) {
      await(channel, SelectionKey.OP_CONNECT, limitMs);
      channel.finishConnect();
    }
    sockets.add(channel.socket());
  }

  @Override
  void openDatagrams(String kind) throws IOException {
    var channel = DatagramChannel.open();
    channel.bind(kind.equals("bound") ? own : new InetSocketAddress(own.getAddress(), 0));
    if (kind.equals("connected")) {
      channel.connect(peer);
    }
    sockets.add(channel.socket());
  }

  @Override
  void send(String text) throws IOException {
    ByteBuffer data = ISO_8859_1.encode(text);
    if (sockets.getLast() instanceof DatagramSocket socket) {
      socket.getChannel().send(data, sender);
      return;
    }
    // A channel has one exception for a shutdown and for a close.
    if (stream().isOutputShutdown()) {
      throw new SocketException("Broken pipe");
    }
    while (data.hasRemaining()) {
      await(stream().getChannel(), SelectionKey.OP_WRITE, 0);
      stream().getChannel().write(data);
    }
  }

  @Override
  String receive(int size) throws IOException {
    var data = ByteBuffer.allocateDirect(size);
    if (sockets.getLast() instanceof DatagramSocket socket) {
      await(socket.getChannel(), SelectionKey.OP_READ, socket.getSoTimeout());
      sender = socket.getChannel().receive(data);
    } else {
      await(stream().getChannel(), SelectionKey.OP_READ, stream().getSoTimeout());
      if (stream().getChannel().read(data) < 0) {
        return "eof";
      }
    }
    return ISO_8859_1.decode(data.flip()).toString();
  }
}
