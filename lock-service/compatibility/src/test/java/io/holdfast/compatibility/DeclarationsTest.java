package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** This checkout declares what the last release declared outside Java. */
class DeclarationsTest {
  @Tag("slow") // It needs Python.
  @ParameterizedTest
  @EnumSource
  void nothingIsRemovedOrChanged(Declarations kind) throws Exception {
    Release.last().assertHolds(kind.recording(), kind.of(Release.CHECKOUT));
  }

  @Test
  void aGoFunctionMayRenameItsParametersAndGainVariadicOnes() {
    List<String> before = go("func (c *Client) Put(a, b string, f func(int, int)) error {\n}");
    assertThat(before)
        .containsExactly(
            "func *Client.Put takes [string, string, func(int, int)] and returns [error]");
    assertThat(
            go(
                """
                func (c *Client) Put(
                \tkey string, value string, // why
                \treport func(int, int), options ...Option,
                ) (err error) {
                }"""))
        .containsAll(before);
  }

  @Test
  void theNodeClientDeclaresItsExportsAndNothingPrivate() throws Exception {
    assertThat(Declarations.NODE.of(Release.CHECKOUT).all())
        .contains(
            "node: BusyError extends RefusedError",
            "node: Client has acquire(: string, ?: LockOptions): Promise<Lease>",
            "node: Client has once<T>(: UnlessObservableOrGenerator<string, T>, : JobOptions, : (: JobLease) => T): Promise<JobResult<Awaited<T>>>",
            "node: JobResult has \"superseded\"",
            "node: Lease has readonly token: number",
            "node: WaitOptions has waitMillis?: number | undefined")
        .noneMatch(fact -> fact.contains("#") || fact.contains("SessionEnded"));
  }

  private static List<String> go(String source) {
    List<String> facts = new ArrayList<>();
    GoApi.list(source, facts::add);
    return facts;
  }
}
