package io.quorate.consensus.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.statemachine.AuditChange;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.AuditRecord;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditTrailTest {

    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");
    private static final Optional<InstanceKey> DB1 = Optional.of(new InstanceKey("db1", 3306));

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    Path folder;

    private final FakeLog log = new FakeLog();
    private final List<Runnable> delayedTasks = new ArrayList<>();

    private AuditTrail trail(boolean isReplicated, AuditSink... sinks) {
        return new AuditTrail(
                isReplicated,
                List.of(sinks),
                log,
                key -> "shop",
                InstantSource.fixed(NOW),
                Runnable::run,
                delayedTasks::add);
    }

    @Test
    void storesRecordsInTheReplicatedLog() {
        trail(/* isReplicated= */ true).record("tag", DB1, "me", "tagged");
        assertThat(log.state().audits().records())
                .containsExactly(new AuditRecord(1, NOW, "tag", DB1, "me", "tagged", Map.of()));
    }

    @Test
    void writesNothingToTheReplicatedLogWhenAuditReplicationIsOff() {
        trail(/* isReplicated= */ false).record("tag", DB1, "me", "tagged");
        assertThat(log.proposedChanges()).isEmpty();
    }

    @Test
    void batchesRecordsWhileAProposalIsPending() {
        List<CompletableFuture<Outcome>> pendingOutcomes = new ArrayList<>();
        List<Change> proposedChanges = new ArrayList<>();
        AuditTrail trail = new AuditTrail(
                true,
                List.of(),
                new ManualReplicatedLog(change -> {
                    proposedChanges.add(change);
                    pendingOutcomes.add(new CompletableFuture<>());
                    return pendingOutcomes.get(pendingOutcomes.size() - 1);
                }),
                key -> "",
                InstantSource.fixed(NOW),
                Runnable::run,
                delayedTasks::add);
        for (int i = 0; i < 50; i++) {
            trail.record("tag", DB1, "me", "n" + i);
        }
        assertThat(batchSizes(proposedChanges)).containsExactly(1);
        pendingOutcomes.get(0).complete(Outcome.done());
        assertThat(batchSizes(proposedChanges)).containsExactly(1, 49);
        pendingOutcomes.get(1).completeExceptionally(new LogUnavailable("no leader is known"));
        trail.record("tag", DB1, "me", "later");
        assertThat(batchSizes(proposedChanges)).containsExactly(1, 49, 1);
    }

    @Test
    void pausesOnlyUnderASteadyStreamAndNeverAfterAFullBatch() {
        AuditTrail trail = trail(/* isReplicated= */ true);
        for (int i = 0; i < 260; i++) {
            trail.record("tag", DB1, "me", "n" + i);
        }
        assertThat(batchSizes(log.proposedChanges())).hasSize(10).containsOnly(1);

        delayedTasks.remove(0).run();
        assertThat(batchSizes(log.proposedChanges())).hasSize(12).endsWith(200, 50);

        delayedTasks.remove(0).run();
        trail.record("tag", DB1, "me", "after the stream");
        assertThat(log.state().audits().records()).hasSize(261);
    }

    private static List<Integer> batchSizes(List<Change> proposedChanges) {
        return proposedChanges.stream()
                .map(change -> ((AuditChange.RecordAudits) change).entries().size())
                .toList();
    }

    @Test
    void writesOneLineOfTabSeparatedFieldsForEachRecord() throws IOException {
        Path file = folder.resolve("audit.log");
        AuditTrail trail = trail(/* isReplicated= */ false, new AuditFile(file));
        trail.record("begin-downtime", DB1, "me@10.0.0.9", "two\nlines\tand a tab");
        trail.record("ack-all-recoveries", Optional.empty(), "", "seen");
        assertThat(Files.readAllLines(file))
                .containsExactly(
                        "2026-03-01 10:00:00\tbegin-downtime\tdb1\t3306\t[shop]\ttwo lines and a tab [by me@10.0.0.9]",
                        "2026-03-01 10:00:00\tack-all-recoveries\t\t0\t[]\tseen");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isIn("rw-r-----", "rw-------");
    }

    @Test
    void storesRecordsInTheReplicatedLogEvenIfTheAuditFileIsUnwritable() {
        AuditTrail trail = trail(
                /* isReplicated= */ true,
                new AuditFile(folder.resolve("missing").resolve("audit.log")));
        trail.record("tag", DB1, "me", "tagged");
        assertThat(log.state().audits().records()).hasSize(1);
    }

    @Test
    void pipesRecordsToTheSyslogCommand() throws IOException, InterruptedException {
        if (!Files.isExecutable(Path.of("/bin/sh"))) {
            Assumptions.abort("there is no /bin/sh");
        }
        Path outputFile = folder.resolve("out");
        SystemLog sink = new SystemLog(List.of("/bin/sh", "-c", "head -n 2 > '" + outputFile + "'"));
        AuditTrail trail = trail(/* isReplicated= */ false, sink);
        trail.record("tag", DB1, "me", "tagged");
        trail.record("tag", DB1, "", "tagged again");
        Process syslogProcess = sink.process().orElseThrow();
        assertThat(syslogProcess.waitFor()).isZero();
        assertThat(Files.readAllLines(outputFile))
                .containsExactly(
                        "auditType:tag instance:db1:3306 cluster:shop message:tagged [by me]",
                        "auditType:tag instance:db1:3306 cluster:shop message:tagged again");
    }
}
