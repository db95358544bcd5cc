package io.quorate.consensus.journal.store;

/** A secret that does not show in logs, messages or the printed form of settings. May be empty. */
public record Password(String text) {

    @Override
    public String toString() {
        return text.isEmpty() ? "(none)" : "(hidden)";
    }
}
