package io.holdfast.pages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;

class PagesTest {
  @Test
  void junitXmlCountsEachKindOfCaseAndSurvivesAnyText() throws Exception {
    JunitXml xml = new JunitXml("suite");
    xml.add("a", 1_000, "valid", "", "fine");
    xml.add("<b>", 500, "invalid", "\"why\"", "a & b\0\ud800");
    xml.add("c", 0, "unknown", "", "");
    xml.add("d", 0, "error", "", "");
    xml.skip("e", "100% <untested>");

    Element suite = parse(xml);

    assertThat(List.of("tests", "failures", "errors", "skipped", "time"))
        .map(suite::getAttribute)
        .containsExactly("5", "1", "2", "1", "1.500");
    assertThat(suite.getElementsByTagName("failure").item(0).getTextContent()).isEqualTo("a & b??");
  }

  @Test
  void chartEscapesItsTextsAndLeavesGapsInACurve() throws Exception {
    Svg svg = Svg.standalone(10, 10, "a < b");
    svg.text(1, 1, "start", " & c");
    svg.curve(
        "p50",
        List.of(
            new Svg.Point(1, 1),
            new Svg.Point(2, 2),
            new Svg.Point(3, Double.NaN),
            new Svg.Point(4, 4)));

    assertThat(parse(svg).getTextContent()).contains("a < b", " & c");
    assertThat(svg.toString()).contains("\"M1.0 1.0h0L2.0 2.0M4.0 4.0h0\"");
  }

  @Test
  void axesEndAtRoundNumbers() {
    assertThat(List.of(0.0, 1.0, 9_239.0, 2.1, 0.03))
        .map(Svg::roundUp)
        .containsExactly(1.0, 1.0, 10_000.0, 4.0, 0.04);
  }

  private static Element parse(Object xml) throws Exception {
    return DocumentBuilderFactory.newDefaultInstance()
        .newDocumentBuilder()
        .parse(new ByteArrayInputStream(xml.toString().getBytes(UTF_8)))
        .getDocumentElement();
  }
}
