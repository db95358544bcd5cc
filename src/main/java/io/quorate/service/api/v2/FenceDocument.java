package io.quorate.service.api.v2;

import io.quorate.model.ServerStatus;
import java.time.Instant;

@ApiDoc("A server that is kept read-only until it rejoins or an operator releases it.")
public record FenceDocument(
        String instance,
        @ApiDoc("The current primary of its cluster.") String primary,

        @ApiDoc("Whether the server has been seen read-only since the failover. If not, it may still accept writes.")
        boolean isConfirmed,

        @ApiDoc("When the server's status last changed.") Instant since,

        @ApiDoc("The UID of the recovery that fenced the server.")
        String recovery) {

    public static FenceDocument of(ServerStatus status) {
        return new FenceDocument(
                status.key().toString(),
                status.primary().toString(),
                status.state() == ServerStatus.State.FENCED,
                status.since(),
                status.recoveryUid());
    }
}
