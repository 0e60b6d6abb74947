package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** An invalid argument that is also a text field of the protocol. */
final class InvalidFieldException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  final String field;
  final String fix;

  InvalidFieldException(String field, String fix) {
    this(field, fix, null);
  }

  InvalidFieldException(String field, String fix, @Nullable Throwable cause) {
    super(field + " " + fix, cause);
    this.field = field;
    this.fix = fix;
  }
}
