package io.quorate.control.act.recovery.run;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What takeovers and failovers ask of the proxies in front of a cluster. Thread-safe. */
public interface RecoveryProxies {

    /** For a cluster without proxies. */
    RecoveryProxies NONE = new RecoveryProxies() {
        @Override
        public List<String> findObstacles(InstanceKey target) {
            return List.of();
        }

        @Override
        public List<String> holdAndDrain(RecoveryContext context) {
            return List.of();
        }

        @Override
        public CompletionStage<List<String>> switchTo(InstanceKey successor, RecoveryContext context) {
            return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public List<String> release() {
            return List.of();
        }
    };

    /** One sentence for each proxy that could not follow a takeover to the target. Blocks, and changes nothing. */
    List<String> findObstacles(InstanceKey target);

    /** One sentence for each setting of a proxy with which clients can get errors. Blocks, and changes nothing. */
    default List<String> findRisks() {
        return List.of();
    }

    /** Names the server that is about to be promoted, so that clients can log in to it. Does not block. */
    default void expect(InstanceKey successor) {}

    /**
     * Makes new writer connections wait, lets open ones finish, and closes those that are open at the deadline. Blocks.
     * The caller must call {@link #release} on this object afterwards, whatever the result.
     *
     * @return one sentence for each proxy that failed
     */
    List<String> holdAndDrain(RecoveryContext context);

    /**
     * Sends writes to the successor, closes the connections to the former primary, and ends any hold. Does not block.
     *
     * @return completes within a limited time, with one sentence for each proxy that failed
     */
    CompletionStage<List<String>> switchTo(InstanceKey successor, RecoveryContext context);

    /**
     * Ends the hold that this object began, if it is still in force. Blocks, and needs no lease.
     *
     * @return one sentence for each proxy that failed
     */
    List<String> release();
}
