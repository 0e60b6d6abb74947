package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdditionsTest {
  @Test
  void aMemberStaysWithItsTypeAndAChangedLineReplacesTheOldOne() {
    String lock = "type 601 a/Lock java/lang/Object -";
    String lease = "type 601 a/Lease java/lang/Object -";
    String close = "  method 1 close ()V -";
    List<String> base = List.of(lock, "  method 401 close ()V -", lease, close);
    List<String> whole = List.of(lock, close, lease + " java/io/Closeable", close);

    List<String> added = Additions.of(base, whole);

    assertThat(added).isEqualTo(whole.subList(0, 3));
    assertThat(Additions.apply(base, added)).isEqualTo(whole);
  }

  @Test
  void everyReleaseCanBeStoredAsAdditionsToAnyOther() throws IOException {
    for (String recording : List.of("interfaces", "go", "python", "api/client")) {
      for (Release earlier : Release.all()) {
        List<String> base = earlier.recorded(recording);
        assertThat(Additions.of(base, base)).isEmpty();
        for (Release later : Release.all()) {
          List<String> whole = later.recorded(recording);
          HashSet<String> lost = new HashSet<>(whole);
          Additions.apply(base, Additions.of(base, whole)).forEach(lost::remove);
          assertThat(lost).as("%s of %s, based on %s", recording, later, earlier).isEmpty();
        }
      }
    }
  }
}
