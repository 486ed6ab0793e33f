package paxcheck;

import static java.io.ObjectStreamConstants.SC_EXTERNALIZABLE;
import static java.io.ObjectStreamConstants.SC_WRITE_METHOD;
import static java.io.ObjectStreamConstants.TC_ARRAY;
import static java.io.ObjectStreamConstants.TC_BLOCKDATA;
import static java.io.ObjectStreamConstants.TC_BLOCKDATALONG;
import static java.io.ObjectStreamConstants.TC_CLASS;
import static java.io.ObjectStreamConstants.TC_CLASSDESC;
import static java.io.ObjectStreamConstants.TC_ENDBLOCKDATA;
import static java.io.ObjectStreamConstants.TC_ENUM;
import static java.io.ObjectStreamConstants.TC_LONGSTRING;
import static java.io.ObjectStreamConstants.TC_NULL;
import static java.io.ObjectStreamConstants.TC_OBJECT;
import static java.io.ObjectStreamConstants.TC_PROXYCLASSDESC;
import static java.io.ObjectStreamConstants.TC_REFERENCE;
import static java.io.ObjectStreamConstants.TC_RESET;
import static java.io.ObjectStreamConstants.TC_STRING;
import static java.io.ObjectStreamConstants.baseWireHandle;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Shows what an ObjectOutputStream has written, with classes and fields, and runs no code. */
final class ObjectStreams {
  static final byte[] HEADER = {(byte) 0xac, (byte) 0xed, 0, 5};

  /** The kind of a message that begins with a word of its own, as a call of RMI does. */
  static final String BEGINS_WITH_NAME = "?";

  /** A length may precede the header. */
  private static final int MAX_PREFIX_BYTES = 8;

  private static final int MAX_DEPTH = 100;

  /** The fields in which the JDK's boxes, exceptions and wrappers of collections keep contents. */
  private static final List<String> CONTENTS =
      List.of("value", "detailMessage", "c", "m", "a", "al", "element", "elementData");

  private static final Pattern WORD = Pattern.compile("[\\w-]+");
  private static final Pattern MAP = Pattern.compile(".*(Map|table)");
  private static final Pattern COLLECTION = Pattern.compile(".*(List|Set|Queue|Deque|Ser)");

  private record Field(char code, String name) {}

  private record Type(String name, int flags, List<Field> fields, Type parent) {
    boolean isOfJdk() {
      return name.startsWith("java.");
    }

