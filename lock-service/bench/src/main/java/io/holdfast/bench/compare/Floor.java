package io.holdfast.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * What any durable, replicated commit must wait for on this machine.
 *
 * @param roundTripMicros p50 of a TCP echo between two threads over loopback
 * @param fsyncMicros p50 of a write to preallocated space and its fdatasync
 */
record Floor(double roundTripMicros, double fsyncMicros) {
  private static final int ROUND_TRIPS = 5_001;
  private static final int FSYNCS = 501;
  private static final int BYTES = 200;

  static Floor measure(Path directory) throws IOException {
    return new Floor(roundTrip(), fsync(directory));
  }

  /** Two commits, each a round trip and an fsync. */
  double pairMillis() {
    return 2 * (roundTripMicros + fsyncMicros) / 1e3;
  }

  private static double roundTrip() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket listener = new ServerSocket(0, 1, loopback);
        Socket near = new Socket(loopback, listener.getLocalPort());
        Socket far = listener.accept()) {
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
      new Thread(() -> echo(far), "echo").start();
      byte[] bytes = new byte[BYTES];
      return medianMicros(
          ROUND_TRIPS,
          () -> {
            near.getOutputStream().write(bytes);
            if (near.getInputStream().readNBytes(bytes, 0, BYTES) < BYTES) {
              throw new IOException("the loopback echo ended early");
            }
          });
    }
  }

  private static void echo(Socket socket) {
    try (socket) {
      for (int i = 0; i < ROUND_TRIPS; i++) {
        socket.getOutputStream().write(socket.getInputStream().readNBytes(BYTES));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static double fsync(Path directory) throws IOException {
    Path file = Files.createTempFile(directory, "floor", ".probe");
    Files.write(file, new byte[FSYNCS * BYTES]);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
      return medianMicros(
          FSYNCS,
          () -> {
            channel.write(ByteBuffer.allocate(BYTES));
            channel.force(false);
          });
    } finally {
      Files.delete(file);
    }
  }

  interface Step {
    void run() throws IOException;
  }

  static double medianMicros(int times, Step step) throws IOException {
    long[] nanos = new long[times];
    for (int i = 0; i < times; i++) {
      long began = System.nanoTime();
      step.run();
      nanos[i] = System.nanoTime() - began;
    }
    Arrays.sort(nanos);
    return nanos[times / 2] / 1e3;
  }
}
