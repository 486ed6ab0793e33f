import java.rmi.RemoteException;
import java.rmi.registry.LocateRegistry;
import java.rmi.server.UnicastRemoteObject;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.ReentrantLock;
import java.util.logging.Logger;

/** A replicated log over RMI, with one instance of Paxos for each slot. */
public class Replica extends UnicastRemoteObject implements Peer {
  private static final long serialVersionUID = 1;
  private static final String BUG = Objects.toString(System.getenv("BUG"), "");
  private static final Logger LOG = Logger.getLogger(Replica.class.getName());
  private static final int FIRST_PORT = 8700;

  private interface Call {
    Answer on(Peer peer) throws RemoteException;
  }

  private static class Slot {
    long promised;
    long votedIn;
    String vote;
  }

  private final int id;
  private final int count;
  private final Map<Integer, Slot> slots = new HashMap<>();
  private final Map<Integer, String> log = new ConcurrentHashMap<>();
  private final ExecutorService pool = Executors.newFixedThreadPool(32);
  private final ReentrantLock proposing = new ReentrantLock();
  private long highestBallot;

  Replica(int id, int count) throws RemoteException {
    this.id = id;
    this.count = count;
  }

  public static void main(String[] args) throws Exception {
    System.setProperty("java.rmi.server.hostname", "localhost");
    Replica replica = new Replica(Integer.parseInt(args[0]), Integer.parseInt(args[1]));
    LocateRegistry.createRegistry(FIRST_PORT + replica.id).rebind("replica", replica);
  }

  private final Map<Integer, Peer> peers = new ConcurrentHashMap<>();

  private Peer peer(int other) throws Exception {
    if (other == id) {
      return this;
    }
    if (!peers.containsKey(other)) {
      peers.put(
          other,
          (Peer) LocateRegistry.getRegistry("localhost", FIRST_PORT + other).lookup("replica"));
    }
    return peers.get(other);
  }

  @Override
  public synchronized Answer prepare(int number, long ballot) {
    Slot slot = slots.computeIfAbsent(number, n -> new Slot());
    boolean ok = ballot > slot.promised;
    slot.promised = Math.max(slot.promised, ballot);
    return new Answer(ok, slot.promised, slot.votedIn, slot.vote);
  }

  @Override
  public synchronized Answer accept(int number, long ballot, String value) {
    Slot slot = slots.computeIfAbsent(number, n -> new Slot());
    boolean ok = ballot >= (BUG.equals("promise") ? slot.votedIn : slot.promised);
    if (ok) {
      slot.promised = Math.max(slot.promised, ballot);
      slot.votedIn = ballot;
      slot.vote = value;
    }
    return new Answer(ok, slot.promised, 0, null);
  }

  @Override
  public void learn(int slot, String value) {
    if (!value.equals(log.put(slot, value))) {
      LOG.info("slot " + slot + " holds " + value);
    }
  }

  @Override
  public int append(String value) throws RemoteException {
    proposing.lock();
    try {
      for (int slot = 0; ; slot++) {
        while (!log.containsKey(slot)) {
          if (!tryBallot(slot, value)) {
            Thread.sleep(ThreadLocalRandom.current().nextInt(100, 1000));
          }
        }
        if (log.get(slot).equals(value)) {
          return slot;
        }
      }
    } catch (InterruptedException e) {
      throw new RemoteException("interrupted", e);
    } finally {
      proposing.unlock();
    }
  }

  private boolean tryBallot(int slot, String own) throws InterruptedException {
    long ballot = highestBallot = (highestBallot / count + 1) * count + id;
    List<Answer> promises = askMajority(peer -> peer.prepare(slot, ballot));
    if (promises == null) {
      return false;
    }
    Answer best = promises.get(0);
    for (Answer promise : promises) {
      if (BUG.equals("anyvote") ? best.vote() == null : promise.votedIn() > best.votedIn()) {
        best = promise;
      }
    }
    String value = best.vote() == null ? own : best.vote();
    if (askMajority(peer -> peer.accept(slot, ballot, value)) == null) {
      return false;
    }
    learn(slot, value);
    askAll(peer -> {
      peer.learn(slot, value);
      return null;
    });
    return true;
  }

  private CompletionService<Answer> askAll(Call call) {
    CompletionService<Answer> answers = new ExecutorCompletionService<>(pool);
    for (int i = 0; i < count; i++) {
      int other = i;
      answers.submit(() -> call.on(peer(other)));
    }
    return answers;
  }

  private List<Answer> askMajority(Call call) throws InterruptedException {
    CompletionService<Answer> answers = askAll(call);
    List<Answer> agreed = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Future<Answer> next = answers.poll(3, TimeUnit.SECONDS);
      if (next == null) {
        break;
      }
      try {
        Answer answer = next.get();
        highestBallot = Math.max(highestBallot, answer.promised());
        if (answer.ok() && agreed.add(answer) && agreed.size() > count / 2) {
          return agreed;
        }
      } catch (ExecutionException e) {
        LOG.fine("a call failed: " + e.getCause());
      }
    }
    return null;
  }
}
