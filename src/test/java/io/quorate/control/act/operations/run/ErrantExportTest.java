package io.quorate.control.act.operations.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.sim.EventLoop;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimBinlogEvents;
import io.quorate.sim.server.SimNetwork;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Exports from simulated servers. {@code ErrantExportIT} replays the exports of real servers. */
class ErrantExportTest {

    private final EventLoop loop = new EventLoop(1);
    private final SimNetwork network = new SimNetwork(loop.environmentTasks(), 1);

    @TempDir
    Path directory;

    @AfterEach
    void closeLoop() {
        loop.close();
    }

    private BinaryLogs.Writer logs(SimServer server) {
        return network.gateways("node", loop.environmentTasks())
                .forChanges(server.key(), TestClaims.CLAIM)
                .binaryLogs();
    }

    private ErrantExport export(SimServer server) {
        return new ErrantExport(server.key(), logs(server));
    }

    private static List<Long> writesIn(ErrantExport.Result result) {
        return SimBinlogEvents.readExport(result.file()).stream()
                .flatMap(transaction -> transaction.writeId().stream())
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void savesOnlyTheWantedTransactionsOfSeveralFiles(Flavor flavor) throws IOException, ServerException {
        SimServer server = network.addServer("db1", flavor);
        server.commitErrantTransaction();
        GtidSet elsewhere = server.executed();
        Write first = server.commitErrantTransaction();
        logs(server).flush();
        Write second = server.commitErrantTransaction();

        ErrantExport.Result result =
                export(server).save(directory.resolve("a/b"), server.executed().subtract(elsewhere), elsewhere);

        assertThat(writesIn(result)).containsExactly(first.id(), second.id());
        assertThat(result.missing().isEmpty()).isTrue();
        assertThat(Files.getPosixFilePermissions(result.file()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(directory.resolve("a/b").toFile().list()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void leavesOutReplicatedTransactionsBetweenTheWantedOnes(Flavor flavor) throws IOException, ServerException {
        SimServer primary = network.addServer("db1", flavor);
        SimServer replica = network.addServer("db2", flavor);
        replica.setGtidStrictMode(false);
        replica.replicateFrom(primary);
        Write first = replica.commitErrantTransaction();
        Write replicated = network.addClient("app").write(primary);
        loop.environmentTasks().sleep(Duration.ofSeconds(1));
        Write second = replica.commitErrantTransaction();
        GtidSet wanted = UnreplicatedTransactions.of(replica.executed(), primary.executed());

        ErrantExport.Result some = export(replica).save(directory, wanted, primary.executed());

        assertThat(writesIn(some)).containsExactly(first.id(), second.id());
        assertThat(some.missing().isEmpty()).isTrue();
        assertThat(writesIn(export(replica).saveAll(directory)))
                .containsExactly(first.id(), replicated.id(), second.id());
    }

    @ParameterizedTest
    @EnumSource
    void savesTransactionsWhoseGtidsAreAlsoElsewhere(Flavor flavor) throws IOException, ServerException {
        SimServer server = network.addServer("db1", flavor);
        Write first = server.commitErrantTransaction();
        logs(server).flush();
        Write second = server.commitErrantTransaction();

        ErrantExport.Result result = export(server).save(directory, server.executed(), server.executed());

        assertThat(writesIn(result)).containsExactly(first.id(), second.id());
        assertThat(result.missing().isEmpty()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void reportsPurgedTransactionsAsMissing(Flavor flavor) throws IOException, ServerException {
        SimServer server = network.addServer("db1", flavor);
        GtidSet nothing = server.executed();
        Write purged = server.commitErrantTransaction();
        server.purgeBinaryLogs();
        Write kept = server.commitErrantTransaction();

        ErrantExport.Result some = export(server).save(directory, server.executed(), nothing);
        ErrantExport.Result all = export(server).saveAll(directory);

        assertThat(List.of(some, all)).allSatisfy(result -> {
            assertThat(writesIn(result)).containsExactly(kept.id());
            assertThat(result.missing()).isEqualTo(purged.gtid().orElseThrow());
        });
        assertThat(some.file().toString()).endsWith(".incomplete.binlog");
    }

    @ParameterizedTest
    @EnumSource
    void aStreamThatEndsAfterAnyEventIsNeverTakenAsComplete(Flavor flavor) throws IOException, ServerException {
        SimServer server = network.addServer("db1", flavor);
        GtidSet nothing = server.executed();
        List<Write> writes = new ArrayList<>(List.of(server.commitErrantTransaction()));
        logs(server).flush();
        writes.add(server.commitErrantTransaction());
        writes.add(server.commitErrantTransaction());
        List<RawEvent> events = new ArrayList<>();
        logs(server).replay(BinlogCoordinates.binary("binlog.000001", 4), events::add);

        for (int count = 2; count < events.size(); count++) {
            ErrantExport export = new ErrantExport(server.key(), sending(events.subList(0, count), logs(server)));
            Path empty = Files.createDirectory(directory.resolve("all" + count));

            ErrantExport.Result result = export.save(directory, server.executed(), nothing);

            assertThat(writes.stream()
                            .filter(write -> !writesIn(result).contains(write.id()))
                            .map(write -> write.gtid().orElseThrow())
                            .reduce(GtidSet::union))
                    .contains(result.missing());
            assertThatThrownBy(() -> export.saveAll(empty)).isInstanceOf(IOException.class);
            assertThat(empty).isEmptyDirectory();
        }
    }

    /** After that event, {@code mariadb-binlog} would take the decrypted events for encrypted ones. */
    @Test
    void omitsTheEventThatStartsMariaDbsEncryption() throws IOException, ServerException {
        SimServer server = network.addServer("db1", Flavor.MARIADB);
        server.commitErrantTransaction();
        List<RawEvent> events = new ArrayList<>();
        logs(server).replay(BinlogCoordinates.binary("binlog.000001", 4), events::add);
        byte[] startEncryption = new byte[19];
        startEncryption[4] = (byte) 164;
        startEncryption[9] = 19;
        events.add(2, new RawEvent(startEncryption, /* fileHasChecksums= */ false));

        Path file = new ErrantExport(server.key(), sending(events, logs(server)))
                .saveAll(directory)
                .file();

        assertThat(file)
                .hasSameBinaryContentAs(export(server).saveAll(directory).file());
    }

    /** The same logs, except that every stream consists of these events. */
    @SuppressWarnings("unchecked")
    private static BinaryLogs sending(List<RawEvent> events, BinaryLogs logs) {
        return (BinaryLogs) Proxy.newProxyInstance(
                BinaryLogs.class.getClassLoader(), new Class<?>[] {BinaryLogs.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("replay")) {
                        return method.invoke(logs, arguments);
                    }
                    return events.stream().allMatch((Predicate<RawEvent>) arguments[1]);
                });
    }
}