    String simpleName() {
      return name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('$')) + 1);
    }
  }

  /** An object as text. Its kind is its first enum constant, or else made of classes' names. */
  private record Shown(String text, String constant, String classes) {
    static Shown of(Object plain) {
      return new Shown(String.valueOf(plain), "", "");
    }
  }

  private record Block(byte[] data) {}

  /** What later objects may refer to. It is null unless the bytes so far are an object stream. */
  private List<Object> handles;

  private ByteBuffer input = ByteBuffer.allocate(0);
  private int depth;

  /** Returns null unless the data continues or begins an object stream. */
  Label read(byte[] data) {
    int start = findHeader(data);
    if (start >= 0) {
      handles = new ArrayList<>();
      input = ByteBuffer.wrap(data).position(start + HEADER.length);
    } else if (handles != null) {
      input = ByteBuffer.allocate(input.remaining() + data.length).put(input).put(data).flip();
    }
    try {
      return handles == null ? null : labelOf(readWholeContents());
    } catch (RuntimeException unknownFormat) {
      handles = null;
      return null;
    }
  }

  private static int findHeader(byte[] data) {
    for (int at = 0; at <= Math.min(MAX_PREFIX_BYTES, data.length - HEADER.length); at++) {
      if (Arrays.equals(data, at, at + HEADER.length, HEADER, 0, HEADER.length)) {
        return at;
      }
    }
    return -1;
  }

  /** Leaves an unfinished object for the next segment. */
  private List<Object> readWholeContents() {
    List<Object> contents = new ArrayList<>();
    while (input.hasRemaining()) {
      int position = input.position();
      int handleCount = handles.size();
      try {
        depth = 0;
        contents.add(readContent());
      } catch (BufferUnderflowException unfinished) {
        input.position(position);
        handles.subList(handleCount, handles.size()).clear();
        break;
      }
    }
    return contents;
  }

  private static Label labelOf(List<Object> contents) {
    List<Shown> objects = objectsIn(contents);
    if (objects.isEmpty()) {
      var words = new StringJoiner(" ");
      for (Object content : contents) {
        words.add(content instanceof Block block ? Labeller.wordsOf(block.data()) : "");
      }
      return new Label("", words.toString().trim());
    }
    Shown all = join(objects, "", " ", "", "");
    String kind = all.constant().isEmpty() ? all.classes() : all.constant();
    boolean isNamed = WORD.matcher(objects.getFirst().text()).matches();
    return new Label(isNamed ? BEGINS_WITH_NAME : kind, all.text());
  }

  private static List<Shown> objectsIn(List<Object> contents) {
    return contents.stream().filter(Shown.class::isInstance).map(Shown.class::cast).toList();
  }

  /** A wrapper says little, so the kind also names the first class within it. */
  private static Shown join(
      List<Shown> parts, String open, String comma, String close, String name) {
    var text = new StringJoiner(comma, open, close);
    String constant = "";
    String inner = "";
    for (Shown part : parts) {
      text.add(part.text());
      constant = constant.isEmpty() ? part.constant() : constant;
      inner = inner.isEmpty() ? part.classes() : inner;
    }
    String classes =
        name.isEmpty() || inner.isEmpty() ? name + inner : name + "/" + inner.split("/")[0];
    return new Shown(
        Labeller.shorten(text.toString(), Labeller.MAX_TEXT_LENGTH), constant, classes);
  }

  private Object readContent() {
    if (++depth > MAX_DEPTH) {
      throw new IllegalStateException("The objects are nested too deeply to show.");
    }
    Object content =
        switch (input.get()) {
          case TC_NULL -> Shown.of(null);
          case TC_REFERENCE -> handles.get(input.getInt() - baseWireHandle);
          case TC_STRING -> remember(readText(input.getChar()));
          case TC_LONGSTRING -> remember(readText(Math.toIntExact(input.getLong())));
          case TC_CLASS -> remember(readType().simpleName());
          case TC_CLASSDESC -> readPlainType();
          case TC_PROXYCLASSDESC -> readProxyType();
          case TC_ENUM -> readEnum();
          case TC_ARRAY -> readArray();
          case TC_OBJECT -> readObject();
          case TC_BLOCKDATA -> new Block(readBytes(Byte.toUnsignedInt(input.get())));
          case TC_BLOCKDATALONG -> new Block(readBytes(input.getInt()));
          case TC_RESET -> {
            handles.clear();
            yield new Block(Stream.NO_DATA);
          }
          default -> throw new IllegalStateException("This is no object stream.");
        };
    depth--;
    return content;
  }

  private Shown remember(String text) {
    handles.add(Shown.of(Labeller.shorten(text, Labeller.MAX_TEXT_LENGTH)));
    return (Shown) handles.getLast();
  }

  /** An object that refers to itself finds this text. Returns the number of its handle. */
  private int reserve() {
    remember("...");
    return handles.size() - 1;
  }

  private <T> T fill(int handle, T content) {
    handles.set(handle, content);
    return content;
  }

  private byte[] readBytes(int length) {
    if (length > input.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    input.get(bytes);
    return bytes;
  }

  private String readText(int length) {
    return new String(readBytes(length), UTF_8);
  }

  private Type readType() {
    return readContent() instanceof Type type ? type : null;
  }

  private Type readPlainType() {
    final String name = readText(input.getChar());
    input.getLong(); // the class's version
    int handle = reserve();
    int flags = input.get();
    List<Field> fields = new ArrayList<>();
    for (int left = input.getChar(); left > 0; left--) {
      fields.add(new Field((char) input.get(), readText(input.getChar())));
      if ("L[".indexOf(fields.getLast().code()) >= 0) {
        readContent(); // the field's class
      }
    }
    readAnnotations();
    return fill(handle, new Type(name, flags, fields, readType()));
  }

  private Type readProxyType() {
    int handle = reserve();
    for (int left = input.getInt(); left > 0; left--) {
      readText(input.getChar());
    }
    readAnnotations();
    return fill(handle, new Type("java.Proxy", 0, List.of(), readType()));
  }

  private List<Shown> readAnnotations() {
    List<Object> contents = new ArrayList<>();
    while (input.mark().get() != TC_ENDBLOCKDATA) {
      input.reset();
      contents.add(readContent());
    }
    return objectsIn(contents);
  }

  private Shown readEnum() {
    readType();
    int handle = reserve();
    String name = ((Shown) readContent()).text();
    return fill(handle, new Shown(name, name, ""));
  }

  private Shown readArray() {
    char code = readType().name().charAt(1);
    int handle = reserve();
    int length = input.getInt();
    if (code == 'B') {
      String words = Labeller.wordsOf(readBytes(length));
      return fill(handle, Shown.of(words.isEmpty() ? length + " bytes" : words));
    }
    List<Shown> items = new ArrayList<>();
    while (items.size() < length) {
      items.add(readValue(code));
    }
    return fill(handle, join(items, "[", ", ", "]", ""));
  }

  /** Of the JDK's classes, a collection shows its items, and a boxed number its value. */
  private Shown readObject() {
    Type own = readType();
    int handle = reserve();
    List<Type> family = new ArrayList<>();
    for (Type type = own; type != null; type = type.parent()) {
      family.addFirst(type);
    }
    List<Shown> parts = new ArrayList<>();
    Shown value = null;
    for (Type type : (own.flags() & SC_EXTERNALIZABLE) == 0 ? family : List.of(own)) {
      for (Field field : type.fields()) {
        Shown shown = readValue(field.code());
        if (!type.isOfJdk()) {
          parts.add(
              new Shown(field.name() + "=" + shown.text(), shown.constant(), shown.classes()));
        } else if (CONTENTS.contains(field.name())) {
          value = shown;
        }
      }
      if ((type.flags() & (SC_WRITE_METHOD | SC_EXTERNALIZABLE)) != 0) {
        parts.addAll(readAnnotations());
      }
    }
    if (!own.isOfJdk()) {
      return fill(handle, join(parts, own.simpleName() + "{", ", ", "}", own.simpleName()));
    }
    if (value != null) {
      return fill(handle, value);
    }
    if (MAP.matcher(own.name()).matches()) {
      return fill(handle, join(entriesOf(parts), "{", ", ", "}", ""));
    }
    boolean isCollection = COLLECTION.matcher(own.name()).matches();
    return fill(
        handle, isCollection ? join(parts, "[", ", ", "]", "") : Shown.of(own.simpleName()));
  }

  /** A map writes keys and values in turn, and a concurrent one ends them with null. */
  private static List<Shown> entriesOf(List<Shown> parts) {
    List<Shown> entries = new ArrayList<>();
    for (int at = 0; at + 1 < parts.size(); at += 2) {
      entries.add(join(parts.subList(at, at + 2), "", "=", "", ""));
    }
    entries.remove(Shown.of("null=null"));
    return entries;
  }

  private Shown readValue(char code) {
    return switch (code) {
      case 'B' -> Shown.of(input.get());
      case 'C' -> Shown.of(input.getChar());
      case 'D' -> Shown.of(input.getDouble());
      case 'F' -> Shown.of(input.getFloat());
      case 'I' -> Shown.of(input.getInt());
      case 'J' -> Shown.of(input.getLong());
      case 'S' -> Shown.of(input.getShort());
      case 'Z' -> Shown.of(input.get() != 0);
      default -> (Shown) readContent();
    };
  }
}
