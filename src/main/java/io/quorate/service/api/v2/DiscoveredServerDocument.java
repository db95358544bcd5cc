package io.quorate.service.api.v2;

@ApiDoc("A discovered server.")
public record DiscoveredServerDocument(
        @ApiDoc("The host:port that identifies the server.") String instance,
        @ApiDoc("Whether the server was already known.") boolean wasKnown) {}
