package io.quorate.jdbc;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The sockets that the wrapped driver has opened for one link: its own, and those that cancel its queries. Closing them
 * is the only abort that never blocks. MariaDB's {@code abort} first connects to the server, which may hang.
 */
final class LinkSockets {

    private static final ThreadLocal<@Nullable LinkSockets> OF_THREAD = new ThreadLocal<>();

    /** Connector/J cancels a query on a thread of its own, but with the property set of the query's connection. */
    private static final Map<Object, LinkSockets> OF_PROPERTIES = Collections.synchronizedMap(new WeakHashMap<>());

    private final List<Socket> sockets = new ArrayList<>();
    private boolean isClosed;

    /** Takes the sockets that the current thread asks for, until the guard is closed. */
    Wait.Guard adoptOnThisThread() {
        OF_THREAD.set(this);
        return OF_THREAD::remove;
    }

    static Socket newSocket() {
        return newSocketOf(OF_THREAD.get());
    }

    static Socket newSocket(Object properties) {
        return newSocketOf(OF_PROPERTIES.computeIfAbsent(properties, key -> OF_THREAD.get()));
    }

    private static Socket newSocketOf(@Nullable LinkSockets owner) {
        Socket socket = new Socket();
        if (owner != null) {
            owner.add(socket);
        }
        return socket;
    }

    private synchronized void add(Socket socket) {
        sockets.removeIf(Socket::isClosed);
        sockets.add(socket);
        if (isClosed) {
            close();
        }
    }

    synchronized boolean isEmpty() {
        return sockets.isEmpty();
    }

    /** Also closes each later socket. */
    synchronized void close() {
        isClosed = true;
        for (Socket socket : sockets) {
            try {
                socket.close();
            } catch (IOException e) {
                // The socket is unusable in any case.
            }
        }
    }
}
