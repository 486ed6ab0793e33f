package paxcheck;

import java.util.Map;

/** An adapter. It is loaded anew, with the program, at each start and restart of a node. */
public interface Program {
  /** What {@link #nodeOf} returns for an address at which no node listens. */
  int NOBODY = Integer.MIN_VALUE;

  /** The host's options, such as {@code "name"}, {@code "profiles"} and {@code "nodeRoles"}. */
  default Map<String, ?> options() {
    return Map.of();
  }

  /** Starts a node, and sets its handlers. */
  void start(Node node) throws Exception;

  /** Returns the index of the node that listens at an address. */
  int nodeOf(String host, int port);
}
