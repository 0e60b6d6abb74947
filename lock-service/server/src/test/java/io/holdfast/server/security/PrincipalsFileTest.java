package io.holdfast.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.api.Permission;
import io.holdfast.server.DocumentedPage;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrincipalsFileTest {
  private static final String HASH = Principals.hash("secret");

  @Test
  void theExampleOfThePageIsAValidFile() {
    String page = DocumentedPage.read("security.md");
    String example = page.substring(page.indexOf("```json") + 7);
    Principals principals = PrincipalsFile.parse(example.substring(0, example.indexOf("```")));
    assertThat(principals.names()).containsExactly("billing", "operator");
    Principal operator = principals.byCertificateSubject("CN=operator,O=Example").orElseThrow();
    assertThat(operator.may(Permission.ADMIN, "anything")).isTrue();
    assertThat(operator.may(Permission.ACQUIRE, "anything")).isFalse();
  }

  @Test
  void aTokenIsKnownByItsHashAlone() {
    Principals principals = PrincipalsFile.parse(file(HASH, "[\"read\"]"));
    assertThat(principals.byTokenHash(Principals.hash("secret")))
        .map(Principal::name)
        .contains("a");
    assertThat(principals.byTokenHash(Principals.hash(HASH))).isEmpty();
    assertThat(principals.byTokenHash(Principals.hash(""))).isEmpty();
    // printf %s secret | sha256sum
    assertThat(HASH).isEqualTo("2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b");
  }

  @Test
  void aPermissionCoversThePrefixItWasGivenForAndNothingElse() {
    Principal principal =
        PrincipalsFile.parse(file(HASH, "[\"read\"]"))
            .byTokenHash(Principals.hash("secret"))
            .orElseThrow();
    assertThat(principal.may(Permission.READ, "x/1")).isTrue();
    assertThat(principal.may(Permission.READ, "x/")).isTrue();
    assertThat(principal.may(Permission.READ, "x")).isFalse();
    assertThat(principal.may(Permission.READ, "")).isFalse();
    assertThat(principal.may(Permission.ACQUIRE, "x/1")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "{                                        | not JSON at line 1",
        "[]                                       | the file: expected an object",
        "{}                                       | principals: expected an array",
        "~~                                       | the file: expected an object",
        "{\"principals\":{}}                      | principals: expected an array",
        "{\"principals\":[\"secret\"]}            | principals[0]: expected an object",
        "{\"principals\":[null]}                  | principals[0]: expected a value",
        "{\"principals\":[{\"tokenSha256\":null}]} | principals[0].tokenSha256: expected a value",
        "{\"principals\":[{\"name\":7}]}          | principals[0].name: expected a string",
        "{\"principals\":[{\"tokenSha256\":\"secret\"}]} | principals[0].tokenSha256: expected an array",
        "{\"principals\":[{\"permissions\":[{\"prefix\":true}]}]} | principals[0].permissions[0].prefix: expected a string",
        "{\"principals\":[{\"permissions\":[{\"deny\":[]}]}]} | principals[0].permissions[0]: expected only the fields [prefix, allow]",
        "{\"principals\":[],\"x\":1}              | not \"x\"",
        "{\"principals\":[],\"principals\":[]}    | a field is repeated at line 1",
        "{\"principals\":[{}]}                    | principals[0].name: expected a string",
        "{\"principals\":[{\"name\":\"a b\"}]}    | principals[0].name: expected 1 to 128",
        "{\"principals\":[{\"name\":\"a\",\"permissions\":[]}]} | that identifies it",
        "{\"principals\":[{\"name\":\"a\",\"tokenSha256\":[\"secret\"],\"permissions\":[]}]} | 64 lower-case hex",
        "{\"principals\":[{\"name\":\"a\",\"permission\":[]}]} | not \"permission\"",
        "{\"principals\":[{\"name\":\"a\",\"permissions\":[{\"prefix\":\"\",\"allow\":[\"write\"]}]}]} | one of acquire, read, admin",
        "{\"principals\":[{\"name\":\"a\",\"permissions\":[{\"prefix\":\"\",\"allow\":[]}]}]} | at least one of",
        "{\"principals\":[{\"name\":\"a\",\"permissions\":[{\"allow\":[\"read\"]}]}]} | prefix: expected a string",
      })
  void aWrongFileIsRefusedWithThePlace(String text, String expected) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PrincipalsFile.parse(text))
        .withMessageContaining(expected)
        .withMessageNotContaining("secret");
  }

  @Test
  void oneCredentialCannotMeanTwoPrincipals() {
    String one = "{\"name\":\"%s\",\"tokenSha256\":[\"" + HASH + "\"],\"permissions\":[]}";
    assertThatIllegalArgumentException()
        .isThrownBy(
            () ->
                PrincipalsFile.parse(
                    "{\"principals\":[" + one.formatted("a") + "," + one.formatted("b") + "]}"))
        .withMessageContaining("principal \"a\" has the same");
    assertThatIllegalArgumentException()
        .isThrownBy(
            () ->
                PrincipalsFile.parse(
                    "{\"principals\":[" + one.formatted("a") + "," + one.formatted("a") + "]}"))
        .withMessageContaining("appears twice");
  }

  @Test
  void aFileThatCannotBeReadIsNamed(@TempDir Path directory) throws Exception {
    assertThatExceptionOfType(PrincipalsException.class)
        .isThrownBy(() -> PrincipalsFile.read(directory.resolve("none.json")))
        .withMessageContaining("none.json");
    Path good = directory.resolve("good.json");
    Files.writeString(good, file(HASH, "[\"read\"]"));
    assertThat(PrincipalsFile.read(good).names()).containsExactly("a");
  }

  private static String file(String hash, String allow) {
    return "{\"principals\":[{\"name\":\"a\",\"tokenSha256\":[\""
        + hash
        + "\"],\"permissions\":[{\"prefix\":\"x/\",\"allow\":"
        + allow
        + "}]}]}";
  }
}
