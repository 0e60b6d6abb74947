package io.holdfast.client.internal.files;

import io.holdfast.client.internal.files.Authorities.Purpose;
import io.holdfast.client.internal.files.PemText.Form;
import io.holdfast.client.internal.files.PemText.Found;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The certificates and the private key in a PEM file. Text around the blocks and blocks of other
 * kinds are ignored, so one file may hold both. Errors name the file and never quote it.
 */
public final class PemFile {
  private static final int BYTES_MAX = 4 * 1024 * 1024;
  private static final Predicate<String> CERTIFICATES =
      Pattern.compile(".*CERTIFICATE|PKCS7").asMatchPredicate();
  private static final Predicate<String> KEYS = Pattern.compile(".*PRIVATE KEY").asMatchPredicate();

  private final Path file;
  private final byte[] bytes;
  private final List<Block> blocks = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private record Entry(X509Certificate certificate, List<Purpose> purposes) {}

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
    List<Found> all = PemText.blocks(new String(pem.bytes, TextFile.charsetOf(pem.bytes)));
    for (Found found : all) {
      pem.add(found, all);
    }
    return pem;
  }

  /** As {@link #read(Path)}, and reports each block that is ignored, or that OpenSSL may ignore. */
  public static PemFile read(Path file, Consumer<String> warn) throws IOException {
    PemFile pem = read(file);
    pem.warnings.forEach(warning -> warn.accept(file + ": " + warning));
    return pem;
  }

  private void add(Found found, List<Found> all) throws IOException {
    String label = found.block().label();
    String which = "the " + label + " in line " + found.line();
    Predicate<String> kind = KEYS.test(label) ? KEYS : CERTIFICATES;
    if (found.form() == Form.COMMENTED) {
      warnings.add(which + " is commented out, and is ignored");
      return;
    }
    if (found.form() == Form.DOUBTFUL && kind.test(label)) {
      which += " follows other text or has an unknown label";
      if (all.stream().anyMatch(it -> it.form() == Form.PLAIN && kind.test(it.block().label()))) {
        warnings.add(which + ", and is ignored");
        return;
      }
      warnings.add(which + ", but is used");
    }
    // The content of an encrypted key is of no use.
    if (!found.isComplete() && !label.equals("ENCRYPTED PRIVATE KEY")) {
      throw new IOException(file + " is incomplete: a " + label + " has no END line");
    }
    blocks.add(found.block());
  }

  /**
   * All certificates, in order. A file in DER is read too.
   *
   * @throws IOException if there is none, or one is damaged
   */
  public List<Certificate> certificates() throws IOException {
    return entries().stream()
        .map(Entry::certificate)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /**
   * The certificates as CAs. Of a repeated one, the first settings apply, as in OpenSSL.
   *
   * @throws IOException if none is trusted for this purpose, or one is damaged
   */
  public Authorities authorities(Purpose purpose) throws IOException {
    Authorities found = authoritiesEvenIfAllRejected(purpose);
    if (found.trusted().isEmpty()) {
      throw new IOException(
          file
              + " holds no certificate whose trust settings allow TLS "
              + purpose.name().toLowerCase(Locale.ROOT));
    }
    return found;
  }

  /**
   * As {@link #authorities}, but the result may trust nobody.
   *
   * @throws IOException if there is no certificate, or one is damaged
   */
  public Authorities authoritiesEvenIfAllRejected(Purpose purpose) throws IOException {
    List<X509Certificate> trusted = new ArrayList<>();
    List<X509Certificate> rejected = new ArrayList<>();
    Set<X509Certificate> seen = new HashSet<>();
    for (Entry entry : entries()) {
      if (seen.add(entry.certificate())) {
        (entry.purposes().contains(purpose) ? trusted : rejected).add(entry.certificate());
      }
    }
    return new Authorities(trusted, rejected);
  }

  private List<Entry> entries() throws IOException {
    List<Entry> found = new ArrayList<>();
    try {
      for (Block block : blocks) {
        if (block.label().equals("TRUSTED CERTIFICATE")) {
          byte[] der = block.der();
          found.addAll(parse(Der.first(der).encoded(), Der.all(der).stream().skip(1).toList()));
        } else if (CERTIFICATES.test(block.label())) {
          found.addAll(parse(block.der(), List.of()));
        }
      }
      if (blocks.isEmpty() && warnings.isEmpty() && bytes.length > 0 && bytes[0] == Der.SEQUENCE) {
        found.addAll(parse(bytes, List.of()));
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

  private static List<Entry> parse(byte[] der, List<Der> settings) throws CertificateException {
    List<Purpose> purposes =
        Stream.of(Purpose.values())
            .filter(it -> settings.stream().allMatch(it::isAllowedBy))
            .toList();
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(der))
        .stream()
        .map(certificate -> new Entry((X509Certificate) certificate, purposes))
        .toList();
  }

  /**
   * The first private key.
   *
   * @throws IOException if there is none, or it has a password
   */
  public Block privateKey() throws IOException {
    Block key =
        blocks.stream()
            .filter(block -> KEYS.test(block.label()))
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
    if (!warnings.isEmpty()) {
      instead = String.join("; ", warnings);
    }
    return new IOException(
        file + " holds no " + what + ": " + (bytes.length == 0 ? "it is empty" : instead));
  }
}
