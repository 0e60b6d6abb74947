package io.holdfast.client.internal.files;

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
 * The certificates and the private key in a PEM file. Text around the blocks and blocks of other
 * kinds are ignored, so one file may hold both. Errors name the file and never quote it.
 */
public final class PemFile {
  private static final int BYTES_MAX = 4 * 1024 * 1024;
  private static final byte DER_SEQUENCE = 0x30;
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");

  private final Path file;
  private final byte[] bytes;
  private final List<Block> blocks = new ArrayList<>();

  /**
   * One block.
   *
   * @param label such as {@code PRIVATE KEY}
   * @param base64 what is between its first and its last line
   */
  public record Block(String label, String base64) {
    public byte[] der() {
      return Base64.getMimeDecoder().decode(base64);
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

  private PemFile(Path file, byte[] bytes) {
    this.file = file;
    this.bytes = bytes;
  }

  /**
   * @throws IOException if the file cannot be read, or a block has no end
   */
  public static PemFile read(Path file) throws IOException {
    PemFile pem;
    try {
      pem = new PemFile(file, TextFile.bytes(file, BYTES_MAX));
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
    String text = new String(pem.bytes, TextFile.charsetOf(pem.bytes));
    for (Matcher begin = BEGIN.matcher(text); begin.find(); ) {
      if (begin.group(1).equals("ENCRYPTED PRIVATE KEY")) {
        pem.blocks.add(new Block(begin.group(1), "")); // Its content is of no use.
        continue;
      }
      int end = text.indexOf("-----", begin.end());
      if (!text.startsWith("-----END " + begin.group(1) + "-----", end)) {
        throw new IOException(file + " is incomplete: a " + begin.group(1) + " has no END line");
      }
      // A file that was copied out of JSON or an environment variable has its line ends escaped.
      String body = text.substring(begin.end(), end).replace("\\r", "").replace("\\n", "\n");
      pem.blocks.add(new Block(begin.group(1), body));
    }
    return pem;
  }

  /**
   * All certificates, in order. A file in DER is read too.
   *
   * @throws IOException if there is none, or one is damaged
   */
  public List<Certificate> certificates() throws IOException {
    List<Certificate> found = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Block block : blocks) {
        if (block.label().endsWith("CERTIFICATE") || block.label().equals("PKCS7")) {
          found.addAll(factory.generateCertificates(new ByteArrayInputStream(block.der())));
        }
      }
      if (blocks.isEmpty() && bytes.length > 0 && bytes[0] == DER_SEQUENCE) {
        found.addAll(factory.generateCertificates(new ByteArrayInputStream(bytes)));
      }
    } catch (CertificateException | IllegalArgumentException e) {
      throw new IOException(
          blocks.isEmpty()
              ? file + " is not PEM; convert a PKCS #12 store with 'openssl pkcs12'"
              : file + ": certificate " + (found.size() + 1) + " is damaged",
          e);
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
            .filter(block -> block.label().endsWith("PRIVATE KEY"))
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
    String instead = blocks.isEmpty() ? "it has no '-----BEGIN' line" : "it has only " + blocks;
    return new IOException(
        file + " holds no " + what + ": " + (bytes.length == 0 ? "it is empty" : instead));
  }
}
