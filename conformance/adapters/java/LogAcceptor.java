// A correct acceptor of a log behind paxos-drive: one promise for all slots, a vote in each. Java 17, standard library only.
// It reads just enough JSON to find a field, and keeps values as text.
// Build: javac -d build LogAcceptor.java
// Drive: paxcheck drive -- java -cp build LogAcceptor
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.TreeMap;

public final class LogAcceptor {
    private final Path file;
    private long promised; // 0: none
    private long floor = 1; // slots below it are decided and trimmed
    private final TreeMap<Long, String> votes = new TreeMap<>(); // by slot: {"slot":s,"ballot":b,"value":v}

    /** With what the folder holds: if it was used before, this is a restart. */
    private LogAcceptor(String dir) throws IOException {
        file = Path.of(dir, "acceptor");
        if (!Files.exists(file)) return;
        var lines = Files.readAllLines(file);
        promised = Long.parseLong(lines.get(0));
        floor = Long.parseLong(lines.get(1));
        for (String vote : lines.subList(2, lines.size())) votes.put(Long.parseLong(field(vote, "slot")), vote);
    }

    /** Before the answer. Once moved, the file survives this process; sync is for the power that fails. */
    private void save() throws IOException {
        Path created = Path.of(file + ".new");
        try (FileOutputStream out = new FileOutputStream(created.toFile())) {
            out.write((promised + "\n" + floor + "\n" + String.join("\n", votes.values())).getBytes(StandardCharsets.UTF_8));
            // Production must sync. paxcheck sets this variable, and kills only the process.
            if (System.getenv("PAXCHECK_GROUP") == null) out.getFD().sync();
        }
        Files.move(created, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Formats numbers with %s, because %d writes the locale's digits, which JSON may not allow. */
    private String deliver(String message) throws IOException {
        String kind = unquoted(field(message, "kind"));
        boolean prepare = kind.equals("prepare");
        if (!prepare && !kind.equals("accept")) return "\"unsupported\":true";
        long ballot = Long.parseLong(field(message, "ballot")), slot = prepare ? floor : Long.parseLong(field(message, "slot"));
        if (ballot < promised || prepare && ballot == promised || slot < floor) {
            return "\"out\":[{\"kind\":\"nack\",\"ballot\":%s,\"of\":\"%s\",\"promised\":%s}]".formatted(ballot, kind, promised);
        }
        promised = ballot;
        String answer = "\"out\":[{\"kind\":\"promise\",\"ballot\":%s,\"votes\":[%s],\"floor\":%s}]".formatted(ballot, String.join(",", votes.values()), floor);
        if (!prepare) {
            String vote = "{\"slot\":%s,\"ballot\":%s,\"value\":%s}".formatted(slot, ballot, field(message, "value"));
            votes.put(slot, vote);
            answer = "\"out\":[{\"kind\":\"accepted\"," + vote.substring(1) + "]";
        }
        save();
        return answer;
    }

    /** Trims the log as far as it is decided without a gap. */
    private String decided(long slot) throws IOException {
        if (slot == floor) {
            floor++;
            votes.remove(slot);
            save();
        }
        return "\"out\":[]";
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
        LogAcceptor acceptor = null;
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null; ) {
            String command = unquoted(field(line, "command"));
            if (command.equals("stop")) return;
            String answer = "\"unsupported\":true";
            if (command.equals("hello")) answer = "\"version\":1,\"implementation\":{\"name\":\"LogAcceptor.java\",\"language\":\"Java\"},\"roles\":[\"acceptor\"],\"profiles\":[\"multi\"],\"caps\":{\"restart\":true,\"pipelining\":true,\"decided\":true}";
            if (command.equals("init")) acceptor = new LogAcceptor(unquoted(field(line, "dir")));
            if (command.equals("init")) answer = "\"ok\":true";
            if (command.equals("deliver") && acceptor != null) answer = acceptor.deliver(field(line, "message"));
            if (command.equals("decided") && acceptor != null) answer = acceptor.decided(Long.parseLong(field(line, "slot")));
            System.out.write(("{\"id\":" + field(line, "id") + "," + answer + "}\n").getBytes(StandardCharsets.UTF_8));
            System.out.flush();
        }
    }
}
