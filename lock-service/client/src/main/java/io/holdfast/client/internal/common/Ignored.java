package io.holdfast.client.internal.common;

import io.holdfast.api.Reply;

/**
 * Ignores the result, for callers that have gone: the rest goes on by itself, or ends with the
 * session.
 */
public enum Ignored implements Completion<Reply> {
  /** The only instance. */
  INSTANCE;

  @Override
  public void succeeded(Reply reply) {
    // Done.
  }

  @Override
  public void failed(CallFailure failure) {
    // It ends with the session.
  }
}
