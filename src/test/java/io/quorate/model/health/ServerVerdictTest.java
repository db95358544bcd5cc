package io.quorate.model.health;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.health.ServerVerdict.Measured;
import io.quorate.model.health.ServerVerdict.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerVerdictTest {

    /** The first column is a topology in the format of {@link Topologies}, with semicolons for line breaks. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a;+ b                                     |
            a;+ b downtime-over cluster-downtime=5m   |
            a;+ b lag=10s                             |
            a;+ b tag=last-copy tag=replication-repair|
            a;+ b never-probed                        | NEVER_PROBED
            a;+ b refused                             | UNREACHABLE
            a;+ b rule=must-not                       | MUST_NOT
            a;+ b tag=copy-pending                    | COPY_PENDING
            a;+ b also-from=x                         | MULTI_SOURCE
            a;+ b no-binlog                           | NO_BINARY_LOG
            a;+ b no-log-updates                      | NO_REPLICA_UPDATES
            a;+ b sql-stopped                         | NOT_REPLICATING
            a co-primary=b;+ b                        | CO_PRIMARY
            a;+ b delay=5s                            | DELAYED
            a;+ b delay=1h                            | DELAYED LAGGING
            a;+ b lag=11s                             | LAGGING
            a;+ b lag=unknown                         | LAGGING
            a;+ b errant=1                            | ERRANT_TRANSACTIONS
            a;+ b set=replica_skip_errors:1062        | SKIPS_ERRORS
            a;+ b tag=data-error=1032                 | DATA_ERROR
            a;+ b set=offline_mode:ON                 | OFFLINE_MODE
            a;+ b filtered                            | REPLICATION_FILTER
            a;+ b filtered tag=incomplete-data=why    | REPLICATION_FILTER
            a;+ c filtered;  + b                      | OTHER_FILTER
            a;+ b binlog-filter=do:shop               | OTHER_FILTER
            a;+ b tag=incomplete-data=filtered        | OTHER_FILTER
            a;+ b tag=incomplete-data=why             | MARKED_INCOMPLETE
            a;+ b tag=incomplete-data=gap             | GAP
            a;+ b tag=incomplete-data=diverged        | GAP
            a;+ b waits-for=lock                      | APPLIER_BLOCKED
            a tag=reused-gtids;+ b                    | SOURCE_REUSED_GTIDS
            a;+ b tag=restart-pending                 | RESTART_PENDING
            a;+ b maintenance                         | MAINTENANCE
            a;+ b downtime                            | DOWNTIMED
            a;+ b writable                            | WRITABLE
            b;+ a                                     | WRITABLE
            b tag=incomplete-data=filtered;+ a        | OTHER_FILTER WRITABLE
            """)
    void detectsConditions(String topology, String expected) {
        ServerVerdict verdict = verdictOfB(topology).withMaxLag(Duration.ofSeconds(10));

        assertThat(Stream.of(Use.values())
                        .flatMap(use -> verdict.reasons(use).stream())
                        .map(Reason::condition)
                        .filter(condition -> condition != Condition.THREAD_RUNNING)
                        .distinct()
                        .sorted()
                        .map(Condition::name))
                .containsExactly(expected == null ? new String[0] : expected.split(" "));
    }

    @Test
    void theMostSevereAnswerDecides() {
        ServerVerdict verdict = verdictOfB("a;+ b downtime delay=1h");

        assertThat(verdict.answer(Use.FAILOVER)).isEqualTo(Answer.IF_NAMED);
        assertThat(verdict.allows(Use.FAILOVER)).isFalse();
        assertThat(verdict.obstacles(Use.FAILOVER)).isEmpty();
        assertThat(verdict.obstacles(Use.TAKEOVER))
                .extracting(Reason::condition)
                .containsExactly(Condition.DELAYED, Condition.DOWNTIMED);
        assertThat(verdict.allows(Use.CATCH_UP)).isTrue();
    }

    @Test
    void measuredFactsReplaceThoseOfTheProbe() {
        ReplicationChannel filtered = Topologies.parse("a\n+ b filtered")
                .member(key("b"))
                .orElseThrow()
                .instance()
                .flatMap(Instance::channel)
                .orElseThrow();

        ServerVerdict verdict = verdictOfB("a;+ b errant=1 waits-for=lock")
                .withIgnoredHosts(key("b")::equals)
                .withMeasured(
                        new Measured(filtered, Optional.empty(), Optional.of(Blockage.BACKUP_LOCK), Optional.empty()));

        assertThat(verdict.reasons(Use.FAILOVER))
                .extracting(Reason::condition)
                .isEqualTo(List.of(Condition.IGNORED_HOST, Condition.REPLICATION_FILTER, Condition.LOCK_HELD));
    }

    private static ServerVerdict verdictOfB(String text) {
        Topology topology = Topologies.parse(text.replace(';', '\n'));
        return ServerVerdict.of(topology.member(key("b")).orElseThrow(), topology, Topologies.NOW);
    }
}
