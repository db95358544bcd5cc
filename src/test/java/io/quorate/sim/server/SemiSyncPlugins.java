package io.quorate.sim.server;

/** A simulated server has the semi-sync plugins, unless a test removes them. */
public final class SemiSyncPlugins {

    private SemiSyncPlugins() {}

    /** Call this before semi-sync is enabled on the server. */
    public static void uninstall(SimServer server) {
        server.commits.hasSemiSyncPlugins = false;
    }
}
