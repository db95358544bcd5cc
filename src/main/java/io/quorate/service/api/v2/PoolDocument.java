package io.quorate.service.api.v2;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("A named set of servers, such as those behind one load balancer.")
public record PoolDocument(
        String name,
        List<String> instances,
        Instant registeredAt,

        @ApiDoc("When the pool expires unless it is submitted again.")
        Instant expiresAt,

        @ApiDoc("The highest known lag of the reachable members, if any.")
        Optional<Long> lagSeconds) {

    @ApiDoc("The new members of a pool, which replace its current members.")
    public record PoolRequest(
            @ApiDoc("The host:port of each member; must not be empty.")
            List<String> instances) {}
}
