package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.AuditRecord;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AuditChangeTest {

    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");

    private static AuditChange.Entry entry(Instant at, String message) {
        return new AuditChange.Entry(at, "tag", Optional.of(new InstanceKey("db1", 3306)), "me", message);
    }

    private static ReplicatedState apply(ReplicatedState state, Change change) {
        return change.applyTo(state).state();
    }

    @Test
    void recordsAreNumberedSequentially() {
        ReplicatedState state = apply(
                ReplicatedState.EMPTY, new AuditChange.RecordAudits(List.of(entry(NOW, "one"), entry(NOW, "two"))));
        state = apply(state, new AuditChange.RecordAudits(List.of(entry(NOW, "three"))));
        assertThat(state.audits().records())
                .extracting(auditRecord -> auditRecord.id() + " " + auditRecord.text())
                .containsExactly("1 one [by me]", "2 two [by me]", "3 three [by me]");
    }

    @Test
    void dropsTheOldestRecordsBeyondTheLimit() {
        List<AuditChange.Entry> entries = IntStream.range(0, AuditHistory.MAX_RECORDS + 5)
                .mapToObj(i -> entry(NOW, "n" + i))
                .toList();
        AuditHistory audits = apply(ReplicatedState.EMPTY, new AuditChange.RecordAudits(entries))
                .audits();
        assertThat(audits.records()).hasSize(AuditHistory.MAX_RECORDS);
        assertThat(audits.records().get(0).message()).isEqualTo("n5");
        assertThat(audits.nextId()).isEqualTo(AuditHistory.MAX_RECORDS + 6L);
    }

    @Test
    void housekeepingRemovesExpiredRecords() {
        ReplicatedState state = apply(
                ReplicatedState.EMPTY,
                new AuditChange.RecordAudits(List.of(entry(NOW, "old"), entry(NOW.plusSeconds(60), "recent"))));
        state = apply(state, new HousekeepingChange.RemoveExpired(NOW.plusSeconds(100), NOW, NOW.plusSeconds(30)));
        assertThat(state.audits().records()).extracting(AuditRecord::message).containsExactly("recent");
        assertThat(apply(state, new AuditChange.RecordAudits(List.of(entry(NOW, "next"))))
                        .audits()
                        .records())
                .last()
                .satisfies(auditRecord -> assertThat(auditRecord.id()).isEqualTo(3));
    }

    @Test
    void truncatesLongMessages() {
        assertThat(entry(NOW, "x".repeat(1_000_000)).message()).hasSize(600).endsWith("x…");
        assertThat(entry(NOW, "x".repeat(600)).message()).hasSize(600).endsWith("xx");
    }
}
