package io.holdfast.compatibility;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build offers what each release offered, and reads what it stored. */
@Tag("slow")
class ReleasesIT {
  private static Facts interfaces;

  @BeforeAll
  static void observeThisBuild(@TempDir Path folder) throws Exception {
    interfaces = Interfaces.observe(folder, Release.CHECKOUT);
  }

  @ParameterizedTest
  @MethodSource("io.holdfast.compatibility.Release#all")
  void flagsExitCodesFieldsRoutesKeysAndMetricsStay(Release release) throws Exception {
    release.assertHolds("interfaces", interfaces);
  }

  @ParameterizedTest
  @MethodSource("io.holdfast.compatibility.Release#all")
  void storedDataReadsAsTheReleaseReadIt(Release release, @TempDir Path folder) throws Exception {
    Path stored = Archives.unpack(release.file("stored.zip"), folder.resolve("stored"));
    release.assertHolds("stored", StoredData.read(stored, folder));
  }
}
