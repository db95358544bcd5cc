package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list of the latest writes to the key-value store. It consists of two linked chains, newest first. When
 * the younger chain is full, the older chain is dropped, so adding a write takes constant time.
 */
final class RecentWrites {

    /** {@code MAX_WRITES} and {@code MAX_CHARS} limit each of the two chains. */
    private static final int MAX_WRITES = 2_048;

    private static final int MAX_CHARS = 4 * 1024 * 1024;

    private record Link(
            KeyWrite write, @JsonProperty("older") @Nullable Link previous) {}

    private record Chain(
            @Nullable Link newest,
            @JsonProperty("writes") int writeCount,
            @JsonProperty("chars") long charCount) {
        private static final Chain EMPTY = new Chain(null, 0, 0);

        Chain plus(KeyWrite write) {
            int size = write.key().length() + write.value().map(String::length).orElse(0);
            return new Chain(new Link(write, newest), writeCount + 1, charCount + size);
        }

        boolean isFull() {
            return writeCount >= MAX_WRITES || charCount >= MAX_CHARS;
        }
    }

    private final Chain younger;
    private final Chain older;

    /** All writes after this revision are retained. */
    private final long completeAfter;

    private RecentWrites(Chain youngerChain, Chain olderChain, long completeAfter) {
        this.younger = youngerChain;
        this.older = olderChain;
        this.completeAfter = completeAfter;
    }

    static RecentWrites startingAfter(long revision) {
        return new RecentWrites(Chain.EMPTY, Chain.EMPTY, revision);
    }

    RecentWrites plus(KeyWrite write) {
        if (!younger.isFull()) {
            return new RecentWrites(younger.plus(write), older, completeAfter);
        }
        Link newestDropped = older.newest();
        long newCompleteAfter =
                newestDropped == null ? completeAfter : newestDropped.write().revision();
        return new RecentWrites(Chain.EMPTY.plus(write), younger, newCompleteAfter);
    }

    Optional<List<KeyWrite>> since(long revision) {
        if (revision < completeAfter) {
            return Optional.empty();
        }
        List<KeyWrite> writes = new ArrayList<>();
        collect(younger, revision, writes);
        collect(older, revision, writes);
        Collections.reverse(writes);
        return Optional.of(writes);
    }

    private static void collect(Chain chain, long revision, List<KeyWrite> writes) {
        for (Link link = chain.newest(); link != null && link.write().revision() > revision; link = link.previous()) {
            writes.add(link.write());
        }
    }
}
