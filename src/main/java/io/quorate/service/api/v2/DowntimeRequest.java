package io.quorate.service.api.v2;

import java.time.Instant;
import java.util.Optional;

@ApiDoc("A request to begin a downtime or maintenance, with its duration, owner and reason.")
public record DowntimeRequest(
        String reason,

        @ApiDoc("Defaults to the caller's name, or else to this node's name.")
        Optional<String> owner,

        @ApiDoc("Defaults to 10 minutes if 'until' is also omitted.")
        Optional<Long> durationSeconds,

        Optional<Instant> until) {}
