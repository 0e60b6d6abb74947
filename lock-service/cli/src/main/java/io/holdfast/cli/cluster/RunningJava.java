package io.holdfast.cli.cluster;

import java.nio.file.Path;
import java.util.List;

/** The Java that runs this program, for further processes of the same kind. */
public final class RunningJava {
  private RunningJava() {}

  /** The options that the launcher gives a peer; none if this program was started without it. */
  public static List<String> peerOptions() {
    String options = System.getProperty("holdfast.peer-options");
    return options == null ? List.of() : List.of(options.split(" "));
  }

  /** The path of the program {@code java}. */
  public static String program() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }
}
