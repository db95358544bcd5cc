package io.quorate.api.v2;

/** A server that is watched. */
@Says("A discovered server.")
public record Watched(
        @Says("host:port under which it is known.") String instance,
        @Says("The server was already known.") boolean wasKnown) {}
