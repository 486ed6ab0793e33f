package paxosvectors;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A small Multi-Paxos that stands in for your code. Single-decree Paxos uses slot 1 only. */
final class Example {
  private Example() {}

  record Proposal(long slot, long ballot, String value) {}

  sealed interface Message {}

  /** Asks for the votes from the slot {@code from} on, or for all votes if it is 0. */
  record Prepare(long ballot, long from) implements Message {}

  /** {@code trimmed} is the number of slots that the acceptor has discarded. */
  record Promise(long ballot, List<Proposal> votes, long from, long trimmed) implements Message {}

  record Accept(Proposal proposal) implements Message {}

  record Accepted(Proposal vote) implements Message {}

  record Nack(long promised) implements Message {}

  record Decided(long slot, String value) implements Message {}

  static final class Acceptor {
    private record Storage(long promised, Map<Long, Proposal> votes, long trimmed) {}

    private Storage storage = new Storage(0, Map.of(), 0);
    private long promised;
    private TreeMap<Long, Proposal> votes = new TreeMap<>();
    private long trimmed;
    private final Map<Long, Decided> decisions = new HashMap<>();

    /** Replies wait here until the state that they announce is in stable storage. */
    private final List<Message> outbox = new ArrayList<>();

    void receive(Message message) {
      if (message instanceof Prepare prepare && prepare.ballot >= promised) {
        promised = prepare.ballot;
        List<Proposal> reported = List.copyOf(votes.tailMap(prepare.from).values());
        outbox.add(new Promise(promised, reported, prepare.from, trimmed));
      } else if (message instanceof Accept accept && decisions.containsKey(accept.proposal.slot)) {
        outbox.add(decisions.get(accept.proposal.slot));
      } else if (message instanceof Accept accept && mayVote(accept.proposal)) {
        promised = accept.proposal.ballot;
        votes.put(accept.proposal.slot, accept.proposal);
        outbox.add(new Accepted(accept.proposal));
      } else {
        outbox.add(new Nack(promised));
      }
    }

    private boolean mayVote(Proposal proposal) {
      return proposal.ballot >= promised && proposal.slot > trimmed;
    }

    /** Keeps the slot's vote, because a later leader must still hear of the value in phase 1. */
    void learn(Decided decision) {
      decisions.put(decision.slot, decision);
    }

    /** Discards the slots up to {@code upto}, which must be chosen. */
    void trim(long upto) {
      trimmed = Math.max(trimmed, upto);
      votes.headMap(trimmed, true).clear();
    }

    /** Completes the pending writes, and returns the replies that waited for them. */
    List<Message> flush() {
      storage = new Storage(promised, Map.copyOf(votes), trimmed);
      List<Message> replies = List.copyOf(outbox);
      outbox.clear();
      return replies;
    }

    void restart() {
      promised = storage.promised;
      votes = new TreeMap<>(storage.votes);
      trimmed = storage.trimmed;
      decisions.clear();
      outbox.clear();
    }
  }

  static final class Learner {
    private final int quorum;
    private final Map<Proposal, Set<String>> votersByProposal = new HashMap<>();

    Learner(int quorum) {
      this.quorum = quorum;
    }

    List<Decided> receive(String sender, Message message) {
      if (message instanceof Accepted accepted) {
        Set<String> voters = votersByProposal.computeIfAbsent(accepted.vote, v -> new HashSet<>());
        if (voters.add(sender) && voters.size() == quorum) {
          return List.of(new Decided(accepted.vote.slot, accepted.vote.value));
        }
      }
      return List.of();
    }

    void restart() {
      votersByProposal.clear();
    }
  }

  /** The leader owns the multiples of {@code ballotStep}, and fills gaps with {@code noop}. */
  record LeaderConfig(int quorum, long ballotStep, long lastSlot, String noop) {}

  static final class Leader {
    private enum Phase {
      IDLE,
      PREPARING,
      LEADING
    }

    private final LeaderConfig config;
    private final Learner learner;
    private final Map<String, Promise> promises = new HashMap<>();

    /** The values that clients have requested and that are not known to be chosen. */
    private final List<String> requests = new ArrayList<>();

    /** The only field in stable storage. A leader must not reuse a ballot after a restart. */
    private long ballot;

