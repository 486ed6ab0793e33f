import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.*;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * One value on Apache Ratis and its gRPC. A read is an empty entry of the log. With BUG=local, a
 * node answers it by itself. BUG=read-index uses Ratis's linearizable reads, which a deposed leader
 * answers without a heartbeat if a majority has confirmed its commit index before.
 */
public class RatisStore extends BaseStateMachine {
  static final int FIRST_PORT = 8100;

  private static final int ATTEMPTS = 4;
  private static final TimeDuration PAUSE = TimeDuration.valueOf(300, TimeUnit.MILLISECONDS);
  private static final TimeDuration FOR_EVER = TimeDuration.valueOf(9999, TimeUnit.DAYS);

  private final RaftPeerId id;
  private final RaftClient client;
  private volatile Message value = Message.EMPTY;

  RatisStore(int index, int count) throws IOException {
    List<RaftPeer> peers = IntStream.range(0, count).mapToObj(RatisStore::peerAt).toList();
    var group = RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(0, 1)), peers);
    id = peers.get(index).getId();
    RaftProperties properties = configure(index);
    RaftServer.newBuilder()
        .setServerId(id)
        .setGroup(group)
        .setProperties(properties)
        .setStateMachine(this)
        .setOption(RaftStorage.StartupOption.RECOVER)
        .build()
        .start();
    client =
        RaftClient.newBuilder()
            .setRaftGroup(group)
            .setLeaderId(id)
            .setProperties(properties)
            .setRetryPolicy(RetryPolicies.retryUpToMaximumCountWithFixedSleep(ATTEMPTS, PAUSE))
            .build();
  }

  private static RaftPeer peerAt(int index) {
    String address = "127.0.0.1:" + (FIRST_PORT + index);
    return RaftPeer.newBuilder().setId("s" + index).setAddress(address).build();
  }

  private static RaftProperties configure(int index) {
    var properties = new RaftProperties();
    GrpcConfigKeys.Server.setPort(properties, FIRST_PORT + index);
    RaftServerConfigKeys.setStorageDir(properties, List.of(new File("data")));
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    // By default, a server that was paused for a minute shuts down for good, or applies a retry
    // again.
    RaftServerConfigKeys.setCloseThreshold(properties, FOR_EVER);
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, FOR_EVER);
    // A power failure cannot undo a step that fills megabytes.
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("4KB"));
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("64KB"));
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("32KB"));
    return properties;
  }

  void put(String text) throws IOException {
    requireSuccess(client.io().send(Message.valueOf(text)));
  }

  String get() throws IOException {
    RaftClientReply reply =
        switch (System.getenv().getOrDefault("BUG", "")) {
          case "local" -> client.io().sendStaleRead(Message.EMPTY, 0, id);
          case "read-index" -> client.io().sendReadOnly(Message.EMPTY);
          default -> client.io().send(Message.EMPTY);
        };
    return requireSuccess(reply).getContent().toStringUtf8();
  }

  private static Message requireSuccess(RaftClientReply reply) throws IOException {
    if (!reply.isSuccess()) {
      throw new IOException(reply.getException());
    }
    return reply.getMessage();
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    var data = entry.getStateMachineLogEntry().getLogData();
    value = data.isEmpty() ? value : Message.valueOf(data);
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return CompletableFuture.completedFuture(value);
  }

  @Override
  public CompletableFuture<Message> query(Message request) {
    return CompletableFuture.completedFuture(value);
  }
}
