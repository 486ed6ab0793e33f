package paxcheck;

import java.io.IOException;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;

/** Opens the simulated channels. It has no state, so a static field of the JDK may keep it. */
final class ChannelProvider extends SelectorProvider {
  static final ChannelProvider INSTANCE = new ChannelProvider();

  private static void requireInternet(ProtocolFamily family) {
    if (family == StandardProtocolFamily.UNIX) {
      throw Runner.current.failures.limit("a Unix socket. Use TCP for this test");
    }
  }

  @Override
  public AbstractSelector openSelector() {
    return new ChannelSelector();
  }

  @Override
  public SocketChannel openSocketChannel() throws IOException {
    return new TcpChannel(new TcpSocket());
  }

  @Override
  public SocketChannel openSocketChannel(ProtocolFamily family) throws IOException {
    requireInternet(family);
    return openSocketChannel();
  }

  @Override
  public ServerSocketChannel openServerSocketChannel() {
    return new ListenerChannel();
  }

  @Override
  public ServerSocketChannel openServerSocketChannel(ProtocolFamily family) {
    requireInternet(family);
    return openServerSocketChannel();
  }

  @Override
  public DatagramChannel openDatagramChannel() {
    return new UdpChannel();
  }

  @Override
  public DatagramChannel openDatagramChannel(ProtocolFamily family) {
    return openDatagramChannel();
  }

  @Override
  public Pipe openPipe() {
    return new ChannelPipe();
  }
}
