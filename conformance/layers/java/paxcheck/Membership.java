package paxcheck;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.MembershipKey;
import java.nio.channels.MulticastChannel;

/** A channel's place in a multicast group. */
final class Membership extends MembershipKey {
  private final MulticastChannel channel;
  private final UdpSocket under;
  private final InetAddress group;
  private final NetworkInterface card;
  private boolean isDropped;

  Membership(MulticastChannel channel, UdpSocket under, InetAddress group, NetworkInterface card) {
    this.channel = channel;
    this.under = under;
    this.group = group;
    this.card = card;
  }

  static Error refuseFilter() {
    return Runner.current.failures.limit("multicast from only some senders. Join the whole group");
  }

  @Override
  public boolean isValid() {
    return !isDropped && channel.isOpen();
  }

  @Override
  public void drop() {
    isDropped = true;
    under.leave(group);
  }

  @Override
  public MembershipKey block(InetAddress source) {
    throw refuseFilter();
  }

  @Override
  public MembershipKey unblock(InetAddress source) {
    throw refuseFilter();
  }

  @Override
  public MulticastChannel channel() {
    return channel;
  }

  @Override
  public InetAddress group() {
    return group;
  }

  @Override
  public NetworkInterface networkInterface() {
    return card;
  }

  @Override
  public InetAddress sourceAddress() {
    return null;
  }
}
