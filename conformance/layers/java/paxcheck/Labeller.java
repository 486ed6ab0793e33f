package paxcheck;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Labels what a program sends in one datagram, or in the segments of one connection. */
final class Labeller {
  static final int MAX_TEXT_LENGTH = 300;

  private static final int MAX_KIND_LENGTH = 40;
  private static final Pattern UNREADABLE = Pattern.compile("[^!-~]+");
  private static final Pattern NAMED_KIND =
      Pattern.compile(
          "(?i)\\b(?:\\w*type|kind|op|cmd|command|action|method(?:Name)?|phase)\\W+(\\w[\\w.-]*)");

  /** It matches no client's value, such as `x` or `v12`. */
  private static final Pattern FIRST_WORD =
      Pattern.compile("(?<![A-Za-z_])(?:[A-Za-z]{2}[A-Za-z_]*(?:-reply)?|P?[12][abAB]\\b)");

  private final ObjectStreams objects = new ObjectStreams();

  Label label(byte[] data) {
    Label parsed = objects.read(data);
    String text = parsed == null ? wordsOf(data) : parsed.text();
    String kind = parsed == null ? "" : parsed.kind();
    Matcher named = NAMED_KIND.matcher(text);
    Matcher first = FIRST_WORD.matcher(text);
    if (!kind.equals(ObjectStreams.BEGINS_WITH_NAME) && named.find()) {
      kind = named.group(1);
    } else if (kind.isEmpty() || kind.equals(ObjectStreams.BEGINS_WITH_NAME)) {
      kind = first.find() ? first.group() : "data";
    }
    return new Label(
        shorten(kind, MAX_KIND_LENGTH),
        text.isEmpty() ? data.length + " bytes" : shorten(text, MAX_TEXT_LENGTH));
  }

  static String wordsOf(byte[] data) {
    return UNREADABLE.matcher(new String(data, ISO_8859_1)).replaceAll(" ").trim();
  }

  static String shorten(String text, int length) {
    return text.length() <= length ? text : text.substring(0, length) + "...";
  }
}
