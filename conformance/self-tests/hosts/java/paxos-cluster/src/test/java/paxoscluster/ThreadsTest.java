package paxoscluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What only the Java host must handle: locks, and threads that it does not control. */
class ThreadsTest {
  private static Process process;
  private static Host firstHost;
  private static int runCount;

  record Subject(Host host, Host.Mutex mutex, ReentrantLock lock) implements Host.Node {
    public static void main(String[] args) throws IOException, InterruptedException {
      Host.serve(Map.of(), host -> new Subject(host, host.newMutex(), new ReentrantLock()));
    }

    @Override
    public void onRequest(Host.Request request) throws Exception {
      switch (request.value().asText()) {
        case "monitor" -> {
          synchronized (this) {
            host.sleep(10);
          }
        }
        case "lock" -> {
          lock.lock();
          host.sleep(10);
        }
        case "mutex" -> {
          mutex.lock();
          mutex.lock();
          host.send("n1", "enter");
          mutex.unlock();
          host.sleep(10);
          host.send("n1", "leave");
          mutex.unlock();
        }
        case "thread" -> {
          Thread thread = new Thread(() -> host.send("n1", "hello"));
          thread.start();
          thread.join();
        }
        case "assert" -> {
          Thread thread = new Thread(() -> assertTrue(false));
          thread.start();
          thread.join();
        }
        case "sleep" -> Thread.sleep(Long.MAX_VALUE);
        case "join" -> host.callAsync("n1", "hello", 10).join();
        case "mistake" -> host.callAsync("n1", 1, 10).handle((reply, error) -> reply.asInt());
        case "abandon" -> host.callAsync("n1", 1, 10).thenApply(JsonNode::asInt);
        case "static" -> {
          firstHost = firstHost == null ? host : firstHost;
          firstHost.send("n1", "hello");
        }
        case "catch" -> ignoreEverything();
        case "count" -> host.send("n1", Thread.activeCount());
        default -> throw new IllegalArgumentException(request.toString());
      }
    }

    private void ignoreEverything() {
      while (true) {
        try {
          host.sleep(10);
        } catch (Throwable ignored) {
          // As in a server loop that must survive any error.
        }
      }
    }
  }

  @BeforeAll
  static void start() throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    process =
        new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), Subject.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
  }

  @AfterAll
  static void stop() {
    process.destroy();
  }

  @BeforeEach
  void newRun() throws IOException {
    JsonNode answer = ask("init", "nodes", List.of("n1"), "dir", "run" + ++runCount, "seed", 1);
    assertTrue(answer.has("ok"), answer::toString);
  }

  @Test
  void namesLocksThatWaitingTasksHold() throws IOException {
    for (String kind : List.of("monitor", "lock")) {
      request(kind);
      assertAdvises("host.newMutex", request(kind));
      newRun();
    }
  }

  @Test
  void mutexExcludesOthersWhileItsOwnerWaits() throws IOException {
    assertEquals(List.of("enter"), request("mutex").findValuesAsText("message"));
    assertEquals(List.of(), request("mutex").findValuesAsText("message"));
    assertEquals(
        List.of("leave", "enter"), ask("fire", "timer", "sleep#1").findValuesAsText("message"));
  }

  @Test
  void namesForeignThreads() throws IOException {
    assertAdvises("host.spawn", request("thread"));
  }

  @Test
  void noticesAssertionsInForeignThreads() throws IOException {
    assertAdvises("An assertion failed", request("assert"));
  }

  @Test
  void namesRealSleep() throws IOException {
    assertAdvises("host.sleep", request("sleep"));
  }

  @Test
  void namesWaitsOutsideTheHost() throws IOException {
    assertAdvises("host.await", request("join"));
  }

  @Test
  void namesTasksThatIgnoreCrashes() throws IOException {
    request("catch");
    assertAdvises("Rethrow Host.Crashed", ask("crash"));
  }

  @Test
  void reportsMistakesInCallbacksButNotAbandonedCalls() throws IOException {
    request("abandon");
    assertTrue(ask("fire", "timer", "call:n1#1").has("out"));
    request("mistake");
    JsonNode answer = ask("fire", "timer", "call:n1#1");
    assertTrue(answer.at("/error/message").asText().contains("NullPointerException"));
    assertTrue(answer.at("/error/hostLimit").isMissingNode());
  }

  @Test
  void namesTheOptionForStaticFields() throws IOException {
    request("static");
    newRun();
    JsonNode answer = request("static");
    assertTrue(answer.at("/error/message").asText().contains("Map.of(\"cluster\", false)"));
    assertTrue(answer.at("/error/hostLimit").asBoolean());
  }

  @Test
  void leaksNoThreads() throws IOException {
    for (int run = 0; run < 5000; run++) {
      request("mutex");
      newRun();
    }
    int count = request("count").get("out").findValue("message").asInt();
    assertTrue(count < 500, count + " threads are alive");
  }

  private static void assertAdvises(String advice, JsonNode answer) {
    assertTrue(answer.at("/error/hostLimit").asBoolean(), answer::toString);
    String message = answer.at("/error/message").asText();
    assertTrue(message.contains(advice) && message.contains("ThreadsTest.java"), answer::toString);
  }

  private static JsonNode request(String value) throws IOException {
    return ask("propose", "value", value);
  }

  private static JsonNode ask(String command, Object... fields) throws IOException {
    JsonNode line = Host.object(fields).put("id", 1).put("command", command).put("node", "n1");
    process.outputWriter(UTF_8).append(line + "\n").flush();
    return Host.JSON.readTree(process.inputReader(UTF_8).readLine());
  }
}
