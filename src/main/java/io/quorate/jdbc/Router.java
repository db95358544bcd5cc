package io.quorate.jdbc;

import io.quorate.client.Route;
import io.quorate.client.ServerKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides for all connections to one cluster where and when work may start, and aborts the links that the route no
 * longer allows. Only {@link #pause} blocks. Thread-safe.
 */
final class Router {

    interface Clock {
        Clock SYSTEM = new Clock() {};

        default long nanoTime() {
            return System.nanoTime();
        }

        /** May return early. */
        @SuppressWarnings("WaitNotInLoop") // The caller has the loop.
        default void await(Condition change, long nanos) throws InterruptedException {
            var unused = change.awaitNanos(nanos);
        }
    }

    /** Tells the leader which drained servers are idle. Must not block. */
    @FunctionalInterface
    interface Reporter {
        void reportIdle(long sequence, List<ServerKey> servers);
    }

    /** Why the driver takes {@link #primary} for the primary, from the weakest to the strongest reason. */
    private enum Evidence {
        SEED,
        PROBES,
        LEADER
    }

    /** Longer than any hold that a node asks for. */
    private static final Duration MAX_HOLD = Duration.ofSeconds(25);

    /** No leader stays outdated for this long. Its epoch is lower because the nodes were set up again. */
    private static final Duration OUTDATED_LIMIT = Duration.ofSeconds(10);

    private static final Duration UNREACHABLE_READER_PAUSE = Duration.ofSeconds(30);

    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition change = lock.newCondition();
    private final Set<Link> links = new LinkedHashSet<>();

    /** Until when each reader is skipped. */
    private final Map<ServerKey, Long> unreachableReaders = new HashMap<>();

    private @Nullable Route route;
    private @Nullable ServerKey primary;
    private Evidence evidence = Evidence.SEED;
    private List<ServerKey> readers = List.of();
    private @Nullable Long holdEnd;
    private @Nullable Long outdatedSince;
    private Reporter reporter = (sequence, servers) -> {};
    private List<ServerKey> reportedIdle = List.of();
    private volatile long version;

    Router(Clock clock) {
        this.clock = clock;
    }

    long now() {
        return clock.nanoTime();
    }

    /** Increases whenever waiting work should try again. */
    long version() {
        return version;
    }

    void accept(Route next, Reporter nextReporter) {
        run(() -> {
            if (isOutdated(next)) {
                return;
            }
            outdatedSince = null;
            route = next;
            reporter = nextReporter;
            reportedIdle = List.of();
            choosePrimary(next);
            chooseReaders(next);
            holdEnd = next.hold().isZero() ? null : now() + Math.min(next.hold().toNanos(), MAX_HOLD.toNanos());
            for (Link link : links) {
                // The takeover may have made the primary read-only when the hold ends.
                link.needsCheck |= holdEnd != null;
                if (mustAbort(link, next)) {
                    link.abort(whyForbidden(link));
                }
            }
            reportIfIdle();
            signalChange();
        });
    }

    private boolean isOutdated(Route next) {
        if (route == null || !route.isAuthoritative()) {
            return false;
        }
        if (!next.isAuthoritative()) {
            return primary != null;
        }
        if (!next.isOlderThan(route)) {
            return false;
        }
        outdatedSince = Objects.requireNonNullElse(outdatedSince, now());
        return now() - outdatedSince < OUTDATED_LIMIT.toNanos();
    }

    /** Whether the last route was ignored as outdated. It counts if the leader repeats it later. */
    boolean doubtsLeader() {
        return get(() -> outdatedSince != null);
    }

    /** A leader that has not seen any primary writable gives no reason to leave the last one, unless it is fenced. */
    private void choosePrimary(Route next) {
        if (primary != null && next.fenced().contains(primary)) {
            primary = null;
        }
        if (next.primary().isPresent()) {
            primary = next.primary().get();
            evidence = Evidence.LEADER;
        } else if (next.presumedPrimary().isPresent() && (primary == null || evidence != Evidence.LEADER)) {
            primary = next.presumedPrimary().get();
            evidence = Evidence.PROBES;
        }
    }

    private void chooseReaders(Route next) {
        List<ServerKey> nextReaders = (next.readers().isEmpty() ? readers : next.readers())
                .stream()
                        .filter(reader -> next.readers().contains(reader)
                                || !(next.fenced().contains(reader)
                                        || next.draining().contains(reader)
                                        || next.aborted().contains(reader)))
                        .toList();
        if (!nextReaders.equals(readers)) {
            readers = nextReaders;
            unreachableReaders.clear();
            links.forEach(link -> link.mayRebalance = true);
        }
    }

    private boolean mustAbort(Link link, Route next) {
        boolean isAborted = next.aborted().contains(link.server);
        return switch (link.role) {
            // A commit that has been sent ends before the primary becomes read-only.
            case WRITER ->
                !link.server.equals(primary) || (isAborted && holdEnd != null && link.uses > 0 && !link.isCommitting);
            // An idle link goes at once, because the server may restart and return before the link is used again.
            case READER ->
                !isAllowed(link)
                        && (link.uses == 0 || isAborted || next.fenced().contains(link.server));
            case SEED -> false;
        };
    }

    private String whyForbidden(Link link) {
        if (link.role == Link.Role.READER) {
            return link.server + " no longer serves reads";
        }
        return link.server.equals(primary)
                ? "it did not end within the drain deadline of a takeover"
                : link.server + " is no longer the primary";
    }

    private boolean isAllowed(Link link) {
        return switch (link.role) {
            case WRITER -> link.server.equals(primary) && !isHeld();
            case READER -> readers.contains(link.server) || (link.server.equals(primary) && bestReader() == null);
            case SEED -> true;
        };
    }

    private boolean isHeld() {
        return holdEnd != null && now() - holdEnd < 0;
    }

    private @Nullable ServerKey bestReader() {
        unreachableReaders.values().removeIf(until -> now() - until >= 0);
        return readers.stream()
                .filter(reader -> !unreachableReaders.containsKey(reader))
                .min(Comparator.comparingLong(this::readerLinksTo))
                .orElse(null);
    }

    private long readerLinksTo(ServerKey server) {
        return links.stream()
                .filter(link -> link.role == Link.Role.READER && link.server.equals(server) && !link.isAborted())
                .count();
    }

    /** Returns an unconnected link with one use, or empty if the route allows none now. */
    Optional<Link> newLink(Link.Role role) {
        return get(() -> {
            ServerKey reader = role == Link.Role.READER ? bestReader() : null;
            return Optional.ofNullable(reader == null ? primary : reader)
                    .map(server -> new Link(server, role))
                    .filter(this::isAllowed)
                    .map(link -> {
                        links.add(link);
                        link.uses = 1;
                        return link;
                    });
        });
    }

    /**
     * Adds a use to the link if work may start on it. A link that is in use admits more work, because its session would
     * otherwise wait for itself. Aborts an idle reader link that should be elsewhere.
     */
    boolean enter(Link link, boolean mayMove) {
        lock.lock();
        try {
            if (link.uses == 0 && link.role == Link.Role.READER && (!isAllowed(link) || (mayMove && isCrowded(link)))) {
                link.abort(whyForbidden(link));
            }
            if (link.isAborted() || (link.uses == 0 && !isAllowed(link))) {
                return false;
            }
            link.uses++;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Asked once after each change of the readers, so that a replica that returns gets its share. */
    private boolean isCrowded(Link link) {
        ServerKey best = link.mayRebalance ? bestReader() : null;
        link.mayRebalance = false;
        return best != null && readerLinksTo(link.server) > readerLinksTo(best) + 1;
    }

    /** Adds a use to a link that is in use. */
    void retain(Link link) {
        run(() -> link.uses++);
    }

    void leave(Link link) {
        lock.lock();
        try {
            link.isCommitting = false;
            if (--link.uses == 0) {
                if (link.role == Link.Role.READER && !isAllowed(link)) {
                    link.abort(whyForbidden(link));
                }
                reportIfIdle();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Protects a commit from the drain deadline. False if the link was aborted before. */
    boolean beginCommit(Link link) {
        return get(() -> {
            link.isCommitting = !link.isAborted();
            return link.isCommitting;
        });
    }

    /** Returns whether the link must be checked for {@code read_only}, and sets the answer to the next call. */
    boolean swapNeedsCheck(Link link, boolean needsCheck) {
        return get(() -> {
            boolean previous = link.needsCheck;
            link.needsCheck = needsCheck;
            return previous;
        });
    }

    void remove(Link link) {
        run(() -> {
            links.remove(link);
            reportIfIdle();
        });
    }

    private void reportIfIdle() {
        if (route == null || route.draining().size() == reportedIdle.size()) {
            return;
        }
        List<ServerKey> idle = route.draining().stream()
                .filter(server -> links.stream()
                        .noneMatch(link ->
                                link.server.equals(server) && link.uses > 0 && !link.isAborted() && !isAllowed(link)))
                .toList();
        if (idle.size() > reportedIdle.size()) {
            reportedIdle = idle;
            reporter.reportIdle(route.sequence(), idle);
        }
    }

    /** Returns whether another server can take the reads at once. */
    boolean skipReader(ServerKey server) {
        return get(() -> readers.contains(server)
                && unreachableReaders.put(server, now() + UNREACHABLE_READER_PAUSE.toNanos()) == null);
    }

    boolean knowsPrimary() {
        return get(() -> primary != null);
    }

    /** Whether to search the seeds. The leader's word that there is no primary rules that out. */
    boolean needsSeed() {
        return get(() -> primary == null && (route == null || !route.isAuthoritative()));
    }

    void useSeed(ServerKey server) {
        run(() -> {
            if (needsSeed() && (route == null || !route.fenced().contains(server))) {
                primary = server;
                evidence = Evidence.SEED;
                signalChange();
            }
        });
    }

    /** Gives up a seed that has become read-only. A server that a node has named stays the primary. */
    void foundReadOnly(ServerKey server) {
        run(() -> {
            if (evidence == Evidence.SEED && server.equals(primary)) {
                primary = null;
                links.forEach(link -> link.abort(server + " has become read-only"));
            }
        });
    }

    String describeWait() {
        return get(() -> {
            if (primary == null) {
                return "no primary is known";
            }
            return isHeld() ? "a takeover holds new transactions" : "the primary is " + primary;
        });
    }

    /** Waits until the version differs from the given one, a hold expires, or the time has passed. */
    void pause(long seenVersion, long nanos) throws InterruptedException {
        lock.lock();
        try {
            long end = now() + (holdEnd != null && isHeld() ? Math.min(nanos, holdEnd - now()) : nanos);
            while (version == seenVersion && end - now() > 0) {
                clock.await(change, end - now());
            }
        } finally {
            lock.unlock();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // It is written only under the lock.
    void signalChange() {
        run(() -> {
            version++;
            change.signalAll();
        });
    }

    private void run(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    private <T> T get(Supplier<T> query) {
        lock.lock();
        try {
            return query.get();
        } finally {
            lock.unlock();
        }
    }
}
