package io.holdfast.checker.cli;

import io.holdfast.checker.verdict.Conclusion;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/**
 * Writes verdicts as JUnit XML, one test case for each history. Invalid is a failure. Unknown and
 * bad input are errors, since nothing was shown.
 */
final class JunitOutput {
  private static final String SUITE = "holdfast.check";

  private JunitOutput() {}

  static void write(
      Path target,
      List<Checked> checked,
      List<CheckCommand.Failure> failures,
      List<CheckCommand.Failure> skipped)
      throws IOException {
    StringWriter text = new StringWriter();
    try {
      XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text);
      xml.writeStartDocument("UTF-8", "1.0");
      xml.writeCharacters("\n");
      xml.writeStartElement("testsuite");
      xml.writeAttribute("name", SUITE);
      xml.writeAttribute(
          "tests", Integer.toString(checked.size() + failures.size() + skipped.size()));
      xml.writeAttribute("failures", Long.toString(count(checked, Conclusion.INVALID)));
      xml.writeAttribute(
          "errors", Long.toString(count(checked, Conclusion.UNKNOWN) + failures.size()));
      xml.writeAttribute("skipped", Integer.toString(skipped.size()));
      xml.writeAttribute("time", seconds(checked.stream().mapToLong(JunitOutput::millis).sum()));
      for (Checked result : checked) {
        writeCase(xml, result);
      }
      for (CheckCommand.Failure failure : failures) {
        beginCase(xml, failure.file(), 0);
        writeProblem(xml, "error", "error", failure.message(), failure.message());
        xml.writeEndElement();
      }
      for (CheckCommand.Failure run : skipped) {
        beginCase(xml, run.file(), 0);
        xml.writeEmptyElement("skipped");
        xml.writeAttribute("message", run.message());
        xml.writeEndElement();
      }
      xml.writeCharacters("\n");
      xml.writeEndDocument();
      xml.close();
    } catch (XMLStreamException e) {
      throw new IOException(e);
    }
    Files.writeString(target, text + "\n");
  }

  private static void writeCase(XMLStreamWriter xml, Checked result) throws XMLStreamException {
    beginCase(xml, result.file(), millis(result));
    Conclusion conclusion = result.verdict().conclusion();
    String text = TextOutput.of(result);
    if (conclusion == Conclusion.VALID) {
      xml.writeStartElement("system-out");
      xml.writeCharacters(legal(text));
      xml.writeEndElement();
    } else {
      String element = conclusion == Conclusion.INVALID ? "failure" : "error";
      writeProblem(xml, element, conclusion.word(), TextOutput.reason(result.verdict()), text);
    }
    xml.writeEndElement();
  }

  private static void beginCase(XMLStreamWriter xml, String file, long millis)
      throws XMLStreamException {
    xml.writeCharacters("\n  ");
    xml.writeStartElement("testcase");
    xml.writeAttribute("classname", SUITE);
    xml.writeAttribute("name", legal(file));
    xml.writeAttribute("time", seconds(millis));
  }

  private static void writeProblem(
      XMLStreamWriter xml, String element, String type, String message, String text)
      throws XMLStreamException {
    xml.writeStartElement(element);
    xml.writeAttribute("type", type);
    xml.writeAttribute("message", legal(message));
    xml.writeCharacters(legal(text));
    xml.writeEndElement();
  }

  /** XML has no way to write most control characters, or half of a surrogate pair. */
  private static String legal(String text) {
    return text.replaceAll(
        "[^\\t\\n\\r\\x20-\\x{D7FF}\\x{E000}-\\x{FFFD}\\x{10000}-\\x{10FFFF}]", "?");
  }

  private static long count(List<Checked> checked, Conclusion conclusion) {
    return checked.stream().filter(one -> one.verdict().conclusion() == conclusion).count();
  }

  private static long millis(Checked result) {
    return result.reading().plus(result.verdict().elapsed()).toMillis();
  }

  private static String seconds(long millis) {
    return String.format(Locale.ROOT, "%.3f", millis / 1e3);
  }
}
