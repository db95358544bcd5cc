package io.quorate.consensus.raft.linearizability;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Random histories of one register. */
final class RegisterHistories {

    private static final List<Operation.Kind> KINDS = List.of(Operation.Kind.values());

    private RegisterHistories() {}

    /** A history of a correct register: each operation takes effect between its call and its return. */
    static List<Operation> random(SplittableRandom random, int operationCount, int clientCount) {
        List<Operation> history = new ArrayList<>();
        long[] clientIdleAt = new long[clientCount];
        Optional<String> value = Optional.empty();
        long now = 0;
        for (int id = 0; id < operationCount; id++) {
            int client = random.nextInt(clientCount);
            now = Math.max(now + 1 + random.nextInt(5), clientIdleAt[client] + 1);
            long callTime = Math.max(clientIdleAt[client] + 1, now - random.nextInt(20));
            long returnTime = now + random.nextInt(20);
            clientIdleAt[client] = returnTime;
            Operation operation =
                    randomOperation(random, id, "c" + client, callTime, returnTime, random.nextInt(10) == 0);
            boolean takesEffect = operation.isAnswered() || random.nextBoolean();
            boolean matches = operation.expected().equals(value);
            history.add(withResult(operation, value, matches));
            if (takesEffect) {
                value = valueAfter(operation, value, matches);
            }
        }
        return history;
    }

    /** About half of these histories are not linearizable. */
    static List<Operation> withRandomResults(SplittableRandom random, int operationCount) {
        List<Operation> history = new ArrayList<>();
        for (int id = 0; id < operationCount; id++) {
            long callTime = random.nextInt(20);
            Operation operation = randomOperation(
                    random, id, "c" + id, callTime, callTime + random.nextInt(12), random.nextInt(5) == 0);
            Optional<String> readValue =
                    random.nextInt(3) == 0 ? Optional.empty() : Optional.of("v" + random.nextInt(3));
            history.add(withResult(operation, readValue, random.nextBoolean()));
        }
        return history;
    }

    private static Operation randomOperation(
            SplittableRandom random, int id, String client, long callTime, long returnTime, boolean isOutcomeUnknown) {
        Operation.Kind kind = KINDS.get(random.nextInt(KINDS.size()));
        boolean writesValue = kind == Operation.Kind.WRITE || kind == Operation.Kind.CAS;
        return new Operation(
                id,
                client,
                "n",
                kind,
                "k",
                writesValue ? Optional.of("v" + random.nextInt(3)) : Optional.empty(),
                kind == Operation.Kind.CAS ? Optional.of("v" + random.nextInt(3)) : Optional.empty(),
                callTime,
                returnTime,
                isOutcomeUnknown ? Operation.Result.UNKNOWN : Operation.Result.OK,
                Optional.empty(),
                true);
    }

    private static Operation withResult(Operation operation, Optional<String> readValue, boolean matches) {
        return new Operation(
                operation.id(),
                operation.client(),
                operation.node(),
                operation.kind(),
                operation.key(),
                operation.value(),
                operation.expected(),
                operation.callTime(),
                operation.returnTime(),
                operation.result(),
                operation.kind() == Operation.Kind.READ && operation.isAnswered() ? readValue : Optional.empty(),
                operation.kind() != Operation.Kind.CAS || !operation.isAnswered() || matches);
    }

    private static Optional<String> valueAfter(Operation operation, Optional<String> value, boolean matches) {
        return switch (operation.kind()) {
            case READ -> value;
            case WRITE -> operation.value();
            case DELETE -> Optional.empty();
            case CAS -> matches ? operation.value() : value;
        };
    }
}
