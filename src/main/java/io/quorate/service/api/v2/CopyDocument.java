package io.quorate.service.api.v2;

import io.quorate.model.InstanceKey;
import io.quorate.model.ServerRecord;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import java.time.Instant;
import java.util.Optional;

@ApiDoc("The latest add-replica or rebuild of a server.")
public record CopyDocument(
        String instance,

        @ApiDoc("Null if the server has never received a copy.")
        Optional<CopyState> copy) {

    @ApiDoc("A running, failed or finished copy or rewind. A new leader continues a running copy.")
    public record CopyState(
            @ApiDoc("The same for all attempts of one copy.")
            String id,

            @ApiDoc("One of cloning, restarting, hooks, retrying, rewinding, resetting, attaching, failed and done.")
            String phase,

            String summary,

            @ApiDoc("For a rewind, the server's future source.")
            String donor,

            Instant startedAt,
            int attempt,
            @ApiDoc("Null unless the phase is cloning.") Optional<Integer> percent,

            @ApiDoc("The file and the node that hold the server's errant transactions; null if none was written.")
            Optional<String> export,

            @ApiDoc("Why the last attempt failed; null if it did not.")
            Optional<String> error) {}

    public static CopyDocument of(InstanceKey server, ServerRecord record) {
        Optional<PendingCopy> latest = record.get(PendingCopy.class)
                .or(() -> record.get(LastCopy.class).map(LastCopy::copy));
        return new CopyDocument(
                server.toString(),
                latest.map(copy -> new CopyState(
                        copy.request().id(),
                        copy.phase().storedName(),
                        copy.describe(server),
                        copy.donor().toString(),
                        copy.request().startedAt(),
                        copy.attempt(),
                        Optional.of(copy.percent()).filter(percent -> copy.phase() == PendingCopy.Phase.CLONING),
                        Optional.of(copy.export()).filter(text -> !text.isEmpty()),
                        Optional.of(copy.error()).filter(text -> !text.isEmpty()))));
    }
}
