package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.linearizability.Operation;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A logical client. It runs one operation at a time, and retries it on any node with the same request ID. While faults
 * are active it gives up after a few seconds, so that the state machine need not remember request IDs forever.
 */
final class SimulatedClient {

    private static final long ATTEMPT_TIMEOUT = 600 * Schedule.MILLI;
    private static final long OPERATION_TIMEOUT = 3 * Schedule.SECOND;
    private static final long MEAN_THINK_TIME = 200 * Schedule.MILLI;

    private static final class PendingOperation {
        private final long id;
        private final RegisterCommand command;
        private final long callTime;
        private int attempts;
        /** An attempt timed out and may still take effect. */
        private boolean mayHaveTakenEffect;

        PendingOperation(long id, RegisterCommand command, long callTime) {
            this.id = id;
            this.command = command;
            this.callTime = callTime;
        }
    }

    private final World world;
    private final Clients clients;
    private final String name;
    private final SeededRandom random;
    private @Nullable PendingOperation pendingOperation;
    private Optional<NodeId> leader = Optional.empty();
    private Optional<String> lastSeenValue = Optional.empty();

    SimulatedClient(World world, Clients clients, String name) {
        this.world = world;
        this.clients = clients;
        this.name = name;
        this.random = new SeededRandom(world.plan().seed(), "client " + name);
    }

    boolean isIdle() {
        return pendingOperation == null;
    }

    void scheduleNextOperation() {
        world.schedule().runAfter(random.exponential(MEAN_THINK_TIME), name, "begins an operation", () -> {
            if (clients.acceptsNewOperations()) {
                begin();
            }
        });
    }

    private void begin() {
        long id = clients.nextId();
        PendingOperation operation =
                new PendingOperation(id, randomCommand(id), world.schedule().now());
        pendingOperation = operation;
        attempt(operation);
    }

    private RegisterCommand randomCommand(long id) {
        String key = clients.registers().pickKey(random);
        int roll = random.nextInt(10);
        Optional<String> value = Optional.of("v" + id);
        if (roll < 4) {
            return new RegisterCommand(Operation.Kind.READ, key, Optional.empty(), Optional.empty());
        } else if (roll < 7) {
            return new RegisterCommand(Operation.Kind.WRITE, key, value, Optional.empty());
        } else if (roll < 9) {
            return new RegisterCommand(Operation.Kind.CAS, key, value, lastSeenValue);
        }
        return new RegisterCommand(Operation.Kind.DELETE, key, Optional.empty(), Optional.empty());
    }

    private void attempt(PendingOperation operation) {
        int attemptNumber = ++operation.attempts;
        boolean isRead = operation.command.kind() == Operation.Kind.READ;
        SimulatedMachine target = chooseTarget(isRead);
        Optional<RequestId> id = isRead ? Optional.empty() : Optional.of(new RequestId(name + "-" + operation.id));
        Request request = new Request(
                operation.command, id, answer -> sendResponse(operation, attemptNumber, target.id(), answer));
        sendRequest(target, request);
        if (!isRead && !world.isHealed() && world.plan().has(Fault.DUPLICATION) && random.chance(0.05)) {
            sendRequest(target, request);
        }
        world.schedule()
                .runAfter(
                        ATTEMPT_TIMEOUT,
                        name,
                        "attempt times out",
                        attemptNumber,
                        () -> onTimeout(operation, attemptNumber));
    }

    private void sendRequest(SimulatedMachine target, Request request) {
        if (!shouldDropMessage()) {
            world.schedule()
                    .runAfter(
                            random.between(100_000, 5 * Schedule.MILLI),
                            name,
                            "sends a request to " + target.id(),
                            request,
                            () -> target.deliver(
                                    "receives a request", request, raftProcess -> raftProcess.handleRequest(request)));
        }
    }

    private boolean shouldDropMessage() {
        return !world.isHealed() && world.plan().has(Fault.MESSAGE_LOSS) && random.chance(0.03);
    }

    private SimulatedMachine chooseTarget(boolean isRead) {
        List<SimulatedMachine> machines = List.copyOf(world.machines());
        if (leader.isPresent() && !random.chance(isRead ? 0.5 : 0.15)) {
            return world.machine(leader.get());
        }
        return random.pick(machines);
    }

    private void sendResponse(PendingOperation operation, int attemptNumber, NodeId from, Request.Answer answer) {
        if (!shouldDropMessage()) {
            world.schedule()
                    .runAfter(
                            random.between(100_000, 5 * Schedule.MILLI),
                            name,
                            "receives a response",
                            answer,
                            () -> onResponse(operation, attemptNumber, from, answer));
        }
    }

    private void onResponse(PendingOperation operation, int attemptNumber, NodeId from, Request.Answer answer) {
        if (pendingOperation != operation) {
            return;
        }
        if (answer instanceof Request.Done done) {
            leader = leader.or(() -> Optional.of(from));
            finish(operation, from, Operation.Result.OK, Optional.of(done));
        } else if (answer instanceof Request.Refused refused && attemptNumber == operation.attempts) {
            leader = refused.leader();
            retryAfter(operation, attemptNumber, random.between(5, 60) * Schedule.MILLI);
        }
    }

    private void onTimeout(PendingOperation operation, int attemptNumber) {
        if (pendingOperation == operation && attemptNumber == operation.attempts) {
            operation.mayHaveTakenEffect = true;
            leader = Optional.empty();
            retryAfter(operation, attemptNumber, 0);
        }
    }

    private void retryAfter(PendingOperation operation, int attemptNumber, long delay) {
        boolean isPastDeadline = world.schedule().now() + delay > operation.callTime + OPERATION_TIMEOUT;
        if (isPastDeadline && !world.isHealed()) {
            boolean isOutcomeUnknown = operation.mayHaveTakenEffect;
            finish(
                    operation,
                    new NodeId("none"),
                    isOutcomeUnknown ? Operation.Result.UNKNOWN : Operation.Result.NO,
                    Optional.empty());
            return;
        }
        world.schedule().runAfter(delay, name, "tries again", operation.id, () -> {
            if (pendingOperation == operation && attemptNumber == operation.attempts) {
                attempt(operation);
            }
        });
    }

    private void finish(PendingOperation operation, NodeId node, Operation.Result result, Optional<Request.Done> done) {
        RegisterCommand command = operation.command;
        boolean isRead = command.kind() == Operation.Kind.READ;
        Optional<String> readValue = isRead ? done.flatMap(Request.Done::value) : Optional.empty();
        boolean applied = isRead || done.isEmpty() || done.get().result().equals(RegisterStore.DONE);
        clients.record(new Operation(
                operation.id,
                name,
                node.text(),
                command.kind(),
                command.key(),
                command.value(),
                command.expected(),
                operation.callTime,
                world.schedule().now(),
                result,
                readValue,
                applied));
        if (done.isPresent() && !isRead) {
            world.invariantChecker()
                    .stateRules()
                    .checkAcknowledged(name + "-" + operation.id, done.get().result());
        }
        lastSeenValue = isRead && done.isPresent() ? readValue : applied ? command.value() : lastSeenValue;
        pendingOperation = null;
        scheduleNextOperation();
    }

    /** Describes the pending operation, for failure reports. */
    @Override
    public String toString() {
        PendingOperation current = pendingOperation;
        return name
                + (current == null ? " idle" : " waits for " + current.command + " since " + current.callTime / 1e9);
    }
}
