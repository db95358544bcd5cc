package io.quorate.service.declaration;

import io.quorate.model.Printable;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ProblemCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects the mistakes and warnings about one file, each in the form {@code FILE:LINE: text}. Not thread-safe. */
final class Messages {

    private static final int MAX_MISTAKES = 20;
    private static final int MAX_MESSAGE_LENGTH = 1_500;

    private record Message(int line, String text) {}

    private final String file;

    /** A set, because a mistake under a YAML anchor is found once for each use of the anchor. */
    private final Set<Message> mistakes = new LinkedHashSet<>();

    private final Set<Message> warnings = new LinkedHashSet<>();

    Messages(String file) {
        this.file = file;
    }

    /** @throws Rejected once there are too many mistakes to go on */
    void mistake(int line, String text) {
        mistakes.add(new Message(line, text));
        if (mistakes.size() >= MAX_MISTAKES) {
            throw rejection();
        }
    }

    /** Records a mistake after which the file cannot be read further, and returns the exception to throw. */
    Rejected fatal(int line, String text) {
        mistakes.add(new Message(line, text));
        return rejection();
    }

    /** Adds the entry to the map. A repeated key is a mistake, because one of its values would be ignored. */
    void putUnique(Map<String, Node.Entry> entries, Node.Entry entry) {
        Node.Entry first = entries.putIfAbsent(entry.key(), entry);
        if (first != null) {
            mistake(entry.line(), "'" + entry.key() + "' is already on line " + first.line() + "; remove one of them");
        }
    }

    void warn(int line, String text) {
        warnings.add(new Message(line, text));
    }

    void requireNoMistakes() {
        if (!mistakes.isEmpty()) {
            throw rejection();
        }
    }

    List<String> warnings() {
        return lines(warnings);
    }

    String located(int line, String text) {
        String shortText = text.length() > MAX_MESSAGE_LENGTH ? text.substring(0, MAX_MESSAGE_LENGTH) + "…" : text;
        return Printable.escapeLine(file + ":" + line + ": " + shortText);
    }

    private Rejected rejection() {
        List<String> lines = new ArrayList<>(lines(mistakes));
        if (mistakes.size() >= MAX_MISTAKES) {
            lines.add("The check stopped after " + MAX_MISTAKES + " mistakes.");
        }
        return new Rejected(
                ProblemCode.INVALID_BODY, String.join("\n", lines), "Nothing was applied. Correct the file and retry.");
    }

    private List<String> lines(Set<Message> messages) {
        return messages.stream()
                .sorted(Comparator.comparingInt(Message::line))
                .map(message -> located(message.line(), message.text()))
                .toList();
    }
}
