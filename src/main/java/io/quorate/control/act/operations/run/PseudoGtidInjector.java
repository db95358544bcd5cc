package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.RegistrationChange.RecordInjectedPseudoGtid;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidPattern;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidTarget;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Privileges;
import io.quorate.model.ServerGrant;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes Pseudo-GTID entries on primaries whose replicas do not use GTIDs ({@code AutoPseudoGTID}). Runs on the leader
 * only. Each primary has its own connection and at most one running task, so a hung primary does not delay the others.
 */
public final class PseudoGtidInjector {

    /** How often {@link #injectAll()} should be called. */
    public static final Duration INJECTION_INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(PseudoGtidInjector.class);
    /** The minimum time between two privilege checks, two warnings, or two records of an injection. */
    private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

    private final OperationServices services;
    private final Supplier<Collection<Topology>> clusters;
    private final LongSupplier random;
    private final Map<InstanceKey, Writer> writers = new ConcurrentHashMap<>();

    /**
     * @param clusters supplies the current topologies
     * @param random supplies the random numbers that make the entries unique
     */
    public PseudoGtidInjector(
            OperationServices services, Supplier<Collection<Topology>> clusters, LongSupplier random) {
        this.services = services;
        this.clusters = clusters;
        this.random = random;
    }

    /**
     * Starts writing a Pseudo-GTID entry on the primary of each cluster that needs Pseudo-GTID. Does not block; must
     * not be called concurrently.
     */
    public void injectAll() {
        Map<InstanceKey, Topology> clustersByPrimary = new TreeMap<>();
        if (services.log().leadership().isLeader()) {
            for (Topology cluster : clusters.get()) {
                PseudoGtidTarget.primary(cluster).ifPresent(primary -> clustersByPrimary.put(primary.key(), cluster));
            }
        }
        writers.values().removeIf(writer -> !clustersByPrimary.containsKey(writer.connection.key()) && writer.close());
        clustersByPrimary.forEach((key, cluster) -> writers.computeIfAbsent(key, this::newWriter)
                .startWrite(PseudoGtidTarget.primary(cluster).orElseThrow(), cluster.name()));
    }

    private Writer newWriter(InstanceKey key) {
        return new Writer(services.gateways()
                .forChanges(
                        key,
                        new WriteClaim(
                                WriteClaim.Kind.REPAIR,
                                "Pseudo-GTID",
                                LeaderLease.inAnyEpoch(services.log()),
                                StepGuard.ALLOW_ALL)));
    }

    /** Writes to one primary. */
    private final class Writer {

        private final ServerWriter connection;
        private final AtomicBoolean isBusy = new AtomicBoolean();
        private Optional<Instant> privilegeCheckedAt = Optional.empty();
        private Optional<Instant> warnedAt = Optional.empty();

        Writer(ServerWriter connection) {
            this.connection = connection;
        }

        /** Closes the connection. Returns whether the writer is idle and can be dropped. */
        boolean close() {
            connection.close();
            return !isBusy.get();
        }

        void startWrite(Instance primary, String clusterName) {
            if (isBusy.compareAndSet(false, true)) {
                services.tasks().execute(() -> {
                    try {
                        write(primary, clusterName);
                    } catch (ServerException e) {
                        warn(String.valueOf(e.getMessage()));
                    } finally {
                        isBusy.set(false);
                    }
                });
            }
        }

        private void write(Instance primary, String clusterName) throws ServerException {
            Instant now = services.tasks().instant();
            if (isDue(privilegeCheckedAt, now)) {
                if (!Privileges.includes(connection.binaryLogs().grants(), ServerGrant.PSEUDO_GTID)) {
                    warn("the account may not inject entries: " + ServerGrant.PSEUDO_GTID.advice()
                            + " to it, or set AutoPseudoGTID to false");
                    return;
                }
                privilegeCheckedAt = Optional.of(now);
            }
            connection
                    .binaryLogs()
                    .writePseudoGtid(PseudoGtidPattern.statement(now, primary.serverId(), random.getAsLong()));
            Optional<Instant> recordedAt = Optional.ofNullable(services.log()
                    .state()
                    .registrations()
                    .pseudoGtidInjections()
                    .get(clusterName));
            if (isDue(recordedAt, now)) {
                services.log()
                        .propose(new RecordInjectedPseudoGtid(clusterName, now))
                        .exceptionally(failure -> null);
            }
        }

        private static boolean isDue(Optional<Instant> lastTime, Instant now) {
            return lastTime.isEmpty() || !now.isBefore(lastTime.get().plus(REPEAT_INTERVAL));
        }

        private void warn(String reason) {
            Instant now = services.tasks().instant();
            if (isDue(warnedAt, now)) {
                warnedAt = Optional.of(now);
                LOG.warn("Pseudo-GTID injection failed [instance={}] {}", connection.key(), reason);
            }
        }
    }
}
