package io.quorate.adapters.hooks;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Scans a shell script and tracks the quoting context at each position.
 *
 * <p>It handles quotes, backslashes, comments, {@code $(...)}, backquotes, {@code ${...}}, arithmetic and
 * here-documents. It is not a full parser: the parenthesis of a {@code case} pattern within {@code $(...)} misleads it.
 * That can produce wrong quoting but not injection, because a placeholder is replaced by a variable reference.
 */
final class ShellScanner {

    private enum Construct {
        COMMAND,
        PARENTHESES,
        BACKQUOTES,
        ARITHMETIC,
        PARAMETER_EXPANSION,
        DOUBLE_QUOTES,
        SINGLE_QUOTES,
        ANSI_C_QUOTES
    }

    private final String text;
    private final Deque<Construct> openConstructs = new ArrayDeque<>();
    private final HereDocuments hereDocuments = new HereDocuments();
    private int position;
    private boolean escaped;
    private boolean inComment;
    /**
     * The nesting depth at the start of the current here-document. Constructs opened inside the document are scanned
     * normally.
     */
    private int documentDepth;

    ShellScanner(String text) {
        this.text = text;
        openConstructs.push(Construct.COMMAND);
    }

    int position() {
        return position;
    }

    boolean isAtEnd() {
        return position >= text.length();
    }

    Quoting quoting() {
        if (isInHereDocument()) {
            return hereDocuments.isVerbatim()
                    ? Quoting.VERBATIM
                    : escaped ? Quoting.DOUBLE_QUOTED_ESCAPED : Quoting.DOUBLE_QUOTED;
        }
        return switch (innermostConstruct()) {
            case SINGLE_QUOTES -> Quoting.SINGLE_QUOTED;
            case ANSI_C_QUOTES -> escaped ? Quoting.ANSI_C_QUOTED_ESCAPED : Quoting.ANSI_C_QUOTED;
            case DOUBLE_QUOTES -> escaped ? Quoting.DOUBLE_QUOTED_ESCAPED : Quoting.DOUBLE_QUOTED;
            case PARAMETER_EXPANSION -> isWithinDoubleQuotes() ? Quoting.DOUBLE_QUOTED : Quoting.UNQUOTED;
            case COMMAND, PARENTHESES, BACKQUOTES, ARITHMETIC -> escaped ? Quoting.UNQUOTED_ESCAPED : Quoting.UNQUOTED;
        };
    }

    /** Whether a quote, substitution or here-document is unclosed. At the end of the script, that is a syntax error. */
    boolean hasUnclosedConstruct() {
        return openConstructs.size() > 1 || hereDocuments.isInsideDocument();
    }

    /** Skips characters that are not shell syntax, such as a placeholder. */
    void skip(int length) {
        position += length;
        escaped = false;
    }

    /** Consumes one character or one multi-character operator. */
    void advance() {
        char c = text.charAt(position);
        if (escaped) {
            escaped = false;
            position++;
        } else if (inComment && c != '\n') {
            position++;
        } else if (c == '\n' && isReadingCommands()) {
            endLine();
        } else if (isInHereDocument()) {
            advanceInHereDocument(c);
        } else {
            advance(c);
        }
    }

    private void advance(char c) {
        switch (innermostConstruct()) {
            case SINGLE_QUOTES -> advanceOrClose(c, '\'');
            case ANSI_C_QUOTES -> {
                escaped = c == '\\';
                advanceOrClose(c, '\'');
            }
            case DOUBLE_QUOTES -> {
                if (c == '"') {
                    advanceOrClose(c, '"');
                } else {
                    advanceInExpandingText(c);
                }
            }
            case COMMAND, PARENTHESES, BACKQUOTES, ARITHMETIC, PARAMETER_EXPANSION -> advanceInCommand(c);
        }
    }

