package paxcheck;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What outlives a node's crashes within one run. */
final class Machine {
  final Disk disk;
  final List<Runner> starts = new ArrayList<>();

  /** So that a repeated message cannot open a connection again. */
  final Set<String> acceptedConnections = new HashSet<>();

  long nowMs;
  long stepCount;

  Machine(Path folder) {
    disk = new Disk(folder);
  }
}
