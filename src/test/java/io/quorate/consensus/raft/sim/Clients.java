package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.linearizability.LinearizabilityChecker;
import io.quorate.consensus.raft.linearizability.Operation;
import io.quorate.consensus.raft.linearizability.Verdict;
import java.util.ArrayList;
import java.util.List;

/** All clients and their recorded history. */
final class Clients {

    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<Operation> history = new ArrayList<>();
    private final Registers registers;
    private boolean acceptsNewOperations = true;
    private long lastOperationId;

    Clients(World world) {
        this.registers = new Registers(world.plan().registerCount());
        for (int i = 1; i <= world.plan().clients(); i++) {
            SimulatedClient client = new SimulatedClient(world, this, "client" + i);
            clients.add(client);
            client.scheduleNextOperation();
        }
    }

    Registers registers() {
        return registers;
    }

    long nextId() {
        return ++lastOperationId;
    }

    void record(Operation operation) {
        history.add(operation);
        if (operation.result() == Operation.Result.UNKNOWN && operation.kind() != Operation.Kind.READ) {
            registers.recordUnknownOutcome(operation.key());
        }
    }

    /** Whether new operations may begin. */
    boolean acceptsNewOperations() {
        return acceptsNewOperations;
    }

    void stopNewOperations() {
        acceptsNewOperations = false;
    }

    boolean areIdle() {
        return clients.stream().allMatch(SimulatedClient::isIdle);
    }

    long answeredOperationCount() {
        return history.stream().filter(Operation::isAnswered).count();
    }

    void checkLinearizability() {
        Verdict verdict = new LinearizabilityChecker(2_000_000).check(history);
        SimulationFailure.check(verdict.isLinearizable(), "linearizable", verdict::toString);
    }

    @Override
    public String toString() {
        return clients.toString();
    }
}
