package io.quorate.api.v2;

import io.quorate.readmodel.Quarantined;

/** A server that came back after a recovery with transactions of its own. */
@Says("A server that came back after a recovery, and has transactions that nobody else has.")
public record QuarantinedDocument(
        String instance,
        @Says("Who serves now where it did.") String successor,

        @Says("Its own transactions, as a set of global transaction ids.")
        String transactions,

        @Says("How many they are.") long count,

        @Says("Whether it takes no writes, so that they do not become more.")
        boolean isReadOnly,

        @Says("The recovery that left it behind.") String recovery) {

    public static QuarantinedDocument of(Quarantined found) {
        return new QuarantinedDocument(
                found.key().toString(),
                found.heir().toString(),
                found.own().toLine(),
                found.own().count(),
                found.isReadOnly(),
                found.recoveryUid());
    }
}
