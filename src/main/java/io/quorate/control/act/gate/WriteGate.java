package io.quorate.control.act.gate;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ReplyTimeout;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.WritePermit;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ServerIdentity;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The only source of the permits that clear {@code read_only} or {@code super_read_only}. It reads the servers just before the
 * statement, and makes a server writable only if the cluster's record allows that, and it has seen the conditions of {@link WriteRules} hold.
 * An instance serves one plan.
 */
public final class WriteGate {

    /** Short, because the cluster has no writable server meanwhile. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);

    /** The readings are repeated if a wait for the lease, or a pause of this node, has made them older than this. */
    private static final Duration MAX_READING_AGE = Duration.ofMillis(250);

    private static final int MAX_READINGS = 3;

    public sealed interface Decision {}

    public record Allowed() implements Decision {}

    /** @param server the server that was to become writable, or the other writer */
    public record Refused(Cause cause, InstanceKey server) implements Decision {}

    /** Counts as a refusal. */
    public record Unknown(InstanceKey server, String reason) implements Decision {}

    public enum Cause {
        NOT_RECORDED("is not recorded as a server that this work may make writable"),
        ANOTHER_SERVER("is not the server that was checked"),
        RESTARTED("has restarted"),
        CHANGED_SINCE_FENCE("has restarted or written since it was fenced"),
        MISSING_TRANSACTIONS("has lost transactions since they were checked"),
        NO_SEMI_SYNC("has lost its semi-sync setting"),
        OTHER_WRITER("is writable");

        private final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    /** What the gate needs from the plan that it serves. */
    public record Context(Function<InstanceKey, ServerGateway> servers, Tasks tasks) {}

    /** Keeps the fact that a server is to get its {@code super_read_only} back, so that another leader can restore it. */
    public interface Journal {
        /** Allowed once the fact is committed. */
        Verdict store(InstanceKey server);

        default void remove(InstanceKey server) {}
    }

    private static final class Permit extends WritePermit {}

    private static final class ClearingPermit extends SuperReadOnlyPermit {
        private final Verdict verdict;
        private final Runnable onClose;

        private ClearingPermit(Verdict verdict, Runnable onClose) {
            this.verdict = verdict;
            this.onClose = onClose;
        }

        @Override
        public Verdict mayClear() {
            return verdict;
        }

        @Override
        public void close() {
            onClose.run();
        }
    }

    private static final Decision ALLOWED = new Allowed();

    /** Empty if the record gives the work no reason to make the server writable. */
    private interface Rules {
        Optional<WriteRequirements> of(InstanceKey server, Readings readings, OwnChanges own);
    }

    private static final Rules NO_RULES = (_, _, _) -> Optional.empty();

    private final boolean isOrderedByOperator;
    private final Rules rules;
    private final Optional<Readings> readings;
    private final OwnChanges own;
    private volatile Optional<Decision> lastDecision = Optional.empty();
    private volatile List<InstanceKey> otherWriters = List.of();

    private WriteGate(boolean isOrderedByOperator, Rules rules, Optional<Readings> readings, OwnChanges own) {
        this.isOrderedByOperator = isOrderedByOperator;
        this.rules = rules;
        this.readings = readings;
        this.own = own;
    }

    private static WriteGate following(Rules rules) {
        return new WriteGate(/* isOrderedByOperator= */ false, rules, Optional.empty(), new OwnChanges());
    }

    /** For a plan that has no business making a server writable. */
    public static WriteGate closed() {
        return following(NO_RULES);
    }

    /** An operator's command is the way out of every refusal, so it is not checked. */
    public static WriteGate onOperatorsOrder() {
        return new WriteGate(/* isOrderedByOperator= */ true, NO_RULES, Optional.empty(), new OwnChanges());
    }

    /** For the reconciler's work. */
    public static WriteGate of(Supplier<ReplicatedState> state, Readings readings) {
        return following((server, seen, own) -> new WriteRules(state.get(), server, seen, own).outsideRecovery())
                .after(readings);
    }

