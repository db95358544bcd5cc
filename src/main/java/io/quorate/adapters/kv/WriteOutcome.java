package io.quorate.adapters.kv;

/** The outcome of writing a publication (the keys that hold a primary's address) to one key-value store. */
public sealed interface WriteOutcome {

    /** The publication was written. */
    record Done() implements WriteOutcome {}

    /** The store already had the publication. */
    record Unchanged() implements WriteOutcome {}

    /**
     * The store has a newer publication, which was left unchanged.
     *
     * @param newerStamp the version of the newer publication
     */
    record Superseded(Stamp newerStamp) implements WriteOutcome {}
}
