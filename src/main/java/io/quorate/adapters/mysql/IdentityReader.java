package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;

/** Finds out which server answers at an address. Calls block and must not overlap. */
@FunctionalInterface
public interface IdentityReader {

    /** Logs in on a new connection, and returns a text that is unique to the server. */
    String read() throws ServerException;
}
