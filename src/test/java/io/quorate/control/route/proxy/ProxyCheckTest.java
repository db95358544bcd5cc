package io.quorate.control.route.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.model.Topologies;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyCheckTest {
    /**
     * The first column is a topology in the format of {@link Topologies}, with semicolons for line breaks. For example,
     * {@code a primary;+ b} is the primary a with its replica b.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a primary;+ b                                  | true  | a | OK             | NOT_REPLICATING
            a primary;+ b                                  | true  | b | NOT_PRIMARY    | OK
            a primary;+ b                                  | true  | x | NOT_IN_CLUSTER | NOT_IN_CLUSTER
            a primary read-only;+ b                        | true  | a | READ_ONLY      | NOT_REPLICATING
            a primary unreachable;+ b                      | true  | a | OK             | NOT_REPLICATING
            a primary unreachable;+ b                      | false | a | UNREACHABLE    | NOT_REPLICATING
            a primary refused;+ b io-error                 | true  | a | UNREACHABLE    | NOT_REPLICATING
            a primary dc=e;+ b dc=w                        | false | a | OK             | NOT_REPLICATING
            a primary dc=e;+ b dc=w stopped                | false | a | NO_QUORUM      | NOT_REPLICATING
            a primary dc=e;+ b dc=e;+ c dc=w unreachable   | false | a | NO_QUORUM      | NOT_REPLICATING
            a primary dc=e;+ b dc=e;+ c dc=w unreachable   | false | b | NOT_PRIMARY    | NO_QUORUM
            a primary;+ b;+ c unreachable                  | false | a | NO_QUORUM      | NOT_REPLICATING
            a primary;+ b lag=10s                          | true  | b | NOT_PRIMARY    | OK
            a primary;+ b lag=11s                          | true  | b | NOT_PRIMARY    | LAGGING
            a primary;+ b delay=1h                         | true  | b | NOT_PRIMARY    | LAGGING
            a primary;+ b refused                          | true  | b | NOT_PRIMARY    | UNREACHABLE
            a primary;+ b stopped;  + c                    | true  | c | NOT_PRIMARY    | NOT_REPLICATING
            a primary;+ b tag=incomplete-data=gap          | true  | b | NOT_PRIMARY    | INCOMPLETE_DATA
            a primary;+ b tag=incomplete-data=diverged     | true  | b | NOT_PRIMARY    | INCOMPLETE_DATA
            a primary;+ b tag=incomplete-data=bad-restore  | true  | b | NOT_PRIMARY    | INCOMPLETE_DATA
            a primary;+ b tag=copy-pending                 | true  | b | NOT_PRIMARY    | INCOMPLETE_DATA
            a primary;+ b set=offline_mode:ON              | true  | b | NOT_PRIMARY    | OFFLINE_MODE
            a primary;+ b filtered                         | true  | b | NOT_PRIMARY    | INCOMPLETE_DATA
            a primary;+ b filtered;  + c                   | true  | c | NOT_PRIMARY    | INCOMPLETE_DATA
            a primary;+ b tag=incomplete-data=filtered     | true  | b | NOT_PRIMARY    | INCOMPLETE_DATA
            a primary;+ b tag=data-error=1062              | true  | b | NOT_PRIMARY    | INCOMPLETE_DATA
            a primary;+ b errant=1                         | true  | b | NOT_PRIMARY    | OK
            a primary tag=reused-gtids;+ b                 | true  | b | NOT_PRIMARY    | INCOMPLETE_DATA
            a primary tag=data-error=1062;+ b              | true  | a | OK             | NOT_REPLICATING
            a primary;+ b maintenance                      | true  | b | NOT_PRIMARY    | OK
            a primary;+ b downtime refused                 | true  | b | NOT_PRIMARY    | DOWNTIMED
            a primary;+ b downtime;  + c                   | true  | c | NOT_PRIMARY    | OK
            """)
    void computesPrimaryAndReplicaVerdicts(
            String topology,
            boolean hasQuorum,
            String server,
            ProxyCheck.Verdict asPrimary,
            ProxyCheck.Verdict asReplica) {
        ProxyCheck check = new ProxyCheck(
                Topologies.parse(topology.replace(';', '\n')), ServerStatuses.EMPTY, hasQuorum, Topologies.NOW);

        assertThat(check.checkPrimary(Topologies.key(server))).isEqualTo(asPrimary);
        assertThat(check.checkReplica(Topologies.key(server), Duration.ofSeconds(10)))
                .isEqualTo(asReplica);
    }
}
