package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands without the fields that most tests leave empty. */
public final class TestCommands {
  private TestCommands() {}

  static Command.OpenSession open(String nonce, long ttlMillis, String metadata, String principal) {
    return new Command.OpenSession(nonce, ttlMillis, metadata, principal, "");
  }

  static Command.Acquire acquire(
      Request request,
      LockName lock,
      String owner,
      AcquireMode mode,
      long waitMillis,
      long holdMillis,
      @Nullable String actor) {
    return new Command.Acquire(
        request, lock, owner, mode, waitMillis, holdMillis, actor, false, List.of(), null);
  }

  public static Command.Release release(
      Request request, LockName lock, String owner, FencingToken token) {
    return new Command.Release(request, lock, owner, token, 0, null, null, false, false);
  }
}