    private void advanceInCommand(char c) {
        boolean isSingleQuoteLiteral = innermostConstruct() == Construct.PARAMETER_EXPANSION && isWithinDoubleQuotes();
        if (closesConstruct(c)) {
            closeConstruct();
        } else if (c == '\'' && !isSingleQuoteLiteral) {
            openConstruct(Construct.SINGLE_QUOTES, 1);
        } else if (c == '"') {
            openConstruct(Construct.DOUBLE_QUOTES, 1);
        } else if (text.startsWith("$'", position) && !isSingleQuoteLiteral) {
            openConstruct(Construct.ANSI_C_QUOTES, 2);
        } else if (text.startsWith("((", position) && innermostConstruct() != Construct.PARAMETER_EXPANSION) {
            openConstruct(Construct.ARITHMETIC, 2);
        } else if (c == '(' && innermostConstruct() != Construct.PARAMETER_EXPANSION) {
            openConstruct(Construct.PARENTHESES, 1);
        } else if (c == '#' && startsComment()) {
            inComment = true;
            position++;
        } else if (text.startsWith("<<", position) && isReadingCommands()) {
            position = hereDocuments.readRedirection(text, position);
        } else {
            advanceInExpandingText(c);
        }
    }

    /** Handles the escapes and expansions that double quotes, here-documents and commands share. */
    private void advanceInExpandingText(char c) {
        if (c == '\\') {
            escaped = true;
            position++;
        } else if (text.startsWith("$((", position)) {
            openConstruct(Construct.ARITHMETIC, 3);
        } else if (text.startsWith("$(", position)) {
            openConstruct(Construct.PARENTHESES, 2);
        } else if (text.startsWith("${", position)) {
            openConstruct(Construct.PARAMETER_EXPANSION, 2);
        } else if (c == '`') {
            openConstruct(Construct.BACKQUOTES, 1);
        } else {
            position++;
        }
    }

    private void advanceInHereDocument(char c) {
        if (c == '\n') {
            position = hereDocuments.endLine(text, position);
        } else if (hereDocuments.isVerbatim()) {
            position++;
        } else {
            advanceInExpandingText(c);
        }
    }

    private void endLine() {
        inComment = false;
        if (hereDocuments.isInsideDocument()) {
            position++;
        } else {
            position = hereDocuments.beginDocument(text, position);
            documentDepth = openConstructs.size();
        }
    }

    private boolean closesConstruct(char c) {
        return switch (innermostConstruct()) {
            case PARENTHESES -> c == ')';
            case ARITHMETIC -> text.startsWith("))", position);
            case BACKQUOTES -> c == '`';
            case PARAMETER_EXPANSION -> c == '}';
            case COMMAND, DOUBLE_QUOTES, SINGLE_QUOTES, ANSI_C_QUOTES -> false;
        };
    }

    private void advanceOrClose(char c, char closingQuote) {
        if (c == closingQuote) {
            closeConstruct();
        } else {
            position++;
        }
    }

    private void closeConstruct() {
        position += openConstructs.pop() == Construct.ARITHMETIC ? 2 : 1;
    }

    private void openConstruct(Construct construct, int length) {
        openConstructs.push(construct);
        position += length;
    }

    private boolean startsComment() {
        return isReadingCommands() && (position == 0 || " \t\n;&|(".indexOf(text.charAt(position - 1)) >= 0);
    }

    /** Whether the position is in command context, where line breaks, comments and {@code <<} are significant. */
    private boolean isReadingCommands() {
        return !isInHereDocument()
                && (innermostConstruct() == Construct.COMMAND
                        || innermostConstruct() == Construct.PARENTHESES
                        || innermostConstruct() == Construct.BACKQUOTES);
    }

    private boolean isInHereDocument() {
        return hereDocuments.isInsideDocument() && openConstructs.size() == documentDepth;
    }

    private boolean isWithinDoubleQuotes() {
        Optional<Construct> enclosing = openConstructs.stream()
                .filter(construct -> construct != Construct.PARAMETER_EXPANSION)
                .findFirst();
        return enclosing.filter(Construct.DOUBLE_QUOTES::equals).isPresent();
    }

    private Construct innermostConstruct() {
        return openConstructs.element();
    }
}
