package io.quorate.api.v2;

import io.quorate.readmodel.Quarantined;

/** A server that came back after a recovery with transactions of its own. */
@Says("A server that returned after a recovery with errant transactions.")
public record QuarantinedDocument(
        String instance,
        @Says("The server that replaced it.") String successor,

        @Says("The errant GTID set.") String transactions,

        @Says("The number of errant transactions.") long count,

        @Says("Whether the server is read-only.") boolean isReadOnly,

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
