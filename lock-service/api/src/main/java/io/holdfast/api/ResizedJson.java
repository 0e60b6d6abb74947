package io.holdfast.api;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/** The fields of {@link Reply.Resized}. */
final class ResizedJson {
  private ResizedJson() {}

  static void write(JsonGenerator json, Reply.Resized resized) throws IOException {
    json.writeStringField("lock", resized.lock());
    json.writeNumberField("limit", resized.limit());
    json.writeNumberField("previousLimit", resized.previousLimit());
    json.writeNumberField("cancelledWaits", resized.cancelledWaits());
  }

  static Reply.Resized read(JsonFields fields, boolean repeated) {
    return new Reply.Resized(
        fields.requiredLock("lock"),
        fields.requiredInt("limit", 1, Limits.PERMITS_MAX),
        ReplyJson.count(fields, "previousLimit"),
        ReplyJson.count(fields, "cancelledWaits"),
        repeated);
  }
}
