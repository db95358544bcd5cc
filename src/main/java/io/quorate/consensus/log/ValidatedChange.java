package io.quorate.consensus.log;

import io.quorate.consensus.log.ChangeRejected.Reason;
import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * A change that has passed a trial run of encoding, decoding and applying. The trial run is needed because a committed
 * change that cannot be applied would stop every node.
 *
 * @param change the decoded change, which is what a replay of the log applies
 */
public record ValidatedChange(Change change, Bytes encoded) {

    /** The length is limited because an acknowledgement is copied into every recovery that it covers. */
    static final int MAX_ACKNOWLEDGEMENT_LENGTH = 4_096;

    /** @throws ChangeRejected if the change must not be proposed */
    static ValidatedChange of(Change change, ReplicatedState state) {
        checkRepeatedText(change);
        try {
            byte[] encoded = StateCodec.encode(change, state.format());
            checkSize(encoded.length);
            Change decoded = StateCodec.decodeChange(encoded);
            // Key-value writes need no trial run: they hold only strings, which a snapshot stores as values and never
            // as length-limited map keys.
            if (!(decoded instanceof KeyValueChange)) {
                decoded.applyTo(state);
                checkNames(decoded, encoded);
            }
            return new ValidatedChange(decoded, Bytes.wrap(encoded));
        } catch (ChangeRejected e) {
            throw e;
        } catch (RuntimeException e) {
            ChangeRejected rejection = new ChangeRejected(
                    Reason.INVALID,
                    "the change (" + change.getClass().getSimpleName() + ") cannot be stored and applied: "
                            + e.getMessage() + "; check the values in the request");
            rejection.initCause(e);
            throw rejection;
        }
    }

    /**
     * Checks the size of strings that are stored many times.
     * A string that is referenced many times is small on the heap, but
     * its copies could exhaust the heap when they are encoded.
     */
    private static void checkRepeatedText(Change change) {
        if (change instanceof KeyValueChange.WriteKeyValues write) {
            checkSize(write.conditions().stream()
                    .mapToLong(condition -> condition.value().orElse("").length())
                    .sum());
        }
        if (change instanceof RecoveryChange.Acknowledge ack
                && ack.owner().length() + ack.comment().length() > MAX_ACKNOWLEDGEMENT_LENGTH) {
            throw new ChangeRejected(
                    Reason.INVALID,
                    "the owner and comment of an acknowledgement are limited to " + MAX_ACKNOWLEDGEMENT_LENGTH
                            + " characters; shorten the comment");
        }
    }

    private static void checkSize(long bytes) {
        if (bytes > RaftNode.MAX_COMMAND_BYTES) {
            throw new ChangeRejected(
                    Reason.TOO_LARGE,
                    "the change is at least " + bytes + " bytes and the limit is " + RaftNode.MAX_COMMAND_BYTES
                            + "; split it into several requests");
        }
    }

    /**
     * Rejects names that are too long for a snapshot. A value in a change, such as the name of a tag, may become a map
     * key in the snapshot, and the length of map keys is limited.
     */
    private static void checkNames(Change change, byte[] encoded) {
        if (encoded.length <= StateCodec.MAX_NAME_BYTES) {
            return;
        }
        byte[] snapshot =
                StateCodec.encode(change.applyTo(ReplicatedState.EMPTY).state());
        int longestNameBytes = Math.max(StateCodec.maxNameLength(encoded), StateCodec.maxNameLength(snapshot));
        for (String name : namesForExistingClusters(change)) {
            longestNameBytes = Math.max(longestNameBytes, name.getBytes(StandardCharsets.UTF_8).length);
        }
        if (longestNameBytes > StateCodec.MAX_NAME_BYTES) {
            throw new ChangeRejected(
                    Reason.INVALID,
                    "a name has " + longestNameBytes + " bytes and the limit is " + StateCodec.MAX_NAME_BYTES
                            + "; use a shorter name");
        }
    }

    /** The names in the changes that have no effect on the empty state. */
    private static List<String> namesForExistingClusters(Change change) {
        if (change instanceof ClusterChange.ApplyDeclaration declaration) {
            return declaration.clusters().stream()
                    .flatMap(edit -> Stream.concat(
                            Stream.of(edit.id()), edit.putTags().stream().map(MetadataChange.PutTag::name)))
                    .toList();
        }
        return change instanceof ClusterChange.RenameCluster rename ? List.of(rename.to()) : List.of();
    }
}
