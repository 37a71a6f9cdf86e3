package dev.kelvin.cli.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionTextTest {
  private static TxnRequest parse(String text) {
    return TransactionText.parse(text).request();
  }

  @Test
  void threePartsAreToldApartByEmptyLines() {
    var request =
        parse(
            """
            value("a") = "1"
            mod("b") > "7"

            put a "2 3"
            get --prefix b

            del --prev-kv c
            """);
    assertEquals(2, request.getCompareCount());
    var compare = request.getCompare(1);
    assertEquals(Compare.CompareTarget.MOD, compare.getTarget());
    assertEquals(Compare.CompareResult.GREATER, compare.getResult());
    assertEquals(7, compare.getModRevision());
    assertEquals("2 3", request.getSuccess(0).getRequestPut().getValue().toStringUtf8());
    assertEquals("c", request.getSuccess(1).getRequestRange().getRangeEnd().toStringUtf8());
    var delete = request.getFailure(0).getRequestDeleteRange();
    assertEquals("c", delete.getKey().toStringUtf8());
    assertEquals(true, delete.getPrevKv());
  }

  @Test
  void comparesMayBeLeftOut() {
    var request = parse("\nput a b\n");
    assertEquals(0, request.getCompareCount());
    assertEquals(1, request.getSuccessCount());
  }

  @Test
  void aWordMayContainBrackets() {
    var request = parse("value(a) = g(x)\n\nput k f(x)\n");
    assertEquals("a", request.getCompare(0).getKey().toStringUtf8());
    assertEquals("g(x)", request.getCompare(0).getValue().toStringUtf8());
    assertEquals("f(x)", request.getSuccess(0).getRequestPut().getValue().toStringUtf8());
  }

  @Test
  void escapesExpressAnyByte() {
    var request = parse("\nput \"\\x00\\xff\" 'a\\b'\n");
    var put = request.getSuccess(0).getRequestPut();
    assertArrayEquals(new byte[] {0, -1}, put.getKey().toByteArray());
    assertEquals("a\\b", put.getValue().toStringUtf8());
  }

  @Test
  void spacesThatDoNotBreakAreSpacesOutsideQuotes() {
    var bytes = "value(a)\u00a0=\u00a0'\u00a0'\n\u00a0\n\u00a0put\u00a0a b\u00a0".getBytes(UTF_8);
    var request = parse(new String(bytes, ISO_8859_1));
    assertEquals("\u00a0", request.getCompare(0).getValue().toStringUtf8());
    assertEquals("b", request.getSuccess(0).getRequestPut().getValue().toStringUtf8());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "vlaue(\"a\") = \"1\" | \"vlaue\" cannot be compared, did you mean value?, in: vlaue(\"a\")"
            + " = \"1\"",
        "value(\"a\") ~ \"1\" | compares by =, !=, < or >, in: value(\"a\") ~ \"1\"",
        "value(\"a = \"1\" | misses \")\", in: value(\"a = \"1\"",
        "mod(\"a\") = \"x\" | what to compare with: must be a number, got \"x\", in: mod(\"a\") ="
            + " \"x\"",
        "hello | a comparison looks like value(\"key\") = \"hello\", in: hello",
        "value(\"a\") = \"1\" 2 | unexpected \"2\", in: value(\"a\") = \"1\" 2",
        "value(\"a\") = \"\\q\" | unknown escape \\q, in: value(\"a\") = \"\\q\"",
        "value(\"a\") = \"\\x-1\" | \\x needs two hex digits, in: value(\"a\") = \"\\x-1\""
      })
  void aLineThatCannotBeReadIsShown(String line, String message) {
    assertEquals(message, assertThrows(UsageException.class, () -> parse(line)).getMessage());
  }

  @Test
  void typographicQuotesAreRefusedOutsideOfOthers() {
    for (var text : new String[] {"\nput \u201cgreeting\u201d x\n", "value(\u2018a\u2019) = 1\n"}) {
      var utf8 = new String(text.getBytes(UTF_8), ISO_8859_1);
      var refusal = assertThrows(UsageException.class, () -> parse(utf8));
      assertTrue(refusal.getMessage().startsWith("has typographic quotes"), refusal.getMessage());
    }
    var utf8 = new String("\nput \"\u201ca\u201d\" \u2026\n".getBytes(UTF_8), ISO_8859_1);
    var put = parse(utf8).getSuccess(0).getRequestPut();
    assertEquals("\u201ca\u201d", put.getKey().toStringUtf8());
  }

  @Test
  void anUnknownRequestIsRefused() {
    var e = assertThrows(UsageException.class, () -> parse("\nptu a b\n"));
    assertEquals("unknown request ptu, did you mean put?, in: ptu a b", e.getMessage());
  }
}
