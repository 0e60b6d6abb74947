package io.holdfast.locks.view;

import io.holdfast.api.Holder;
import io.holdfast.locks.command.LockName;

/** A lock and how a session holds it. */
public record HoldView(LockName lock, Holder holder) {}
