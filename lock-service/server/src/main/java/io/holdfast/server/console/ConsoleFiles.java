package io.holdfast.server.console;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/**
 * The files of the console. They hold no data of the cluster: the page asks for that by the HTTP
 * interface, as any client does. Immutable.
 */
public final class ConsoleFiles {
  /** The file behind {@code /console}. */
  public static final String PAGE = "console.html";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "svg", "image/svg+xml");

  private static final String[] NAMES = {
    PAGE,
    "holdfast.css",
    "console.css",
    "icon.svg",
    "main.js",
    "view.js",
    "words.js",
    "peer.js",
    "access.js",
    "live.js",
    "parts.js",
    "locks.js",
    "search.js",
    "lock.js",
    "blockers.js",
    "past.js",
    "sessions.js",
    "jobs.js",
    "job.js",
    "periods.js",
    "waits.js",
    "cluster.js",
    "dialog.js",
    "free.js",
    "members.js"
  };

  private final Map<String, File> files = new LinkedHashMap<>();

  /**
   * One file.
   *
   * @param gzipped the same bytes, compressed
   */
  public record File(String contentType, byte[] plain, byte[] gzipped) {}

  /** Reads the files from the jar. */
  public ConsoleFiles() {
    for (String name : NAMES) {
      byte[] plain = read(name);
      String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
      files.put(name, new File(String.valueOf(type), plain, gzip(plain)));
    }
  }

  /**
   * What a browser has to know of every file: nothing comes from elsewhere, no script stands in the
   * page, text never becomes markup, and no other site may show the console in a frame.
   *
   * @param peers the origins of the cluster's peers, which the page may ask when this one fails
   */
  public static Map<String, String> headers(List<String> peers) {
    return Map.of(
        "content-security-policy",
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src"
            + " 'self' "
            + String.join(" ", peers)
            + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types 'none'",
        "x-frame-options",
        "DENY",
        "x-content-type-options",
        "nosniff",
        "referrer-policy",
        "no-referrer",
        "cross-origin-opener-policy",
        "same-origin",
        "cross-origin-resource-policy",
        "same-origin");
  }

  /** The file of this name, if there is one. */
  public Optional<File> find(String name) {
    return Optional.ofNullable(files.get(name));
  }

  private static byte[] read(String name) {
    try (InputStream resource = ConsoleFiles.class.getResourceAsStream(name)) {
      if (resource == null) {
        throw new IllegalStateException("the jar is missing the resource " + name);
      }
      return resource.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] gzip(byte[] plain) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
      gzip.write(plain);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return packed.toByteArray();
  }
}
