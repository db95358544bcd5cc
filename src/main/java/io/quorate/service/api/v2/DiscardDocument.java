package io.quorate.service.api.v2;

import io.quorate.model.Discard;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

@ApiDoc("The transactions that a rewind, a copy or a reset has removed from a server.")
public record DiscardDocument(
        String id,

        String instance,

        @ApiDoc("`rewind`, `clone`, `copy_hooks` or `reset`.")
        String method,

        Instant startedAt,

        @ApiDoc("The GTID set. On MariaDB, the last discarded GTID of each domain and server ID.")
        String gtids,

        @ApiDoc("The server's GTIDs that its source had too. On MariaDB, the discarded transactions follow these.")
        String keptGtids,

        @ApiDoc("Whether more may have been discarded, under GTIDs that the cluster uses for other transactions.")
        boolean hasDiverged,

        @ApiDoc(
                "`planned` until a probe shows the erasure; `discarded` while the server could issue the GTIDs again; then `retired`.")
        String state,

        @ApiDoc("The node that holds the export; absent without an export.")
        Optional<String> exportNode,

        Optional<String> exportFile,

        @ApiDoc("Whether the export has all these transactions.")
        boolean isExportComplete) {

    public static DiscardDocument of(Discard discard) {
        return new DiscardDocument(
                discard.id(),
                discard.server().toString(),
                discard.method().name().toLowerCase(Locale.ROOT),
                discard.startedAt(),
                discard.gtids().toLine(),
                discard.keptGtids().toLine(),
                discard.hasDiverged(),
                discard.state().name().toLowerCase(Locale.ROOT),
                discard.export().map(Discard.Export::node),
                discard.export().map(Discard.Export::file),
                discard.export().filter(Discard.Export::isComplete).isPresent());
    }
}
