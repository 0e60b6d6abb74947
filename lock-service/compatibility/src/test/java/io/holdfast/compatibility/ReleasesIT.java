package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build offers what the last release offered, and reads what every release stored. */
@Tag("slow")
class ReleasesIT {
  @Test
  void flagsExitCodesFieldsRoutesKeysAndMetricsStay(@TempDir Path folder) throws Exception {
    Release.last().assertHolds("interfaces", Interfaces.observe(folder, Release.CHECKOUT));
  }

  @ParameterizedTest
  @MethodSource("io.holdfast.compatibility.Release#all")
  void storedDataReadsAsTheReleaseReadIt(Release release, @TempDir Path folder) throws Exception {
    Path stored = Archives.unpack(release.file("stored.zip"), folder.resolve("stored"));
    assertThat(release.recorded("stored")).isSubsetOf(StoredData.read(stored, folder).all());
  }

  static List<Release> releasesWithACluster() throws IOException {
    return Release.all().stream()
        .filter(it -> Files.exists(it.file(StoredCluster.ARCHIVE)))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("releasesWithACluster")
  void aStoredClusterServesAtLevel10WithOnePeerDown(Release release, @TempDir Path folder)
      throws Exception {
    Path stored = Archives.unpack(release.file(StoredCluster.ARCHIVE), folder.resolve("stored"));
    StoredCluster.assertServesWithOnePeerDown(stored, folder);
  }
}
