package io.holdfast.dist;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code bin/holdfast} gives Java. */
@Tag("slow")
class LauncherTest {
  @TempDir private Path home;

  @BeforeEach
  void install() throws IOException {
    Files.createDirectories(home.resolve("bin"));
    Files.copy(Path.of("bin", "holdfast"), home.resolve("bin/holdfast"));
    Files.createFile(home.resolve("holdfast-cli.jar"));
    Path java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\necho \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
  }

  @Test
  void thePeerOfAPodHasTheOptionsOfAnyPeer() throws IOException {
    List<String> options = options("server", "");
    assertThat(options).contains("-XX:+ExitOnOutOfMemoryError").anyMatch(o -> o.startsWith("-Xmx"));
    assertThat(options("pod", "")).isEqualTo(options);
  }

  @Test
  void localPeersHaveTheOptionsOfAnyPeer() throws IOException {
    String server = String.join(" ", options("server", "-Xmx64m"));
    String ofPeer = server.substring(server.indexOf("-XX:-UsePerfData"), server.indexOf(" -cp"));
    assertThat(ofPeer).endsWith(" -Xmx64m");

    for (String command : List.of("dev", "demo")) {
      assertThat(String.join(" ", options(command, "-Xmx64m")))
          .contains("-Dholdfast.peer-options=" + ofPeer + " -cp");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "HOLDFAST_JAVA_OPTS"})
  void theCallersCollectorReplacesTheSerialOne(String variable) throws IOException {
    Files.createFile(home.resolve("holdfast-checker.jar"));
    Files.createFile(home.resolve("holdfast-chaos.jar"));
    for (String command : List.of("server", "dev", "status", "check", "simulate")) {
      assertThat(seenByJava(variable + "=-XX:+UseG1GC sh $0 " + command, "$*"))
          .contains(" -cp ")
          .doesNotContain("UseSerialGC", "-Xmn", "NewSize");
      assertThat(seenByJava(variable + "=-XX:+UseGCOverheadLimit sh $0 " + command, "$*"))
          .contains(command.equals("server") ? "-XX:+UseG1GC" : "-XX:+UseSerialGC");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "HOLDFAST_JAVA_OPTS, '', G1",
    "HOLDFAST_JAVA_OPTS, -XX:ActiveProcessorCount=1, G1",
    "HOLDFAST_JAVA_OPTS, -Xmx3g, G1",
    "HOLDFAST_JAVA_OPTS, -Xmx129m, G1",
    "HOLDFAST_JAVA_OPTS, -Xmn100m, G1",
    "HOLDFAST_JAVA_OPTS, -Xmx128m, Serial",
    "HOLDFAST_JAVA_OPTS, -XX:+UseSerialGC, Serial",
    "HOLDFAST_JAVA_OPTS, -XX:-UseG1GC, Serial",
    "HOLDFAST_JAVA_OPTS, @serial, Serial",
    "JAVA_TOOL_OPTIONS, -XX:VMOptionsFile=serial, Serial",
    "JAVA_TOOL_OPTIONS, -XX:+UseSerialGC, Serial",
    "JAVA_TOOL_OPTIONS, -XX:+UseParallelGC, Parallel",
    "JAVA_TOOL_OPTIONS, -Xms1g -Xmx1g, G1",
    "JAVA_TOOL_OPTIONS, -Xms1g -Xmx1g -XX:+UseG1GC, G1"
  })
  void javaAcceptsAPeersOptionsBesideThoseOfItsOperator(
      String variable, String own, String collector) throws IOException {
    Files.writeString(home.resolve("serial"), "-XX:+UseSerialGC\n");
    Files.writeString(
        home.resolve("runtime/bin/java"),
        "#!/bin/sh\nall=$*\nexec '%s/bin/java' ${all%%%% -cp *} -Xlog:gc -version\n"
            .formatted(System.getProperty("java.home")));
    ProcessBuilder builder = new ProcessBuilder("sh", "bin/holdfast", "server");
    builder.directory(home.toFile()).redirectErrorStream(true).environment().put(variable, own);

    assertThat(builder.start().getInputStream())
        .asString(StandardCharsets.UTF_8)
        .contains("Using " + collector, "Runtime Environment")
        .doesNotContainIgnoringCase("warning");
  }

