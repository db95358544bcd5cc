package io.quorate.control.route.proxy;

import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.ProxyRoute;
import io.quorate.model.proxies.ProxyState;
import java.util.List;

/**
 * The part of one proxy that serves one cluster. Every method blocks for a limited time and can be repeated safely.
 * An implementation keeps all state in the proxy or its clients, because another node may have to continue the work. One
 * thread uses an instance at a time.
 */
public interface Proxy extends AutoCloseable {

    /** Decides whether this node may still change the proxy. */
    @FunctionalInterface
    interface Guard {
        /** Must be called after connecting, immediately before each command that changes a route or starts a hold. */
        void check() throws ProxyException;
    }

    ProxyState read() throws ProxyException;

    /**
     * Whether {@link #route} can make the server the writer. False if the proxy's own configuration lacks it.
     *
     * @throws ProxyException also if the proxy could not hold connections during a takeover
     */
    boolean canWriteTo(InstanceKey server) throws ProxyException;

    /** Whether the proxy could send connections to the server if that became the writer. Known after {@link #read}. */
    default boolean reaches(InstanceKey server) {
        return true;
    }

    /**
     * Adds the servers that the proxy lacks, follows changed addresses, and removes what it has added for servers that
     * have left, as far as the proxy's configuration allows. Changes no route. Must directly follow {@link #read}.
     */
    default void register(ClusterServers servers, Guard guard) throws ProxyException {}

    /** An SQL comment that sends a statement to this cluster's writer, if the address alone does not select the cluster. */
    default String writerComment() {
        return "";
    }

    /**
     * Makes the proxy follow the route, and sends no change if it already does. Other writers are removed, and their
     * writer connections closed, before the primary is added. A removed reader keeps its open connections. A hold
     * stays in force. Servers that the proxy cannot route to are skipped.
     */
    void route(ProxyRoute route, Guard guard) throws ProxyException;

    /** Lets clients prepare for a server that will probably become the writer. Changes no route, and does not block. */
    default void expect(InstanceKey successor) {}

    /** Makes new writer connections wait, and leaves open ones alone. */
    void hold(Guard guard) throws ProxyException;

    /** The number of writer connections that a switch would break. */
    int openWriterConnections() throws ProxyException;

    /** Closes the open writer connections during a hold. The hold stays in force. */
    void closeWriterConnections(Guard guard) throws ProxyException;

    /** Ends a hold, including one that another node began. Does nothing if there is no hold. */
    void release(Guard guard) throws ProxyException;

    /** The number of open reader connections to the server. */
    int openReaderConnections(InstanceKey server) throws ProxyException;

    /** Closes the reader connections to a server that is no longer a reader. */
    void closeReaderConnections(InstanceKey server, Guard guard) throws ProxyException;

    /**
     * Names the parts of the proxy that this instance changes, such as backends or hostgroups, without contacting the
     * proxy. Quorate changes nothing if two clusters claim the same part at the same address.
     */
    List<String> parts();

    /** One sentence, with the remedy, for each setting of the proxy with which clients can get errors in a takeover. */
    default List<String> risks() throws ProxyException {
        return List.of();
    }

    /** Whether connections that this instance cannot see or close may have stayed on a former writer. */
    default boolean mayHaveHiddenConnections() throws ProxyException {
        return false;
    }

    /**
     * Whether the proxy's own monitor makes every writable reader a writer, and moves a read-only writer to the readers.
     * Known after {@link #read}.
     */
    default boolean followsReadOnly() {
        return false;
    }

    /** Whether clients keep their last route while the proxy has none, so that its first route corrects nothing. */
    default boolean keepsRouteInClients() {
        return false;
    }

    /** Closes any connection that the instance has kept open. */
    @Override
    default void close() {}
}
