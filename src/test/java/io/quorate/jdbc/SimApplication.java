package io.quorate.jdbc;

import static io.quorate.jdbc.DriverInvariant.NO_ERROR;
import static io.quorate.jdbc.DriverInvariant.RECOVERS;

import java.sql.Connection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/** One thread of an application. It makes one call in each turn, and opens a new connection when it loses one. */
final class SimApplication {

    long nextTurn;

    private final SimWorld world;
    private final String name;
    private final String options;
    private final boolean ignoresErrors;
    private final boolean leavesState;
    private final Deque<Supplier<String>> program = new ArrayDeque<>();
    private SimClient client;
    private boolean isBusy;
    private boolean isStopped;

    SimApplication(SimWorld world, String name, String options) {
        this.world = world;
        this.name = name;
        this.options = options;
        this.ignoresErrors = world.fault(50);
        this.leavesState = world.fault(30);
        this.client = new SimClient(world, name);
        program.add(() -> client.open(options));
    }

    boolean wantsTurn() {
        return !isBusy && !isStopped;
    }

    void takeTurn() {
        isBusy = true;
        if (program.isEmpty()) {
            plan();
        }
        String state = program.remove().get();
        NO_ERROR.require(world.hasFaults || state.equals(SimClient.OK), name + " got " + state);
        if (client.isClosed()) {
            var _ = client.close();
            client = new SimClient(world, name);
            program.clear();
            program.add(() -> client.open(options));
        } else if (!state.equals(SimClient.OK) && !ignoresErrors) {
            program.clear();
            program.add(() -> client.rollback(world.chance(20)));
        }
        // Slower as time passes, so that long outages cost few calls.
        long limit = world.hasFaults ? 50 + world.millis() / 8 : 30;
        nextTurn = world.millis() + world.duration(world.fault(3) ? 5_000 : limit);
        isBusy = false;
    }

    private void plan() {
        if (world.fault(40)) {
            program.add(anyCall());
            return;
        }
        program.add(world.pick(settings()));
        boolean isReadOnly = world.chance(30);
        boolean isSql = world.chance(25);
        boolean isTransaction = world.chance(70);
        program.add(() -> client.setReadOnly(isReadOnly));
        program.add(() -> client.setAutoCommit(isSql || !isTransaction, world.chance(20)));
        if (world.chance(10)) {
            program.add(() -> client.setTransaction());
        }
        if (isTransaction && isSql) {
            program.add(() -> client.begin());
        }
        boolean isUnwrapped = leavesState && world.chance(20);
        if (isUnwrapped) {
            program.add(() -> client.insertUnwrapped());
        }
        for (int i = isUnwrapped ? 0 : 1 + world.random.nextInt(4); i > 0; i--) {
            program.add(isReadOnly ? () -> client.select() : world.pick(statements()));
            if (world.fault(20)) {
                program.add(anyCall());
            }
        }
        if (isTransaction) {
            program.add(world.chance(85) ? () -> client.commit(isSql) : () -> client.rollback(isSql));
        } else {
            program.add(() -> client.select());
        }
    }

    private List<Supplier<String>> statements() {
        return List.of(
                () -> client.insert(),
                () -> client.insertPrepared(1),
                () -> client.insertPrepared(3),
                () -> client.select(),
                () -> client.toggleSavepoint());
    }

    private List<Supplier<String>> settings() {
        return List.of(
                () -> client.setDatabase(world.random.nextInt(3), world.chance(50)),
                () -> client.setZone(world.random.nextInt(3)),
                () -> client.setIsolation(world.pick(
                        List.of(Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_SERIALIZABLE))),
                () -> client.validate());
    }

    private Supplier<String> anyCall() {
        List<Supplier<String>> calls = new ArrayList<>(statements());
        calls.addAll(settings());
        calls.addAll(List.of(
                () -> client.begin(),
                () -> client.commit(world.chance(50)),
                () -> client.rollback(world.chance(50)),
                () -> client.setAutoCommit(world.chance(50), world.chance(50)),
                () -> client.setReadOnly(world.chance(50)),
                () -> client.createTable(),
                () -> client.toggleStream(),
                () -> world.chance(20) ? client.close() : client.select()));
        if (leavesState) {
            calls.addAll(List.of(
                    () -> client.createTemporaryTable(),
                    () -> client.insertUnwrapped(),
                    () -> client.selectLastInsertId()));
        }
        return world.pick(calls);
    }

    void stop() {
        isStopped = true;
    }

    /** A link may have died unnoticed, so the first attempt may fail. */
    void checkRecovery() {
        if (!client.wasOpened()) {
            RECOVERS.require(client.open(options).equals(SimClient.OK), name + " cannot connect");
        }
        var _ = attemptWork();
        RECOVERS.require(attemptWork() || client.isClosed(), name + " does not work");
        RECOVERS.require(
                !client.isClosed() || leavesState || client.hasLostStatus, name + " was closed without a reason");
    }

    private boolean attemptWork() {
        return List.of(
                        client.rollback(/* asSql= */ false),
                        client.setAutoCommit(/* isOn= */ true, /* asSql= */ false),
                        client.setReadOnly(true),
                        client.select(),
                        client.setReadOnly(false),
                        client.insert())
                .stream()
                .allMatch(SimClient.OK::equals);
    }

    void close() {
        var _ = client.close();
    }
}
