package io.quorate.raft.sim;

import io.quorate.raft.core.log.RequestId;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.linearizability.Operation;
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
        private final long call;
        private int attempts;
        /** An attempt timed out and may still take effect. */
        private boolean uncertain;

        PendingOperation(long id, RegisterCommand command, long call) {
            this.id = id;
            this.command = command;
            this.call = call;
        }
    }

    private final World world;
    private final Clients clients;
    private final String name;
    private final SeededRandom random;
    private @Nullable PendingOperation pending;
    private Optional<NodeId> leader = Optional.empty();
    private Optional<String> lastSeenValue = Optional.empty();

    SimulatedClient(World world, Clients clients, String name) {
        this.world = world;
        this.clients = clients;
        this.name = name;
        this.random = new SeededRandom(world.plan().seed(), "client " + name);
    }

    boolean isIdle() {
        return pending == null;
    }

    void scheduleNextOperation() {
        world.schedule().after(random.exponential(MEAN_THINK_TIME), name, "begins an operation", () -> {
            if (clients.isOpen()) {
                begin();
            }
        });
    }

    private void begin() {
        long id = clients.nextId();
        PendingOperation operation =
                new PendingOperation(id, randomCommand(id), world.schedule().now());
        pending = operation;
        attempt(operation);
    }

    private RegisterCommand randomCommand(long id) {
        String key = clients.registers().pick(random);
        int kind = random.below(10);
        Optional<String> value = Optional.of("v" + id);
        if (kind < 4) {
            return new RegisterCommand(Operation.Kind.READ, key, Optional.empty(), Optional.empty());
        } else if (kind < 7) {
            return new RegisterCommand(Operation.Kind.WRITE, key, value, Optional.empty());
        } else if (kind < 9) {
            return new RegisterCommand(Operation.Kind.CAS, key, value, lastSeenValue);
        }
        return new RegisterCommand(Operation.Kind.DELETE, key, Optional.empty(), Optional.empty());
    }

    private void attempt(PendingOperation operation) {
        int number = ++operation.attempts;
        boolean isRead = operation.command.kind() == Operation.Kind.READ;
        SimulatedMachine target = target(isRead);
        Optional<RequestId> id = isRead ? Optional.empty() : Optional.of(new RequestId(name + "-" + operation.id));
        Request request =
                new Request(operation.command, id, answer -> sendResponse(operation, number, target.id(), answer));
        sendRequest(target, request);
        if (!isRead && !world.isHealed() && world.plan().has(Fault.DUPLICATION) && random.chance(0.05)) {
            sendRequest(target, request);
        }
        world.schedule().after(ATTEMPT_TIMEOUT, name, "attempt times out", number, () -> onTimeout(operation, number));
    }

    private void sendRequest(SimulatedMachine target, Request request) {
        if (!isLost()) {
            world.schedule()
                    .after(
                            random.between(100_000, 5 * Schedule.MILLI),
                            name,
                            "sends a request to " + target.id(),
                            request,
                            () -> target.deliver("receives a request", request, running -> running.request(request)));
        }
    }

    private boolean isLost() {
        return !world.isHealed() && world.plan().has(Fault.LOSS) && random.chance(0.03);
    }

    private SimulatedMachine target(boolean isRead) {
        List<SimulatedMachine> machines = List.copyOf(world.machines());
        if (leader.isPresent() && !random.chance(isRead ? 0.5 : 0.15)) {
            return world.machine(leader.get());
        }
        return random.pick(machines);
    }

    private void sendResponse(PendingOperation operation, int number, NodeId from, Request.Answer answer) {
        if (!isLost()) {
            world.schedule()
                    .after(
                            random.between(100_000, 5 * Schedule.MILLI),
                            name,
                            "receives a response",
                            answer,
                            () -> onResponse(operation, number, from, answer));
        }
    }

    private void onResponse(PendingOperation operation, int number, NodeId from, Request.Answer answer) {
        if (pending != operation) {
            return;
        }
        if (answer instanceof Request.Done done) {
            leader = leader.or(() -> Optional.of(from));
            finish(operation, from, Operation.Result.OK, Optional.of(done));
        } else if (answer instanceof Request.Refused refused && number == operation.attempts) {
            leader = refused.leader();
            retryAfter(operation, number, random.between(5, 60) * Schedule.MILLI);
        }
    }

    private void onTimeout(PendingOperation operation, int number) {
        if (pending == operation && number == operation.attempts) {
            operation.uncertain = true;
            leader = Optional.empty();
            retryAfter(operation, number, 0);
        }
    }

    private void retryAfter(PendingOperation operation, int number, long delay) {
        boolean isPastDeadline = world.schedule().now() + delay > operation.call + OPERATION_TIMEOUT;
        if (isPastDeadline && !world.isHealed()) {
            boolean unknown = operation.uncertain;
            finish(
                    operation,
                    new NodeId("none"),
                    unknown ? Operation.Result.UNKNOWN : Operation.Result.NO,
                    Optional.empty());
            return;
        }
        world.schedule().after(delay, name, "tries again", operation.id, () -> {
            if (pending == operation && number == operation.attempts) {
                attempt(operation);
            }
        });
    }

    private void finish(PendingOperation operation, NodeId node, Operation.Result result, Optional<Request.Done> done) {
        RegisterCommand command = operation.command;
        boolean isRead = command.kind() == Operation.Kind.READ;
        Optional<String> read = isRead ? done.flatMap(Request.Done::value) : Optional.empty();
        boolean applied = isRead || done.isEmpty() || done.get().text().equals(RegisterStore.DONE);
        clients.record(new Operation(
                operation.id,
                name,
                node.text(),
                command.kind(),
                command.key(),
                command.value(),
                command.expected(),
                operation.call,
                world.schedule().now(),
                result,
                read,
                applied));
        if (done.isPresent() && !isRead) {
            world.rules()
                    .states()
                    .acknowledged(name + "-" + operation.id, done.get().text());
        }
        lastSeenValue = isRead && done.isPresent() ? read : applied ? command.value() : lastSeenValue;
        pending = null;
        scheduleNextOperation();
    }

    /** Describes the pending operation, for failure reports. */
    @Override
    public String toString() {
        PendingOperation current = pending;
        return name + (current == null ? " idle" : " waits for " + current.command + " since " + current.call / 1e9);
    }
}
