package io.holdfast.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Principals files as editors save them and as people type them. */
class SavedPrincipalsTest {
  private static final String SUBJECT = "CN=operator,O=Example";

  private static String file(String subjects) {
    return "{\"principals\":[{\"name\":\"a\",\"permissions\":[],\"certificateSubjects\":[\"%s\"]}]}"
        .formatted(subjects);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aByteOrderMarkChoosesTheEncoding(String encoding, @TempDir Path folder) throws Exception {
    Path file = folder.resolve("principals.json");
    Files.writeString(file, Character.toString(0xFEFF) + file(SUBJECT), Charset.forName(encoding));
    assertThat(PrincipalsFile.read(file).names()).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CN=operator, O=Example",
        "CN = operator, O = Example",
        "cn=operator;o=Example",
        "CN=operator, O=Example\",\"CN=operator,O=Example"
      })
  void everySpellingOfASubjectMatchesThatSubjectAlone(String spelling) {
    Principals principals = PrincipalsFile.parse(file(spelling));
    assertThat(principals.byCertificateSubject(SUBJECT)).isPresent();
    assertThat(principals.byCertificateSubject("CN=Operator,O=Example")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/CN=operator/O=Example", "operator", "subject=CN=operator"})
  void whatIsNoSubjectIsRefusedWithTheRightSpelling(String text) {
    assertThatThrownBy(() -> PrincipalsFile.parse(file(text))).hasMessageContaining(SUBJECT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "{\"principals\":[] // none}           | JSON has no comments",
        "{'principals':[]}                     | use double quotes",
        "{\"principals\":[],}                  | comma after the last field",
        "{\"principals\":[{},]}                | comma after the last element",
        "{\"principals\":[                     | unexpected end of file",
        "{\"principals\":[]}{}                 | text after the closing brace",
        "{\"principals\":[],\"hunter2-x9\":1}  | not (hidden)"
      })
  void errorsNameTheirCause(String text, String cause) {
    assertThatThrownBy(() -> PrincipalsFile.parse(text)).hasMessageContaining(cause);
  }

  @Test
  void deepNestingIsNamed() {
    assertThatThrownBy(() -> PrincipalsFile.parse("[".repeat(5000)))
        .hasMessageContaining("nested too deeply");
  }
}
