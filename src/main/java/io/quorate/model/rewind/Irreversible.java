package io.quorate.model.rewind;

/**
 * Why a rewind has left a server's rows unchanged.
 *
 * @param reason quotes no row and no statement, because it reaches logs
 */
public record Irreversible(Code code, String reason) implements Reversibility {

    public enum Code {
        /** The server's version or settings rule out any rewind. */
        SERVER,
        PRIVILEGE,
        /** A transaction is purged, incomplete or corrupt. */
        NOT_IN_LOG,
        /** A transaction that must stay follows an errant one. */
        NOT_AT_END,
        TOO_LARGE,
        /** DDL, or a change in statement format. */
        STATEMENT,
        XA,
        PARTIAL_IMAGE,
        PARTIAL_JSON,
        UNKNOWN_EVENT,
        COLUMN_TYPE,
        /** The table is no plain InnoDB table, or does not match its logged rows. */
        TABLE,
        CASCADE,
        /** A row differs from its image in the binary log. */
        ROW_DIFFERS,
        /** The server has answered a row change with an error. */
        REJECTED,
        /** The server has executed a transaction since it was checked. */
        CHANGED;

        /** False if the binary log may not show all that a copy would erase. */
        public boolean allowsCopy() {
            return this != NOT_IN_LOG && this != CHANGED;
        }
    }
}
