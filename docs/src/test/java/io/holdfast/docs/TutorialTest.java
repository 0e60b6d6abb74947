package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.docs.Tutorial.Numbers;
import io.holdfast.docs.Tutorial.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What can be checked of the tutorials without running them. */
class TutorialTest {
  @Test
  void aJobThatRunsTwiceDiffersFromItsQuote() {
    Step step = new Step("", List.of("token 1", "skipped ..."));

    assertThat(step.differences("skipped it\ntoken 1\n", Numbers.EXACT)).isEmpty();
    assertThat(step.differences("token 1\ntoken 2\n", Numbers.EXACT))
        .containsExactly("not printed: skipped ...", "not quoted: token 2");
  }

  @Test
  void countsMayVaryButVerdictsAndExitCodesMayNot() {
    Step step = new Step("", List.of("...", "valid 1,200 operations", "exit code 0"));

    assertThat(step.differences("more\nvalid  9 operations\nexit code 0", Numbers.VARY)).isEmpty();
    assertThat(step.differences("invalid 9 operations\nexit code 1", Numbers.VARY)).hasSize(2);
  }

  @Test
  void theNightlyTutorialShowsTheDescriptorThatItCopies() {
    assertThat(Page.named("docs/tutorials/nightly-chaos.md").text())
        .contains(Page.named("docs/examples/redis-lock/redis-lock.json").text());
  }

  @Test
  void theManualShowsTheDescriptorOfConsul() {
    assertThat(Page.named("docs/other-systems.md").text())
        .contains(Page.named("docs/examples/consul/consul.json").text());
  }
}
