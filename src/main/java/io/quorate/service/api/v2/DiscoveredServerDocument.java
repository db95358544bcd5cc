package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonTypeName;

@ApiDoc("A discovered server.")
@JsonTypeName("Watched")
public record DiscoveredServerDocument(
        @ApiDoc("The host:port that identifies the server.") String instance,
        @ApiDoc("Whether the server was already known.") boolean wasKnown) {}
