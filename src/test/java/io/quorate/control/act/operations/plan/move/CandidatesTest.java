package io.quorate.control.act.operations.plan.move;

import static io.quorate.control.act.operations.plan.move.PlanFixtures.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests candidate ranking among six file-and-position replicas, i710 to i830. By default, the number in a replica's
 * name is its executed binlog position.
 */
class CandidatesTest {

    private static final List<String> REPLICA_NAMES = List.of("i710", "i720", "i730", "i810", "i820", "i830");

    /**
     * @param overrides topology keywords for individual replicas, such as {@code i730:format=ROW|i720:rule=must_not}
     */
    private static Candidates candidates(String commonKeywords, String overrides) {
        StringBuilder topologyText = new StringBuilder("* no-gtid " + commonKeywords + "\ndb1 primary\n");
        for (String name : REPLICA_NAMES) {
            topologyText.append("+ ").append(name).append(" exec=bin.000001:").append(name.substring(1));
            for (String override : overrides.split("\\|", -1)) {
                if (override.startsWith(name + ":")) {
                    topologyText.append(' ').append(override.substring(name.length() + 1));
                }
            }
            topologyText.append('\n');
        }
        return Candidates.of(PlanFixtures.context(topologyText.toString()), key("db1"));
    }

    private static String bestCandidate(String commonKeywords, String overrides) {
        return candidates(commonKeywords, overrides)
                .best()
                .map(Instance::key)
                .map(InstanceKey::host)
                .orElse("none");
    }

    @Test
    void ranksTheMostAdvancedReplicaFirst() {
        assertThat(candidates("", "").ranked())
                .extracting(InstanceKey::host)
                .containsExactly("i830", "i820", "i810", "i730", "i720", "i710");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            a STATEMENT-format replica ranks first      ; format=MIXED ; i710:format=STATEMENT                    ; i710 ; i830
            a ROW-format replica ranks last             ; format=MIXED ; i830:format=ROW                          ; i710 ; i830
            an older version ranks first                ; version=8.0.31 ; i810:version=5.7.22                    ; i810 ; i830
            a newer version ranks last                  ; version=5.7.22 ; i710:version=8.0.31                    ; i720 ; i710
            a preferred replica ranks first             ; ''           ; i720:rule=prefer                         ; i720 ; i830
            log_replica_updates=OFF ranks last          ; ''           ; i710:no-log-updates                      ; i720 ; i710
            """)
    void ranksReplicasAtTheSamePosition(
            String description, String commonKeywords, String overrides, String expectedFirst, String expectedLast) {
        StringBuilder topologyText =
                new StringBuilder("* no-gtid exec=bin.000001:500 " + commonKeywords + "\ndb1 primary\n");
        for (String name : REPLICA_NAMES) {
            topologyText.append("+ ").append(name);
            if (overrides.startsWith(name + ":")) {
                topologyText.append(' ').append(overrides.substring(name.length() + 1));
            }
            topologyText.append('\n');
        }
        assertThat(Candidates.of(PlanFixtures.context(topologyText.toString()), key("db1"))
                        .ranked())
                .extracting(InstanceKey::host)
                .as(description)
                .startsWith(expectedFirst)
                .endsWith(expectedLast);
    }

    @ParameterizedTest
    @CsvSource({"dc=far", "delay=1h", "filtered", "waits-for=lock", "errant=1", "stopped", "tag=incomplete-data"})
    void regroupAndCandidateSelectionSkipTheSameReplicasAsAFailover(String disqualifyingKeyword) {
        String topologyText = "db1 primary\n+ db2 " + disqualifyingKeyword + "\n+ db3\n+ db4";

        assertThat(Candidates.of(PlanFixtures.context(topologyText), key("db1"))
                        .best()
                        .map(Instance::key))
                .contains(key("db3"));
        assertThat(PlanFixtures.readyPlan(new Regroup(key("db1")), topologyText)
                        .prediction()
                        .selectedServer())
                .contains(key("db3"));
    }

    @Test
    void errantTransactionsDoNotCountAsProgress() {
        assertThat(Candidates.of(PlanFixtures.context("""
                        db1 primary gtid=1-900
                        + db2 gtid=1-900 errant=7
                        + db3 gtid=1-900
                        """), key("db1")).ranked())
                .containsExactly(key("db3"), key("db2"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            picks the most advanced replica         ; format=STATEMENT ; ''                                       ; i830
            skips ROW format if most use STATEMENT  ; format=STATEMENT ; i830:format=ROW                          ; i820
            skips a version newer than the majority ; version=5.7.22   ; i830:version=8.0.31                      ; i820
            picks the older version on a tie        ; version=5.7.22   ; i830:version=8.0.31|i820:version=8.0.31|i810:version=8.0.31 ; i730
            skips replicas with rule must_not       ; ''               ; i830:rule=must_not|i820:rule=must_not    ; i810
            picks no replica if none logs updates  ; no-log-updates   ; ''                                       ; none
            allows ROW format if most use it        ; format=ROW       ; i730:format=STATEMENT                    ; i830
            """)
    void choosesTheMostAdvancedEligibleReplica(
            String description, String commonKeywords, String overrides, String expected) {
        assertThat(bestCandidate(commonKeywords, overrides)).as(description).isEqualTo(expected);
    }
}
