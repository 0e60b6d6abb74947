package io.holdfast.cli.cluster;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Java that runs this program, for further processes of the same kind. */
public final class RunningJava {
  /** Variables from which every JVM takes options by itself. */
  private static final List<String> OPTION_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final Pattern COLLECTOR =
      Pattern.compile("-XX:\\+Use(Serial|G1|Parallel|Z|Shenandoah|Epsilon)GC");

  private RunningJava() {}

  /**
   * Adds the serial collector to the options of a child JVM, unless they or the environment that it
   * inherits name a collector: Java refuses to start with two.
   */
  public static List<String> withCollector(List<String> options) {
    return withCollector(options, System.getenv());
  }

  static List<String> withCollector(List<String> options, Map<String, String> environment) {
    Stream<String> inherited =
        OPTION_VARIABLES.stream().map(name -> environment.getOrDefault(name, ""));
    return Stream.concat(options.stream(), inherited).anyMatch(COLLECTOR.asPredicate())
        ? List.copyOf(options)
        : Stream.concat(Stream.of("-XX:+UseSerialGC"), options.stream()).toList();
  }

  /** The options that the launcher gives a peer; none if this program was started without it. */
  public static List<String> peerOptions() {
    String options = System.getProperty("holdfast.peer-options");
    return options == null ? List.of() : List.of(options.strip().split("\\s+"));
  }

  /**
   * The options with which a child JVM finds this program's classes. The launcher names its
   * class-data archive, with which the child starts faster too. An archive is used only if the
   * class path begins with its jars: a program with another class path names those in {@code
   * holdfast.archived-jars}.
   */
  public static List<String> classOptions() {
    return classOptions(System.getProperties());
  }

  static List<String> classOptions(Properties properties) {
    List<String> options = new ArrayList<>();
    String classes = properties.getProperty("holdfast.classes");
    if (classes != null) {
      options.add("-XX:SharedArchiveFile=" + classes);
      options.add("-Xlog:cds*=off");
    }
    String bootJars = properties.getProperty("holdfast.boot-jars");
    if (bootJars != null) {
      options.add("-Xbootclasspath/a:" + bootJars); // as when the archive was made
    }
    String archived = properties.getProperty("holdfast.archived-jars");
    String own = properties.getProperty("java.class.path");
    options.add("-cp");
    options.add(archived == null ? own : archived + File.pathSeparator + own);
    return options;
  }

  /** What a user types to start Holdfast, for the commands that are printed to be run again. */
  public static String launcher() {
    return Boolean.getBoolean("holdfast.installed") ? "holdfast" : "./holdfast";
  }

  /** The path of the program {@code java}. */
  public static String program() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }
}
