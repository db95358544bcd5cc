package io.quorate.jobs.rolling;

import io.quorate.concurrent.Deadline;
import io.quorate.jobs.StepContext;
import io.quorate.jobs.plan.ClusterSnapshot;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.plan.OperationPolicy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Probes, changes and waits for the servers of a cluster during one step. */
final class Servers implements AutoCloseable {

    /** The name of a step's result. */
    static final String CAME_BACK_WRITABLE = "cameBackWritable";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** Progress is written to the replicated log, so a long wait reports it rarely. */
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    interface Condition {
        /** What the step is still waiting for; empty once the condition holds. */
        Optional<String> pending() throws StepFailed, ServerException;
    }

    private final StepContext context;
    private final ServerConnections connections;

    Servers(StepContext context) {
        this.context = context;
        this.connections = new ServerConnections(context.services().gateways());
    }

    ServerGateway to(InstanceKey server) {
        return connections.to(server);
    }

    /** For a change that a failover must not meet. */
    ServerGateway toChange(InstanceKey server) throws StepFailed {
        requireHealthyPrimary();
        context.checkNotInterrupted();
        return to(server);
    }

    /** Empty if the server is unreachable. */
    Optional<Instance> probe(InstanceKey server) {
        return context.probe(server).filter(Observation::isLastCheckValid).flatMap(Observation::instance);
    }

    ClusterSnapshot cluster() throws StepFailed {
        return context.cluster()
                .orElseThrow(() -> new StepFailed("the cluster has no primary, or is no longer monitored"));
    }

    Member member(InstanceKey server) throws StepFailed {
        return cluster()
                .topology()
                .member(server)
                .orElseThrow(
                        () -> new StepFailed(server + " has left the cluster; attach it again, or cancel the job"));
    }

    void requireHealthyPrimary() throws StepFailed {
        Optional<String> failure = context.primaryFailure();
        if (failure.isPresent()) {
            throw new StepFailed(failure.get());
        }
    }

    /**
     * A server whose option file lacks {@code read_only} starts writable. A server without a source is left alone,
     * because a failover may have promoted it.
     */
    void keepReadOnly(Instance server) throws ServerException {
        if (server.isReplica() && !server.isReadOnly()) {
            context.checkNotInterrupted();
            to(server.key()).setReadOnly(true, /* withSuperReadOnly= */ usesSuperReadOnly(server));
            context.record(
                    server.key() + " came back writable, and is read-only again; set read_only in its option file",
                    Map.of(CAME_BACK_WRITABLE, "true"));
        }
    }

    private boolean usesSuperReadOnly(Instance server) {
        return OperationPolicy.of(context.services()
                        .policies()
                        .of(server.key().toString())
                        .values())
                .useSuperReadOnly();
    }

    /** Polls until the condition holds. A server's error counts as a reason to wait. */
    void await(Duration limit, String remedy, Condition condition) throws StepFailed {
        Deadline deadline = context.services().tasks().deadline(limit);
        Deadline nextReport = context.services().tasks().deadline(Duration.ofSeconds(1));
        while (true) {
            Optional<String> pending;
            try {
                pending = condition.pending();
            } catch (ServerException e) {
                pending = Optional.of("waiting for the server: " + e.getMessage());
            }
            if (pending.isEmpty()) {
                return;
            }
            if (deadline.isExpired()) {
                throw new StepFailed("after " + limit.toSeconds() + " s, " + pending.get() + "; " + remedy);
            }
            if (nextReport.isExpired()) {
                if (!pending.get().equals(context.step().progress().message())) {
                    context.record(pending.get(), Map.of());
                }
                nextReport = context.services().tasks().deadline(REPORT_INTERVAL);
            }
            context.sleep(POLL_INTERVAL);
        }
    }

    @Override
    public void close() {
        connections.close();
    }
}
