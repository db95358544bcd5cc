package io.quorate.api.v2;

@ApiDoc("A discovered server.")
public record Watched(
        @ApiDoc("The host:port that identifies the server.") String instance,
        @ApiDoc("The server was already known.") boolean wasKnown) {}
