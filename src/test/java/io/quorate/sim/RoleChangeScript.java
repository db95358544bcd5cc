package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.PromotionRule;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Steps and checks for the tests that disturb a change of roles from db1 to db2. */
record RoleChangeScript(Simulation sim) {

    static final Duration SEVERAL_PROBES = Duration.ofSeconds(20);

    static void run(Flavor flavor, Consumer<RoleChangeScript> script) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            script.accept(new RoleChangeScript(sim));
        });
    }

    static Predicate<Statement> on(String host, Kind kind) {
        return statement ->
                statement.kind() == kind && statement.server().name().equals(host);
    }

    /** Starts the nodes, prefers db2, and commits a row that the probes have seen. */
    void start() {
        sim.start();
        sim.setPromotionRule("db2", PromotionRule.PREFER);
        commit("db1");
        sim.sleep(SEVERAL_PROBES);
    }

    Write commit(String host) {
        Write write = sim.network()
                .addClient("client" + sim.network().writes().size())
                .write(sim.server(host));
        sim.await("a commit on " + host, write::isAcknowledged);
        return write;
    }

    /** Commits a row on db1 that does not reach the given replica, and kills db1. */
    Write killPrimaryAheadOf(String replica) {
        sim.faults().delayReceiver(replica, Duration.ofMillis(500));
        Write write = commit("db1");
        sim.sleep(Duration.ofMillis(20));
        sim.faults().kill("db1");
        return write;
    }

    void restart(String host, boolean isWritable, int lostTransactions) {
        sim.faults().kill(host);
        sim.faults().restart(host, isWritable, lostTransactions);
    }

    /** The server is cut off while the statement is on its way, and never gets it. */
    void loseServerAt(String host, Kind kind) {
        sim.faults().beforeStatement(on(host, kind), () -> sim.faults().beginOutage(host, Outage.ISOLATE));
        sim.faults().onStatement(on(host, kind), StatementOutcome.LOSE_REQUEST);
    }

    void crashLeader() {
        sim.faults().crashLeader(Duration.ofSeconds(5));
    }

    /** Waits until the primary is the only writable one of these servers, and all of them get its next commit. */
    void awaitCluster(String primary, String... replicas) {
        sim.await(primary + " to be writable", sim.server(primary)::isWritable);
        Write write = commit(primary);
        for (String replica : replicas) {
            sim.await("the row on " + replica, () -> sim.server(replica).hasRowOf(write));
            assertThat(sim.server(replica).isReadOnly()).isTrue();
        }
    }
}
