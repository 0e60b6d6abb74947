package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.text.MaskingWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class MaskingWriterTest {
  private static final String INVISIBLE =
      new String(new int[] {0x202E, 0x2028, 0x9B, 0xE0041}, 0, 4);

  private static String written(String text) {
    StringWriter out = new StringWriter();
    MaskingWriter.around(new PrintWriter(out)).print(text);
    return out.toString();
  }

  @Test
  void controlCharactersAreEscapedAndLineEndsAreKept() {
    assertThat(written("a\033[2J\rb\r\nZürich 東京\n\n"))
        .isEqualTo("a\\u001b[2J\\u000db\r\nZürich 東京\n\n");
  }

  @Test
  void aProgressLineKeepsItsCarriageReturnAndACellNoLineEnd() {
    StringWriter out = new StringWriter();
    MaskingWriter.aroundProgress(new PrintWriter(out)).print("\ra\tb\n");
    assertThat(out).hasToString("\ra\\u0009b\n");
    assertThat(MaskingWriter.masked("a\r\nb")).isEqualTo("a\\u000d\\u000ab");
  }

  @Test
  void maskedJsonHasTheSameValue() throws Exception {
    ObjectMapper json = new ObjectMapper();
    String masked = written(json.writeValueAsString("\\" + INVISIBLE));
    assertThat(masked).matches("[ -~]+");
    assertThat(json.readValue(masked, String.class)).isEqualTo("\\" + INVISIBLE);
  }
}
