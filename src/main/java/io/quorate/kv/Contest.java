package io.quorate.kv;

import java.util.Optional;

/**
 * Writing where others may write: read, decide, write only if nothing has changed since; again if something has. This is
 * the same for each store.
 */
public final class Contest {

    private static final int ROUNDS = 8;

    /** One round. */
    @FunctionalInterface
    public interface Round {
        /** What became of it; empty when somebody wrote between reading and writing, so that nothing was written. */
        Optional<Written> play() throws StoreException;
    }

    private Contest() {}

    /** Plays rounds until one is decided. */
    public static Written decide(Publication publication, Round round) throws StoreException {
        for (int i = 0; i < ROUNDS; i++) {
            Optional<Written> decided = round.play();
            if (decided.isPresent()) {
                return decided.get();
            }
        }
        throw new StoreException(
                "another writer keeps changing " + publication.base() + ": gave up after " + ROUNDS + " attempts");
    }
}
