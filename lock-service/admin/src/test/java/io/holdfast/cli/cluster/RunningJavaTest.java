package io.holdfast.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunningJavaTest {
  @Test
  void theJarsOfAClassArchiveStandFirstOnAChildsClassPath() {
    Properties properties = new Properties();
    properties.setProperty("java.class.path", "own");
    assertThat(RunningJava.classOptions(properties)).containsExactly("-cp", "own");

    properties.setProperty("holdfast.classes", "a.jsa");
    properties.setProperty("holdfast.boot-jars", "signed.jar");
    properties.setProperty("holdfast.archived-jars", "a.jar");
    assertThat(RunningJava.classOptions(properties))
        .contains("-XX:SharedArchiveFile=a.jsa", "-Xbootclasspath/a:signed.jar")
        .endsWith("-cp", "a.jar" + File.pathSeparator + "own");
  }

  @ParameterizedTest
  @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
  void aChildKeepsTheCollectorOfItsEnvironment(String variable) {
    assertThat(RunningJava.withCollector(List.of("-Xmx1g"), Map.of(variable, "-Da=b -XX:+UseG1GC")))
        .containsExactly("-Xmx1g");
  }

  @Test
  void aChildKeepsTheCollectorOfItsOptions() {
    assertThat(RunningJava.withCollector(List.of("-XX:+UseZGC"), Map.of()))
        .containsExactly("-XX:+UseZGC");
  }

  @Test
  void otherwiseItGetsTheSerialCollector() {
    assertThat(RunningJava.withCollector(List.of("-XX:+UseGCOverheadLimit"), Map.of()))
        .containsExactly("-XX:+UseSerialGC", "-XX:+UseGCOverheadLimit");
  }
}
