package io.quorate.service.api.v2;

import java.util.Optional;

@ApiDoc("A resolved host name.")
public record ResolvedHost(String name, String host) {

    @ApiDoc("Whether this node could open a connection.")
    public record Reachability(
            String instance,
            boolean isConnectable,
            @ApiDoc("The connection error, if any.") Optional<String> failure) {}
}
