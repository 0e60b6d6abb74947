package io.holdfast.client.internal.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The certificates and the private key in a PEM file. As in OpenSSL, a block starts with a line
 * that begins with {@code -----BEGIN}, and all other text is ignored.
 *
 * <p>A block with an unknown label is refused. The JDK would trust an {@code OLD CERTIFICATE}, and
 * skipping a {@code TRUSTED CERTIFICATE} would lose its rejection of a CA. Errors name the file,
 * and quote nothing but a label.
 */
public final class PemFile {
  public static final int BYTES_MAX = 4 * 1024 * 1024;

  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 #]+)-----");

  /** OpenSSL skips such a block silently, which may show only when its CA is first needed. */
  private static final Pattern INDENTED = Pattern.compile("[ \t]+-----BEGIN ");

  private static final Pattern CERTIFICATE = Pattern.compile("(X509 )?CERTIFICATE");
  private static final Pattern KEY = Pattern.compile(".*PRIVATE KEY");
  private static final Pattern IGNORED =
      Pattern.compile(".* PARAMETERS|.*PUBLIC KEY|.*CERTIFICATE REQUEST|X509 CRL");

  private final Path file;
  private final List<Block> blocks;

  /**
   * One block.
   *
   * @param label such as {@code PRIVATE KEY}
   * @param base64 what is between its first and its last line
   */
  public record Block(String label, String base64) {
    public byte[] der() {
      return Base64.getDecoder().decode(base64.replaceAll("\\s", ""));
    }

    /** The block alone, as PEM. */
    public String pem() {
      return "-----BEGIN " + label + "-----\n" + base64.strip() + "\n-----END " + label + "-----\n";
    }

    @Override
    public String toString() {
      return label;
    }
  }

  private PemFile(Path file, List<Block> blocks) {
    this.file = file;
    this.blocks = blocks;
  }

  /** Reads a file or pipe, and {@linkplain #parse parses} it. */
  public static PemFile read(Path file) throws IOException {
    String text;
    try {
      text = TextFile.read(file, BYTES_MAX);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read as PEM: " + e.getMessage(), e);
    }
    return parse(file, text);
  }

  /**
   * Splits the text of a file into blocks.
   *
   * @throws IOException if a block is indented, is incomplete or has an unknown label
   */
  public static PemFile parse(Path file, String text) throws IOException {
    // Files that were concatenated may each have a byte order mark.
    List<String> lines = List.of(text.replaceAll("(?md)^(-----END .*\n)\uFEFF", "$1").split("\n"));
    List<Block> blocks = new ArrayList<>();
    for (int at = 0; at < lines.size(); at++) {
      String place = file + ", line " + (at + 1);
      if (INDENTED.matcher(lines.get(at)).lookingAt()) {
        throw new IOException(place + ": the block is indented; unindent it or comment it out");
      }
      if (lines.get(at).startsWith("-----BEGIN ")) {
        blocks.add(block(place, lines.subList(at, lines.size())));
      }
    }
    return new PemFile(file, blocks);
  }

  private static Block block(String place, List<String> lines) throws IOException {
    Matcher begin = BEGIN.matcher(lines.get(0).stripTrailing());
    if (!begin.matches()) {
      throw new IOException(place + ": the block is damaged; BEGIN needs a line of its own");
    }
    String label = begin.group(1);
    if (!is(CERTIFICATE, label) && !is(KEY, label) && !is(IGNORED, label)) {
      throw new IOException(
          place + ": the label " + label + " is not supported; convert the block or remove it");
    }
    List<String> body = lines.stream().skip(1).takeWhile(it -> !it.startsWith("-----")).toList();
    int end = 1 + body.size();
    if (end == lines.size() || !lines.get(end).strip().equals("-----END " + label + "-----")) {
      throw new IOException(place + ": the " + label + " is damaged; it has no END line");
    }
    if (is(CERTIFICATE, label) && body.stream().anyMatch(String::isBlank)) { // OpenSSL refuses it.
      throw new IOException(place + ": the " + label + " is damaged; it has an empty line");
    }
    return new Block(label, String.join("\n", body));
  }

  private static boolean is(Pattern kind, String label) {
    return kind.matcher(label).matches();
  }

  Path path() {
    return file;
  }

  /**
   * All certificates, in order.
   *
   * @throws IOException if there is none, or one is damaged
   */
  public List<Certificate> certificates() throws IOException {
    List<Certificate> found = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Block block : blocks) {
        if (is(CERTIFICATE, block.label())) {
          byte[] pem = block.pem().getBytes(UTF_8);
          found.add(factory.generateCertificate(new ByteArrayInputStream(pem)));
        }
      }
    } catch (CertificateException e) {
      throw new IOException(file + ": certificate " + (found.size() + 1) + " is damaged", e);
    }
    if (found.isEmpty()) {
      throw missing("certificate");
    }
    return found;
  }

  /**
   * The first private key.
   *
   * @throws IOException if there is none, or it has a password
   */
  public Block privateKey() throws IOException {
    Block key =
        blocks.stream()
            .filter(block -> is(KEY, block.label()))
            .findFirst()
            .orElseThrow(() -> missing("private key"));
    if (key.label().startsWith("ENCRYPTED") || key.base64().contains("Proc-Type:")) {
      throw encrypted();
    }
    try {
      key.der();
    } catch (IllegalArgumentException e) {
      throw new IOException(file + ": the private key is damaged", e);
    }
    return key;
  }

  private IOException encrypted() {
    return new IOException(
        file
            + " holds no private key without a password; 'openssl pkcs8 -topk8"
            + " -nocrypt -in "
            + file
            + "' writes one");
  }

  private IOException missing(String what) {
    String instead = blocks.isEmpty() ? "no line begins with -----BEGIN" : "it has only " + blocks;
    return new IOException(file + " holds no " + what + ": " + instead);
  }
}
