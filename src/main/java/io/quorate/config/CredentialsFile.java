package io.quorate.config;

import io.quorate.model.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Reads {@code user} and {@code password} from the {@code [client]} section of a MySQL option file. Other sections and
 * options are ignored, so an existing {@code my.cnf} works.
 *
 * <p>MySQL and orchestrator treat special characters in an unquoted value differently. A value with such characters is
 * rejected with the advice to quote it, because Quorate might otherwise log in with a truncated password.
 */
final class CredentialsFile {

    /**
     * The contents of the file.
     *
     * @param user empty if the file has none
     * @param password empty if the file has none
     */
    record Credentials(Optional<String> user, Optional<Secret> password, List<String> warnings) {}

    /** The file cannot be used. The message never quotes the file's contents. */
    static final class UnusableFileException extends Exception {
        private static final long serialVersionUID = 1;

        UnusableFileException(String message) {
            super(message);
        }
    }

    private CredentialsFile() {}

    static Credentials read(Path file) throws UnusableFileException {
        return parse(lines(file));
    }

    private static List<String> lines(Path file) throws UnusableFileException {
        try {
            return FileErrors.readText(file).lines().toList();
        } catch (IOException e) {
            throw new UnusableFileException(FileErrors.reason(e));
        }
    }

    private static Credentials parse(List<String> lines) throws UnusableFileException {
        Map<String, String> options = new HashMap<>();
        List<String> warnings = new ArrayList<>();
        String section = "";
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.startsWith("[") && line.indexOf(']') > 0) {
                section = line.substring(1, line.indexOf(']')).strip().toLowerCase(Locale.ROOT);
            } else if (section.equals("client") && !line.isEmpty() && !line.startsWith("#") && !line.startsWith(";")) {
                readOption(line, i + 1, options, warnings);
            }
        }
        if (options.isEmpty()) {
            throw new UnusableFileException("no user or password in section [client]");
        }
        return new Credentials(
                Optional.ofNullable(options.get("user")),
                Optional.ofNullable(options.get("password")).map(Secret::of),
                warnings);
    }

    private static void readOption(String line, int lineNumber, Map<String, String> options, List<String> warnings)
            throws UnusableFileException {
        int equalsIndex = line.indexOf('=');
        String name = (equalsIndex < 0 ? line : line.substring(0, equalsIndex))
                .strip()
                .toLowerCase(Locale.ROOT);
        if (!name.equals("user") && !name.equals("password")) {
            return;
        }
        if (equalsIndex < 0) {
            throw new UnusableFileException("line " + lineNumber + ": " + name + " has no value; expected = after it");
        }
        String value = line.substring(equalsIndex + 1).strip();
        if (value.startsWith(";") || value.startsWith("#")) {
            warnings.add("line " + lineNumber + ": the " + name
                    + " is empty, because a leading ; or # starts a comment; put the value in double quotes");
        }
        options.put(
                name, isQuoted(value) ? parseQuoted(value, name, lineNumber) : parseUnquoted(value, name, lineNumber));
    }

    private static boolean isQuoted(String value) {
        return value.startsWith("\"") || value.startsWith("'");
    }

    private static String parseUnquoted(String value, String name, int lineNumber) throws UnusableFileException {
        String withoutComment = value.replaceFirst("(^|\\s+)[#;].*", "");
        if (withoutComment.matches(".*[#;\"\\\\].*")) {
            throw new UnusableFileException("line " + lineNumber + ": a " + name
                    + " that contains #, ;, \" or \\ must be in double quotes;"
                    + " inside the quotes, escape \" and \\ with a backslash");
        }
        return withoutComment;
    }

    private static String parseQuoted(String value, String name, int lineNumber) throws UnusableFileException {
        char quote = value.charAt(0);
        StringBuilder text = new StringBuilder();
        for (int i = 1; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == quote) {
                return text.toString();
            }
            if (c == '\\' && i + 1 < value.length()) {
                i++;
                text.append(unescape(value.charAt(i)));
            } else {
                text.append(c);
            }
        }
        throw new UnusableFileException("line " + lineNumber + ": the closing quote of " + name + " is missing");
    }

    private static String unescape(char c) {
        return switch (c) {
            case 'n' -> "\n";
            case 't' -> "\t";
            case 'r' -> "\r";
            case 's' -> " ";
            case '"', '\'', '\\' -> String.valueOf(c);
            default -> "\\" + c;
        };
    }
}
