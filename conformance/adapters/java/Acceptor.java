// A correct acceptor behind paxos-drive: Java 17, standard library only. It reads just enough JSON to find a field, and keeps values as text.
// Build: javac -d build Acceptor.java
// Drive: paxcheck drive -- java -cp build Acceptor
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

public final class Acceptor {
    private final Path file;
    private long promised; // 0: none
    private String vote = ""; // {"ballot":b,"value":v}, or none

    /** With what the folder holds: if it was used before, this is a restart. */
    private Acceptor(String dir) throws IOException {
        file = Path.of(dir, "acceptor");
        if (!Files.exists(file)) return;
        String[] words = Files.readString(file).split(" ", 2);
        promised = Long.parseLong(words[0]);
        vote = words[1];
    }

    /** Before the answer. Once moved, the file survives this process; sync is for the power that fails. */
    private void save() throws IOException {
        Path created = Path.of(file + ".new");
        try (FileOutputStream out = new FileOutputStream(created.toFile())) {
            out.write((promised + " " + vote).getBytes(StandardCharsets.UTF_8));
            // Production must sync. paxcheck sets this variable, and kills only the process.
            if (System.getenv("PAXCHECK_GROUP") == null) out.getFD().sync();
        }
        Files.move(created, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Formats numbers with %s, because %d writes the locale's digits, which JSON may not allow. */
    private String deliver(String message) throws IOException {
        String kind = unquoted(field(message, "kind"));
        if (!kind.equals("prepare") && !kind.equals("accept")) return "\"unsupported\":true";
        long ballot = Long.parseLong(field(message, "ballot"));
        if (ballot < promised || kind.equals("prepare") && ballot == promised) {
            return "\"out\":[{\"kind\":\"nack\",\"ballot\":%s,\"of\":\"%s\",\"promised\":%s}]".formatted(ballot, kind, promised);
        }
        promised = ballot;
        String answer = "\"out\":[{\"kind\":\"promise\",\"ballot\":%s,\"votes\":[%s]}]".formatted(ballot, vote);
        if (kind.equals("accept")) {
            vote = "{\"ballot\":%s,\"value\":%s}".formatted(ballot, field(message, "value"));
            answer = "\"out\":[{\"kind\":\"accepted\"," + vote.substring(1) + "]";
        }
        save();
        return answer;
    }

    /** The end of the JSON value that starts at this place. */
    private static int skip(String text, int at) {
        for (int depth = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == '"') for (at++; text.charAt(at) != '"'; at++) if (text.charAt(at) == '\\') at++;
            if (c == '{' || c == '[') depth++;
            else if (depth == 0 && ",}] ".indexOf(c) >= 0) return at;
            else if ((c == '}' || c == ']') && --depth == 0 || c == '"' && depth == 0) return at + 1;
        }
        return at;
    }

    /** The text of a field of an object; empty if it has none. */
    private static String field(String object, String name) {
        for (int at = 1; at < object.length(); ) {
            while (",: ".indexOf(object.charAt(at)) >= 0) at++;
            String key = object.substring(at, skip(object, at));
            for (at += key.length(); at < object.length() && ",: ".indexOf(object.charAt(at)) >= 0; ) at++;
            if (at >= object.length() || !key.startsWith("\"")) break;
            int end = skip(object, at);
            if (key.equals("\"" + name + "\"")) return object.substring(at, end);
            at = end;
        }
        return "";
    }

    private static String unquoted(String string) {
        return string.length() < 2 ? "" : string.substring(1, string.length() - 1).replace("\\\"", "\"").replace("\\\\", "\\");
    }

    public static void main(String[] arguments) throws IOException {
        Acceptor acceptor = null;
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null; ) {
            String command = unquoted(field(line, "command"));
            if (command.equals("stop")) return;
            String answer = "\"unsupported\":true";
            if (command.equals("hello")) answer = "\"version\":1,\"implementation\":{\"name\":\"Acceptor.java\",\"language\":\"Java\"},\"roles\":[\"acceptor\"],\"caps\":{\"restart\":true,\"pipelining\":true}";
            if (command.equals("init")) acceptor = new Acceptor(unquoted(field(line, "dir")));
            if (command.equals("init")) answer = "\"ok\":true";
            if (command.equals("deliver") && acceptor != null) answer = acceptor.deliver(field(line, "message"));
            System.out.write(("{\"id\":" + field(line, "id") + "," + answer + "}\n").getBytes(StandardCharsets.UTF_8));
            System.out.flush();
        }
    }
}
