package io.quorate.consensus.log.shared;

import static io.quorate.consensus.log.ReplicatedLogContract.join;
import static io.quorate.consensus.log.ReplicatedLogContract.put;
import static io.quorate.consensus.log.ReplicatedLogContract.waitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.consensus.journal.shared.Lease;
import io.quorate.consensus.journal.shared.LeaseTable;
import io.quorate.consensus.journal.shared.SharedJournal;
import io.quorate.consensus.journal.shared.SharedLogPosition;
import io.quorate.consensus.journal.shared.SharedStore;
import io.quorate.consensus.journal.store.Encoded;
import io.quorate.consensus.journal.store.EventRow;
import io.quorate.consensus.journal.store.EventTable;
import io.quorate.consensus.journal.store.JournalStore;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No NDB data nodes are available to tests, so these tests reproduce on InnoDB what NDB lets a reader see. */
@Tag(Rotation.TAG)
class InconsistentReadsIT {

    private final SandboxServer server = TestServers.sharedServer(ServerDistribution.MYSQL_8_0);
    private final SharedLogs logs = new SharedLogs(server::execute, SharedLogs.READ_COMMITTED);
    private final List<SharedStore> stores = new ArrayList<>();

    @AfterEach
    void stop() {
        logs.close();
        stores.forEach(SharedStore::close);
    }

    @Test
    void followersAndNewNodesReadTheLogWhileTheLeaderAppendsAndCompactsIt() {
        logs.startAll(List.of(server.port(), server.port(), server.port()));
        SharedLog leader = logs.nodes.get(logs.awaitLeaderIndex());
        for (int round = 0; round < 5; round++) {
            logs.startWithoutWaiting(server.port(), Map.of());
            for (int batch = 0; batch < 60; batch++) {
                String value = round + "/" + batch;
                IntStream.range(0, 12)
                        .mapToObj(i -> leader.propose(put("k" + i, value)))
                        .toList()
                        .forEach(stage -> join(stage));
            }
        }
        logs.awaitEqualStates();

        assertThat(logs.reloadsAfterDataLoss).isEmpty();
        assertThat(server.queryOne("SELECT deleted_to > 0 FROM " + logs.schema + ".journal_stream"))
                .contains("1");
    }

    /** NDB commits row by row. Here each row of an append has its own transaction, which keeps the row locked. */
    @ParameterizedTest
    @CsvSource({
        "lease,stream,event",
        "lease,event,stream",
        "stream,lease,event",
        "stream,event,lease",
        "event,lease,stream",
        "event,stream,lease"
    })
    void aCommitThatIsPartlyVisibleIsReadWholeOrNotAtAll(String first, String second, String third) {
        SharedLogs.write(logs.start(server.port()), "k");
        logs.close();
        SharedStore reader = connect();
        Lease before = LeaseTable.read(reader);
        EventRow row = new EventRow(
                SharedJournal.PERSISTENCE_ID,
                before.logEnd().index() + 1,
                0,
                "test",
                "",
                new Encoded(1, "", new byte[1]),
                Optional.empty());
        SharedLogPosition end = before.logEnd().after(List.of(row));
        EventTable events = new EventTable(reader);
        Map<String, SharedStore> parts = Map.of(
                "lease",
                        begin(session -> session.update(
                                "UPDATE journal_lease SET version = version + 1, log_hash = ?", end.hash())),
                "stream", begin(session -> session.update("UPDATE journal_stream SET highest_nr = ?", end.index())),
                "event",
                        begin(session -> {
                            events.add(session, 1, before.logEnd().index(), row);
                            events.flush(session);
                            return 1;
                        }));

        List<CompletableFuture<SharedJournal.Tail>> tails = new ArrayList<>();
        List<CompletableFuture<Lease>> leases = new ArrayList<>();
        for (String part : List.of(first, second, third)) {
            Objects.requireNonNull(parts.get(part)).run(session -> session.update("COMMIT"));
            tails.add(startReading(store -> new SharedJournal(store).readAfter(before.logEnd())));
            leases.add(startReading(store -> LeaseTable.poll(store, before)));
        }

        assertThat(leases).allSatisfy(lease -> assertThat(join(lease)).isIn(before, before.renewed(end)));
        assertThat(tails).allSatisfy(tail -> {
            assertThat(join(tail).replacesState()).isFalse();
            assertThat(join(tail).lease().logEnd()).isEqualTo(end);
            assertThat(join(tail).entries()).extracting(EventRow::sequenceNr).containsExactly(end.index());
        });
    }

    /** Returns once the read has ended, waits for a row lock, or pauses before another attempt. */
    private <T> CompletableFuture<T> startReading(Function<SharedStore, T> read) {
        SharedStore store = connect();
        String id = store.run(session -> session.queryText("SELECT CONNECTION_ID()"));
        CompletableFuture<Thread> reader = new CompletableFuture<>();
        CompletableFuture<T> result = CompletableFuture.supplyAsync(() -> read.apply(store), task -> {
            Thread thread = new Thread(task);
            reader.complete(thread);
            thread.start();
        });
        waitUntil(() -> result.isDone()
                || reader.join().getState() == Thread.State.TIMED_WAITING
                || server.queryOne(
                                "SELECT 1 FROM performance_schema.data_lock_waits JOIN performance_schema.threads ON thread_id = requesting_thread_id WHERE processlist_id = "
                                        + id)
                        .isPresent());
        return result;
    }

    private SharedStore begin(JournalStore.Work<Integer> work) {
        SharedStore store = connect();
        store.run(session -> {
            session.execute("START TRANSACTION");
            return work.run(session);
        });
        return store;
    }

    private SharedStore connect() {
        SharedStore store =
                new SharedStore(logs.settings(server.port(), Map.of()).mysql(), Duration.ofMinutes(1));
        stores.add(store);
        store.connect();
        return store;
    }
}
