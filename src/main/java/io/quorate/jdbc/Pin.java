package io.quorate.jdbc;

/**
 * State on a server that cannot be read, and so cannot move.
 *
 * @param name tells the pins of one cause apart. It is empty if there is only one, or if the name is unknown.
 */
record Pin(Cause cause, String name) {

    enum Cause {
        /** The name is quoted. It begins with a dot until its database is known. */
        TEMPORARY_TABLE("a temporary table"),
        /** The name is an SQL literal, or {@code ?} and the index of a parameter. */
        NAMED_LOCK("a named lock"),
        TABLE_LOCK("a table lock"),
        INSTANCE_LOCK("a backup lock"),
        XA("an XA transaction"),
        PREPARED("a statement that PREPARE has made"),
        PROCEDURE("the effect of CALL (see " + Option.MOVE_AFTER_CALL.key + ")"),
        UNWRAPPED("an object that unwrap returned"),
        UNKNOWN("the effect of a statement that the driver cannot follow");

        final String description;

        Cause(String description) {
            this.description = description;
        }

        Pin pin() {
            return new Pin(this, "");
        }
    }
}
