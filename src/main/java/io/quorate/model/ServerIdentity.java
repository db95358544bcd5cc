package io.quorate.model;

import io.quorate.model.gtid.GtidSet;
import java.util.Optional;

/**
 * Identifies a server by its data, to detect that a different server now answers at the same address.
 *
 * @param id {@code server_uuid}, or {@code server_id} if the server has no UUID
 * @param history transactions that the server is known to have executed; empty if unknown
 */
public record ServerIdentity(String id, Optional<GtidSet> history) {

    public static ServerIdentity of(Instance server) {
        return new ServerIdentity(
                id(server.serverUuid(), server.serverId()),
                server.executedGtids().filter(set -> !set.isEmpty()));
    }

    public static String id(String serverUuid, long serverId) {
        return serverUuid.isEmpty() ? Long.toString(serverId) : serverUuid;
    }

    /**
     * Whether a later probe shows a server that still has the same data. The GTID history is compared if it is known,
     * and the ID otherwise. The ID is less reliable: a server restored from an old backup can keep its UUID, and a
     * complete copy can get a new UUID.
     */
    public boolean matches(Instance laterProbe) {
        return history.isPresent()
                ? missingFrom(laterProbe).isEmpty()
                : id.equals(of(laterProbe).id());
    }

    /** The part of the history that the server lacks; empty when it lacks nothing. */
    public Optional<GtidSet> missingFrom(Instance laterProbe) {
        return history.map(knownGtids ->
                        laterProbe.executedGtids().map(knownGtids::subtract).orElse(knownGtids))
                .filter(missing -> !missing.isEmpty());
    }
}