    private long rivalBallot;
    private long nextSlot;
    private Phase phase = Phase.IDLE;

    Leader(LeaderConfig config) {
      this.config = config;
      learner = new Learner(config.quorum);
    }

    List<Message> request(String value) {
      requests.add(value);
      return phase == Phase.IDLE ? openBallot() : propose(List.of(value));
    }

    List<Message> openBallot() {
      ballot = (Math.max(ballot, rivalBallot) / config.ballotStep + 1) * config.ballotStep;
      phase = Phase.PREPARING;
      promises.clear();
      return List.of(new Prepare(ballot, 0));
    }

    List<Message> receive(String sender, Message message) {
      if (message instanceof Nack nack) {
        rivalBallot = Math.max(rivalBallot, nack.promised);
      }
      if (message instanceof Promise promise
          && phase == Phase.PREPARING
          && promise.ballot == ballot) {
        promises.put(sender, promise);
        return promises.size() == config.quorum ? lead(promises.values()) : List.of();
      }
      List<Decided> decisions = learner.receive(sender, message);
      decisions.forEach(decision -> requests.removeIf(decision.value::equals));
      return List.copyOf(decisions);
    }

    void restart() {
      phase = Phase.IDLE;
      rivalBallot = 0;
      promises.clear();
      requests.clear();
      learner.restart();
    }

    /** Adopts the highest reported vote of each slot, fills the gaps, and appends the requests. */
    private List<Message> lead(Collection<Promise> quorum) {
      TreeMap<Long, Proposal> highest = new TreeMap<>();
      nextSlot = 1;
      for (Promise promise : quorum) {
        // A promise says nothing about the slots that its acceptor has trimmed.
        nextSlot = Math.max(nextSlot, promise.trimmed + 1);
        for (Proposal vote : promise.votes) {
          highest.merge(vote.slot, vote, (a, b) -> a.ballot > b.ballot ? a : b);
        }
      }
      List<String> values = new ArrayList<>();
      for (long slot = nextSlot; highest.ceilingKey(slot) != null; slot++) {
        values.add(highest.containsKey(slot) ? highest.get(slot).value : config.noop);
      }
      values.addAll(requests.stream().filter(value -> !values.contains(value)).toList());
      phase = Phase.LEADING;
      return propose(values);
    }

    /** Proposes the values in the next free slots, if phase 1 is complete. */
    private List<Message> propose(List<String> values) {
      List<Message> accepts = new ArrayList<>();
      for (String value : values) {
        if (phase == Phase.LEADING && nextSlot <= config.lastSlot) {
          accepts.add(new Accept(new Proposal(nextSlot++, ballot, value)));
        }
      }
      return accepts;
    }
  }

  /** Leader and acceptor in one. Its methods return only the messages for other nodes. */
  static final class ColocatedNode {
    private final String name;
    private final Leader leader;
    private final Acceptor acceptor = new Acceptor();

    ColocatedNode(String name, LeaderConfig config) {
      this.name = name;
      leader = new Leader(config);
    }

    List<Message> request(String value) {
      return runLeader(() -> leader.request(value));
    }

    List<Message> openBallot() {
      return runLeader(leader::openBallot);
    }

    List<Message> receive(String sender, Message message) {
      if (isForAcceptor(message)) {
        acceptor.receive(message);
        return acceptor.flush();
      }
      return runLeader(() -> leader.receive(sender, message));
    }

    void restart() {
      leader.restart();
      acceptor.restart();
    }

    /** The node's own promise or vote counts only if its acceptor grants and stores it. */
    private List<Message> runLeader(Supplier<List<Message>> step) {
      // The acceptor would refuse a new ballot below its promise.
      leader.rivalBallot = Math.max(leader.rivalBallot, acceptor.promised);
      List<Message> sent = new ArrayList<>(step.get());
      sent.stream().filter(ColocatedNode::isForAcceptor).forEach(acceptor::receive);
      acceptor.flush().forEach(ownReply -> sent.addAll(receive(name, ownReply)));
      return sent;
    }

    private static boolean isForAcceptor(Message message) {
      return message instanceof Prepare || message instanceof Accept;
    }
  }
}
