package io.quorate.service.backup;

import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.statemachine.AuditChange;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.DiscardChange;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RegistrationChange;
import io.quorate.consensus.statemachine.RestoreRecoveries;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.consensus.statemachine.TopologyChange;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Discard;
import io.quorate.model.Downtime;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.JobRef;
import io.quorate.model.Maintenance;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecordEntry;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.TopologySnapshot;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.JobStep;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.RestoreDocument;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreTest {

    private static final Instant LATER = NOW.plusSeconds(3600);

    private final FakeLog originalLog = new FakeLog();
    private final FakeLog restoredLog = new FakeLog();
    private Topology currentTopology = Topologies.parse("db1 primary\n+ db2\n+ db3");

    private RestoreDocument restore(boolean replaceExisting) {
        return restoreInto(restoredLog).run(Backup.of(originalLog.state(), NOW), replaceExisting);
    }

    private Restore restoreInto(FakeLog target) {
        return new Restore(
                target,
                key -> CompletableFuture.completedFuture(
                        currentTopology.member(key).flatMap(Member::instance)),
                "mysql/master/",
                InstantSource.fixed(NOW));
    }

    @Test
    void theRecordsOfDiscardedTransactionsAreRestored() {
        Discard discard = new Discard(
                "id",
                Topologies.key("db2"),
                2,
                "",
                Discard.Method.REWIND,
                NOW,
                GtidSet.parse("0-2-9"),
                GtidSet.parse("0-2-7"),
                false,
                Optional.of(new Discard.Export("node1", "/exports/db2.binlog", true)),
                List.of(),
                Discard.State.DISCARDED,
                NOW);
        var _ = originalLog.propose(new DiscardChange.RecordDiscard(discard));

        restore(/* replaceExisting= */ false);

        assertThat(restoredLog.state().metadata().discardRecords().all()).containsExactly(discard);
    }

    private static SortedSet<InstanceKey> keys(String... names) {
        return Stream.of(names).map(Topologies::key).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Change putKeyValue(String key, String value) {
        return new KeyValueChange.PutKeyValues(new TreeMap<>(Map.of(key, value)));
    }

    private static void apply(FakeLog target, Change... changes) {
        for (Change change : changes) {
            assertThat(target.propose(change).toCompletableFuture().join().isDone())
                    .isTrue();
        }
    }

    @BeforeEach
    void populateOriginalLog() {
        apply(
                originalLog,
                new RecoveryChange.MigrateServerStatuses(NOW),
                new FleetChange.Discover(keys("db1", "db2", "db3")),
                new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", keys("db1", "db2", "db3")),
                new MetadataChange.SetAliasOverride("db1:3306", "shop"),
                new ClusterChange.SetPolicy("c-1", false, new TreeMap<>(Map.of("recoverPrimary", "false"))),
                new ClusterChange.SetDowntime("c-1", Optional.of(new ClusterDowntime("me", "move", NOW, LATER))),
                new MetadataChange.BeginDowntime(new Downtime(key("db3"), "me", "disk", NOW, LATER)),
                new MetadataChange.BeginMaintenance(key("db3"), "me", "disk", NOW, Optional.empty()),
                new MetadataChange.RegisterCandidate(key("db3"), PromotionRule.MUST_NOT, NOW),
                new MetadataChange.PutTag(key("db3"), "role", "backup"),
                new MetadataChange.SetHostnameOverride(key("db1"), "vip"),
                new RegistrationChange.SubmitPool("readers", keys("db2"), NOW, LATER),
                new RegistrationChange.PutHostAttribute("db2", "rack", "7", NOW),
                new AuditChange.RecordAudits(
                        List.of(new AuditChange.Entry(NOW, "tag", Optional.empty(), "me", "done"))),
                new TopologyChange.RecordTopologies(new TopologySnapshot(
                        NOW, List.of(new TopologySnapshot.Placement(key("db1"), Optional.empty(), "db1:3306")))),
                new RecoveryChange.SetRecoveriesDisabled(true),
                putKeyValue("k", "old"));
        apply(restoredLog, new RecoveryChange.MigrateServerStatuses(NOW));
    }

    private void failOver() {
        String uid = new PastRecoveries(originalLog).addCompleted("db1", "db2");
        apply(
                originalLog,
                new RecoveryChange.RecordSteps(uid, List.of(new RecoveryChange.RecordSteps.Step(NOW, "promoted"))),
                new ClusterChange.RenameCluster("db1:3306", "db2:3306", ""),
                new MetadataChange.BeginDowntime(Downtime.lostInRecovery(key("db1"), "quorate", NOW, LATER)));
    }

    @Test
    void restoresTheWholeStateIntoAnEmptyStoreIdempotently() {
        RestoreDocument preview = restoreInto(restoredLog).preview(Backup.of(originalLog.state(), NOW), false);
        assertThat(restoreInto(restoredLog).isStoreEmpty()).isTrue();
        assertThat(restore(/* replaceExisting= */ false)).isEqualTo(preview);
        assertThat(restoredLog.state()).isEqualTo(originalLog.state());
        List<Change> proposedChanges = restoredLog.proposedChanges();
        assertThat(restore(/* replaceExisting= */ true).restored()).isEmpty();
        assertThat(restoredLog.proposedChanges()).isEqualTo(proposedChanges);
    }

    @Test
    void aRestoreInterruptedAnywhereIsSafeAndCanBeCompleted() {
        failOver();
        currentTopology = Topologies.parse("db2 primary\n+ db3");
        restore(/* replaceExisting= */ false);
        for (int count = 1; count < restoredLog.proposedChanges().size(); count++) {
            FakeLog partialLog = new FakeLog();
            apply(partialLog, restoredLog.proposedChanges().subList(0, count).toArray(Change[]::new));
            if (!partialLog.state().fleet().known().isEmpty()) {
                assertThat(partialLog.state().metadata())
                        .isEqualTo(restoredLog.state().metadata());
                assertThat(partialLog.state().recoveries())
                        .isEqualTo(restoredLog.state().recoveries());
                assertThat(partialLog.state().clusters())
                        .isEqualTo(restoredLog.state().clusters());
            }
            restoreInto(partialLog).run(Backup.of(originalLog.state(), NOW), false);
            assertThat(partialLog.state()).isEqualTo(restoredLog.state());
        }
    }

    @Test
    void aRejectedChangeStopsTheRestoreBeforeServersAreRegistered() {
        restoredLog.rejectNext(MetadataChange.RegisterCandidate.class);
        assertThatThrownBy(() -> restore(/* replaceExisting= */ false)).isInstanceOf(Rejected.class);
        assertThat(restoredLog.state().fleet().known()).isEmpty();
    }

    @Test
    void overwritesAndRemovesExistingEntriesOnlyInReplaceMode() {
        apply(originalLog, new RecoveryChange.SetRecoveriesDisabled(false));
        apply(
                restoredLog,
                putKeyValue("k", "new"),
                putKeyValue("extra", "1"),
                putKeyValue("mysql/master/shop", "db9:3306"),
                new FleetChange.Discover(keys("db9")),
                new RecoveryChange.SetRecoveriesDisabled(true),
                new MetadataChange.PutTag(key("db9"), IncompleteData.TAG, "filtered"),
                new MetadataChange.PutTag(key("db9"), "t", ""));
        assertThat(restore(/* replaceExisting= */ false).kept())
                .isEqualTo(Map.of("keys", 2, "tags", 1, "recoveriesDisabled", 1));
        assertThat(restoredLog.state().keyValues().get("k")).contains("new");
        assertThat(restoredLog.state().recoveries().areRecoveriesDisabled()).isTrue();

        restore(/* replaceExisting= */ true);
        assertThat(restoredLog.state().keyValues().pairs())
                .isEqualTo(Map.of("k", "old", "mysql/master/shop", "db9:3306"));
        assertThat(TestTags.of(restoredLog.state()).get(key("db9"))).containsOnlyKeys(IncompleteData.TAG);
        assertThat(restoredLog.state().recoveries().areRecoveriesDisabled()).isFalse();
        assertThat(restoredLog.state().fleet().known()).contains(key("db9"));
    }

    @ParameterizedTest
    @CsvSource({
        "db2 primary;+ db3, true, true, db2",
        "db2 primary;+ db3;db1 primary read-only, true, true, db2",
        "db2 primary;+ db3;+ db1, false, false, db2",
        "db1 primary;+ db2;+ db3, false, false, db1",
        "db1 primary;+ db3;db2 primary, false, false, db1",
        "db9 primary;+ db3;db2 primary, false, true, db9",
        "db2 primary, false, true, db2"
    })
    void liveTopologyDeterminesFenceDowntimeAndAlias(
            String liveTopology, boolean isFenced, boolean isDowntimed, String primary) {
        failOver();
        currentTopology = Topologies.parse(liveTopology.replace(';', '\n'));
        restore(/* replaceExisting= */ false);
        assertThat(restoredLog.state().recoveries().serverStatuses().isFenced(key("db1")))
                .isEqualTo(isFenced);
        assertThat(restoredLog.state().metadata().downtimes().containsKey(key("db1")))
                .isEqualTo(isDowntimed);
        assertThat(restoredLog.state().metadata().aliasOverrides()).isEqualTo(Map.of(primary + ":3306", "shop"));
        assertThat(restoredLog.state().recoveries().recoveries())
                .isEqualTo(originalLog.state().recoveries().recoveries());
        assertThat(restoredLog.state().recoveries().steps())
                .isEqualTo(originalLog.state().recoveries().steps());
    }

    @Test
    void doesNotOverwriteAnExistingFenceOrClusterRegistration() {
        failOver();
        PastRecoveries currentRecoveries = new PastRecoveries(restoredLog);
        currentRecoveries.addCompleted("db2", "db1");
        apply(restoredLog, new ClusterChange.RegisterCluster("db1:3306", "c-2", "db1:3306", keys("db1", "db3")));
        ServerStatuses statusesBeforeRestore = restoredLog.state().recoveries().serverStatuses();
        restore(/* replaceExisting= */ true);
        assertThat(restoredLog.state().recoveries().serverStatuses()).isEqualTo(statusesBeforeRestore);
        assertThat(restoredLog.state().clusters().byName()).containsOnlyKeys("db1:3306");
        assertThat(restoredLog
                        .state()
                        .clusters()
                        .findByName("db1:3306")
                        .orElseThrow()
                        .settings())
                .containsKey("recoverPrimary");
        assertThat(restoredLog.state().recoveries().recoveries())
                .extracting(RecoveryRecord::id)
                .doesNotHaveDuplicates();
    }

    @Test
    void doesNotRestoreUnfinishedWorkOrPublishedPrimaries() {
        String uid = new PastRecoveries(originalLog).addRunning(RecoveryKind.PRIMARY, "db1");
        apply(
                originalLog,
                new RecoveryChange.RecordIntent(
                        uid, 1, new RecoveryRecord.RecoveryIntent(List.of(), Optional.of(key("db2")))),
                new RecoveryChange.MarkHooksPending(uid),
                putKeyValue("mysql/master/shop", "db2:3306"),
                putKeyValue("quorate/series", "1"),
                new MetadataChange.PutTag(key("db1"), "isolation-fence", "n1"),
                new MetadataChange.PutTag(key("db2"), "forced-reconnect", "db1:3306 60"),
                new MetadataChange.PutTag(key("db2"), "gtid-kept", ""));
        List<RecoveryRecord> appliedRecoveries = new ArrayList<>();
        restoredLog.onApplied(
                state -> appliedRecoveries.addAll(state.recoveries().recoveries()));
        assertThat(restore(/* replaceExisting= */ true).warnings()).anyMatch(warning -> warning.contains(uid));
        assertThat(appliedRecoveries)
                .isNotEmpty()
                .noneMatch(recovery -> recovery.mayBlockAt(NOW) || recovery.hasPendingHooks());
        assertThat(restoredLog.state().recoveries().serverStatuses().all()).isEmpty();
        assertThat(TestTags.of(restoredLog.state())).containsOnlyKeys(key("db3"));
        assertThat(restoredLog.state().keyValues().pairs()).containsOnlyKeys("k");
    }

    @Test
    void restoresPermanentRules() {
        apply(originalLog, new MetadataChange.SetPermanentRule(key("db2"), Optional.of(PromotionRule.PREFER)));
        restore(/* replaceExisting= */ false);
        assertThat(restoredLog.state().metadata().permanentRules()).isEqualTo(Map.of(key("db2"), PromotionRule.PREFER));
    }

    @Test
    void anUnfinishedJobIsReportedAndNotRestored() {
        JobCluster work = JobCluster.planned(
                "c-1", "shop", key("db1"), List.of(JobStep.takeover(key("db1"), key("db2"))), List.of());
        JobRequest request = JobRequest.of(JobKind.TAKEOVER, List.of("c-1"), Map.of());
        apply(
                originalLog,
                new JobChange.CreateJob(new Job(
                        0,
                        request,
                        "",
                        "",
                        NOW,
                        JobState.RUNNING,
                        "",
                        NOW,
                        List.of(work),
                        Optional.empty(),
                        Optional.empty())));

        assertThat(restore(/* replaceExisting= */ true).warnings()).anyMatch(warning -> warning.contains("job 1 "));
        assertThat(restoredLog.state().jobs()).isEmpty();
    }

    @Test
    void aLargeStateIsSplitIntoChangesWithinTheLimit() {
        for (int i = 0; i < 8; i++) {
            apply(
                    originalLog,
                    putKeyValue("big" + i, "x".repeat(i % 2 == 0 ? 250_000 : KeyValues.MAX_VALUE_BYTES)),
                    new RecoveryChange.RecordSteps(
                            "u", List.of(new RecoveryChange.RecordSteps.Step(NOW, i + "x".repeat(200_000)))));
        }
        restore(/* replaceExisting= */ false);
        assertThat(restoredLog.proposedChanges())
                .allMatch(change -> StateCodec.encode(change).length <= RaftNode.MAX_COMMAND_BYTES);
        assertThat(restoredLog.state().keyValues().pairs())
                .isEqualTo(originalLog.state().keyValues().pairs());
        assertThat(restoredLog.state().recoveries())
                .isEqualTo(originalLog.state().recoveries());
    }

    private static String copy(String phase, Instant startedAt) {
        return "phase:" + phase + ";percent:40;donor:db1:3306;below:db1:3306;started:" + startedAt
                + ";id:c1;attempt:1;erase:true;bandwidth:0";
    }

    private Map<String, String> restoredTags(String host) {
        return restoredLog.state().tagsOf(key(host));
    }

    @Test
    void aBackupFileRestoresAnEntryWhoseTagShowsOnlyAPartOfIt() throws IOException {
        GtidSet lost = GtidSet.parse("3e11fa47-71ca-11e1-9e33-c80aa9429562:6-7");
        RecordEntry reused = new RecordEntry.ReusedGtids(Optional.of(lost), new TreeMap<>(Map.of(key("db2"), lost)));
        apply(
                originalLog,
                new HousekeepingChange.ActivateFormat(Formats.CURRENT),
                new RecordChange.PutEntry(key("db1"), Optional.empty(), reused));
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        Backup.of(originalLog.state(), NOW).writeTo(file);

        restoreInto(restoredLog).run(Backup.read(new ByteArrayInputStream(file.toByteArray())), false);

        assertThat(restoredLog.state().recordOf(key("db1")).entries()).containsExactly(reused);
        FakeLog duringUpgrade = new FakeLog();
        duringUpgrade.limitFormat(Formats.V7);
        assertThat(restoreInto(duringUpgrade)
                        .preview(Backup.of(originalLog.state(), NOW), false)
                        .isComplete())
                .isFalse();
    }

    @Test
    void theTagsOfTheLastReleaseAreRestoredWholeDuringAnUpgrade() {
        TestTags.releasedTags(key("db2")).forEach(tag -> apply(originalLog, tag));
        restoredLog.limitFormat(Formats.V7);

        assertThat(restoreInto(restoredLog)
                        .preview(Backup.of(originalLog.state(), NOW), false)
                        .isComplete())
                .isTrue();
    }

    @Test
    void theLockOfAnOperationIsNotRestored() {
        apply(
                originalLog,
                new MetadataChange.LockServers(
                        keys("db1"), "n1", "move" + Maintenance.LOCK_MARK, NOW, NOW.plusSeconds(30)));

        restore(/* replaceExisting= */ false);

        assertThat(restoredLog.state().metadata().maintenances()).containsOnlyKeys(key("db3"));
    }

    @Test
    void replaceNeitherRemovesNorOverwritesAReservedTag() {
        for (ReservedTags.Row row : ReservedTags.rows()) {
            apply(originalLog, new MetadataChange.PutTag(key("db1"), row.name(), "saved"));
            apply(
                    restoredLog,
                    new MetadataChange.PutTag(key("db1"), row.name(), "current"),
                    new MetadataChange.PutTag(key("db2"), row.name(), "current"));
        }
        Map<String, String> before = restoredTags("db1");

        restore(/* replaceExisting= */ true);

        assertThat(restoredTags("db1")).isEqualTo(before);
        assertThat(restoredTags("db2")).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoresDoubtsAndRecordsButNoWork(boolean replace) {
        TestTags.releasedTags(key("db2")).forEach(tag -> apply(originalLog, tag));

        RestoreDocument report = restore(replace);

        assertThat(restoredTags("db2"))
                .containsOnlyKeys(
                        "incomplete-data",
                        "data-error",
                        "reused-gtids",
                        "copy-pending",
                        "last-copy",
                        "acknowledgers",
                        "lost-commits",
                        "uncompared-gtids");
        assertThat(report.warnings()).anyMatch(warning -> warning.contains("gtid-kept") && warning.contains("db2"));
    }

    @Test
    void anUnreadableDoubtIsRestoredWithItsText() {
        apply(originalLog, new MetadataChange.PutTag(key("db2"), "data-error", "ask the DBA"));

        restore(/* replaceExisting= */ false);

        assertThat(restoredTags("db2")).isEqualTo(Map.of("data-error", "ask the DBA"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cloning", "restarting", "hooks", "retrying", "attaching", "failed", "done"})
    void anUnfinishedCopyIsRestoredAsFailed(String phase) {
        apply(originalLog, new MetadataChange.PutTag(key("db2"), PendingCopy.TAG, copy(phase, NOW)));

        restore(/* replaceExisting= */ false);

        assertThat(TestTags.entryIn(restoredTags("db2"), PendingCopy.class).map(PendingCopy::phase))
                .contains(PendingCopy.Phase.FAILED);
    }

    @ParameterizedTest
    @CsvSource({"-1, true", "0, false", "1, false"})
    void aCopyIsNotRestoredIfItOrALaterCopyHasFinished(int finishedCopyOffsetSeconds, boolean isRestored) {
        apply(originalLog, new MetadataChange.PutTag(key("db2"), PendingCopy.TAG, copy("hooks", NOW)));
        apply(
                restoredLog,
                new MetadataChange.PutTag(
                        key("db2"), "last-copy", copy("done", NOW.plusSeconds(finishedCopyOffsetSeconds))));

        restore(/* replaceExisting= */ true);

        assertThat(restoredTags("db2").containsKey(PendingCopy.TAG)).isEqualTo(isRestored);
    }

    @Test
    void theDowntimeOfAJobIsNeitherRestoredNorRemovedNorOverwritten() {
        String reason = "job 7 (rolling-restart) on shop";
        JobRef job = new JobRef(7, "shop");
        apply(originalLog, new MetadataChange.BeginDowntime(Downtime.ofJob(key("db2"), job, reason, NOW, LATER)));
        for (String host : List.of("db1", "db3")) {
            apply(restoredLog, new MetadataChange.BeginDowntime(Downtime.ofJob(key(host), job, reason, NOW, LATER)));
        }
        Map<InstanceKey, Downtime> before = restoredLog.state().metadata().downtimes();

        restore(/* replaceExisting= */ true);

        assertThat(restoredLog.state().metadata().downtimes()).isEqualTo(before);
    }

    @Test
    void theReportSaysThatApiTokensAreNotRestored() {
        assertThat(restore(/* replaceExisting= */ false).warnings())
                .anyMatch(warning -> warning.contains("API tokens"));
    }

    @ParameterizedTest
    @EnumSource(ServerStatus.State.class)
    void onlyFencesAreRestoredAndNeverRejoinAutomatically(ServerStatus.State state) {
        ServerStatus saved = new ServerStatus(
                key("db9"), 1, "u", key("db9"), key("db1"), ServerStatus.Role.PRIMARY, state, NOW, new TreeSet<>());
        apply(originalLog, new RestoreRecoveries(List.of(), List.of(), List.of(), List.of(saved)));

        restore(/* replaceExisting= */ true);

        assertThat(restoredLog.state().recoveries().serverStatuses().all())
                .hasSize(saved.isFenced() ? 1 : 0)
                .allMatch(status -> status.has(ServerStatus.Flag.REJOIN_REFUSED));
    }
}
