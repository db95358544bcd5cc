package io.quorate.sim.server;

import java.util.Optional;

/**
 * A deletion of a server's data or binary logs.
 *
 * @param donor the server whose data replaces all data; empty if only the binary logs are reset
 */
public record Erasure(SimServer server, Optional<SimServer> donor) {

    /** The methods must not block. */
    public interface Listener {
        /** Called while the server still has everything. */
        default void beforeErasure(Erasure erasure) {}

        /** Called when the server has received all of the donor's data. */
        default void onCopied(SimServer server, SimServer donor) {}
    }
}
