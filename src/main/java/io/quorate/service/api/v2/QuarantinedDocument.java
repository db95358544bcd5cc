package io.quorate.service.api.v2;

import io.quorate.control.observe.readmodel.QuarantinedServer;

@ApiDoc("A server that has errant transactions and became reachable again after a recovery.")
public record QuarantinedDocument(
        String instance,

        @ApiDoc("The current primary of the server's cluster.")
        String successor,

        @ApiDoc("The errant GTID set.") String transactions,

        @ApiDoc("The number of errant transactions.") long count,

        @ApiDoc("Whether the server is read-only.") boolean isReadOnly,

        @ApiDoc("The UID of the recovery that separated the server from its cluster.")
        String recovery) {

    public static QuarantinedDocument of(QuarantinedServer server) {
        return new QuarantinedDocument(
                server.key().toString(),
                server.currentPrimary().toString(),
                server.errantGtids().toLine(),
                server.errantGtids().count(),
                server.isReadOnly(),
                server.recoveryUid());
    }
}
