package paxostrace;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Three nodes log a change of leader, and paxcheck judges the logs. Put your own nodes in the place of Node and lead. */
class PaxosTraceTest {
  static final int MAJORITY = 2;

  record Vote(int slot, int ballot, String value) {}

  /** Stands in for a node of yours. What matters are its calls of log: put the same ones into your code. */
  static final class Node {
    final String id;
    final PaxosTrace trace;
    List<String> electors = List.of(); // whose promises it counted as leader
    private final Map<Integer, Vote> votes = new TreeMap<>();
    private int promised;

    Node(String id, PaxosTrace trace) {
      this.id = id;
      this.trace = trace;
    }

    List<Vote> prepare(int ballot, int first) {
      if (ballot <= promised) return List.of();
      promised = ballot;
      List<Vote> reported = votes.values().stream().filter(vote -> vote.slot() >= first).toList();
      // And "floor", if slots below it were trimmed.
      trace.log("promise", "ballot", ballot, "from", first,
          "votes", reported.stream().map(vote -> PaxosTrace.fields("slot", vote.slot(), "ballot", vote.ballot(), "value", vote.value())).toList());
      return reported;
    }

    boolean accept(int ballot, int slot, String value) {
      if (ballot < promised) return false;
      promised = ballot;
      votes.put(slot, new Vote(slot, ballot, value));
      trace.log("accepted", "slot", slot, "ballot", ballot, "value", value);
      return true;
    }
  }

  /** Phase 1 for all slots from the first on. Returns what is to be proposed: the highest votes, and no-ops between them. */
  static Map<Integer, String> lead(Node leader, int ballot, int first, Node... quorum) {
    leader.trace.log("prepare", "ballot", ballot, "from", first);
    List<Vote> votes = new ArrayList<>();
    for (Node node : quorum) votes.addAll(node.prepare(ballot, first));
    leader.electors = List.of(quorum).stream().map(node -> node.id).toList();
    votes.sort(Comparator.comparing(Vote::ballot));
    Map<Integer, String> values = new TreeMap<>();
    for (Vote vote : votes) values.put(vote.slot(), vote.value());
    int last = votes.stream().mapToInt(Vote::slot).max().orElse(0);
    for (int slot = first; slot < last; slot++) values.putIfAbsent(slot, "no-op");
    return values;
  }

  static void propose(Node leader, int ballot, int slot, String value, Node... reached) {
    leader.trace.log("accept", "slot", slot, "ballot", ballot, "value", value, "quorum", leader.electors);
    List<String> voters = new ArrayList<>();
    for (Node node : reached) if (node.accept(ballot, slot, value)) voters.add(node.id);
    if (voters.size() >= MAJORITY) leader.trace.log("decided", "slot", slot, "ballot", ballot, "value", value, "quorum", voters);
  }

  @Test
  void aNewLeaderKeepsWhatWasChosen() throws IOException, InterruptedException {
    Path folder = PaxosTrace.folder("init-sample"); // CI ignores this name: use another one for your own nodes
    List<String> ids = List.of("n1", "n2", "n3");
    List<Node> nodes = ids.stream().map(id -> new Node(id, new PaxosTrace(folder, id, ids))).toList();
    Node n1 = nodes.get(0);
    Node n2 = nodes.get(1);
    Node n3 = nodes.get(2);

    lead(n1, 1, 1, n1, n2);
    propose(n1, 1, 1, "x", n1, n2);
    propose(n1, 1, 2, "y"); // nobody hears of it
    propose(n1, 1, 3, "z", n1, n2);

    Map<Integer, String> chosen = lead(n3, 2, 1, n2, n3); // n1 is gone
    chosen.forEach((slot, value) -> propose(n3, 2, slot, value, n2, n3));
    for (Node node : nodes) chosen.forEach((slot, value) -> node.trace.log("applied", "slot", slot, "value", value));
    PaxosTrace.check(folder);
  }
}
