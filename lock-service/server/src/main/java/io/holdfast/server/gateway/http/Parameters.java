package io.holdfast.server.gateway.http;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.vertx.core.http.HttpServerRequest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The fields of a request that stand outside its body: in the path, the query and headers. */
final class Parameters {
  static final String IDEMPOTENCY_KEY = "Idempotency-Key";

  /** Why an administrator does something, for the audit trail. */
  static final String REASON = "reason";

  static final String LAST_EVENT_ID = "Last-Event-ID";

  /** The trace that the request belongs to, by W3C Trace Context. */
  static final String TRACEPARENT = "traceparent";

  /** The value of the field {@code hint}, as JSON. */
  static final String PLUS_HINT =
      "\"a + in the query is a plus sign, not a space; write a space as %20 and a plus sign as %2B\"";

  private static final Pattern NAME_WITH_PLUS = Pattern.compile("(?:^|&)(?:prefix|lock)=[^&+]*\\+");

  private Parameters() {}

  /** Whether a name in the query has an unescaped plus, which form encoding writes for a space. */
  static boolean hasPlusInName(HttpServerRequest request) {
    String query = request.query();
    return query != null && NAME_WITH_PLUS.matcher(query).find();
  }

  /** Reads path and query, strictly. */
  static Map<String, String> of(Endpoint endpoint, HttpServerRequest request) {
    Map<String, String> fields = new LinkedHashMap<>();
    if (!endpoint.variable().isEmpty()) {
      String raw = endpoint.variableOf(request.path());
      fields.put(endpoint.variable(), decode(endpoint.variable(), raw));
    }
    query(endpoint.queryFields(), request.query(), fields);
    return fields;
  }

  private static void query(Set<String> known, @Nullable String query, Map<String, String> fields) {
    if (query == null || query.isEmpty()) {
      return;
    }
    for (String part : query.split("&", -1)) {
      int equals = part.indexOf('=');
      String name = decode("query", equals < 0 ? part : part.substring(0, equals));
      if (!known.contains(name)) {
        throw new HttpProblem(
            Reply.Failed.of(
                ErrorCode.UNKNOWN_FIELD,
                name,
                null,
                "is not a parameter of this request; "
                    + (known.isEmpty() ? "it accepts none" : "it accepts " + sorted(known))));
      }
      String value = equals < 0 ? "" : decode(name, part.substring(equals + 1));
      if (fields.put(name, value) != null) {
        throw HttpProblem.invalid(name, value, "appears twice in the query; send it once");
      }
    }
  }

  private static String decode(String field, String raw) {
    try {
      return PercentEncoding.decode(raw);
    } catch (IllegalArgumentException e) {
      throw HttpProblem.invalid(field, raw, "is not percent-encoded UTF-8: " + e.getMessage());
    }
  }

  private static String sorted(Set<String> names) {
    return String.join(", ", names.stream().sorted().toList());
  }
}
