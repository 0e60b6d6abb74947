package io.holdfast.locks.codec;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A number kept beside each remembered answer, so that a request id used for a second, different
 * request is noticed instead of answered with the first one's result. It uses {@link
 * String#hashCode} and arithmetic, which are specified and therefore equal on every peer. The hash
 * of a record or an enum is not.
 */
public enum Fingerprint {
  /** Similar requests can collide: token 35 of lock {@code a} and token 4 of lock {@code b} do. */
  LINEAR,
  /** Requests collide only by chance. */
  SCRAMBLED;

  /** 2^32 divided by the golden ratio. */
  private static final int ODD = 0x9e3779b9;

  /** Whether this command was remembered, at the present feature level or an earlier one. */
  public boolean matches(Command command, int remembered) {
    return of(command) == remembered || LINEAR.of(command) == remembered;
  }

  /**
   * Whether a request that was remembered while a peer of the first release was there is this
   * command: the owner had other words then, see {@link Command.Acquire#former()}.
   *
   * @param answer its answer; null while it waits
   */
  public static boolean isFormer(Command command, int remembered, @Nullable CommandResult answer) {
    if (command instanceof Command.Acquire acquire) {
      return LINEAR.of(acquire.former()) == remembered;
    } else if (command instanceof Command.AcquireAll acquire) {
      return LINEAR.of(acquire.former()) == remembered;
    } else if (command instanceof Command.Release release) {
      return release.outcome() == null
          && new CommandResult.Released(release.lock(), release.token()).equals(answer);
    } else if (command instanceof Command.Publish publish) {
      return new CommandResult.Published(publish.lock(), publish.token()).equals(answer);
    }
    return false;
  }

  public int of(Command command) {
    if (command instanceof Command.Acquire acquire) {
      int plain = mix(mix(mix(1, acquire.owner()), acquire.lock()), acquire.mode());
      return acquire.period() == null
          ? plain
          : mix(plain, Long.toString(acquire.period().periodMillis()));
    } else if (command instanceof Command.AcquireAll acquire) {
      return mix(mix(2, acquire.owner()), acquire.items());
    } else if (command instanceof Command.Release release) {
      int plain = mix(mix(mix(3, release.owner()), release.lock()), release.token());
      return release.outcome() == null ? plain : mix(plain, release.outcome().wireName());
    } else if (command instanceof Command.Publish publish) {
      return mix(
          mix(mix(mix(4, publish.owner()), publish.lock()), publish.token()), publish.value());
    }
    throw new IllegalArgumentException("takes effect once by itself: " + command);
  }

  private int mix(int hash, List<Command.Item> items) {
    int mixed = hash;
    for (Command.Item item : items) {
      mixed = mix(mix(mixed, item.lock()), item.mode());
    }
    return mixed;
  }

  private int mix(int hash, LockName lock) {
    return mix(hash, lock.value());
  }

  private int mix(int hash, FencingToken token) {
    return mix(hash, Long.hashCode(token.value()));
  }

  private int mix(int hash, AcquireMode mode) {
    return mix(mix(hash, (int) (Fields.numberOf(mode) - 1)), mode.limit());
  }

  private int mix(int hash, LockValue value) {
    return this == LINEAR
        ? mix(hash, value.hashCode())
        : mix(hash, new String(value.toByteArray(), StandardCharsets.ISO_8859_1));
  }

  private int mix(int hash, String text) {
    if (this == LINEAR) {
      return mix(hash, text.hashCode());
    }
    int mixed = mix(hash, text.length());
    for (char c : text.toCharArray()) {
      mixed = mix(mixed, c);
    }
    return mixed;
  }

  private int mix(int hash, int value) {
    if (this == LINEAR) {
      return 31 * hash + value;
    }
    return Integer.rotateLeft(hash * ODD + value, 15) * ODD;
  }
}
