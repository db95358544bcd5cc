package io.quorate.operations.pseudogtid;

/** The logs do not tell the place; the message is a sentence that says why. */
public final class Unmatched extends Exception {

    private static final long serialVersionUID = 1L;

    Unmatched(String sentence) {
        super(sentence);
    }

    public String sentence() {
        return String.valueOf(getMessage());
    }
}
