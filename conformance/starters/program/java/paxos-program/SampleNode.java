import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Single-decree Paxos over TCP: an ordinary program, which knows nothing of paxcheck. Start it as
 * {@code java SampleNode.java INDEX PORT PORT PORT}, and type a value to propose it. A node prints
 * {@code decided VALUE} once it knows the decision.
 */
public class SampleNode {
  private static final int TIMEOUT_MILLIS = 1000;

  enum Type {
    PREPARE,
    PROMISE,
    ACCEPT,
    ACCEPTED,
    REFUSAL,
    DECIDED,
    SILENCE
  }

  /** A promise has the ballot and value of its sender's vote, and a refusal its promise. */
  record Message(Type type, int ballot, String value) implements Serializable {}

  private final int index;
  private final List<Integer> ports;
  private final Path file;
  private final Random random = new Random();
  private volatile boolean isDecided;
  private int highestRefusal;

  // These are kept in the file.
  private int promised;
  private int usedBallot;
  private int voteBallot;
  private String vote = "";

  SampleNode(int index, List<Integer> ports) throws IOException {
    this.index = index;
    this.ports = ports;
    file = Path.of("sample-node-" + index + ".txt");
    if (Files.exists(file)) {
      String[] fields = Files.readString(file).split(" ", 4);
      promised = Integer.parseInt(fields[0]);
      usedBallot = Integer.parseInt(fields[1]);
      voteBallot = Integer.parseInt(fields[2]);
      vote = fields[3];
    }
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    List<Integer> ports = new ArrayList<>();
    for (String argument : arguments) {
      ports.add(Integer.parseInt(argument));
    }
    int index = ports.remove(0);
    var node = new SampleNode(index, ports);
    var listener = new ServerSocket(ports.get(index), 0, InetAddress.getLoopbackAddress());
    new Thread(() -> node.serve(listener)).start();
    for (var input = new Scanner(System.in); input.hasNextLine(); ) {
      node.propose(input.nextLine());
    }
  }

  private void store() throws IOException {
    Path next = Path.of(file + ".new");
    String text = promised + " " + usedBallot + " " + voteBallot + " " + vote;
    Files.deleteIfExists(next);
    Files.writeString(next, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private synchronized Message answer(Message request) throws IOException {
    if (request.ballot() < promised) {
      return new Message(Type.REFUSAL, promised, "");
    }
    promised = request.ballot();
    if (request.type() == Type.PREPARE) {
      store();
      return new Message(Type.PROMISE, voteBallot, vote);
    }
    voteBallot = request.ballot();
    vote = request.value();
    store();
    return new Message(Type.ACCEPTED, voteBallot, vote);
  }

  private void serve(ServerSocket listener) {
    while (!listener.isClosed()) {
      try {
        Socket connection = listener.accept();
        new Thread(() -> handle(connection)).start();
      } catch (IOException error) {
        System.err.println("cannot accept a connection: " + error);
      }
    }
  }

  private void handle(Socket connection) {
    try (connection) {
      Message request = receive(connection);
      if (request.type() == Type.DECIDED) {
        learn(request.value());
      } else {
        send(connection, answer(request));
      }
    } catch (IOException | ClassNotFoundException error) {
      // The proposer has gone.
    }
  }

  private void learn(String value) {
    System.out.println("decided " + value);
    isDecided = true;
  }

  private BlockingQueue<Message> broadcast(Message request) {
    BlockingQueue<Message> replies = new LinkedBlockingQueue<>();
    for (int port : ports) {
      new Thread(() -> replies.add(call(port, request))).start();
    }
    return replies;
  }

  /** Returns the replies of a majority that agrees, or none. */
  private List<Message> askMajority(Message request) throws InterruptedException {
    BlockingQueue<Message> replies = broadcast(request);
    List<Message> agreements = new ArrayList<>();
    for (int left = ports.size(); left > 0; left--) {
      Message reply = replies.take();
      if (reply.type() == Type.REFUSAL) {
        highestRefusal = Math.max(highestRefusal, reply.ballot());
      } else if (reply.type() != Type.SILENCE) {
        agreements.add(reply);
      }
      if (agreements.size() > ports.size() / 2) {
        return agreements;
      }
    }
    return List.of();
  }

  /** No two nodes, and no two starts of one node, use the same ballot. */
  private synchronized int nextBallot() throws IOException {
    int highest = Math.max(usedBallot, Math.max(promised, highestRefusal));
    usedBallot = (highest / ports.size() + 1) * ports.size() + index;
    store();
    return usedBallot;
  }

  private void propose(String ownValue) throws IOException, InterruptedException {
    while (!isDecided) {
      int ballot = nextBallot();
      List<Message> promises = askMajority(new Message(Type.PREPARE, ballot, ""));
      Message latest = new Message(Type.PROMISE, 0, ownValue);
      for (Message promise : promises) {
        latest = promise.ballot() > latest.ballot() ? promise : latest;
      }
      Message proposal = new Message(Type.ACCEPT, ballot, latest.value());
      if (!promises.isEmpty() && !askMajority(proposal).isEmpty()) {
        learn(proposal.value());
        broadcast(new Message(Type.DECIDED, ballot, proposal.value()));
      } else {
        Thread.sleep(50 + random.nextInt(450));
      }
    }
  }

  private static Message call(int port, Message request) {
    try (var peer = new Socket()) {
      peer.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
      peer.setSoTimeout(TIMEOUT_MILLIS);
      send(peer, request);
      return receive(peer);
    } catch (IOException | ClassNotFoundException error) {
      return new Message(Type.SILENCE, 0, "");
    }
  }

  private static void send(Socket connection, Message message) throws IOException {
    var output = new ObjectOutputStream(connection.getOutputStream());
    output.writeObject(message);
    output.flush();
  }

  private static Message receive(Socket connection) throws IOException, ClassNotFoundException {
    return (Message) new ObjectInputStream(connection.getInputStream()).readObject();
  }
}
