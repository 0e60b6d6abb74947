package io.holdfast.chaos.containers;

import java.io.IOException;

/** An image could be neither built nor pulled, so no run in containers can start. */
public final class ImageException extends IOException {
  private static final long serialVersionUID = 1;

  ImageException(String message, Throwable cause) {
    super(message, cause);
  }
}
