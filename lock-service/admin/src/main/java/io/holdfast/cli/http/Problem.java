package io.holdfast.cli.http;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The service did not do what was asked. The message is a sentence for people; it names the field
 * and what to do.
 */
public final class Problem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** What the caller may assume. */
  public enum Kind {
    /** Nothing took effect and asking again will not help. */
    REFUSED,
    /** It may or may not have taken effect. */
    OUTCOME_UNKNOWN,
    /** No peer could serve; nothing took effect. */
    UNAVAILABLE
  }

  private final Kind kind;
  private final String code;
  private final String field;
  private final String detail;
  private boolean followsUnknownAttempt;

  public Problem(Kind kind, String message) {
    this(kind, "", "", message);
  }

  private Problem(Kind kind, String code, String field, String detail) {
    super(code.isEmpty() ? detail : code + ": " + detail);
    this.kind = kind;
    this.code = code;
    this.field = field;
    this.detail = detail;
  }

  /** Reads an answer in {@code application/problem+json}. */
  static Problem of(int status, JsonNode body) {
    String code = body.path("error").asText("");
    String detail = body.path("detail").asText(body.path("title").asText("HTTP status " + status));
    Kind kind =
        switch (status) {
          case 503 -> Kind.UNAVAILABLE;
          case 504 -> Kind.OUTCOME_UNKNOWN;
          default -> Kind.REFUSED;
        };
    if (status == 401 && body.isEmpty()) { // The JDK drops this response's body after an upload.
      code = "unauthorized";
      detail = "credentials are missing or invalid; pass a token with --auth-token-file FILE";
    }
    return new Problem(kind, code, body.path("field").asText(""), detail);
  }

  /** The service's error code, such as {@code not-found}; empty if it gave none. */
  public String code() {
    return code;
  }

  /** Whether a member could not be added because a removed peer had its id. */
  public boolean refusesRetiredPeer() {
    return code.equals("membership-refused") && field.equals("peer");
  }

  /** The message without the error's code. */
  public String detail() {
    return detail;
  }

  Problem afterUnknownAttempt() {
    followsUnknownAttempt = true;
    return this;
  }

  /** Also true of a refusal if an earlier attempt of the same request got no answer. */
  public boolean mayHaveTakenEffect() {
    return kind == Kind.OUTCOME_UNKNOWN || followsUnknownAttempt;
  }

  public Kind kind() {
    return kind;
  }
}
