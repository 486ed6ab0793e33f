package paxoscluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Single-decree Paxos. Replace it with your own node. */
public final class PaxosNode implements Host.Node {
  record Vote(long ballot, JsonNode value) {}

  record Acceptor(long promised, Vote vote) {}

  record Message(String type, long ballot, JsonNode value) {}

  record Reply(String type, long promised, Vote vote) {}

  private final Host host;
  private final int quorum;
  private final int timeoutMillis;
  private Acceptor acceptor;
  private long highestBallot;
  private boolean isLeading;
  private boolean hasDecided;

  /** The program that paxcheck starts. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Host.serve(Map.of("name", "paxos-node"), PaxosNode::new);
  }

  PaxosNode(Host host) {
    this.host = host;
    quorum = host.nodes.size() / 2 + 1;
    // Each run draws one of these. The first is the default.
    timeoutMillis = host.choose("timeout", List.of(100, 400));
    acceptor = host.disk.read("acceptor", Acceptor.class).orElse(new Acceptor(0, null));
    highestBallot = host.disk.read("ballot", Long.class).orElse(0L);
  }

  @Override
  public void onRequest(Host.Request request) {
    if (isLeading) {
      return;
    }
    isLeading = true;
    while (!hasDecided) {
      lead(nextBallot(), request.value());
      if (!hasDecided) {
        host.sleep(timeoutMillis + host.random.nextInt(2 * timeoutMillis));
      }
    }
  }

  @Override
  public Object onCall(String from, JsonNode body) {
    Message message = Host.decode(body, Message.class);
    long ballot = message.ballot();
    if (ballot < acceptor.promised()) {
      return new Reply("nack", acceptor.promised(), null);
    }
    if (message.type().equals("prepare")) {
      Vote vote = acceptor.vote();
      save(new Acceptor(ballot, vote));
      host.report.promise(
          ballot, vote == null ? List.of() : List.of(new Host.Vote(vote.ballot(), vote.value())));
      return new Reply("promise", ballot, vote);
    }
    save(new Acceptor(ballot, new Vote(ballot, message.value())));
    host.report.accepted(ballot, message.value());
    return new Reply("accepted", ballot, null);
  }

  @Override
  public void onMessage(String from, JsonNode body) {
    learn(body.get("value"));
  }

  @Override
  public Object onDisplay() {
    return acceptor;
  }

  private void save(Acceptor state) {
    acceptor = state;
    host.disk.write("acceptor", state);
    host.disk.sync(); // Before anyone hears of the promise or vote.
  }

  /** Returns a ballot that no node has used, not even this one before a crash. */
  private long nextBallot() {
    long round = Math.max(highestBallot, acceptor.promised()) / host.nodes.size() + 1;
    highestBallot = round * host.nodes.size() + host.nodes.indexOf(host.id);
    host.disk.write("ballot", highestBallot);
    host.disk.sync();
    return highestBallot;
  }

  private void lead(long ballot, JsonNode requested) {
    host.report.prepare(ballot);
    List<Reply> promises = askAll(new Message("prepare", ballot, null));
    if (promises.size() < quorum) {
      return;
    }
    JsonNode value =
        promises.stream()
            .map(Reply::vote)
            .filter(Objects::nonNull)
            .max(Comparator.comparingLong(Vote::ballot))
            .map(Vote::value)
            .orElse(requested);
    host.report.accept(ballot, value);
    if (askAll(new Message("accept", ballot, value)).size() < quorum) {
      return;
    }
    learn(value);
    for (String peer : host.nodes) {
      host.send(peer, new Message("decide", ballot, value));
    }
  }

  /** Calls all nodes in parallel, and returns the first majority of replies without its nacks. */
  private List<Reply> askAll(Message message) {
    List<CompletableFuture<JsonNode>> calls =
        host.nodes.stream().map(peer -> host.callAsync(peer, message, timeoutMillis)).toList();
    host.awaitUntil(
        () ->
            replies(calls).size() >= quorum || calls.stream().allMatch(CompletableFuture::isDone));
    List<Reply> agreed = new ArrayList<>();
    for (JsonNode body : replies(calls)) {
      Reply reply = Host.decode(body, Reply.class);
      highestBallot = Math.max(highestBallot, reply.promised());
      if (!reply.type().equals("nack")) {
        agreed.add(reply);
      }
    }
    return agreed;
  }

  private static List<JsonNode> replies(List<CompletableFuture<JsonNode>> calls) {
    return calls.stream()
        .filter(call -> call.isDone() && !call.isCompletedExceptionally())
        .map(CompletableFuture::join)
        .toList();
  }

  private void learn(JsonNode value) {
    hasDecided = true;
    host.report.decided(value);
  }
}
