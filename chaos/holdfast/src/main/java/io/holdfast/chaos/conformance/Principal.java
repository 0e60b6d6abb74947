package io.holdfast.chaos.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.http.HttpApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * An entry of a principals file.
 *
 * @param allowed its permissions on all locks
 */
record Principal(String name, String token, List<String> allowed) {
  /** Replaces the file in one step, because a peer may read it at any time. */
  static void write(Path file, List<Principal> principals) throws IOException {
    ObjectNode root = HttpApi.object();
    ArrayNode rows = root.putArray("principals");
    for (Principal principal : principals) {
      ObjectNode row = rows.addObject().put("name", principal.name());
      row.putArray("tokenSha256").add(principal.hash());
      ObjectNode permission = row.putArray("permissions").addObject().put("prefix", "");
      principal.allowed().forEach(permission.putArray("allow")::add);
    }
    Path draft = file.resolveSibling(file.getFileName() + ".tmp");
    Files.move(Files.writeString(draft, HttpApi.text(root)), file, StandardCopyOption.ATOMIC_MOVE);
  }

  private String hash() throws IOException {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IOException("cannot hash a token: " + e.getMessage(), e);
    }
  }
}
