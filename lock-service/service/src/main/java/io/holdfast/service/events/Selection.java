package io.holdfast.service.events;

import io.holdfast.api.Request;

/** One lock, or all locks with a prefix. In the order of names, they follow {@code name}. */
record Selection(String name, boolean isPrefix) {
  static Selection ofLock(String lock) {
    return new Selection(lock, false);
  }

  static Selection of(Request.Watch ask) {
    return ask.lock() != null
        ? ofLock(ask.lock())
        : new Selection(ask.prefix() == null ? "" : ask.prefix(), true);
  }

  boolean contains(String lock) {
    return isPrefix ? lock.startsWith(name) : lock.equals(name);
  }
}
