package io.quorate.app.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.config.Configuration;
import io.quorate.config.keys.Values;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Downtime;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.JobRef;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.ImportReport;
import io.quorate.service.api.v2.ImportRequest;
import io.quorate.service.imports.ImportPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ImportTest {
    private final SampleBackend sample = SampleBackend.withPlaceholderHosts();
    private final InstanceKey db1 = sample.servers.get(0);
    private final FakeLog log = new FakeLog();

    @TempDir
    private Path folder;

    private ImportRequest readSample(String... extraStatements) throws Exception {
        return BackendSource.readSqlite(sample.writeSqliteFile(folder, "orchestrator", extraStatements))
                .orElseThrow();
    }

    private ImportPlan plan(ImportRequest request, boolean replace) {
        return ImportPlan.of(request, replace, log.state(), Values.DEFAULTS, sample.now);
    }

    private ImportReport commit(ImportRequest request, boolean replace) {
        return plan(request, replace).commit(log).toCompletableFuture().join();
    }

    private Optional<String> blockingRecoveryUid(InstanceKey key) {
        return log.state()
                .recoveries()
                .blockerOf(RecoveryKind.PRIMARY, key, key.toString(), sample.now)
                .map(RecoveryRecord::uid);
    }

    @ParameterizedTest
    @ValueSource(strings = {"orchestrator", "ham4db"})
    void importsEverythingOnceAndLeavesTheSourceUnchanged(String program) throws Exception {
        Path file = sample.writeSqliteFile(folder, program);
        byte[] originalBytes = Files.readAllBytes(file);
        ImportRequest request = BackendSource.readSqlite(file).orElseThrow();
        commit(DocumentCodec.read(DocumentCodec.toBytes(request), ImportRequest.class), false);

        sample.assertImported(log.state());
        assertThat(log.state().fleet().known()).hasSize(3);
        assertThat(log.state().metadata().hostnameOverrides()).isEqualTo(Map.of(db1, "vip1"));
        assertThat(plan(request, false).batches()).isEmpty();
        assertThat(plan(request, true).batches()).isEmpty();
        assertThat(file).hasBinaryContent(originalBytes);
        assertThat(folder.toFile().list()).hasSize(1);
    }

    @Test
    void readsRowsThatALiveWriterHasNotCheckpointed() throws Exception {
        Path file = sample.writeSqliteFile(folder, "orchestrator");
        try (Connection writer = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = writer.createStatement()) {
            statement.execute("DELETE FROM global_recovery_disable");
            assertThat(BackendSource.readSqlite(file).orElseThrow().recoveriesDisabled())
                    .isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anImportChangesNoFenceAndCreatesNoResumableRecovery(boolean areServerStatusesMigrated) throws Exception {
        if (areServerStatusesMigrated) {
            log.propose(new RecoveryChange.MigrateServerStatuses(sample.now));
        }
        FailureSummary failure =
                new FailureSummary(db1, "DeadMaster", "", List.of(), "db1:3306", "", "", true, false, List.of(), "");
        log.propose(new RecoveryChange.RegisterRecovery(
                "local-recovery", RecoveryKind.PRIMARY, failure, "n1", 7, 0, false, sample.now, Duration.ofHours(1)));
        log.propose(new RecoveryChange.ResolveRecovery(
                "local-recovery",
                new RecoveryRecord.Result(
                        true,
                        Optional.of(sample.servers.get(1)),
                        "",
                        "",
                        BinlogCoordinates.NONE,
                        List.of(),
                        List.of(),
                        List.of()),
                sample.now));
        ServerStatuses statusesBefore = log.state().recoveries().serverStatuses();
        assertThat(statusesBefore.isFenced(db1)).isTrue();

        plan(readSample(), true).batches().stream().flatMap(List::stream).forEach(change -> {
            log.propose(change);
            assertThat(log.state().recoveries().serverStatuses()).isEqualTo(statusesBefore);
            assertThat(log.state().recoveries().running()).allMatch(recovery -> recovery.isImported());
        });
        assertThat(log.state().recoveries().recovery("second")).isPresent();
        assertThat(blockingRecoveryUid(sample.servers.get(1))).contains("local-recovery");
    }

    @Test
    void onlyTheReplaceOptionOverwritesExistingDataAndTheGlobalRecoverySwitch() throws Exception {
        commit(readSample(), false);
        ImportRequest laterRequest = readSample(
                "DELETE FROM global_recovery_disable",
                "DELETE FROM database_instance_downtime",
                "DELETE FROM candidate_database_instance",
                "UPDATE database_instance_tags SET tag_value = 'etl'");
        assertThat(commit(laterRequest, false).warnings()).hasSize(2);
        sample.assertImported(log.state());

        assertThat(commit(laterRequest, true).recoveriesDisabled()).isFalse();
        assertThat(log.state().metadata().downtimes()).isEmpty();
        assertThat(log.state().metadata().candidates()).isEmpty();
        assertThat(TestTags.of(log.state()).get(sample.servers.get(2))).containsEntry("role", "etl");
    }

    @Test
    void anUnfinishedRecoveryBlocksNewRecoveriesUntilItsResultIsImported() throws Exception {
        commit(
                readSample("UPDATE topology_recovery SET end_recovery = NULL, is_successful = 0 WHERE uid = 'second'"),
                false);
        assertThat(log.state().recoveries().recoveries()).noneMatch(RecoveryRecord::isRunning);
        assertThat(blockingRecoveryUid(sample.servers.get(2))).contains("second-unfinished");

        commit(readSample(), false);
        assertThat(blockingRecoveryUid(db1)).contains("second");
        commit(readSample("UPDATE topology_recovery SET acknowledged = 1, in_active_period = 0"), false);
        assertThat(sample.servers)
                .allSatisfy(key -> assertThat(blockingRecoveryUid(key)).isEmpty());
    }

    @Test
    void aReplacedPrimaryGetsNoAlias() throws Exception {
        commit(readSample("UPDATE database_instance_downtime SET reason = 'lost-in-recovery'"), false);
        assertThat(log.state().metadata().aliasOverrides()).isEmpty();
    }

    @Test
    void importsOnlyAliasOverridesWhenAnAliasQueryIsConfigured() throws Exception {
        Configuration settings =
                StartupImportTest.configuration(folder, Map.of("DetectClusterAliasQuery", "SELECT 'shop'"));
        ImportPlan.of(readSample(), false, log.state(), settings, sample.now).commit(log);
        assertThat(log.state().metadata().aliasOverrides()).isEmpty();
        ImportPlan.of(
                        readSample("INSERT INTO cluster_alias_override VALUES ('db1:3306', 'shop')"),
                        false,
                        log.state(),
                        settings,
                        sample.now)
                .commit(log);
        assertThat(log.state().metadata().aliasOverrides()).containsEntry("db1:3306", "shop");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "DROP TABLE %s | global_recovery_disable", "DROP TABLE %s | database_instance",
                        "ALTER TABLE %s DROP COLUMN reason | database_instance_downtime",
                "UPDATE %s SET end_timestamp = 'soon' | database_instance_downtime",
                        "UPDATE %s SET promotion_rule = 'never' | candidate_database_instance",
                        "UPDATE %s SET port = 'x' | database_instance"
            })
    void theErrorNamesADamagedTable(String damagingStatement, String table) {
        assertThatThrownBy(() -> readSample(damagingStatement.formatted(table)))
                .isInstanceOf(SourceException.class)
                .hasMessageContaining("table " + table);
    }

    @Test
    void theErrorNamesADamagedFile() throws Exception {
        Path file = sample.writeSqliteFile(folder, "orchestrator");
        byte[] intactBytes = Files.readAllBytes(file);
        for (byte[] damagedBytes :
                List.of(Arrays.copyOf(intactBytes, intactBytes.length / 2), Arrays.copyOfRange(intactBytes, 1, 5000))) {
            Files.write(file, damagedBytes);
            assertThatThrownBy(() -> BackendSource.readSqlite(file))
                    .isInstanceOf(SourceException.class)
                    .hasMessageContaining(file.toString());
        }
    }

    private ImportRequest requestWith(
            List<ImportRequest.ImportedTag> tags, List<ImportRequest.ImportedPeriod> downtimes) {
        return new ImportRequest(
                "test",
                false,
                List.of(db1.toString()),
                List.of(),
                downtimes,
                List.of(),
                List.of(),
                tags,
                List.of(),
                List.of(),
                List.of());
    }

    @Test
    void theOnlyReservedTagThatIsImportedIsANewIncompleteData() {
        List<ImportRequest.ImportedTag> tags = ReservedTags.rows().stream()
                .flatMap(row -> Stream.of(row.name(), " " + row.name()))
                .map(name -> new ImportRequest.ImportedTag(db1.toString(), name, "v"))
                .toList();

        assertThat(commit(requestWith(tags, List.of()), true).warnings()).hasSize(tags.size() - 1);
        assertThat(TestTags.of(log.state()).get(db1)).isEqualTo(Map.of("incomplete-data", "v"));

        log.propose(new MetadataChange.PutTag(db1, "incomplete-data", "diverged"));
        commit(requestWith(tags, List.of()), true);
        assertThat(TestTags.of(log.state()).get(db1)).isEqualTo(Map.of("incomplete-data", "diverged"));
    }

    @Test
    void theDowntimeOfAJobIsNeitherImportedNorReplaced() {
        Downtime ofJob = Downtime.ofJob(
                db1, new JobRef(7, "shop"), "job 7 (rolling-restart) on shop", sample.now, sample.now.plusSeconds(60));
        ImportRequest.ImportedPeriod forged = new ImportRequest.ImportedPeriod(
                db1.toString(), ofJob.owner(), ofJob.reason(), ofJob.begins(), ofJob.ends());
        commit(requestWith(List.of(), List.of(forged)), true);
        assertThat(log.state().metadata().downtimes()).isEmpty();

        log.propose(new MetadataChange.BeginDowntime(ofJob));
        ImportRequest.ImportedPeriod other =
                new ImportRequest.ImportedPeriod(db1.toString(), "dba", "disk", ofJob.begins(), ofJob.ends());
        commit(requestWith(List.of(), List.of(other)), true);
        commit(requestWith(List.of(), List.of()), true);
        assertThat(log.state().metadata().downtimes()).containsValue(ofJob);
    }
}
