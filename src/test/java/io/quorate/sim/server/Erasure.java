package io.quorate.sim.server;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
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

        /** Called while the server still has the rows that a rewind removes, unless an earlier attempt has removed them. */
        default void beforeUndo(SimServer server, List<Write> writes) {}

        /** Called before a rewind deletes the binary logs that hold these errant writes. */
        default void beforeRewindsReset(SimServer server, List<Write> writes) {}

        /** Called when the server has its GTID set again. */
        default void onRewound(SimServer server) {}

        default Listener andThen(Listener next) {
            List<Listener> both = List.of(this, next);
            return (Listener) Proxy.newProxyInstance(
                    Listener.class.getClassLoader(), new Class<?>[] {Listener.class}, (proxy, method, arguments) -> {
                        for (Listener listener : both) {
                            try {
                                method.invoke(listener, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        }
                        return null;
                    });
        }
    }
}
