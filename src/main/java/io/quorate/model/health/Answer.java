package io.quorate.model.health;

/** Whether a server may have a {@link Use}, mildest first. */
public enum Answer {
    YES,
    /** The server ranks after the servers without this answer. */
    LAST_RESORT,
    /** Only if an operator names the server. */
    IF_NAMED,
    NO
}
