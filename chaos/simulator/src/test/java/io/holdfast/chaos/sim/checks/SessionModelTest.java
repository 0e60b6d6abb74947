package io.holdfast.chaos.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.checks.SessionModel.Stored;
import io.holdfast.chaos.sim.plan.Tenancy;
import org.junit.jupiter.api.Test;

class SessionModelTest {
  private final SessionModel session =
      new SessionModel(1, "", 1_000, new Request.OpenSession("nonce", 1_000, "opener"));

  @Test
  void aTextIdMayBeForgottenOnlyAfter256LaterEvictions() {
    RequestId first = answerAndEvict("first");
    for (int later = 0; later < 256; later++) {
      assertThat(session.forgetIfLongEvicted(first)).isFalse();
      answerAndEvict("later-" + later);
    }
    assertThat(session.isOld(first)).isTrue();

    assertThat(session.forgetIfLongEvicted(first)).isTrue();
    assertThat(session.isOld(first)).isFalse();

    answerAndEvict("first");
    assertThat(session.forgetIfLongEvicted(first)).isFalse();
  }

  private RequestId answerAndEvict(String text) {
    RequestId id = RequestId.of(text);
    Request release = new Request.Release(session.id, id, "lock", "owner", 1);
    session.remember(new Stored(release, new Reply.Released("lock"), false), Tenancy.UNLIMITED);
    session.evict(id);
    return id;
  }
}
