package io.holdfast.checker.truth;

import org.jspecify.annotations.Nullable;

/** A request to one object. */
record Call(int process, String key, String function, @Nullable Object input) {}
