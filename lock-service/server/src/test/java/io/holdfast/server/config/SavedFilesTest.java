package io.holdfast.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration files as editors save them and as people type them. */
class SavedFilesTest {
  private static final String NEEDED = "peer.id = 1\r\ncluster.peers = 1=127.0.0.1:7800:7070\r\n";

  @TempDir Path folder;

  private Config load(byte[] content) throws IOException, ConfigException {
    Path file = Files.write(folder.resolve("peer.conf"), content);
    return Config.load(new ConfigSources(Optional.of(file), Map.of(), List.of()));
  }

  private Config load(String lines) throws IOException, ConfigException {
    return load((NEEDED + lines).getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aByteOrderMarkChoosesTheEncoding(String encoding) throws Exception {
    String text = Character.toString(0xFEFF) + NEEDED + "data.dir = data";
    Config config = load(text.getBytes(Charset.forName(encoding)));
    assertThat(config.get(ConfigKeys.PEER_ID)).isEqualTo(1);
    assertThat(config.get(ConfigKeys.DATA_DIR)).isEqualTo(Path.of("data"));
  }

  @Test
  void utf16WithoutAMarkIsNamed() {
    assertThatThrownBy(() -> load(NEEDED.getBytes(Charset.forName("UTF-16LE"))))
        .hasMessageContaining("UTF-16 without a byte order mark");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "data.dir = data   # on the fast disk | a comment needs a line of its own",
        "data.dir = data ; old                | a comment needs a line of its own",
        "data.dir = data // old               | a comment needs a line of its own",
        "data.dir = # none yet                | a comment needs a line of its own",
        "data.dir = \"data\"                  | quotes are not removed",
        "data.dir = 'data'                    | quotes are not removed",
        "data.dir = ~/data                    | ~ is not expanded",
        "data.dir = $HOME/data                | variables are not expanded",
        "data.dir = /srv/${PEER}              | variables are not expanded",
        "data.dir = data;                     | ends with a separator",
        "data.dir == data                     | begins or ends with a separator",
        "audit.file = audit.log # rotated     | a comment needs a line of its own",
        "limit.sessions = 5 # few             | a comment needs a line of its own",
        "cluster.id = \"orders\"              | quotes are not removed",
        "peer-tls.allowed-subjects = 1=CN=a,O=B # first | a comment needs a line of its own"
      })
  void syntaxOfOtherFormatsIsRefusedWithItsLine(String line, String cause) {
    assertThatThrownBy(() -> load(line)).hasMessageContainingAll("line 3: ", cause);
  }

  @Test
  void flagsAndVariablesFollowTheSameRule() {
    ConfigSources sources =
        new ConfigSources(
            Optional.empty(),
            Map.of("HOLDFAST_AUDIT_FILE", "\"audit.log\""),
            List.of("data.dir=~/data"));
    assertThatThrownBy(() -> Config.load(sources))
        .hasMessageContainingAll("quotes are not removed", "~ is not expanded");
  }

  @Test
  void aDirectoryThatExistsUnderAnOddNameStaysInUseWithAWarning() throws Exception {
    Path odd = Files.createDirectory(folder.resolve("data   # on the fast disk"));
    Config config = load("data.dir = " + odd);
    assertThat(config.get(ConfigKeys.DATA_DIR)).isEqualTo(odd);
    assertThat(config.warnings()).singleElement().asString().contains("line 3", "taken literally");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/srv/my data", "/srv/disk#2/data", "/srv/o'neil/a~b", "../a=b"})
  void ordinaryNamesNeedNoWarning(String name) throws Exception {
    Config config = load("data.dir = " + name);
    assertThat(config.get(ConfigKeys.DATA_DIR)).isEqualTo(Path.of(name));
    assertThat(config.warnings()).isEmpty();
  }

  @Test
  void aPasswordIsAlwaysLiteral() throws Exception {
    Config config = load("data.dir = data\npeer-tls.store-password = \"a #$b\"");
    assertThat(config.get(ConfigKeys.PEER_TLS_STORE_PASSWORD)).isEqualTo("\"a #$b\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "peer-tls.store-password: hunter2",
        "peer-tls.store-password hunter2",
        "peer-tls.store-password: hunter2=x",
        "peer-tls.store-pasword = hunter2",
        "hunter2",
        "hunter2hunter2==",
        "limit.sessions = 5 peer-tls.store-password = hunter2",
        "traces.endpoint = https://me:hunter2@localhost/a b"
      })
  void noErrorQuotesASecret(String line) {
    assertThatThrownBy(() -> load("data.dir = data\n" + line))
        .hasMessageContaining("line 4")
        .hasMessageNotContaining("hunter2");
  }
}
