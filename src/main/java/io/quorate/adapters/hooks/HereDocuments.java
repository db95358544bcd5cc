package io.quorate.adapters.hooks;

import java.util.ArrayDeque;
import java.util.Deque;

/** Tracks the here-documents of a shell script. Each is introduced by {@code <<WORD} and starts on the next line. */
final class HereDocuments {

    private record Document(String delimiter, boolean verbatim, boolean tabsIgnored) {}

    private final Deque<Document> pendingDocuments = new ArrayDeque<>();
    private boolean insideDocument;

    boolean isInsideDocument() {
        return insideDocument;
    }

    /** Whether the current document's delimiter was quoted, which disables expansion. */
    boolean isVerbatim() {
        return pendingDocuments.element().verbatim();
    }

    /** Reads the {@code <<} redirection at the position, and returns the index after it. */
    int readRedirection(String text, int position) {
        int index = position + 2;
        if (index < text.length() && text.charAt(index) == '<') {
            return index + 1;
        }
        boolean tabsIgnored = index < text.length() && text.charAt(index) == '-';
        index += tabsIgnored ? 1 : 0;
        while (index < text.length() && (text.charAt(index) == ' ' || text.charAt(index) == '\t')) {
            index++;
        }
        int start = index;
        while (index < text.length() && " \t\n;&|<>()".indexOf(text.charAt(index)) < 0) {
            index++;
        }
        String word = text.substring(start, index);
        String delimiter = word.replaceAll("['\"\\\\]", "");
        if (!word.isEmpty()) {
            pendingDocuments.add(new Document(delimiter, !delimiter.equals(word), tabsIgnored));
        }
        return index;
    }

    /**
     * Called at the end of a command line: starts the first pending document, if there is one. Returns the index at
     * which scanning continues.
     */
    int beginDocument(String text, int lineEnd) {
        insideDocument = !pendingDocuments.isEmpty();
        return insideDocument ? endLine(text, lineEnd) : lineEnd + 1;
    }

    /** Called at the end of a line: skips any delimiter lines that follow, and returns the index to continue at. */
    int endLine(String text, int lineEnd) {
        int start = lineEnd + 1;
        while (insideDocument && start <= text.length()) {
            int end = text.indexOf('\n', start);
            String line = text.substring(start, end < 0 ? text.length() : end);
            if (!isDelimiter(line)) {
                return start;
            }
            pendingDocuments.remove();
            insideDocument = !pendingDocuments.isEmpty();
            start = end < 0 ? text.length() : end + 1;
            if (end < 0) {
                return start;
            }
        }
        return Math.min(start, text.length());
    }

    private boolean isDelimiter(String line) {
        Document document = pendingDocuments.element();
        String strippedLine = document.tabsIgnored() ? line.replaceFirst("^\t+", "") : line;
        return strippedLine.equals(document.delimiter());
    }
}