  @Test
  void localPeersUseG1AlthoughTheirCommandDoesNot() throws IOException {
    assertThat(String.join(" ", options("dev", "")).split("-Dholdfast.peer-options=", -1))
        .satisfiesExactly(
            command -> assertThat(command).contains("UseSerialGC").doesNotContain("G1"),
            peers -> assertThat(peers).contains("UseG1GC").doesNotContain("Serial"));
  }

  @Test
  void whatRootPreparesUnderTheUnitsUmaskIsReadableByThePeer() throws IOException {
    Files.writeString(
        home.resolve("runtime/bin/java"),
        "#!/bin/sh\nfor o; do case $o in -XX:ArchiveClassesAtExit=*) : >\"${o#*=}\" ;; esac; done\n");

    Process launcher =
        new ProcessBuilder("sh", "-c", "umask 077; sh $0 server", home + "/bin/holdfast").start();

    assertThat(launcher.onExit().join().exitValue()).isZero();
    for (String file : List.of("classes.jsa", "classes.jsa.for")) {
      assertThat(Files.getPosixFilePermissions(home.resolve(file)))
          .contains(PosixFilePermission.OTHERS_READ);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 2, true", "9, 2, false", "0, 1, true"})
  void theClassArchiveGetsASecondAttemptAfterACrash(int crashes, int attempts, boolean archived)
      throws IOException {
    Files.writeString(
        home.resolve("runtime/bin/java"),
        """
        #!/bin/sh
        case $* in *ClassTraining) echo >>"$0.attempts" ;; *) exit ;; esac
        for o; do
          case $o in -XX:ArchiveClassesAtExit=*) archive=${o#*=} ;; -XX:ErrorFile=*) log=${o#*=} ;; esac
        done
        [ $(wc -l <"$0.attempts") -gt %d ] || { : >"$log"; exit 134; }
        : >"$archive"
        """
            .formatted(crashes));

    Process launcher = new ProcessBuilder("sh", home + "/bin/holdfast", "server").start();

    assertThat(launcher.onExit().join().exitValue()).isZero();
    assertThat(Files.readAllLines(home.resolve("runtime/bin/java.attempts"))).hasSize(attempts);
    assertThat(Files.exists(home.resolve("classes.jsa"))).isEqualTo(archived);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "once", "status", "snapshot", "check", "--version"})
  void aCommandThatRunsNoPeerWaitsForNoArchive(String command) throws IOException {
    Files.createFile(home.resolve("holdfast-checker.jar"));

    assertThat(seenByJava("sh $0 " + command, "started")).isEqualTo("started");
    assertThat(home).isDirectoryNotContaining("glob:**.jsa*");
  }

  @ParameterizedTest
  @CsvSource({"202001010000, true", "201901010000, false", "202101010000, false"})
  void anArchiveIsUsedOnlyWhileItsJarsKeepTheirTimes(String time, boolean used) throws IOException {
    String call =
        ("cd ${0%%/*}/..; touch -t 202001010000 *.jar; touch classes.jsa.new; sh $0 server;"
                + " touch -t %s *.jar; sh $0 snapshot")
            .formatted(time);

    assertThat(seenByJava(call, "$*").contains("-XX:SharedArchiveFile")).isEqualTo(used);
  }

  @Test
  void anArchiveThatWasNotMadeIsReported() throws IOException {
    assertThat(seenByJava("echo $(sh $0 prepare 2>&1; echo $?)", ""))
        .contains("client.jsa was not made", "client.jsa.log")
        .endsWith(" 2");
  }

  @Test
  void twoCommandsThatPrepareAtOnceBothSucceedAndTrainOnce() throws IOException {
    String java =
        ">>\"$0.runs\"; sleep 0.2; for o; do case $o in -XX:ArchiveClassesAtExit=* |"
            + " -XX:SharedArchiveFile=* | -XX:DumpLoadedClassList=*) echo A >\"${o#*=}\" ;; esac; done";

    assertThat(seenByJava("echo $(sh $0 prepare && echo ok & sh $0 prepare && echo ok)", java))
        .isEqualTo("ok ok");
    // One run for the peer's archive, two for that of the clients.
    assertThat(Files.readAllLines(home.resolve("runtime/bin/java.runs"))).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-Xms4m", "-Xmx4m", "-Xmn2m", "-XX:InitialHeapSize=4m", "-XX:+UseZGC"})
  void aJobsWrapperLeavesTheHeapToACallerWhoSizesIt(String own) throws IOException {
    assertThat(options("lock", "")).contains("-XX:NewSize=4m");
    assertThat(options("lock", own)).doesNotContain("-XX:NewSize=4m");
    assertThat(seenByJava("JAVA_TOOL_OPTIONS=" + own + " sh $0 lock", "$*"))
        .contains("Main lock")
        .doesNotContain("-XX:NewSize");
  }

  @Test
  void aCommandThatIsNotInstalledSaysWhereToFindIt() throws IOException {
    assertThat(seenByJava("sh $0 check 2>&1", "")).contains("not installed", "Debian package");
    assertThat(seenByJava("sh $0 compare 2>&1", "")).contains("in a checkout");
  }

  @Test
  void theHarnessUsesTheEngineOfTheDockerCommand() throws IOException {
    Files.createFile(home.resolve("holdfast-chaos.jar"));
    Path docker = Files.writeString(home.resolve("bin/docker"), "#!/bin/sh\necho of-context\n");
    assertThat(docker.toFile().setExecutable(true)).isTrue();
    String call = " PATH=${0%/*}:$PATH sh $0 chaos run";

    assertThat(seenByJava("DOCKER_HOST=" + call, "$DOCKER_HOST")).isEqualTo("of-context");
    assertThat(seenByJava("DOCKER_HOST=own" + call, "$DOCKER_HOST")).isEqualTo("own");
  }

  @Test
  void theReaperIsDisabledUnlessTheCallerWantsIt() throws IOException {
    Files.createFile(home.resolve("holdfast-chaos.jar"));
    String call = "DOCKER_HOST=own TESTCONTAINERS_RYUK_DISABLED=%s sh $0 chaos run";
    String disabled = "$TESTCONTAINERS_RYUK_DISABLED";

    assertThat(seenByJava(call.formatted(""), disabled)).isEqualTo("true");
    assertThat(seenByJava(call.formatted("false"), disabled)).isEqualTo("false");
  }

  @Test
  void withoutARegistryTheLauncherInstallsNothingAndSaysWhatToRun() throws IOException {
    Files.createFile(home.resolve("holdfast-chaos.jar"));
    Path docker = Files.createDirectories(home.resolve("docker"));
    for (String file : List.of("base-image.sh", "Dockerfile")) {
      Files.copy(Path.of("../../docker", file), docker.resolve(file), COPY_ATTRIBUTES);
    }
    Map<String, String> commands =
        Map.of("docker", "[ $1 = info ]", "id", "echo 0", "apt-get", "echo INSTALLED");
    for (Map.Entry<String, String> command : commands.entrySet()) {
      Path file = home.resolve("bin").resolve(command.getKey());
      Files.writeString(file, "#!/bin/sh\n" + command.getValue() + "\n");
      assertThat(file.toFile().setExecutable(true)).isTrue();
    }
    // A debootstrap of this machine is in sbin.
    String call = "PATH=${0%/*}:/usr/bin:/bin sh $0 chaos run --system a.json 2>&1 | tr '\\n' ' '";

    assertThat(seenByJava(call, ""))
        .contains("apt-get install debootstrap")
        .doesNotContain("INSTALLED");
  }

  @Test
  void aChainOfRelativeLinksLeadsToTheInstallation() throws IOException {
    Path links = Files.createDirectories(home.resolve("usr/bin"));
    Files.createSymbolicLink(links.resolve("second"), Path.of("../../bin/holdfast"));
    Files.createSymbolicLink(links.resolve("first"), Path.of("second"));

    assertThat(lastLine(new ProcessBuilder("sh", "first", "status").directory(links.toFile())))
        .contains(" -cp " + home.toRealPath() + "/holdfast-cli.jar");
  }

  @Test
  void aPeerStartsWithHalfOfItsHeapUnlessItsOperatorSizesIt() throws IOException {
    List<String> options = options("server", "");
    String max = options.stream().filter(it -> it.startsWith("-Xmx")).findFirst().orElseThrow();
    assertThat(options).contains("-Xms" + Integer.parseInt(max.replaceAll("\\D", "")) / 2 + "m");
    for (String own : List.of("-Xmx64m", "-XX:MaxHeapSize=64m", "-XX:+UseG1GC")) {
      assertThat(options("server", own))
          .contains(own)
          .noneMatch(option -> option.startsWith("-Xms"));
    }
  }

  @Test
  void aJavaOfUnknownVersionIsAllowedNativeAccess() throws IOException {
    String option = "--enable-native-access=ALL-UNNAMED";
    assertThat(options("server", "")).contains(option);
    Files.writeString(home.resolve("runtime/release"), "JAVA_VERSION=\"17.0.1\"\n");
    assertThat(options("server", "")).doesNotContain(option);
  }

  @Test
  void aSmallHeapHasASmallYoungGeneration() throws IOException {
    assertThat(options("server", "-Xmx1g -Xmx64m -Dname=m")).contains("-Xmn4m");
  }

  @Test
  void jarsOfAFormerVersionAreNotLoaded() throws IOException {
    Files.createDirectories(home.resolve("lib"));
    for (String jar : List.of("holdfast-server-1.jar", "holdfast-server-2.jar")) {
      Files.createFile(home.resolve("lib").resolve(jar));
    }
    Files.writeString(
        home.resolve("jars"), "11 5 holdfast-cli.jar\n22 6 lib/holdfast-server-2.jar\n");
    assertThat(options("status", ""))
        .contains(home + "/holdfast-cli.jar:" + home + "/lib/holdfast-server-2.jar");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sh", "bash --posix"})
  void theCallersVariablesStayAsTheyAre(String shell) throws IOException {
    String call = "env SHELLOPTS=hashall release=1.2 home=\"it's\" java=j " + shell + " $0 lock";

    assertThat(seenByJava(call, "$release $home $java")).isEqualTo("1.2 it's j");
  }

  @Test
  void withoutALocaleArgumentsAreReadAsUtf8() throws IOException {
    assertThat(seenByJava("LC_ALL=C sh $0 lock $(printf 'caf\\303\\251')", "$LC_ALL $*"))
        .startsWith("C.UTF-8 ")
        .contains(" -Dholdfast.callers-locale=C ");
    assertThat(
            seenByJava(
                "LC_ALL= LANG=C.UTF-8 LC_TIME=missing sh $0 $(printf '\\303\\251')", "$LC_ALL"))
        .isEqualTo("C.UTF-8");
  }

  @Test
  void onlyCommandsThatRunAJobTakeUsr2FromTheJvm() throws IOException {
    assertThat(seenByJava("sh $0 lock x true", "x$_JAVA_SR_SIGNUM")).isEqualTo("x26");
    assertThat(seenByJava("sh $0 once x true", "x$_JAVA_SR_SIGNUM")).isEqualTo("x26");
    assertThat(seenByJava("sh $0 status", "x$_JAVA_SR_SIGNUM")).isEqualTo("x");
  }

  @ParameterizedTest
  @CsvSource({
    "unshare -pf, lock, yes",
    "unshare -pf, once, yes",
    "unshare -pf, server, no",
    "env, lock, no"
  })
  void aJobOfProcess1RunsUnderAnInit(String start, String command, String underInit)
      throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "root (to create a PID namespace)");
    Path tini = Files.writeString(home.resolve("tini"), "#!/bin/sh\nshift; INIT=yes \"$@\"\n");
    assertThat(tini.toFile().setExecutable(true)).isTrue();
    String call = "PATH=" + home + ":$PATH " + start + " sh $0 " + command;

    assertThat(seenByJava(call, "${INIT:-no}")).isEqualTo(underInit);
  }

  private String seenByJava(String call, String variables) throws IOException {
    Files.writeString(home.resolve("runtime/bin/java"), "#!/bin/sh\necho " + variables + "\n");
    return lastLine(new ProcessBuilder("sh", "-c", call, home.resolve("bin/holdfast").toString()));
  }

  private static String lastLine(ProcessBuilder builder) throws IOException {
    String all =
        new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    return all.substring(all.lastIndexOf('\n') + 1);
  }

  private List<String> options(String command, String own) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", home.resolve("bin/holdfast").toString(), command);
    builder.environment().put("HOLDFAST_JAVA_OPTS", own);
    String last = lastLine(builder);
    assertThat(last).endsWith(" " + command);
    return List.of(last.substring(0, last.length() - command.length()).split(" "));
  }
}
