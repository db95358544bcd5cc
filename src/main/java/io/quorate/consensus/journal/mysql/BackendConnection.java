package io.quorate.consensus.journal.mysql;

import java.sql.Connection;
import java.util.Optional;

/**
 * A connection to the backend with its underlying socket.
 *
 * @param thread the connection's thread on the server; empty if the server or a proxy does not report it
 */
record BackendConnection(Connection jdbc, BackendSocket socket, Optional<ServerThread> thread) {}
