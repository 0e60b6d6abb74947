package io.holdfast.locks.command;

/** A result that refers to one lock, and so keeps its name in memory. */
public interface NamesLock {
  LockName lock();
}
