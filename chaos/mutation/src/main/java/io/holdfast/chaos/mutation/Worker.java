package io.holdfast.chaos.mutation;

import io.holdfast.chaos.sim.SimOutcome;
import io.holdfast.chaos.sim.plan.SimOptions;
import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Timer;
import java.util.TimerTask;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.RecordComponentNode;

/** The JVM of a {@link WorkerProcess}: reads requests from standard input and writes results. */
public final class Worker {
  /** The exit code of {@code -XX:+ExitOnOutOfMemoryError}. */
  static final int OUT_OF_MEMORY = 3;

  static final int TIMED_OUT = 4;

  /**
   * A blocked thread uses no CPU time, so the wall clock has a limit too, this many times longer.
   */
  private static final int WALL_CLOCK_FACTOR = 30;

  private static final long WATCH_PERIOD_MILLIS = 500;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final BitSet REACHED = new BitSet();

  private static @Nullable Instrumentation instrumentation;

  /**
   * A run to execute.
   *
   * @param classFiles replace the classes of these names first, until they are replaced again
   */
  record Request(Map<String, byte[]> classFiles, Run run, Duration cpuMax)
      implements Serializable {}

  private Worker() {}

  /** Called by the JVM, because this class is also its agent. */
  public static void premain(String arguments, Instrumentation given) {
    instrumentation = given;
  }

  /** Called by {@link Probes}. */
  public static void reached(int mutant) {
    REACHED.set(mutant);
  }

  /** Serves requests until the input ends. */
  public static void main(String[] arguments)
      throws IOException, ClassNotFoundException, UnmodifiableClassException {
    ObjectOutputStream results = new ObjectOutputStream(System.out);
    results.flush();
    System.setOut(System.err);
    Timer timer = new Timer("watchdog", true);
    try (ObjectInputStream requests = new ObjectInputStream(System.in)) {
      while (true) {
        Request request = (Request) requests.readObject();
        replace(request.classFiles());
        TimerTask watchdog = watchdog(request.cpuMax());
        timer.schedule(watchdog, 0, WATCH_PERIOD_MILLIS);
        Run.Result result = execute(request.run());
        watchdog.cancel();
        results.reset();
        results.writeObject(result);
        results.flush();
      }
    } catch (EOFException parentHasEnded) {
      Runtime.getRuntime().halt(0);
    }
  }

  /** Initialises each class first, so that its constants come from the unchanged code. */
  private static void replace(Map<String, byte[]> classFiles)
      throws ClassNotFoundException, UnmodifiableClassException {
    List<ClassDefinition> definitions = new ArrayList<>();
    for (Map.Entry<String, byte[]> file : classFiles.entrySet()) {
      byte[] classFile = withoutComponentAnnotations(file.getValue());
      definitions.add(new ClassDefinition(Class.forName(file.getKey()), classFile));
    }
    Objects.requireNonNull(instrumentation)
        .redefineClasses(definitions.toArray(ClassDefinition[]::new));
  }

  /**
   * HotSpot 17 corrupts a record that it redefines if a component has a type annotation, such as
   * {@code @Nullable}.
   */
  private static byte[] withoutComponentAnnotations(byte[] classFile) {
    ClassNode type = new ClassNode();
    new ClassReader(classFile).accept(type, 0);
    if (type.recordComponents == null) {
      return classFile;
    }
    for (RecordComponentNode component : type.recordComponents) {
      component.visibleTypeAnnotations = null;
      component.invisibleTypeAnnotations = null;
    }
    ClassWriter writer = new ClassWriter(0);
    type.accept(writer);
    return writer.toByteArray();
  }

  private static Run.Result execute(Run run) {
    REACHED.clear();
    long began = THREADS.getCurrentThreadCpuTime();
    String check = null;
    String message = "";
    long hash = 0;
    try {
      SimOutcome outcome = run.attack().run(run.seed(), SimOptions.DRAWN);
      hash = outcome.hash();
      var violation = outcome.violation();
      if (violation != null) {
        check = violation.check();
        message = violation.message();
      }
    } catch (RuntimeException | AssertionError | StackOverflowError uncaught) {
      check = "uncaught";
      message = uncaught.toString();
    }
    return new Run.Result(check, message, hash, THREADS.getCurrentThreadCpuTime() - began, REACHED);
  }

  /** Limits the CPU time of the calling thread, which the machine's load does not inflate. */
  @SuppressWarnings("deprecation") // Thread.threadId() needs Java 19.
  private static TimerTask watchdog(Duration cpuMax) {
    long thread = Thread.currentThread().getId();
    long cpuBegan = THREADS.getThreadCpuTime(thread);
    long began = System.nanoTime();
    return new TimerTask() {
      @Override
      public void run() {
        if (THREADS.getThreadCpuTime(thread) - cpuBegan > cpuMax.toNanos()
            || System.nanoTime() - began > WALL_CLOCK_FACTOR * cpuMax.toNanos()) {
          Runtime.getRuntime().halt(TIMED_OUT);
        }
      }
    };
  }
}
