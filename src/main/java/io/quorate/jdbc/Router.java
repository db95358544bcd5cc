package io.quorate.jdbc;

import io.quorate.client.Route;
import io.quorate.client.ServerKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides for all connections to one cluster where and when work may start, and aborts the links that the route no
 * longer allows. Only {@link #pause} blocks, and it holds no monitor, so it pins no virtual thread. Thread-safe.
 */
final class Router {

    interface Clock {
        Clock SYSTEM = new Clock() {};

        default long nanoTime() {
            return System.nanoTime();
        }

        default void await(CountDownLatch change, long nanos) throws InterruptedException {
            var _ = change.await(nanos, TimeUnit.NANOSECONDS);
        }

        /** Runs an action that does not block after a delay. Returns the means to cancel it. */
        default Runnable schedule(long nanos, Runnable action) {
            CompletableFuture<Boolean> isDue = new CompletableFuture<>();
            var _ = isDue.completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS).thenAccept(due -> {
                if (due) {
                    action.run();
                }
            });
            return () -> isDue.complete(false);
        }

        default Object currentThread() {
            return Thread.currentThread();
        }
    }

    /** Tells the leader which drained servers are idle. Must not block. */
    @FunctionalInterface
    interface Reporter {
        void reportIdle(long sequence, List<ServerKey> servers);
    }

    /** Why new work may start during a hold, as long as the takeover waits for older work anyway. */
    enum Pass {
        NONE,
        /** Older work may be waiting for this work, for example for a block of IDs or for a new connection of the pool. */
        MAY_BE_AWAITED,
        /** The thread has an open transaction on another connection, which cannot end before this work. */
        AWAITED
    }

    /** The servers that a route asks about. */
    private record Drain(long sequence, List<ServerKey> servers, Reporter reporter) {}

    private static final Duration UNREACHABLE_READER_PAUSE = Duration.ofSeconds(30);

    private final Clock clock;
    private final KnownRoute route;
    private final Set<Link> links = new LinkedHashSet<>();

    private final Set<Transaction> transactions = new HashSet<>();

    /** The last primary that did not answer. */
    private @Nullable ServerKey silentPrimary;

    private volatile boolean isHoldAnnounced;

    /** Until when each reader is skipped. */
    private final Map<ServerKey, Long> unreachableReaders = new HashMap<>();

    private @Nullable Drain drain;
    private int reportedIdle;
    private volatile CountDownLatch nextChange = new CountDownLatch(1);

    Router(Clock clock) {
        this.clock = clock;
        this.route = new KnownRoute(clock);
    }

    long now() {
        return clock.nanoTime();
    }

    Runnable schedule(long nanos, Runnable action) {
        return clock.schedule(nanos, action);
    }

    Object currentThread() {
        return clock.currentThread();
    }

    synchronized void register(Transaction transaction) {
        transactions.add(transaction);
    }

    synchronized void unregister(Transaction transaction) {
        transactions.remove(transaction);
    }

    /** The pass that the current thread has through its other connections. */
    Pass passBeside(Transaction own) {
        if (!isHoldAnnounced) {
            return Pass.NONE;
        }
        synchronized (this) {
            List<Transaction> others = transactions.stream()
                    .filter(other -> !other.equals(own) && currentThread().equals(other.thread))
                    .toList();
            if (others.stream().map(Transaction::link).anyMatch(link -> link != null && delaysDrain(link))) {
                return Pass.AWAITED;
            }
            return others.isEmpty() ? Pass.NONE : Pass.MAY_BE_AWAITED;
        }
    }

    /** Work that has itself passed the hold admits only its own thread, so that the drain comes to an end. */
    private boolean admits(Link link, Pass pass) {
        link.hasPassedHold = !isAllowed(link);
        return !link.hasPassedHold
                || (pass != Pass.NONE
                        && link.role == Link.Role.WRITER
                        && isOnPrimary(link)
                        && !route.isAborted(link.server)
                        && links.stream()
                                .anyMatch(other -> isOnPrimary(other)
                                        && delaysDrain(other)
                                        && (pass == Pass.AWAITED || !other.hasPassedHold)));
    }

    /** The role to try first for a call that any server can answer. */
    synchronized Link.Role preferredRole(Link.Role lastRole) {
        return Objects.equals(route.primary(), silentPrimary) ? Link.Role.READER : lastRole;
    }

    synchronized void avoidForValidation(Link link) {
        silentPrimary = isOnPrimary(link) ? link.server : silentPrimary;
    }

    synchronized void foundWritable() {
        silentPrimary = null;
    }

    synchronized void accept(Route next, Reporter reporter) {
        ServerKey oldPrimary = route.primary();
        List<ServerKey> oldReaders = route.readers();
        if (route.accept(next)) {
            drain = new Drain(next.sequence(), next.draining(), reporter);
            reportedIdle = 0;
        } else if (Objects.equals(route.primary(), oldPrimary)) {
            return;
        }
        isHoldAnnounced = route.isHoldAnnounced();
        if (isHoldAnnounced) {
            // The takeover may have made the primary read-only when the hold ends.
            links.stream().filter(link -> link.role == Link.Role.WRITER).forEach(link -> link.needsCheck = true);
        }
        if (!route.readers().equals(oldReaders)) {
            unreachableReaders.clear();
            links.forEach(link -> link.mayRebalance = true);
        }
        enforceRoute();
    }

    private void enforceRoute() {
        links.stream().filter(this::mustAbort).forEach(this::abort);
        reportIfIdle();
        signalChange();
    }

    private boolean mustAbort(Link link) {
        boolean isOverdue = route.isAborted(link.server);
        if (link.role == Link.Role.READER) {
            // An idle link goes at once, because the server may restart and return before the link is used again.
            return !isAllowed(link) && (link.uses == 0 || isOverdue || route.isFenced(link.server));
        }
        if (!isOnPrimary(link)) {
            return !(link.isStandby && link.server.equals(route.successor()));
        }
        // A commit that has been sent ends before the primary becomes read-only.
        return isOverdue && route.isHoldAnnounced() && link.uses > 0 && !link.isCommitting;
    }

    private void abort(Link link) {
        if (link.role == Link.Role.READER) {
            link.abort(link.server + " no longer serves reads");
        } else if (isOnPrimary(link)) {
            link.abort("it did not end within the drain deadline of a takeover");
        } else {
            link.abort(link.server + " is no longer the primary");
        }
    }

    private boolean isAllowed(Link link) {
        return link.role == Link.Role.READER
                ? route.readers().contains(link.server) || (isOnPrimary(link) && bestReader() == null)
                : isOnPrimary(link) && !isHeld();
    }

    private boolean isOnPrimary(Link link) {
        return link.server.equals(route.primary());
    }

    private boolean isHeld() {
        return route.remainingHoldNanos() > 0;
    }

    private @Nullable ServerKey bestReader() {
        unreachableReaders.values().removeIf(until -> now() - until >= 0);
        return route.readers().stream()
                .filter(reader -> !unreachableReaders.containsKey(reader))
                .min(Comparator.comparingLong(this::readerLinksTo))
                .orElse(null);
    }

    private long readerLinksTo(ServerKey server) {
        return links.stream()
                .filter(link -> link.role == Link.Role.READER && link.server.equals(server) && !link.isAborted())
                .count();
    }

    /** Returns an unconnected link with one use, or null if the route allows none now. */
    synchronized @Nullable Link newLink(Link.Role role, Pass pass) {
        ServerKey reader = role == Link.Role.READER ? bestReader() : null;
        ServerKey server = reader == null ? route.primary() : reader;
        Link link = server == null ? null : new Link(server, role);
        if (link == null || !admits(link, pass)) {
            return null;
        }
        link.uses = 1;
        links.add(link);
        return link;
    }

    synchronized boolean isSuccessor(ServerKey server) {
        return server.equals(route.successor());
    }

    /** Returns an unconnected link to the announced successor, or null. It admits no work before the promotion. */
    synchronized @Nullable Link newStandby() {
        ServerKey successor = route.successor();
        if (successor == null) {
            return null;
        }
        Link link = new Link(successor, Link.Role.WRITER);
        link.isStandby = true;
        links.add(link);
        return link;
    }

    /**
     * Adds a use to the link if work may start on it. A link that is in use admits more work, because its session would
     * otherwise wait for itself. Aborts an idle reader link that should be elsewhere.
     */
    synchronized boolean enter(Link link, boolean mayMove, Pass pass) {
        if (link.uses == 0 && link.role == Link.Role.READER && (!isAllowed(link) || (mayMove && isCrowded(link)))) {
            abort(link);
        }
        if (link.isAborted() || (link.uses == 0 && !admits(link, pass))) {
            return false;
        }
        link.isStandby = false;
        link.uses++;
        return true;
    }

    /** Asked once after each change of the readers, so that a replica that returns gets its share. */
    private boolean isCrowded(Link link) {
        ServerKey best = link.mayRebalance ? bestReader() : null;
        link.mayRebalance = false;
        return best != null && readerLinksTo(link.server) > readerLinksTo(best) + 1;
    }

    /** Adds a use for a call that starts no work. It lets no other work pass a hold. */
    synchronized void retainBriefly(Link link) {
        link.hasPassedHold |= link.uses == 0;
        link.uses++;
    }

    /** Adds a use to a link that is in use. */
    synchronized void retain(Link link) {
        link.uses++;
    }

    synchronized void leave(Link link) {
        link.isCommitting = false;
        if (--link.uses == 0) {
            if (link.role == Link.Role.READER && !isAllowed(link)) {
                abort(link);
            }
            reportIfIdle();
        }
    }

    /** Protects a commit from the drain deadline, unless the link was aborted before. */
    synchronized void beginCommit(Link link) {
        link.isCommitting = true;
    }

    /** Call before a check of {@code read_only}. An answer during a hold says nothing about the time after it. */
    synchronized void beginCheck(Link link) {
        link.needsCheck = isHeld();
    }

    synchronized void remove(Link link) {
        links.remove(link);
        reportIfIdle();
    }

    synchronized int linkCount() {
        return links.size();
    }

    private void reportIfIdle() {
        if (drain == null || drain.servers().size() == reportedIdle) {
            return;
        }
        List<ServerKey> idle = drain.servers().stream()
                .filter(server -> links.stream().noneMatch(link -> link.server.equals(server) && delaysDrain(link)))
                .toList();
        if (idle.size() > reportedIdle) {
            reportedIdle = idle.size();
            drain.reporter().reportIdle(drain.sequence(), idle);
        }
    }

    private boolean delaysDrain(Link link) {
        return link.uses > 0
                && !link.isAborted()
                && (!isAllowed(link) || (link.role == Link.Role.WRITER && route.isHoldAnnounced()));
    }

    /** Gives up a seed that is unreachable or read-only, and sends new reads past an unreachable reader. */
    synchronized void foundUnusable(Link link) {
        route.dropSeed(link.server);
        if (link.role == Link.Role.READER
                && route.readers().contains(link.server)
                && unreachableReaders.put(link.server, now() + UNREACHABLE_READER_PAUSE.toNanos()) == null) {
            signalChange();
        }
    }

    /** Whether the last route was ignored as outdated. It counts if the leader repeats it later. */
    synchronized boolean doubtsLeader() {
        return route.doubtsLeader();
    }

    synchronized boolean knowsPrimary() {
        return route.primary() != null;
    }

    synchronized boolean needsSeed() {
        return route.needsSeed();
    }

    synchronized void useSeed(ServerKey server) {
        route.useSeed(server);
        if (server.equals(route.primary())) {
            enforceRoute();
        }
    }

    synchronized String describeWait() {
        if (route.primary() == null) {
            return "no primary is known";
        }
        return isHeld() ? "a takeover holds new transactions" : "the primary is " + route.primary();
    }

    /** Opens when waiting work should try again. Take it before the attempt, so that no change is missed. */
    CountDownLatch nextChange() {
        return nextChange;
    }

    /** Waits until the change has happened, a hold expires, or the time has passed. */
    void pause(CountDownLatch change, long nanos) throws InterruptedException {
        long hold;
        synchronized (this) {
            hold = route.remainingHoldNanos();
        }
        clock.await(change, hold > 0 ? Math.min(nanos, hold) : nanos);
    }

    synchronized void signalChange() {
        CountDownLatch change = nextChange;
        nextChange = new CountDownLatch(1);
        change.countDown();
    }
}
