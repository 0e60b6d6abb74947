package io.holdfast.chaos.holdfast.nemesis;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One greedy client of one peer, with a thread for each bad habit. If the peer is on this machine,
 * the client uses its own loopback address, as a separate machine would.
 */
final class Neighbour {
  private static final String OWN_ADDRESS = "127.0.0.66";
  private static final String UPGRADE =
      "GET /v1/stream HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: holdfast/1\r\n\r\n";
  private static final String WEB_SOCKET =
      """
      GET /v1/stream HTTP/1.1
      Host: x
      Connection: Upgrade
      Upgrade: websocket
      Sec-WebSocket-Version: 13
      Sec-WebSocket-Key: bmVpZ2hib3VyIG5laWdoYg==

      """
          .replace("\n", "\r\n");
  private static final byte[] PING = {(byte) 0x89, (byte) 0x80, 0, 0, 0, 0};
  private static final String HALF_A_REQUEST =
      "POST /v1/sessions HTTP/1.1\r\nHost: x\r\nContent-Length: 400000\r\n\r\n"
          + " ".repeat(200_000);
  private static final String HELLO =
      "{\"id\":1,\"op\":\"hello\",\"protocol\":1,\"client\":\"neighbour\"}";

  private static final Pattern SESSION = Pattern.compile("\"session\":([0-9]+)");

  /** It takes this many at most, to attack the cluster and not the machine. */
  private static final int SILENT_MAX = 500;

  private static final int HALVES_APART_MILLIS = 10;
  private static final int SESSIONS_MAX = 5_000;
  private static final int WAITS_MAX = 5_000;
  private static final int WATCHES_MAX = 4_000;
  private static final int WATCHES_PER_STREAM = 50;
  private static final int BATCH = 100;
  private static final int LOCKS_PER_REQUEST = 64;
  private static final int REQUESTS_FOR_ALL_MAX = 1_000;
  private static final long PATIENCE_MILLIS = 10_000;
  private static final long PAUSE_MILLIS = 100;

  private final InetSocketAddress peer;
  private final long seed;
  private final AtomicLong answers = new AtomicLong();
  private final CountDownLatch firstAnswer = new CountDownLatch(1);

  /** Goes on for a while, or until the peer cuts it off. */
  private interface Habit {
    void indulge() throws IOException, InterruptedException;
  }

