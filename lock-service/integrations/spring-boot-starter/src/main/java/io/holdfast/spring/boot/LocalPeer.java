package io.holdfast.spring.boot;

/** The state of the peer in this application, for classes that must also load without one. */
interface LocalPeer {
  boolean isLive();

  boolean isReady();

  String status();
}
