package io.quorate.model.copy;

import io.quorate.model.ChannelSetup;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.rewind.RewindTarget;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * A copy or a rewind that has not finished, so the server's data may be incomplete. It is stored until the server replicates again, so
 * that every node can show the progress and the next leader can finish the work.
 *
 * @param request the part that no attempt changes
 * @param donor for a rewind, the server's future source
 * @param attempt counts the runs of the copy or of the steps after it, from 1
 * @param export the node and file that hold the server's errant transactions; empty if there were none
 * @param percent the share of a clone that has arrived; 0 for hooks, which report no progress
 * @param error why the last attempt failed; empty if it did not
 */
public record PendingCopy(
        Request request,
        InstanceKey donor,
        int attempt,
        Baseline baseline,
        String export,
        Phase phase,
        int percent,
        String error)
        implements RecordEntry {

    public static final String TAG = "copy-pending";

    public static final int MAX_ATTEMPTS = 3;

    private static final int MAX_ERROR_LENGTH = 500;
    /**
     * @param followsPrimary whether {@code below} was the primary, so that its successor takes its place
     * @param permit empty in a record that an earlier release wrote. Such a copy may be finished, but not started again.
     * @param source empty if {@code permit} is
     * @param principal whose rights a further attempt needs; empty if Quorate itself asked for the copy
     * @param ownChannel the server's channel before the copy; empty if it had none
     * @param rewind empty for a copy
     */
    public record Request(
            String id,
            Instant startedAt,
            InstanceKey below,
            boolean followsPrimary,
            CopyOptions options,
            Optional<ErasePermit> permit,
            Optional<CopySource> source,
            String principal,
            Optional<ChannelSetup> ownChannel,
            Optional<RewindTarget> rewind) {

        public Request {
            ownChannel = ownChannel.map(ChannelSetup::withoutOmissions);
        }
    }

    /**
     * Tells a finished copy from the server's earlier state.
     *
     * @param previousClone for a clone, the start time of the server's previous clone, if it has had one
     * @param gtids for hooks, the donor's GTID set before the first attempt. For a rewind, the GTID set that stays
     */
    public record Baseline(String previousClone, GtidSet gtids) {

        public static Baseline of(GtidSet gtids) {
            return gtids.isEmpty() ? afterClone("") : new Baseline("", gtids);
        }

        public static Baseline afterClone(String previousClone) {
            return new Baseline(previousClone, OracleGtidSet.empty());
        }
    }

    /** The constant names are stored. */
    public enum Phase {
        /** The server's clone status tells whether the copy is complete. */
        CLONING,
        /** Like {@link #CLONING}, but the server does not answer. */
        RESTARTING,
        /** Only the hooks can tell whether the copy is complete. */
        HOOKS,
        /** A rewind has undone either all rows or none. */
        REWINDING,
        /** A rewind has undone all rows. The binary logs may have been reset, and the GTID set may be empty. */
        RESETTING,
        /** The copy must be made again. */
        RETRYING,
        /** The copy is complete, and the server does not replicate from its source yet. */
        ATTACHING,
        /** Waits for an operator. */
        FAILED,
        DONE;

        public String storedName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public PendingCopy {
        error = error.length() > MAX_ERROR_LENGTH ? error.substring(0, MAX_ERROR_LENGTH) + "..." : error;
    }

    public PendingCopy with(Phase nextPhase, int nextPercent) {
        return new PendingCopy(request, donor, attempt, baseline, export, nextPhase, nextPercent, "");
    }

    public PendingCopy withError(Phase nextPhase, String reason) {
        return new PendingCopy(request, donor, attempt, baseline, export, nextPhase, percent, reason);
    }

    public PendingCopy nextAttempt() {
        return new PendingCopy(request, donor, attempt + 1, baseline, export, phase, percent, error);
    }

    /** No operator is waiting for an automatic rebuild, so it is tried again. So is any rewind, which needs no new copy. */
    public PendingCopy afterFailure(String reason) {
        Phase retry = isRewind() ? phase : Phase.RETRYING;
        boolean retries =
                attempt < MAX_ATTEMPTS && (isRewind() || request.options().isAutomatic());
        return withError(retries ? retry : Phase.FAILED, reason);
    }

    /** The record stays, because the recipient may return to its address with incomplete data. */
    public PendingCopy withReplacedRecipient() {
        return withError(Phase.FAILED, "another server now answers at the recipient's address");
    }

    /** Whether the server is the recipient. A clone keeps the recipient's UUID. Hooks may change it, but leave the baseline. */
    public boolean isRecipient(Instance server) {
        return request.permit().stream()
                .allMatch(permit -> (server.version().hasClonePlugin() && !isRewind())
                        ? permit.isFor(server)
                        : permit.serverId() == server.serverId()
                                && server.executedGtids()
                                        .filter(this::hasDonorsTransactions)
                                        .isPresent());
    }

    public boolean isCloning() {
        return phase == Phase.CLONING || phase == Phase.RESTARTING;
    }

    public boolean isRewind() {
        return request.rewind().isPresent();
    }

    /** Whether the donor may still be sending its data. */
    public boolean isTransferring() {
        return phase == Phase.CLONING || phase == Phase.HOOKS;
    }

    /** For a copy by hooks, or a rewind: whether this GTID set includes the baseline. */
    public boolean hasDonorsTransactions(GtidSet executed) {
        return baseline.previousClone().isEmpty() && executed.contains(baseline.gtids());
    }

    /** What is happening to the server. Leaves out the error, which can quote a hook's output. */
    public String describe(InstanceKey server) {
        String copy = "copy of " + donor;
        String result = isRewind() ? " has been rewound" : " has its " + copy;
        return switch (phase) {
            case CLONING -> server + " is receiving a " + copy + ": " + percent + "% done";
            case RESTARTING ->
                server + " does not answer. It restarts after the clone; start it if mysqld has no supervisor process";
            case HOOKS -> server + " is receiving a " + copy + " from the CopyProcesses hooks";
            case RETRYING -> "The copy to " + server + " did not finish, and will start again";
            case REWINDING, RESETTING -> "The errant transactions of " + server + " are being undone";
            case ATTACHING -> server + result + ", and is being attached to its source";
            case FAILED -> subject(server) + " failed, and its data may be incomplete";
            case DONE -> server + result + ", and was attached to its source";
        };
    }

    /** "copy" or "rewind". */
    public String noun() {
        return isRewind() ? "rewind" : "copy";
    }

    /** Names this copy or rewind at the start of a sentence. */
    public String subject(InstanceKey server) {
        return (isRewind() ? "The rewind of " : "The copy to ") + server;
    }

    /** During a copy or a rewind, the binary log begins without GTIDs. That looks like a restart that has lost them all. */
    public static boolean mayResetBinaryLogOf(Member server) {
        return server.record()
                .get(PendingCopy.class)
                .filter(copy -> copy.phase() != Phase.FAILED)
                .isPresent();
    }
}
