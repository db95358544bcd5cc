package io.quorate.kv;

/** The outcome of writing a publication to one store. */
public sealed interface WriteOutcome {

    /** The publication was written. */
    record Done() implements WriteOutcome {}

    /** The store already had the publication. */
    record Unchanged() implements WriteOutcome {}

    /**
     * The store has a newer publication, which was left unchanged.
     *
     * @param newerStamp the stamp of the newer publication
     */
    record Superseded(Stamp newerStamp) implements WriteOutcome {}
}
