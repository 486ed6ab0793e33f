package paxoscluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;

/** The lease node that the README of the hosts' tests describes. */
public final class Lease implements Host.Node {
  private static final double DRIFT = 0.2;
  private static final int GRANT_MILLIS = 600;
  private static final int LEASE_MILLIS = 400;
  private static final int RENEWAL_MILLIS = 250;

  record Vote(long ballot, int slot, JsonNode value, List<String> ops) {}

  record Message(String type, long ballot, int slot, Vote vote, List<Vote> log) {}

  private final class Round {
    final long ballot = (promised / 10 + 1) * 10 + host.nodes.indexOf(host.id);
    final int slot = log.size() + 1;
    final long start = host.now();
    final Map<String, Vote> replies = new TreeMap<>();
    String awaits = "promise";
    String op;
  }

  private final Host host;
  private final boolean countsFromReply;
  private final List<Vote> log = new ArrayList<>();
  private final Queue<Host.Request> writes = new ArrayDeque<>();
  private Round round;
  private long promised;
  private long leaseEnd;
  private String grantee;
  private long grantEnd;

  /** The program that paxcheck starts. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Host.serve(
        Map.of(
            "name", "lease",
            "profiles", List.of("multi"),
            "complete", List.of("decided", "returned"),
            "caps", Map.of("reads", true),
            "clocks", Map.of("drift", DRIFT)),
        host -> new Lease(host, List.of(args).contains("from-reply")));
  }

  Lease(Host host, boolean countsFromReply) {
    this.host = host;
    this.countsFromReply = countsFromReply;
    promised = host.disk.read("promised", Long.class).orElse(0L);
    grant(""); // It may have granted a lease just before a crash.
  }

  private void grant(String to) {
    round = null;
    leaseEnd = 0;
    grantee = to;
    grantEnd = host.now() + GRANT_MILLIS;
    host.setTimer("round", GRANT_MILLIS + host.random.nextInt(GRANT_MILLIS), this::startRound);
  }

  private void startRound() {
    round = new Round();
    host.setTimer("round", RENEWAL_MILLIS, this::startRound);
    broadcast("prepare", null);
  }

  private void broadcast(String type, Vote vote) {
    var message = new Message(type, round.ballot, round.slot, vote, log);
    send(host.id, message); // Stores the ballot before it leaves.
    host.nodes.stream().filter(peer -> !peer.equals(host.id)).forEach(peer -> send(peer, message));
  }

  private void send(String to, Message message) {
    if (to.equals(host.id)) {
      handle(to, message);
    } else {
      host.send(to, message);
    }
  }

  @Override
  public void onRequest(Host.Request request) {
    if (host.now() >= leaseEnd) {
      return;
    }
    if ("read".equals(request.does())) {
      host.report.read(request.op(), log.size());
      return;
    }
    writes.add(request);
    if (round == null) {
      startRound();
    }
  }

  @Override
  public void onMessage(String from, JsonNode body) {
    Message message = Host.decode(body, Message.class);
    message.log().forEach(this::learn);
    handle(from, message);
  }

  private void learn(Vote vote) {
    if (vote.slot() > log.size()) {
      log.add(vote);
      host.report.event("decided", "slot", vote.slot(), "value", vote.value(), "ops", vote.ops());
    }
  }

  private void handle(String from, Message message) {
    String type = message.type();
    if (type.equals("prepare") || type.equals("accept")) {
      answer(from, message);
      return;
    }
    if (round == null || round.ballot != message.ballot() || !round.awaits.equals(type)) {
      return;
    }
    round.replies.put(from, message.vote());
    if (2 * round.replies.size() <= host.nodes.size()) {
      return;
    }
    if (type.equals("promise")) {
      propose();
      return;
    }
    learn(message.vote());
    if (round.op != null) {
      host.report.returned(round.slot, round.op);
    }
    startRound();
  }

  private void answer(String from, Message message) {
    if (message.ballot() < promised || (!from.equals(grantee) && host.now() < grantEnd)) {
      return;
    }
    if (!from.equals(host.id)) {
      grant(from);
    }
    promised = message.ballot();
    host.disk.write("promised", promised);
    String key = "vote " + message.slot();
    if (message.vote() != null) {
      host.disk.write(key, message.vote());
    }
    host.disk.sync();
    String type = message.type().equals("prepare") ? "promise" : "accepted";
    Vote own = host.disk.read(key, Vote.class).orElse(null);
    send(from, new Message(type, promised, message.slot(), own, log));
  }

  private void propose() {
    var votes = round.replies.values().stream().filter(Objects::nonNull);
    Vote vote = votes.max(Comparator.comparingLong(Vote::ballot)).orElse(null);
    if (vote == null) {
      leaseEnd = (countsFromReply ? host.now() : round.start) + LEASE_MILLIS;
      Host.Request write = writes.poll();
      if (write == null) {
        round = null;
        return;
      }
      round.op = write.op();
      vote = new Vote(round.ballot, round.slot, write.value(), List.of(write.op()));
    }
    round.awaits = "accepted";
    round.replies.clear();
    broadcast("accept", new Vote(round.ballot, round.slot, vote.value(), vote.ops()));
  }
}
