package paxcheck;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.AlreadyBoundException;
import java.rmi.NoSuchObjectException;
import java.rmi.NotBoundException;
import java.rmi.Remote;
import java.rmi.RemoteException;
import java.rmi.ServerError;
import java.rmi.ServerException;
import java.rmi.registry.Registry;
import java.rmi.server.ExportException;
import java.rmi.server.RMISocketFactory;
import java.rmi.server.ServerNotActiveException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The objects that one start exports. RMI keeps its tables in static fields of the JDK, so this has
 * its behaviour without its protocol: each call is one connection, one request and one reply.
 */
final class Rmi {
  private static final long OBJECTS_PER_START = 1L << 32;

  private static final class Names implements Registry {
    private final Map<String, Remote> bound = new TreeMap<>();
    private final ServerSocket server;

    Names(ServerSocket server) {
      this.server = server;
    }

    @Override
    public Remote lookup(String name) throws NotBoundException {
      if (!bound.containsKey(name)) {
        throw new NotBoundException(name);
      }
      return bound.get(name);
    }

    @Override
    public void bind(String name, Remote object) throws AlreadyBoundException {
      if (bound.putIfAbsent(name, object) != null) {
        throw new AlreadyBoundException(name);
      }
    }

    @Override
    public void unbind(String name) throws NotBoundException {
      bound.remove(name, lookup(name));
    }

    @Override
    public void rebind(String name, Remote object) {
      bound.put(name, object);
    }

    @Override
    public String[] list() {
      return bound.keySet().toArray(String[]::new);
    }
  }

  private final Runner runner;

  /** A registry's id is the negative of its port, and so outlives a restart. */
  private final Map<Long, Remote> objects = new HashMap<>();

  private final Map<Remote, Remote> stubs = new IdentityHashMap<>();
  private final ThreadLocal<String> callers = new ThreadLocal<>();
  private int port;
  private int exportCount;

  Rmi(Runner runner) {
    this.runner = runner;
  }

  boolean isRegistry(int wanted) {
    return objects.containsKey((long) -wanted);
  }

  Remote findRegistry(String host, int wanted) {
    int at = wanted <= 0 ? Registry.REGISTRY_PORT : wanted;
    var stub = new RmiStub(host == null || host.isEmpty() ? runner.node.hostname : host, at, -at);
    return (Remote) Proxy.newProxyInstance(runner.loader, new Class<?>[] {Registry.class}, stub);
  }

  Registry createRegistry(int wanted) throws ExportException {
    var names = new Names(listen(wanted));
    int bound = names.server.getLocalPort();
    objects.put((long) -bound, names);
    stubs.put(names, findRegistry(null, bound));
    return names;
  }

  Remote export(Remote object) throws ExportException {
    if (stubs.containsKey(object)) {
      throw new ExportException("object already exported");
    }
    port = port == 0 ? listen(0).getLocalPort() : port;
    Set<Class<?>> interfaces = new LinkedHashSet<>();
    for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
      Arrays.stream(type.getInterfaces())
          .filter(Remote.class::isAssignableFrom)
          .forEach(interfaces::add);
    }
    // A stub of an earlier start finds no object.
    long id = runner.host.incarnation * OBJECTS_PER_START + exportCount++;
    var stub = new RmiStub(runner.node.hostname, port, id);
    objects.put(id, object);
    stubs.put(
        object,
        (Remote) Proxy.newProxyInstance(runner.loader, interfaces.toArray(Class<?>[]::new), stub));
    return stubs.get(object);
  }

  boolean unexport(Remote object) throws NoSuchObjectException {
    if (stubs.remove(object) == null) {
      throw new NoSuchObjectException("object not exported");
    }
    if (object instanceof Names names) {
      try {
        names.server.close();
      } catch (IOException impossible) {
        throw new AssertionError(impossible);
      }
    }
    return objects.values().removeIf(one -> one == object);
  }

  /** An exported object keeps a process alive, but a registry does not. */
  boolean hasExports() {
    return objects.values().stream().anyMatch(object -> !(object instanceof Names));
  }

  Remote findStub(Remote object) throws NoSuchObjectException {
    if (object instanceof Proxy && Proxy.getInvocationHandler(object) instanceof RmiStub) {
      return object;
    }
    if (!stubs.containsKey(object)) {
      throw new NoSuchObjectException("object not exported");
    }
    return stubs.get(object);
  }

  String findCaller() throws ServerNotActiveException {
    if (callers.get() == null) {
      throw new ServerNotActiveException("not in a remote call");
    }
    return callers.get();
  }

  /** An exported object travels as its stub. */
  Object asSent(Object object) {
    return object instanceof Remote remote ? stubs.getOrDefault(remote, remote) : object;
  }

  /** The program may have set its own, usually to give each call a time limit. */
  static RMISocketFactory socketFactory() {
    RMISocketFactory own = RMISocketFactory.getSocketFactory();
    return own == null ? RMISocketFactory.getDefaultSocketFactory() : own;
  }

  private ServerSocket listen(int wanted) throws ExportException {
    try {
      ServerSocket server = socketFactory().createServerSocket(wanted);
      runner.launchDaemon(() -> acceptCalls(server));
      return server;
    } catch (IOException error) {
      throw new ExportException("Port already in use: " + wanted, error);
    }
  }

  private void acceptCalls(ServerSocket server) {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        runner.launchDaemon(() -> serve(socket));
      } catch (IOException _) {
        // The socket has been closed, or has a time limit.
      }
    }
  }

  private void serve(Socket socket) throws ReflectiveOperationException {
    try (socket) {
      RmiStub.Message call = RmiStub.Message.read(socket);
      Object result;
      boolean isError = false;
      callers.set(socket.getInetAddress().getHostAddress());
      try {
        result = invoke(call);
      } catch (NoSuchObjectException missing) {
        result = withOwnFrames(missing);
        isError = true;
      } catch (InvocationTargetException wrapper) {
        runner.failures.noteLimit(wrapper.getCause());
        result = withOwnFrames(asRemoteError(wrapper.getCause()));
        isError = true;
      }
      new RmiStub.Message(call.name() + "-reply", 0, isError ? 1 : 0, new Object[] {result})
          .write(socket);
    } catch (IOException lost) {
      // The caller gets an UnmarshalException.
    }
  }

  private Object invoke(RmiStub.Message call)
      throws ReflectiveOperationException, NoSuchObjectException {
    Remote object = objects.get(call.object());
    for (Method method : object == null ? new Method[0] : object.getClass().getMethods()) {
      if (method.getName().equals(call.name()) && RmiStub.signatureOf(method) == call.variant()) {
        method.setAccessible(true);
        try {
          return method.invoke(object, call.values());
        } finally {
          if (runner.host.lines.areWanted) {
            runner.threads.running.answeredLines = Loader.listFirstLine(method);
          }
        }
      }
    }
    throw new NoSuchObjectException("no such object in table");
  }

  private static Throwable asRemoteError(Throwable error) {
    return switch (error) {
      case RemoteException remote ->
          new ServerException("RemoteException occurred in server thread", remote);
      case Error fatal -> new ServerError("Error occurred in server thread", fatal);
      default -> error;
    };
  }

  /** The names of the JDK's generated frames differ from run to run. */
  private static Throwable withOwnFrames(Throwable sent) {
    for (Throwable cause : Failures.causesOf(sent)) {
      cause.setStackTrace(
          Arrays.stream(cause.getStackTrace())
              .filter(Loader::owns)
              .toArray(StackTraceElement[]::new));
    }
    return sent;
  }
}
