package io.quorate.control.observe.probing;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.rewind.SchemaSurvey;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's {@link SchemaSurvey} of each primary. Reads one server at a time on a connection of its own, so that a slow
 * answer never delays a probe. Thread-safe.
 */
public final class SchemaSurveys {

    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(SchemaSurveys.class);
    private static final Duration MIN_PAUSE = Duration.ofMinutes(10);

    /** The pause is at least this many times as long as the reading took. */
    private static final int PAUSE_FACTOR = 2_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int SERVERS_PER_CHECK = 20;

    private record Reading(Optional<SchemaSurvey> survey, Instant repeatAt) {}

    private final ServerGateways gateways;
    private final Tasks tasks;
    private final Map<InstanceKey, Reading> readings = new ConcurrentHashMap<>();
    private final AtomicBoolean isReading = new AtomicBoolean();

    public SchemaSurveys(ServerGateways gateways, Tasks tasks) {
        this.gateways = gateways;
        this.tasks = tasks;
    }

    /** Empty until the primary has been read. */
    public Optional<SchemaSurvey> of(Topology cluster) {
        return cluster.primary().map(Member::key).map(readings::get).flatMap(Reading::survey);
    }

    /** Starts the readings that are due. Does not block. A server without replicas has no failover, and is not read. */
    public void check(List<Topology> clusters) {
        List<Member> primaries = clusters.stream()
                .filter(cluster -> cluster.members().size() > 1)
                .flatMap(cluster -> cluster.primary().stream())
                .toList();
        Set<InstanceKey> keys = primaries.stream().map(Member::key).collect(Collectors.toSet());
        readings.keySet().retainAll(keys);
        Instant now = tasks.instant();
        List<InstanceKey> due = primaries.stream()
                .filter(primary ->
                        primary.isLastCheckValid() && !dueAt(primary.key()).isAfter(now))
                .map(Member::key)
                .sorted(Comparator.comparing(this::dueAt))
                .limit(SERVERS_PER_CHECK)
                .toList();
        if (!due.isEmpty() && isReading.compareAndSet(false, true)) {
            tasks.execute(() -> {
                try {
                    due.forEach(this::read);
                } finally {
                    isReading.set(false);
                }
            });
        }
    }

    private Instant dueAt(InstanceKey server) {
        return Optional.ofNullable(readings.get(server)).map(Reading::repeatAt).orElse(Instant.MIN);
    }

    private void read(InstanceKey key) {
        Optional<SchemaSurvey> survey = Optional.ofNullable(readings.get(key)).flatMap(Reading::survey);
        long start = tasks.nanoTime();
        try (ServerGateway server = gateways.withTimeout(key, TIMEOUT)) {
            survey = server.schemas().survey();
        } catch (ServerException e) {
            LOG.info("The tables of {} could not be listed for the readiness report: {}", key, e.getMessage());
        } finally {
            Duration pause = Duration.ofNanos(tasks.nanoTime() - start).multipliedBy(PAUSE_FACTOR);
            readings.put(
                    key, new Reading(survey, tasks.instant().plus(pause.compareTo(MIN_PAUSE) > 0 ? pause : MIN_PAUSE)));
        }
    }
}
