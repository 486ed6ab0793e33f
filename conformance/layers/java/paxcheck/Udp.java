package paxcheck;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** The bound datagram sockets of one start, and the messages between them. */
final class Udp {
  final List<UdpSocket> sockets = new ArrayList<>();

  private final Runner runner;

  Udp(Runner runner) {
    this.runner = runner;
  }

  void send(byte[] data, InetSocketAddress source, InetSocketAddress target) {
    Map<String, Object> wire = Json.object("udp", Base64.getEncoder().encodeToString(data));
    wire.put("from", Addresses.encode(source));
    wire.put("to", Addresses.encode(target));
    Label label = new Labeller().label(data);
    if (Addresses.isGroup(target.getAddress())) {
      runner.host.nodes.forEach(peer -> sendTo(peer, label, wire));
    } else if (runner.addresses.findNode(target) instanceof String peer) {
      if (peer.equals(runner.host.id) && runner.threads.running.isClient) {
        receive(wire);
      } else {
        sendTo(peer, label, wire);
      }
    }
  }

  private void sendTo(String peer, Label label, Map<String, Object> wire) {
    runner.host.send(peer, label, wire);
    runner.host.explainLatest(runner.host.lines.findSender());
  }

  void receive(Map<String, Object> wire) {
    InetSocketAddress target = Addresses.decode(wire.get("to"));
    byte[] data = Base64.getDecoder().decode(Json.<String>get(wire, "udp"));
    var datagram = new UdpSocket.Datagram(data, Addresses.decode(wire.get("from")));
    for (UdpSocket socket : sockets.reversed()) {
      if (socket.offer(datagram, target) && !Addresses.isGroup(target.getAddress())) {
        return;
      }
    }
  }
}
