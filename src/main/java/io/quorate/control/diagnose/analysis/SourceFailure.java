package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The timing of a source's current failure. Determines how long to wait before a recovery, and which connection errors
 * of the replicas were caused by this failure.
 */
final class SourceFailure {

    private final Observation source;
    private final AnalysisSettings settings;
    private final AnalysisMemory memory;
    private final Instant since;
    private final Instant lastAlive;
    private final Duration stallDelay;

    /**
     * Computes the timing of the failure.
     *
     * @param stallPolicy how long to wait for an unresponsive primary; empty unless the source has timed out, and for a
     *     source that takes no writes, because replacing such a source cannot lead to two primaries
     */
    SourceFailure(
            Observation source,
            Instant since,
            List<Member> replicas,
            Optional<StallPolicy> stallPolicy,
            AnalysisSettings settings,
            AnalysisMemory memory) {
        this.source = source;
        this.settings = settings;
        this.memory = memory;
        this.since = since;
        this.lastAlive = Stream.concat(
                        outages().map(Outages::lastErrorResponseAt).stream(),
                        replicas.stream().flatMap(this::timesSourceWasAlive))
                .reduce(since, SourceFailure::later);
        boolean isLastProbeRecent = wasSeenByThisProcess()
                && source.lastSeen().filter(this::isRecent).isPresent();
        boolean mayAcknowledgeCommits = stallPolicy
                .filter(policy -> !policy.skipsStallWait() || !isLastProbeRecent)
                .isPresent();
        this.stallDelay = mayAcknowledgeCommits ? settings.confirmation().stallTimeout() : Duration.ZERO;
    }

    private Stream<Instant> timesSourceWasAlive(Member replica) {
        return Stream.concat(
                memory.ioThreadHistory(replica.key()).flatMap(IoThreadHistory::lastProbeBeforeAdvance).stream(),
                memory
                        .sourceHistory()
                        .reconnectOf(replica.key())
                        .filter(attempt -> attempt.result() == ForcedReconnect.Result.CONNECTED)
                        .map(ForcedReconnect::endedAt)
                        .stream());
    }

    /** When this node's first failed attempt began. */
    Instant since() {
        return since;
    }

    /**
     * The latest time at which the source may have been alive. Equal to {@link #since}, unless the source has since
     * answered a probe with an error or served a replica.
     */
    Instant lastAlive() {
        return lastAlive;
    }

    /**
     * How long the source must stay unresponsive before it is replaced. Zero if the failure is not a timeout, or if the
     * source could not acknowledge commits after a failover.
     */
    Duration stallDelay() {
        return stallDelay;
    }

    /**
     * Whether the failure could still be a temporary stall, because the stall delay has not yet passed. The delay is
     * measured up to the latest failed probe, not up to the current time, so the wait ends only when a new probe fails.
     */
    boolean mayBeTemporaryStall() {
        return !stallDelay.isZero() && source.lastChecked().orElse(since).isBefore(lastAlive.plus(stallDelay));
    }

    /**
     * How long the failure must last before a recovery. Longer for a source that this process has never reached,
     * because a node that has just started needs time to find all replicas.
     */
    Duration confirmationWindow() {
        Duration confirmationWindow = settings.confirmation().window();
        return wasSeenByThisProcess() || confirmationWindow.compareTo(settings.failureWindowForUnseenServer()) > 0
                ? confirmationWindow
                : settings.failureWindowForUnseenServer();
    }

    /**
     * The earliest time at which the replicas may be forced to reconnect. This is shortly before a failover could
     * start, so that the replicas are not disturbed if the source resumes sooner.
     */
    Instant earliestReconnectTime() {
        return later(lastAlive.plus(stallDelay), since.plus(confirmationWindow()))
                .minus(settings.reconnectTimeout());
    }

    /** Whether the replica's last forced reconnect had this result, and began late enough to confirm this failure. */
    boolean isConfirmedBy(InstanceKey replica, ForcedReconnect.Result result) {
        return hasReconnectSince(replica, result, earliestAttemptAfterStall());
    }

    private Instant earliestAttemptAfterStall() {
        return later(lastAlive, lastAlive.plus(stallDelay).minus(settings.reconnectTimeout()));
    }

    private boolean hasReconnectSince(InstanceKey replica, ForcedReconnect.Result result, Instant earliestStart) {
        return memory.sourceHistory()
                .reconnectOf(replica)
                .filter(attempt ->
                        attempt.result() == result && !attempt.startedAt().isBefore(earliestStart))
                .isPresent();
    }

    /** Whether the channel's connection error comes from an attempt that confirms this failure. */
    boolean isConfirmedBy(InstanceKey replica, ReplicationChannel channel) {
        // A connection attempt that failed early in a stall does not show that the stall continued, so only late
        // attempts count. The exception is a stopped I/O thread, which makes no further attempts.
        Instant earliestConfirmingAttempt =
                channel.ioThread() == ThreadState.STOPPED ? lastAlive : earliestAttemptAfterStall();
        if (hasReconnectSince(replica, ForcedReconnect.Result.FAILED, earliestConfirmingAttempt)) {
            return true;
        }
        boolean isRefused = source.failure()
                .filter(failure -> failure.kind() == ProbeFailure.Kind.REFUSED)
                .isPresent();
        boolean errorIndicatesSourceFailure = IoState.of(channel) == IoState.LOST_CONNECTION
                || (isRefused && IoState.isUnknownHost(channel.ioError()));
        return errorIndicatesSourceFailure
                && memory.ioThreadHistory(replica)
                        .flatMap(IoThreadHistory::error)
                        .filter(error -> error.isKnownToBeAfter(earliestConfirmingAttempt)
                                || (isRefused && coincidesWithFailure(error)))
                        .isPresent();
    }

    /** Whether a replica that is still not connected must have made an attempt of its own, late enough to confirm this failure. */
    boolean hasOutlastedRetry(ReplicationChannel channel, Instant probedAt) {
        return channel.ioThread() == ThreadState.CONNECTING
                && IoState.of(channel) == IoState.LOST_CONNECTION
                && channel.ioError()
                        .retryInterval()
                        .map(interval ->
                                earliestAttemptAfterStall().plus(interval).plus(settings.reconnectTimeout()))
                        .filter(probedAt::isAfter)
                        .isPresent();
    }

    /**
     * Whether a replica's connection error belongs to this failure although it may be slightly older: replicas notice a
     * killed source before this node does. The error counts if a recent probe of the replica did not yet show it, and
     * if it cannot stem from an earlier outage of the source.
     */
    private boolean coincidesWithFailure(ConnectionError error) {
        Instant previousOutageEnd = outages().map(Outages::disconnectedUntil).orElse(Instant.MIN);
        return wasSeenByThisProcess()
                && !error.firstSeenAt().isBefore(lastAlive)
                && error.lastProbeWithoutError().map(this::isRecent).orElse(true)
                && !error.lastProbeWithoutError().orElse(Instant.MIN).isBefore(previousOutageEnd);
    }

    private boolean isRecent(Instant probedAt) {
        return !probedAt.plus(settings.failureWindowForUnseenServer()).isBefore(lastAlive);
    }

    private boolean wasSeenByThisProcess() {
        return source.lastSeen().filter(at -> !at.isBefore(memory.startedAt())).isPresent();
    }

    private Optional<Outages> outages() {
        return memory.sourceHistory().outagesOf(source.key());
    }

    private static Instant later(Instant a, Instant b) {
        return a.isAfter(b) ? a : b;
    }
}