    /** The gate for all plans of one recovery. Only a gate from {@link #after} opens a server. */
    public static WriteGate ofRecovery(Supplier<ReplicatedState> state, String uid, boolean isForced) {
        return following((server, seen, own) -> {
            ReplicatedState current = state.get();
            return current.recoveries()
                    .recovery(uid)
                    .flatMap(recovery -> new WriteRules(current, server, seen, own).inRecovery(recovery, isForced));
        });
    }

    /** The gate for a plan of the same work that rests on these readings. */
    public WriteGate after(Readings seen) {
        return new WriteGate(isOrderedByOperator, rules, Optional.of(seen), own);
    }

    /** Called before each plan of the work runs. */
    public void expect(Plan plan) {
        own.add(plan);
    }

    /** The servers that may have been taking writes at the last attempt. */
    public List<InstanceKey> otherWriters() {
        return otherWriters;
    }

    /** The server that made the last attempt fail for this cause. */
    public Optional<InstanceKey> refusedFor(Cause cause) {
        return lastDecision.orElse(ALLOWED) instanceof Refused refused && refused.cause() == cause
                ? Optional.of(refused.server())
                : Optional.empty();
    }

    /** The server that made the last attempt fail, for any cause. */
    public Optional<InstanceKey> obstacle() {
        Decision decision = lastDecision.orElse(ALLOWED);
        if (decision instanceof Refused refused) {
            return Optional.of(refused.server());
        }
        return decision instanceof Unknown unknown ? Optional.of(unknown.server()) : Optional.empty();
    }

    /**
     * Makes the server writable if the result allows that.
     *
     * @param guard asked again after the readings, which can take seconds
     */
    public Verdict open(ServerWriter server, Context context, Supplier<Verdict> guard) throws ServerException {
        for (int reading = 0; reading < MAX_READINGS; reading++) {
            Verdict checks = remember(isOrderedByOperator ? ALLOWED : decide(server, context));
            Deadline validity = context.tasks().deadline(MAX_READING_AGE);
            Verdict verdict = checks.and(guard);
            if (!verdict.isAllowed()) {
                return verdict;
            }
            if (isOrderedByOperator || !validity.isExpired()) {
                server.history().continueSequenceNumbers();
                own.addOpened(server.key());
                server.makeWritable(new Permit());
                return verdict;
            }
        }
        return remember(new Unknown(server.key(), "this node was held up after each reading"));
    }

    /**
     * Lets one piece of work clear {@code super_read_only} alone. The permit allows that only if the journal has the fact, and
     * {@code read_only} was seen set afterwards.
     *
     * @param guard asked after the commit, which can take seconds
     */
    public static SuperReadOnlyPermit permitClearingSuperReadOnly(
            ServerGateway server, Journal journal, Supplier<Verdict> guard) throws ServerException {
        Verdict isSet = checkBothSet(server);
        if (!isSet.isAllowed()) {
            return new ClearingPermit(isSet, () -> {});
        }
        Verdict isStored = journal.store(server.key()).and(guard);
        return new ClearingPermit(
                isStored.isAllowed() ? checkBothSet(server) : isStored, () -> removeIfRestored(server, journal));
    }

    private static Verdict checkBothSet(ServerGateway server) throws ServerException {
        ReplicationStatus status = server.readStatus();
        return Verdict.refusedIf(
                !status.isReadOnly() || !status.isSuperReadOnly(), "the setting has changed since it was read");
    }

    private static void removeIfRestored(ServerGateway server, Journal journal) {
        try {
            if (checkBothSet(server).isAllowed()) {
                journal.remove(server.key());
            }
        } catch (ServerException _) {
            // The fact stays, and the reconciler acts on it.
        }
    }

    private Verdict remember(Decision decision) {
        lastDecision = Optional.of(decision);
        return switch (decision) {
            case Allowed _ -> Verdict.allowed();
            case Refused(Cause cause, InstanceKey server) -> Verdict.refused(server + " " + cause.text);
            case Unknown(InstanceKey server, String reason) ->
                Verdict.unknown("cannot check " + server + ": " + reason);
        };
    }

