package paxoscluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A node's network, clock and disk under {@code paxcheck drive --role cluster}. Start with {@link
 * #serve}.
 *
 * <p>Each handler runs as a task on its own thread. Only one task runs at a time, until it ends or
 * waits in this class, so runs are repeatable, and data races are not tested. The host cannot
 * control the following, and stops the test if it notices one of the first four:
 *
 * <ul>
 *   <li>Your own threads and executors: use {@link #spawn}. {@code host::spawn} is an Executor.
 *   <li>{@code Thread.sleep}: use {@link #sleep}.
 *   <li>Waiting for a future, latch or queue: use {@link #await} or {@link #awaitUntil}.
 *   <li>A lock or monitor that is held while its task waits: use {@link #newMutex}. Other locks can
 *       stay.
 *   <li>Sockets, real clocks, unseeded random numbers, and the order of {@code Set.of}, {@code
 *       Map.of} and identity hashes.
 *   <li>Real files. They survive a crash, so a missing sync goes unnoticed, and a crashed task's
 *       finally blocks can still change them.
 *   <li>Static fields, unless you set the option that {@link #serve} describes.
 * </ul>
 */
public final class Host {
  private static final int HOST_VERSION = 9;

  /** A node's handlers. Each may wait, and an exception fails the test. */
  public interface Node {
    /** Handles a client's request. */
    void onRequest(Request request) throws Exception;

    /** Handles an operator's command, and returns false to refuse it. */
    default boolean onCommand(String name, String target) throws Exception {
      return false;
    }

    /** Handles a peer's {@link Host#send}. */
    default void onMessage(String from, JsonNode body) throws Exception {
      throw new UnsupportedOperationException("The node got a message, but has no onMessage.");
    }

    /** Returns the reply to a peer's {@link Host#call}, which may arrive more than once. */
    default Object onCall(String from, JsonNode body) throws Exception {
      throw new UnsupportedOperationException("The node got a call, but has no onCall.");
    }

    /** Returns the state that a report shows, or null. It must not wait. */
    default Object onDisplay() {
      return null;
    }
  }

  /** Creates a node at each start and restart. */
  public interface NodeFactory {
    /** Returns a node with the state that it finds on the host's disk. */
    Node create(Host host) throws Exception;
  }

  /** The code of a task. */
  public interface Action {
    /** Runs the task. An exception fails the test. */
    void run() throws Exception;
  }

  /** A client's request. Absent fields are null. */
  public record Request(JsonNode value, String op, String does, JsonNode expected) {}

  /** A vote that a promise reports. */
  public record Vote(
      @JsonInclude(JsonInclude.Include.NON_NULL) Long slot, Object ballot, Object value) {
    /** Creates a vote of single-decree Paxos. */
    public Vote(Object ballot, Object value) {
      this(null, ballot, value);
    }
  }

  /** Unwinds the tasks of a crashed node. Code that catches Throwable must rethrow it. */
  public static final class Crashed extends Error {
    private static final long serialVersionUID = 1;

    private Crashed() {
      super("The node has crashed.", null, false, false);
    }
  }

  /** The node did something that may be correct, but that cannot be simulated. */
  private static final class Limit extends IllegalStateException {
    private static final long serialVersionUID = 1;

    Limit(String advice, Throwable cause) {
      super(advice, cause);
    }
  }

  /** Converts messages, events and stored values, including their private fields. */
  public static final ObjectMapper JSON =
      new ObjectMapper().setVisibility(PropertyAccessor.FIELD, Visibility.ANY);

  private static final long POLL_MILLIS = 20;
  // About a second, which is half the time that paxcheck waits for an answer.
  private static final int MAX_BLOCKED_POLLS = 50;
  private static final int MAX_CRASHED_THROWS = 1000;
  private static final String OUTSIDE_TASK_ADVICE =
      "The host was used outside its node's tasks. Start threads with host.spawn. For state in"
          + " static fields, add \"caps\", Map.of(\"cluster\", false) to the options.";
  private static final ExecutorService threads = Executors.newCachedThreadPool();
  private static final AtomicReference<Throwable> failure = new AtomicReference<>();

  public final String id;
  public final List<String> nodes;

  /** The first configuration. The other nodes are spares. */
  public final List<String> members;

  public final Path dir;
  public final Random random;
  public final Report report = new Report();
  public final Disk disk = new Disk();

  private record Call(String timer, CompletableFuture<JsonNode> reply) {}

  private record Timer(long deadline, Action callback) {}

  private final int incarnation;
  private final Settings settings;
  private final List<Task> tasks = new ArrayList<>();
  private final Map<String, Timer> timers = new HashMap<>();
  private final Map<String, Long> newTimerDelays = new LinkedHashMap<>();
  private final Map<String, Call> calls = new HashMap<>();
  private final List<Stage<?>> stages = new ArrayList<>();
  private volatile Task running;
  private Node node;
  private ObjectNode answer;
  private long now;
  private long callCount;
  private volatile boolean hasCrashed;

  private Host(JsonNode init, Host previous) {
    id = init.get("node").asText();
    nodes = List.of(decode(init.get("nodes"), String[].class));
    members = init.has("members") ? List.of(decode(init.get("members"), String[].class)) : nodes;
    dir = Path.of(init.get("dir").asText());
    settings = new Settings(init.path("settings"));
    // Each run has its own folder.
    boolean isRestart = previous != null && previous.dir.equals(dir);
    incarnation = isRestart ? previous.incarnation + 1 : 0;
    if (isRestart) {
      now = previous.now;
      disk.kept = previous.disk.kept;
    }
    now = init.path("now").asLong(now);
    // Random alone starts with similar numbers for similar seeds.
    long seed = (init.get("seed").asLong() << 32) + Objects.hash(id, incarnation);
    random = new Random(new SplittableRandom(seed).nextLong());
  }

  /**
   * Hosts all nodes until paxcheck stops, then exits. The options are {@code name} and the fields
   * of the driver protocol's {@code hello}. For a node without a disk, include {@code "caps",
   * Map.of("crash", false)}. For one with state in static fields, include {@code "caps",
   * Map.of("cluster", false)}: each start then loads your classes anew, and runs main again.
   *
   * <p>For a lease, include {@code "clocks", Map.of("drift", 0.1)}: {@link #now} then runs up to
   * 10% fast or slow.
   */
  public static void serve(Map<String, ?> options, NodeFactory createNode)
      throws IOException, InterruptedException {
    if (createNode.getClass().getClassLoader() instanceof Reloader reloader) {
      reloader.factory = createNode;
      throw new Crashed(); // Ends the repeated main, since serve never returns.
    }
    Thread.setDefaultUncaughtExceptionHandler(Host::noticeAssertion);
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    var output = new FileOutputStream(FileDescriptor.out);
    // paxcheck reads what the nodes print as UTF-8, whatever the locale.
    System.setErr(new PrintStream(System.err, true, UTF_8));
    System.setOut(System.err);
    NodeFactory factory =
        prepareFactory(createNode, hello(options).at("/caps/cluster").asBoolean());
    Map<String, Host> hosts = new HashMap<>();
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      JsonNode command = JSON.readTree(line);
      if (command.get("command").asText().equals("stop")) {
        break;
      }
      String id = command.path("node").asText();
      if (command.has("elapsed") && hosts.containsKey(id)) {
        hosts.get(id).now += command.get("elapsed").asLong();
      }
      ObjectNode answer =
          switch (command.get("command").asText()) {
            case "hello" -> hello(options);
            case "init" -> {
              Host previous = hosts.get(id);
              if (previous != null) {
                previous.crash();
              }
              Host host = new Host(command, previous);
              hosts.put(id, host);
              yield host.step(() -> host.node = Objects.requireNonNull(factory.create(host)))
                  .put("ok", true);
            }
            case "crash" -> {
              hosts.get(id).crash();
              if (command.has("beforeSync")) {
                hosts.get(id).disk.crashBeforeSync(command.get("beforeSync").asInt());
              } else if (command.path("keepsWrites").asBoolean()) {
                hosts.get(id).disk.keepWrites();
              }
              yield object("ok", true);
            }
            case "propose" -> hosts.get(id).propose(command);
            case "operate" -> hosts.get(id).operate(command);
            case "deliver" ->
                hosts.get(id).deliver(command.get("from").asText(), command.get("message"));
            case "fire" -> hosts.get(id).fire(command);
            case "state" -> hosts.get(id).display();
            default -> object("unsupported", true);
          };
      Throwable error = failure.getAndSet(null);
      if (error != null) {
        var trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        answer = object("error", object("message", trace.toString()));
        if (error instanceof Limit) {
          answer.withObjectProperty("error").put("hostLimit", true);
        }
      }
      if (hosts.containsKey(id)) {
        hosts.get(id).completeAnswer(answer);
      }
      answer.set("id", command.get("id"));
      System.err.flush();
      output.write((answer + "\n").getBytes(UTF_8));
    }
    System.exit(0);
  }

  /** Enables assertions, and gives each start its own static fields unless the JVM is shared. */
  private static NodeFactory prepareFactory(NodeFactory createNode, boolean isShared) {
    Class<?> main =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
            .walk(frames -> frames.filter(f -> f.getMethodName().equals("main")).findFirst())
            .<Class<?>>map(StackWalker.StackFrame::getDeclaringClass)
            .orElse(createNode.getClass());
    // It is too late to enable the assertions of a class that is already running.
    boolean skipsAssertions =
        !main.desiredAssertionStatus()
            && Stream.of(main.getDeclaredFields())
                .anyMatch(field -> field.getName().equals("$assertionsDisabled"));
    main.getClassLoader().setDefaultAssertionStatus(true);
    if (!isShared) {
      return host -> new Reloader(main).runMain().create(host);
    }
    return skipsAssertions ? new Reloader(main).runMain() : createNode;
  }

  /**
   * Builds a JSON object from alternating names and values. Unlike Map.of, it keeps their order.
   */
  public static ObjectNode object(Object... fields) {
    ObjectNode object = JSON.createObjectNode();
    for (int i = 0; i < fields.length; i += 2) {
      object.set((String) fields[i], encode(fields[i + 1]));
    }
    return object;
  }

  /**
   * Converts JSON to a record, or to a class with a constructor that takes no arguments. For other
   * classes, fill in an instance with {@code JSON.updateValue(instance, json)}.
   */
  public static <T> T decode(JsonNode json, Class<T> type) {
    return JSON.convertValue(json, type);
  }

  private static JsonNode encode(Object value) {
    return value instanceof JsonNode json ? json.deepCopy() : JSON.valueToTree(value);
  }

  /**
   * Returns this run's choice for a setting, such as a batch size. It is the same for all nodes and
   * restarts. The choices are JSON values, and the first is the default.
   */
  public <T> T choose(String name, List<T> choices) {
    requireTask();
    return choices.get(settings.choose(name, choices));
  }

  /** Returns the virtual time in milliseconds, which stands still while the node runs. */
  public long now() {
    return now;
  }

  /** Sends a message, which may be lost, duplicated or reordered, even if it is to this node. */
  public void send(String to, Object body) {
    output("out", object("to", to, "message", body));
  }

  /** Waits for the result of a peer's {@link Node#onCall}. */
  public JsonNode call(String to, Object body, long timeoutMillis) throws TimeoutException {
    return await(callAsync(to, body, timeoutMillis));
  }

  /**
   * Starts a call without waiting. The future ends with the reply or a TimeoutException. An
   * assertion or a mistake such as a NullPointerException in one of its callbacks fails the test;
   * other exceptions do so only if you await the result.
   */
  public CompletableFuture<JsonNode> callAsync(String to, Object body, long timeoutMillis) {
    String rpc = incarnation + "." + ++callCount;
    send(to, object("rpc", rpc, "body", body));
    var call = new Call(freeTimerName("call:" + to), new Stage<>());
    calls.put(rpc, call);
    setTimer(
        call.timer(),
        timeoutMillis,
        () -> {
          calls.remove(rpc);
          call.reply().completeExceptionally(new TimeoutException(to + " did not reply in time."));
        });
    return call.reply();
  }

  /** Sets a timer, replacing the one with the same name. It may fire before a shorter one. */
  public void setTimer(String name, long millis, Action callback) {
    requireTask();
    long delay = Math.max(0, millis);
    timers.put(name, new Timer(now + delay, callback));
    newTimerDelays.put(name, delay);
  }

  /** Cancels a timer, if it is pending. */
  public void cancelTimer(String name) {
    requireTask();
    timers.remove(name);
    newTimerDelays.remove(name);
  }

  /** Waits on the virtual clock. */
  public void sleep(long millis) {
    var alarm = new CompletableFuture<Void>();
    setTimer(freeTimerName("sleep"), millis, () -> alarm.complete(null));
    awaitUntil(alarm::isDone);
  }

  /** Replaces {@code new Thread(action).start()}. The task starts once the caller waits or ends. */
  public void spawn(Runnable action) {
    requireTask();
    tasks.add(new Task(action::run));
  }

  /** Replaces {@code future.join()}, for a future that this node's calls or tasks complete. */
  public <T> T await(CompletableFuture<T> future) throws TimeoutException {
    awaitUntil(future::isDone);
    try {
      return future.join();
    } catch (CompletionException error) {
      if (error.getCause() instanceof TimeoutException timeout) {
        throw timeout;
      }
      throw error;
    }
  }

  /** Lets other tasks run until the condition holds. It must only read the node's memory. */
  public void awaitUntil(BooleanSupplier condition) {
    requireTask();
    if (!condition.getAsBoolean()) {
      running.suspendUntil(condition);
      requireTask();
    }
  }

  /** Creates a lock that a task may hold while it waits. */
  public Mutex newMutex() {
    return new Mutex();
  }

  /** A reentrant lock among a node's tasks. */
  public final class Mutex {
    private Task owner;
    private int holdCount;

    /** Waits until no other task holds the lock, and takes it. */
    public void lock() {
      Task caller = running;
      awaitUntil(() -> holdCount == 0 || owner == caller);
      owner = caller;
      holdCount++;
    }

    /** Undoes one {@link #lock}. */
    public void unlock() {
      requireTask();
      if (holdCount == 0 || owner != running) {
        throw new IllegalMonitorStateException("This task does not hold the mutex.");
      }
      holdCount--;
    }
  }

  private static final class Settings {
    private final JsonNode run;
    private final Set<String> asked = new HashSet<>();
    private final List<JsonNode> unreported = new ArrayList<>();

    Settings(JsonNode run) {
      this.run = run;
    }

    int choose(String name, List<?> choices) {
      if (choices.isEmpty()) {
        throw new IndexOutOfBoundsException(
            "The setting \"" + name + "\" has no choices. List at least its default.");
      }
      int index = pick(name, choices);
      if (asked.add(name)) {
        unreported.add(object("name", name, "value", choices.get(index), "index", index));
      }
      return index;
    }

    private int pick(String name, List<?> choices) {
      JsonNode chosen = run.path("chosen").get(name);
      for (int index = 0; chosen != null && index < choices.size(); index++) {
        if (chosen.equals(Settings::compareLeaves, encode(choices.get(index)))) {
          return index;
        }
      }
      JsonNode seed = run.get("seed");
      if (seed == null) {
        return 0;
      }
      int hash = 0x811c9dc5; // FNV-1a
      for (byte next : (seed + " " + name + " " + seed).getBytes(UTF_8)) {
        hash = (hash ^ Byte.toUnsignedInt(next)) * 0x01000193;
      }
      return (hash >>> 16) % choices.size();
    }

    /** As JSON, 1, 1L and 1.0 are equal. */
    private static int compareLeaves(JsonNode a, JsonNode b) {
      if (a.isNumber() && b.isNumber()) {
        return new BigDecimal(a.asText()).compareTo(new BigDecimal(b.asText()));
      }
      return a.toString().compareTo(b.toString());
    }
  }

  /**
   * A store of JSON values. A crash keeps what was synced before the node's last message or event,
   * as if the node had crashed just after that output, and its later inputs were lost. A crash
   * within a step keeps the syncs before it instead, and some crashes keep every write, as when a
   * process is killed.
   */
  public final class Disk {
    // Each layer holds only the changes to the next one.
    private final Map<String, JsonNode> written = new HashMap<>();
    private final Map<String, JsonNode> synced = new HashMap<>();
    private Map<String, JsonNode> kept = new HashMap<>();
    // The values that each sync of the latest step replaced, with null for a new key.
    private final List<Map<String, JsonNode>> replaced = new ArrayList<>();

    /** Stores a copy of the value, which is not durable until {@link #sync}. */
    public void write(String key, Object value) {
      requireTask();
      written.put(key, encode(value));
    }

    /** Returns a copy of the key's latest value, if it has one. */
    public <T> Optional<T> read(String key, Class<T> type) {
      requireTask();
      JsonNode value = written.getOrDefault(key, synced.getOrDefault(key, kept.get(key)));
      return Optional.ofNullable(value).map(json -> decode(json, type));
    }

    /** Makes all earlier writes durable. */
    public void sync() {
      requireTask();
      if (written.isEmpty()) {
        return;
      }
      Map<String, JsonNode> old = new HashMap<>();
      written.keySet().forEach(key -> old.put(key, synced.getOrDefault(key, kept.get(key))));
      if (!answer.has("syncs")) {
        replaced.clear();
      }
      replaced.add(old);
      ObjectNode sync = object("keys", old.keySet());
      sync.put("out", answer.path("out").size()).put("events", answer.path("events").size());
      answer.withArrayProperty("syncs").add(sync);
      synced.putAll(written);
      written.clear();
    }

    private void crashBeforeSync(int number) {
      keepSynced();
      for (int index = replaced.size() - 1; index >= number - 1; index--) {
        kept.putAll(replaced.get(index));
      }
    }

    private void keepWrites() {
      keepSynced();
      kept.putAll(written);
    }

    private void keepSynced() {
      kept.putAll(synced);
      synced.clear();
    }
  }

  /** The events that paxcheck checks. Single-decree nodes use the methods without a slot. */
  public final class Report {
    /** The node proposes a value of its own, which no client has requested. */
    public void propose(Object value) {
      event("propose", "value", value);
    }

    /** The node starts phase 1. */
    public void prepare(Object ballot) {
      event("prepare", "ballot", ballot);
    }

    /** The node starts phase 1 for the given slot and all later ones. */
    public void prepare(long from, Object ballot) {
      event("prepare", "from", from, "ballot", ballot);
    }

    /** The node promises, also to itself. */
    public void promise(Object ballot, List<Vote> votes) {
      event("promise", "ballot", ballot, "votes", votes);
    }

    /** The node promises for the given slot and all later ones. */
    public void promise(long from, Object ballot, List<Vote> votes) {
      event("promise", "from", from, "ballot", ballot, "votes", votes);
    }

    /** The node proposes a value. */
    public void accept(Object ballot, Object value) {
      event("accept", "ballot", ballot, "value", value);
    }

    /** The node proposes a value in a slot. */
    public void accept(long slot, Object ballot, Object value) {
      event("accept", "slot", slot, "ballot", ballot, "value", value);
    }

    /** The node votes, also for its own proposal. */
    public void accepted(Object ballot, Object value) {
      event("accepted", "ballot", ballot, "value", value);
    }

    /** The node votes in a slot. */
    public void accepted(long slot, Object ballot, Object value) {
      event("accepted", "slot", slot, "ballot", ballot, "value", value);
    }

    /** The node learns the decision. */
    public void decided(Object value) {
      event("decided", "value", value);
    }

    /** The node learns a slot's decision. */
    public void decided(long slot, Object value) {
      event("decided", "slot", slot, "value", value);
    }

    /** The node applies a slot to its state machine. */
    public void applied(long slot, Object value) {
      event("applied", "slot", slot, "value", value);
    }

    /** The node executes a request. */
    public void executed(long slot, String op) {
      event("executed", "slot", slot, "op", op);
    }

    /** The node skips a repeated request. */
    public void skipped(long slot, String op) {
      event("skipped", "slot", slot, "op", op);
    }

    /** The node answers a client's request. */
    public void returned(long slot, String op) {
      event("returned", "slot", slot, "op", op);
    }

    /** The node answers a read from its state after the given slot. */
    public void read(String op, long upto) {
      event("read", "op", op, "upto", upto);
    }

    /** The node has a snapshot up to the given slot. */
    public void snapshot(long upto) {
      event("snapshot", "upto", upto);
    }

    /** The node trims its replicated log up to the given slot. */
    public void trim(long upto) {
      event("trim", "upto", upto);
    }

    /** Reports any event, with its fields as alternating names and values. */
    public void event(String kind, Object... fields) {
      output("events", object(fields).put("kind", kind));
    }
  }

  private static ObjectNode hello(Map<String, ?> options) {
    ObjectNode hello = object("version", 1, "roles", List.of("node"), "name", "node");
    hello.put("hostVersion", HOST_VERSION);
    hello.set("complete", encode(List.of("prepare", "promise", "accept", "accepted", "decided")));
    options.forEach((name, value) -> hello.set(name, encode(value)));
    hello.putIfAbsent("implementation", object("name", hello.remove("name"), "language", "Java"));
    // The names' order becomes that of the nodes, and Map.of has another one in each process.
    if (hello.get("nodeRoles") instanceof ObjectNode roles) {
      hello.set("nodeRoles", encode(decode(roles, TreeMap.class)));
    }
    // A replica that passes over commands must then report the snapshot that holds them.
    List<?> complete = decode(hello.get("complete"), List.class);
    if (complete.contains("applied") && !complete.contains("snapshot")) {
      hello.withArrayProperty("complete").add("snapshot");
    }
    for (String capability :
        List.of("cluster", "crash", "display", "syncs", "clock", "settings", "unsynced")) {
      hello.withObjectProperty("caps").putIfAbsent(capability, encode(true));
    }
    return hello;
  }

  private ObjectNode propose(JsonNode command) throws InterruptedException {
    var request =
        new Request(
            command.get("value"),
            command.path("op").textValue(),
            command.path("does").textValue(),
            command.get("expected"));
    return step(() -> awaitNode().onRequest(request));
  }

  private ObjectNode operate(JsonNode command) throws InterruptedException {
    String name = command.get("name").asText();
    String target = command.get("target").asText();
    ObjectNode result = object();
    return step(() -> result.put("refused", !awaitNode().onCommand(name, target))).setAll(result);
  }

  private ObjectNode deliver(String from, JsonNode message) throws InterruptedException {
    return step(
        () -> {
          boolean isEnvelope = message.size() == 2 && message.has("body");
          if (isEnvelope && message.has("rpc")) {
            Object reply = awaitNode().onCall(from, message.get("body"));
            send(from, object("rpcReply", message.get("rpc"), "body", reply));
          } else if (isEnvelope && message.has("rpcReply")) {
            Call call = calls.remove(message.get("rpcReply").asText());
            if (call != null) {
              cancelTimer(call.timer());
              call.reply().complete(message.get("body"));
            }
          } else {
            awaitNode().onMessage(from, message);
          }
        });
  }

  private ObjectNode fire(JsonNode command) throws InterruptedException {
    String name = command.get("timer").asText();
    Timer timer = timers.remove(name);
    if (timer == null) {
      return object("out", List.of());
    }
    // A clock that follows the simulator's must not jump.
    if (command.has("elapsed") && timer.deadline() > now) {
      return step(() -> setTimer(name, timer.deadline() - now, timer.callback()));
    }
    now = Math.max(now, timer.deadline());
    return step(timer.callback());
  }

  private ObjectNode display() throws InterruptedException {
    ObjectNode result = object();
    if (node != null) {
      step(() -> result.set("state", encode(node.onDisplay())));
    }
    return result.hasNonNull("state") ? result : object("unsupported", true);
  }

  // The factory may still be waiting, for example to recover from its peers.
  private Node awaitNode() {
    awaitUntil(() -> node != null);
    return node;
  }

  // paxcheck cannot cancel a timer, but reusing its name replaces it.
  private String freeTimerName(String prefix) {
    int number = 1;
    while (timers.containsKey(prefix + "#" + number)) {
      number++;
    }
    return prefix + "#" + number;
  }

  private void output(String list, ObjectNode item) {
    requireTask();
    disk.keepSynced();
    answer.withArrayProperty(list).add(item);
  }

  /** Starts a task, and runs the oldest ready task until all have ended or are waiting. */
  private ObjectNode step(Action action) throws InterruptedException {
    answer = JSON.createObjectNode();
    answer.putArray("out");
    tasks.add(new Task(action));
    try {
      for (Task task = firstReadyTask();
          task != null && failure.get() == null;
          task = firstReadyTask()) {
        task.takeTurn();
      }
    } catch (RuntimeException | AssertionError conditionError) {
      fail(conditionError);
    }
    stages.forEach(Stage::reportHiddenBug);
    stages.removeIf(Stage::isDone);
    newTimerDelays.forEach(
        (name, delay) ->
            answer.withArrayProperty("timers").addObject().put("id", name).put("after", delay));
    newTimerDelays.clear();
    return answer;
  }

  private void completeAnswer(ObjectNode result) {
    boolean isStep = result.has("out");
    if (isStep && disk.written.size() + disk.synced.size() > 0) {
      result.put("unsynced", true);
    }
    if ((isStep || result.has("error")) && !settings.unreported.isEmpty()) {
      result.putArray("settings").addAll(settings.unreported);
      settings.unreported.clear();
    }
  }

  private Task firstReadyTask() {
    return tasks.stream().filter(task -> task.isReady.getAsBoolean()).findFirst().orElse(null);
  }

  private void crash() throws InterruptedException {
    hasCrashed = true;
    tasks.removeIf(task -> task.thread == null);
    while (!tasks.isEmpty()) {
      tasks.get(0).takeTurn();
    }
  }

  private void requireTask() {
    Task task = running;
    if (task != null && task.thread == Thread.currentThread()) {
      if (hasCrashed) {
        task.unwind();
      }
    } else if (hasCrashed) {
      throw new Crashed();
    } else {
      var error = new Limit(OUTSIDE_TASK_ADVICE, null);
      fail(error);
      throw error;
    }
  }

  private static void fail(Throwable error) {
    // A live task gets Crashed only from the host of an earlier start.
    failure.compareAndSet(
        null, error instanceof Crashed ? new Limit(OUTSIDE_TASK_ADVICE, error) : error);
  }

  /** A thread of the node's own outlives crashes and runs, so the node may not be at fault. */
  private static void noticeAssertion(Thread thread, Throwable error) {
    error.printStackTrace();
    if (error instanceof AssertionError) {
      String problem = "An assertion failed in the thread " + thread.getName();
      fail(new Limit(problem + ". Start that thread with host.spawn.", error));
    }
  }

  /** A call's future or one derived from it, which would swallow its callback's exception. */
  private final class Stage<T> extends CompletableFuture<T> {
    private boolean isObserved;

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      isObserved = true;
      var next = new Stage<U>();
      stages.add(next);
      return next;
    }

    @Override
    public T join() {
      isObserved = true;
      return super.join();
    }

    void reportHiddenBug() {
      if (!isCompletedExceptionally() || isCancelled()) {
        return;
      }
      try {
        super.join();
      } catch (CompletionException wrapper) {
        Throwable error = wrapper.getCause();
        boolean isMistake =
            error instanceof NullPointerException
                || error instanceof ClassCastException
                || error instanceof IndexOutOfBoundsException
                || error instanceof ArithmeticException;
        if (error instanceof AssertionError || (isMistake && !isObserved)) {
          fail(error);
        }
      }
    }
  }

  /** Loads the program again, with assertions enabled and with new static fields. */
  private static final class Reloader extends ClassLoader {
    private final String mainName;
    private NodeFactory factory;

    Reloader(Class<?> main) {
      super(main.getClassLoader());
      mainName = main.getName();
      setDefaultAssertionStatus(true);
    }

    /** Returns the factory that the new copy of main passes to serve. */
    NodeFactory runMain() {
      String[] words = System.getProperty("sun.java.command", "").split(" ");
      Object arguments = Stream.of(words).skip(1).toArray(String[]::new);
      Thread.currentThread().setContextClassLoader(this);
      Throwable cause = null;
      try {
        var main = loadClass(mainName).getDeclaredMethod("main", String[].class);
        main.setAccessible(true);
        main.invoke(null, arguments);
      } catch (ReflectiveOperationException | LinkageError error) {
        cause = error;
      }
      if (factory == null) {
        throw new Limit("Call Host.serve from a main(String[]) that can run repeatedly.", cause);
      }
      return factory;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      Class<?> original = getParent().loadClass(name);
      // The node and the host must agree on the types that they exchange.
      if (original.getClassLoader() != getParent()
          || original.getNestHost() == Host.class
          || name.startsWith("com.fasterxml.jackson.")) {
        return original;
      }
      try (var file = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] code = file.readAllBytes();
        return defineClass(name, code, 0, code.length, original.getProtectionDomain());
      } catch (IOException error) {
        throw new ClassNotFoundException(name, error);
      }
    }
  }

  /** A thread that runs only while the main thread waits for it in takeTurn. */
  private final class Task {
    private final Action action;
    private final Semaphore turnStarted = new Semaphore(0);
    private final Semaphore turnEnded = new Semaphore(0);
    private BooleanSupplier isReady = () -> true;
    private volatile Thread thread;
    private int crashedThrows;

    Task(Action action) {
      this.action = action;
    }

    void takeTurn() throws InterruptedException {
      tasks.remove(this);
      running = this;
      if (thread == null) {
        threads.execute(this::run);
      } else {
        turnStarted.release();
      }
      awaitEndOfTurn();
      running = null;
    }

    void suspendUntil(BooleanSupplier condition) {
      isReady = condition;
      tasks.add(this);
      turnEnded.release();
      turnStarted.acquireUninterruptibly();
    }

    void unwind() {
      if (++crashedThrows > MAX_CRASHED_THROWS) {
        fail(
            new Limit(
                "A task keeps running after a crash. Rethrow Host.Crashed where you catch"
                    + " Throwable.",
                null));
        // Java cannot kill a thread, so this one waits for a turn that never comes.
        turnEnded.release();
        turnStarted.acquireUninterruptibly();
      }
      throw new Crashed();
    }

    private void run() {
      thread = Thread.currentThread();
      if (node != null) {
        thread.setContextClassLoader(node.getClass().getClassLoader());
      }
      try {
        action.run();
      } catch (Throwable error) {
        if (!hasCrashed) {
          fail(error);
        }
      } finally {
        turnEnded.release();
      }
    }

    /** Abandons the task, and stops the test, if it waits for something outside the host. */
    private void awaitEndOfTurn() throws InterruptedException {
      int blockedPolls = 0;
      while (!turnEnded.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        if (thread == null || thread.getState() == Thread.State.RUNNABLE) {
          blockedPolls = 0;
          continue;
        }
        ThreadInfo info =
            ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId(), Integer.MAX_VALUE);
        String problem = diagnose(info, ++blockedPolls);
        // The turn may have ended since the poll.
        if (problem != null && turnEnded.availablePermits() == 0) {
          var error = new Limit(problem, null);
          error.setStackTrace(info.getStackTrace());
          fail(error);
          // Whatever the task does once it wakes up must not count.
          hasCrashed = true;
          return;
        }
      }
    }

    private String diagnose(ThreadInfo info, int blockedPolls) {
      if (List.copyOf(tasks).stream()
          .anyMatch(task -> task.thread != null && task.thread.getId() == info.getLockOwnerId())) {
        return "A task needs a lock that a waiting task holds. Replace it with host.newMutex().";
      }
      if (Stream.of(info.getStackTrace())
          .anyMatch(frame -> frame.toString().contains("java.lang.Thread.sleep("))) {
        return "Thread.sleep follows the real clock. Use host.sleep.";
      }
      if (blockedPolls >= MAX_BLOCKED_POLLS) {
        return "A task waits outside the host. Use host.await or host.awaitUntil.";
      }
      return null;
    }
  }
}
