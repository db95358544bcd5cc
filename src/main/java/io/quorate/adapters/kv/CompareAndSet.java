package io.quorate.adapters.kv;

import java.util.Optional;

/**
 * The optimistic retry loop that all stores share: read, decide, and write only if nothing has changed since the read.
 */
public final class CompareAndSet {

    private static final int MAX_ATTEMPTS = 8;

    /** One read followed by a conditional write. */
    @FunctionalInterface
    public interface Attempt {
        /** Returns the outcome, or empty if a concurrent write prevented this write. */
        Optional<WriteOutcome> run() throws StoreException;
    }

    private CompareAndSet() {}

    /** Repeats the attempt until it has an outcome. Throws after {@link #MAX_ATTEMPTS} conflicts. */
    public static WriteOutcome retry(Publication publication, Attempt attempt) throws StoreException {
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            Optional<WriteOutcome> outcome = attempt.run();
            if (outcome.isPresent()) {
                return outcome.get();
            }
        }
        throw new StoreException("another writer keeps changing " + publication.baseKey() + ": gave up after "
                + MAX_ATTEMPTS + " attempts");
    }
}
