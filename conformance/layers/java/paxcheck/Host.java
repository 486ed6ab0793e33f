package paxcheck;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The timers, messages and events that one start of a node exchanges with paxcheck. */
final class Host {
  private record Timer(long deadlineMs, Runnable callback) {}

  final Machine machine;
  final String id;
  final List<String> nodes;
  final int incarnation;
  final long seed;
  final boolean hasBoundedDrift;
  final Lines lines;
  boolean hasSent;

  private final Map<String, Timer> timers = new HashMap<>();
  private final Map<String, Object> newTimers = new LinkedHashMap<>();
  private final List<Json.Text> out = new ArrayList<>();
  private final List<Json.Text> events = new ArrayList<>();
  private int sentBytes;

  Host(Machine machine, Map<String, Object> init) {
    this.machine = machine;
    id = Json.get(init, "node");
    nodes = List.copyOf(Json.<List<String>>get(init, "nodes"));
    incarnation = machine.starts.size();
    seed = (Json.number(init, "seed") << 32) + Objects.hash(id, incarnation);
    lines = new Lines(Boolean.TRUE.equals(init.get("explain")));
    hasBoundedDrift = init.containsKey("now");
    if (hasBoundedDrift) {
      machine.nowMs = Json.number(init, "now");
    }
  }

  long nowMs() {
    return machine.nowMs;
  }

  boolean isAtFirstStart() {
    return machine.stepCount == 1;
  }

  void send(String to, Label label, Map<String, Object> wire) {
    hasSent = true;
    Object message = Json.object("type", label.kind(), "text", label.text(), "wire", wire);
    out.add(new Json.Text(Json.write(Json.object("to", to, "message", message))));
    sentBytes += out.getLast().json().length();
  }

  /** Names the lines of the program that have sent the latest message. */
  void explainLatest(List<String> stack) {
    lines.add("out", out.size() - 1, stack);
  }

  void report(Map<String, Object> event) {
    events.add(new Json.Text(Json.write(event)));
  }

  void setTimer(String name, long delayMs, Runnable callback) {
    timers.put(name, new Timer(nowMs() + delayMs, callback));
    newTimers.put(name, Json.object("id", name, "after", delayMs));
  }

  void cancelTimer(String name) {
    timers.remove(name);
    newTimers.remove(name);
  }

  /** Returns the timer's callback, or null if none is due. */
  Runnable expire(String name, boolean mayJump) {
    Timer timer = timers.remove(name);
    if (timer == null) {
      return null;
    }
    if (!mayJump && timer.deadlineMs() > nowMs()) {
      setTimer(name, timer.deadlineMs() - nowMs(), timer.callback());
      return null;
    }
    machine.nowMs = Math.max(nowMs(), timer.deadlineMs());
    return timer.callback();
  }

  int countMessages() {
    return out.size();
  }

  int countEvents() {
    return events.size();
  }

  int countSentBytes() {
    return sentBytes;
  }

  Map<String, Object> takeOutput() {
    Map<String, Object> answer = Json.object("out", List.copyOf(out));
    answer.put("events", List.copyOf(events));
    answer.put("timers", List.copyOf(newTimers.values()));
    out.clear();
    sentBytes = 0;
    events.clear();
    newTimers.clear();
    return answer;
  }
}
