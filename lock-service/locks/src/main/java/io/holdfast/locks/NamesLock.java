package io.holdfast.locks;

/** A result that refers to one lock, and so keeps its name in memory. */
interface NamesLock {
  LockName lock();
}