    private Decision decide(ServerGateway server, Context context) {
        WriteRequirements required = readings.flatMap(seen -> rules.of(server.key(), seen, own))
                .map(derived -> derived.withSemiSyncIf(own.hasEnabledSemiSync(server.key())))
                .orElse(null);
        if (required == null) {
            return new Refused(Cause.NOT_RECORDED, server.key());
        }
        otherWriters = required.otherWriters().keySet().stream()
                .filter(other -> !other.equals(server.key()))
                .toList();
        Tasks tasks = context.tasks();
        List<CompletableFuture<Decision>> others = checkOtherWriters(server.key(), required, context);
        Deadline validity = tasks.deadline(MAX_READING_AGE);
        Decision decision;
        try {
            decision = checkServer(server, required, tasks);
        } catch (ServerException e) {
            decision = new Unknown(server.key(), String.valueOf(e.getMessage()));
        }
        if (decision instanceof Allowed
                && validity.isExpired()
                && others.stream().anyMatch(CompletableFuture::isDone)) {
            // Another server may have restarted writable while this one was slow to answer.
            others.forEach(tasks::await);
            others = checkOtherWriters(server.key(), required, context);
        }
        for (CompletableFuture<Decision> other : others) {
            Decision aboutOther = tasks.await(other);
            decision = decision instanceof Allowed ? aboutOther : decision;
        }
        return decision;
    }

    private static List<CompletableFuture<Decision>> checkOtherWriters(
            InstanceKey server, WriteRequirements required, Context context) {
        Tasks tasks = context.tasks();
        return required.otherWriters().entrySet().stream()
                .filter(other -> !other.getKey().equals(server))
                .map(other -> tasks.fork(
                        () -> checkOtherWriter(context.servers().apply(other.getKey()), other.getValue(), tasks)))
                .toList();
    }

    /** Reads no more than it needs; see {@link Readings#ofIdentities}. */
    private Decision checkServer(ServerGateway server, WriteRequirements required, Tasks tasks) throws ServerException {
        Optional<Instance> probed =
                readings.flatMap(seen -> seen.topology().member(server.key())).flatMap(Member::instance);
        if (probed.isPresent() && !ServerIdentity.of(probed.get()).id().equals(server.readServerId())) {
            return new Refused(Cause.ANOTHER_SERVER, server.key());
        }
        if (required.runningSince().isPresent()
                && server.uptime()
                                .compareTo(
                                        Duration.between(required.runningSince().get(), tasks.instant()))
                        < 0
                && server.readStatus().isReadOnly()) {
            return new Refused(Cause.RESTARTED, server.key());
        }
        if (required.binlogEnd().isPresent()
                && !required.binlogEnd()
                        .get()
                        .equals(server.readBinlogEnd()
                                .orElse(BinlogCoordinates.NONE)
                                .toString())) {
            return new Refused(Cause.CHANGED_SINCE_FENCE, server.key());
        }
        if (required.transactions().isEmpty() && !required.needsSemiSync()) {
            return ALLOWED;
        }
        ReplicationStatus status = server.readStatus();
        if (required.transactions().isPresent()) {
            if (status.executed().isEmpty()) {
                return new Unknown(server.key(), "it reports no GTIDs");
            }
            if (!status.executed().get().contains(required.transactions().get())) {
                return new Refused(Cause.MISSING_TRANSACTIONS, server.key());
            }
        }
        if (required.needsSemiSync() && !status.isSemiSyncSource()) {
            return new Refused(Cause.NO_SEMI_SYNC, server.key());
        }
        return ALLOWED;
    }

    private static Decision checkOtherWriter(ServerGateway other, WriteRequirements.Proof proof, Tasks tasks) {
        boolean mustAnswer = proof == WriteRequirements.Proof.READ_ONLY;
        try (ReplyTimeout _ = ReplyTimeout.watch(() -> List.of(other), REPLY_TIMEOUT, tasks)) {
            if (mustAnswer && !other.isSettled()) {
                return new Unknown(other.key(), "an earlier statement may still make it writable");
            }
            return other.readStatus().isReadOnly() ? ALLOWED : new Refused(Cause.OTHER_WRITER, other.key());
        } catch (ServerException e) {
            boolean isSilent = e.failure().isUnreachable() || e.failure().kind() == ProbeFailure.Kind.UNKNOWN_HOST;
            return !mustAnswer && isSilent ? ALLOWED : new Unknown(other.key(), String.valueOf(e.getMessage()));
        }
    }
}