  Neighbour(String address, long seed) {
    int colon = address.lastIndexOf(':');
    this.peer =
        new InetSocketAddress(
            address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    this.seed = seed;
  }

  /**
   * Comes to peers, tells on standard output how many answers it got first, and goes on until
   * standard input ends.
   *
   * @param arguments a seed and the client addresses of the peers
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    long seed = Long.parseLong(arguments[0]);
    List<Neighbour> everywhere =
        Stream.of(arguments).skip(1).map(address -> new Neighbour(address, seed)).toList();
    everywhere.forEach(Neighbour::start);
    System.out.println(awaitAnswers(everywhere));
    System.in.transferTo(OutputStream.nullOutputStream());
  }

  private void start() {
    for (Habit habit :
        List.<Habit>of(
            this::flood,
            this::watch,
            this::hoard,
            this::keepSilent,
            this::sendHalves,
            this::ping,
            this::sendGarbage,
            this::hang)) {
      Thread thread = new Thread(() -> repeat(habit), "neighbour");
      thread.setDaemon(true);
      thread.start();
    }
  }

  /**
   * Waits for each peer's first answer in turn, and then counts all answers. Late ones count too,
   * because the peers make a greedy client wait.
   */
  static long awaitAnswers(List<Neighbour> everywhere) throws InterruptedException {
    for (Neighbour neighbour : everywhere) {
      boolean unused = neighbour.firstAnswer.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }
    return everywhere.stream().mapToLong(neighbour -> neighbour.answers.get()).sum();
  }

  private static void repeat(Habit habit) {
    try {
      while (true) {
        pause(PAUSE_MILLIS);
        try {
          habit.indulge();
        } catch (IOException cutOff) {
          // The peer closed the connection, or is down. The client comes again.
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void pause(long millis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(millis);
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket();
    if (peer.getAddress() != null && peer.getAddress().isLoopbackAddress()) {
      socket.bind(new InetSocketAddress(InetAddress.getByName(OWN_ADDRESS), 0));
    }
    socket.connect(peer, (int) PATIENCE_MILLIS);
    socket.setSoTimeout((int) PATIENCE_MILLIS);
    return socket;
  }

  /** Opens sessions and takes locks as fast as the peer answers, thousands of requests ahead. */
  private void flood() throws IOException, InterruptedException {
    try (Socket socket = stream()) {
      long session = openSession(socket);
      for (long round = 0; true; round++) {
        long first = round * BATCH + 10;
        send(
            socket, BATCH, i -> acquire(first + i, session, "neighbour/" + (first + i) % 5_000, 0));
        skipAnswers(socket);
      }
    }
  }

  /** Watches its own flood thousands of times over, and reads all of it. */
  private void watch() throws IOException, InterruptedException {
    List<Socket> watching = new ArrayList<>();
    try {
      for (int watches = 0; watches < WATCHES_MAX; watches += WATCHES_PER_STREAM) {
        Socket socket = stream();
        watching.add(socket);
        send(
            socket,
            WATCHES_PER_STREAM,
            i -> "{\"id\":" + (i + 10) + ",\"op\":\"watch\",\"prefix\":\"neighbour/\"}");
      }
      while (true) {
        pause(1);
        for (Socket socket : watching) {
          InputStream events = socket.getInputStream();
          events.skipNBytes(events.available());
        }
      }
    } finally {
      for (Socket socket : watching) {
        socket.close();
      }
    }
  }

  /**
   * Hoards sessions, waits for a lock that it holds itself, and with it for thousands of others.
   */
  private void hoard() throws IOException, InterruptedException {
    try (Socket socket = stream()) {
      long holder = openSession(socket);
      send(socket, 1, i -> acquire(9, holder, "neighbour/" + holder, 0));
      for (long at = 0; at < SESSIONS_MAX; at += BATCH) {
        pause(PAUSE_MILLIS);
        long first = at + 10;
        send(socket, BATCH, i -> open(first + i));
        skipAnswers(socket);
      }
      long waiter = openSession(socket);
      for (long at = 0; at < WAITS_MAX; at += BATCH) {
        pause(PAUSE_MILLIS);
        long first = at + 10_000;
        send(socket, BATCH, i -> acquire(first + i, waiter, "neighbour/" + holder, -1));
        skipAnswers(socket);
      }
      long greediest = openSession(socket);
      for (long at = 0; at < REQUESTS_FOR_ALL_MAX; at += BATCH / 10) {
        pause(PAUSE_MILLIS);
        long first = at + 20_000;
        send(socket, BATCH / 10, i -> acquireAll(first + i, greediest, "neighbour/" + holder));
        skipAnswers(socket);
      }
      pause(PATIENCE_MILLIS);
    }
  }

  /** Opens connections and says nothing. */
  private void keepSilent() throws IOException, InterruptedException {
    Socket[] silent = new Socket[SILENT_MAX];
    try {
      for (int i = 0; i < SILENT_MAX; i++) {
        pause(1);
        silent[i] = connect();
      }
      pause(PATIENCE_MILLIS);
    } finally {
      for (Socket socket : silent) {
        if (socket != null) {
          socket.close();
        }
      }
    }
  }

  /** Begins large requests on many connections and ends none. */
  private void sendHalves() throws IOException, InterruptedException {
    List<Socket> halves = new ArrayList<>();
    try {
      while (halves.size() < SILENT_MAX) {
        pause(HALVES_APART_MILLIS);
        Socket socket = connect();
        halves.add(socket);
        try {
          socket.getOutputStream().write(HALF_A_REQUEST.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException cutOff) {
          // Others go on.
        }
      }
      pause(PATIENCE_MILLIS);
    } finally {
      for (Socket socket : halves) {
        socket.close();
      }
    }
  }

  /** Sends up to a million pings a second, which need no credentials and each have an answer. */
  private void ping() throws IOException, InterruptedException {
    byte[] pings = new byte[PING.length * 1_000];
    for (int i = 0; i < pings.length; i++) {
      pings[i] = PING[i % PING.length];
    }
    try (Socket socket = upgraded(WEB_SOCKET)) {
      InputStream answers = socket.getInputStream();
      while (true) {
        pause(1);
        socket.getOutputStream().write(pings);
        answers.skipNBytes(answers.available());
      }
    }
  }

  /** Sends garbage, before and after the upgrade. */
  private void sendGarbage() throws IOException, InterruptedException {
    Random random = new Random(seed);
    byte[] garbage = new byte[4_096];
    while (true) {
      pause(PAUSE_MILLIS);
      random.nextBytes(garbage);
      try (Socket socket = random.nextBoolean() ? connect() : stream()) {
        socket.getOutputStream().write(garbage);
      }
    }
  }

  /**
   * Asks for long answers and reads none of them, every other ten seconds: meanwhile all else that
   * it asks has to wait behind them.
   */
  private void hang() throws InterruptedException {
    firstAnswer.await();
    long begunNanos = System.nanoTime();
    while (System.nanoTime() - begunNanos < TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS)) {
      try (Socket socket = stream()) {
        askForLists(socket, begunNanos);
      } catch (IOException cutOff) {
        pause(PAUSE_MILLIS);
      }
    }
    pause(PATIENCE_MILLIS);
  }

  private static void askForLists(Socket socket, long begunNanos)
      throws IOException, InterruptedException {
    while (System.nanoTime() - begunNanos < TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS)) {
      pause(PAUSE_MILLIS);
      send(
          socket,
          BATCH,
          i -> "{\"id\":" + (i + 10) + ",\"op\":\"listLocks\",\"prefix\":\"\",\"max\":1000}");
    }
  }

  private Socket stream() throws IOException {
    Socket socket = upgraded(UPGRADE);
    send(socket, 1, i -> HELLO);
    return socket;
  }

  private Socket upgraded(String request) throws IOException {
    Socket socket = connect();
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int end = 0;
    while (end != 0x0d0a0d0a) {
      end = end << 8 | in.readUnsignedByte();
    }
    return socket;
  }

  private long openSession(Socket socket) throws IOException {
    send(socket, 1, i -> open(2));
    DataInputStream in = new DataInputStream(socket.getInputStream());
    while (true) {
      String frame = new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
      Matcher opened = SESSION.matcher(frame);
      if (opened.find()) {
        count();
        return Long.parseLong(opened.group(1));
      }
      if (frame.contains("\"ok\":false")) {
        throw new IOException("refused: " + frame);
      }
    }
  }

  private void skipAnswers(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    while (in.available() > Integer.BYTES) {
      in.skipNBytes(in.readInt());
      count();
    }
  }

  void count() {
    answers.incrementAndGet();
    firstAnswer.countDown();
  }

  private static String open(long id) {
    return "{\"id\":%d,\"op\":\"openSession\",\"nonce\":\"%x-%x\",\"ttlMillis\":30000}"
        .formatted(id, System.nanoTime(), id);
  }

  private static String acquire(long id, long session, String lock, long waitMillis) {
    return ("{\"id\":%d,\"op\":\"acquire\",\"session\":%d,\"requestId\":%d,\"lock\":\"%s\","
            + "\"waitMillis\":%d}")
        .formatted(id, session, id, lock, waitMillis);
  }

  /** Waits for the lock and, with it, for as many new ones as one request may name. */
  private static String acquireAll(long id, long session, String lock) {
    String others =
        LongStream.range(1, LOCKS_PER_REQUEST)
            .mapToObj(i -> ",\"%s/%d/%d\"".formatted(lock, id, i))
            .collect(Collectors.joining());
    return ("{\"id\":%d,\"op\":\"acquireAll\",\"session\":%d,\"requestId\":%d,"
            + "\"locks\":[\"%s\"%s],\"waitMillis\":-1}")
        .formatted(id, session, id, lock, others);
  }

  private static void send(Socket socket, int count, LongFunction<String> message)
      throws IOException {
    OutputStream out = socket.getOutputStream();
    for (long i = 0; i < count; i++) {
      byte[] body = message.apply(i).getBytes(StandardCharsets.UTF_8);
      out.write(
          ByteBuffer.allocate(Integer.BYTES + body.length).putInt(body.length).put(body).array());
    }
  }
}
