package io.quorate.control.act.recovery.plan.converge;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.FailureSummary;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.Topologies;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** db2 was to replace db1. The recovery had stopped db3, but not db4. */
class InterruptedPromotionTest {

    private static final boolean PUBLISHED = true;
    private static final boolean RESTARTED = true;

    /** @param servers topologies that are separated by "/", with ";" for a line break */
    private static InterruptedPromotion promotion(
            RecoveryKind kind, String servers, boolean isPublished, boolean hasRestarted) {
        List<Instance> reachable = Stream.of(servers.split("/"))
                .flatMap(text -> Topologies.parse(text.strip().replace(";", "\n")).members().stream())
                .filter(Member::isLastCheckValid)
                .flatMap(member -> member.instance().stream())
                .toList();
        return new InterruptedPromotion(
                recovery(kind),
                Topologies.parse("db1 primary\n+ db2\n  + db4\n+ db3"),
                reachable.stream()
                        .filter(server -> server.key().equals(key("db2")))
                        .findFirst(),
                () -> reachable.stream()
                        .filter(server -> !server.key().equals(key("db2")))
                        .toList(),
                isPublished,
                hasRestarted);
    }

    private static RecoveryRecord recovery(RecoveryKind kind) {
        FailureSummary failure = new FailureSummary(
                key("db1"), "DeadMaster", "", List.of(), "db1", "db1", "", true, false, List.of(), "");
        return new RecoveryRecord(
                1,
                "uid",
                kind,
                failure,
                "node1",
                1,
                1,
                Topologies.NOW,
                Topologies.NOW,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(new RecoveryIntent(List.of(key("db2"), key("db3")), Optional.of(key("db2")))),
                false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NotPromoted | db1 primary refused;+ db2 stopped;+ db3 stopped
            NotPromoted | db1 primary refused;+ db3 stopped;  + db2
            Promoted    | db1 primary refused;+ db3 stopped / db2 primary read-only
            Promoted    | db2 primary refused;+ db3
            Unknown     | db1 primary refused;+ db2 refused;+ db3 stopped
            Unknown     | db1 primary refused;+ db2 refused;  + db4
            """)
    void aFailoverHasPromotedItsCandidateOnceThatHasLeftItsSource(String expected, String servers) {
        assertThat(promotion(RecoveryKind.PRIMARY, servers, !PUBLISHED, !RESTARTED)
                        .choice()
                        .getClass()
                        .getSimpleName())
                .isEqualTo(expected);
    }

    @Test
    void aCandidateBelowAnEarlierCandidateThatHasLeftTheTopologyIsNotPromoted() {
        InterruptedPromotion promotion = new InterruptedPromotion(
                recovery(RecoveryKind.PRIMARY),
                Topologies.parse("db1 primary refused"),
                Topologies.parse("db3 primary read-only\n+ db2 stopped")
                        .member(key("db2"))
                        .flatMap(Member::instance),
                List::of,
                !PUBLISHED,
                !RESTARTED);

        assertThat(promotion.choice()).isInstanceOf(PrimaryChoice.NotPromoted.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NotPromoted | false | false | db1 primary read-only;+ db2;  + db3
            NotPromoted | true  | false | db1 primary;+ db2
            Promoted    | false | false | db1 primary read-only;+ db2 writable
            Promoted    | true  | false | db1 primary read-only;+ db2 refused
            Promoted    | false | false | db2 primary refused;+ db1
            Promoted    | false | true  | db1 primary read-only gtid=1-5;+ db2 gtid=1-6
            NotPromoted | false | false | db1 primary read-only gtid=1-5;+ db2 gtid=1-6
            Unknown     | false | false | db1 primary read-only;+ db2 refused;  + db3
            """)
    void aTakeoverHasPromotedItsTargetOnceThatWasWritable(
            String expected, boolean isPublished, boolean hasRestarted, String servers) {
        assertThat(promotion(RecoveryKind.TAKEOVER, servers, isPublished, hasRestarted)
                        .choice()
                        .getClass()
                        .getSimpleName())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | true  | db2 primary read-only gtid=1-5 / db1 primary read-only gtid=1-6
            true  | true  | db2 primary read-only gtid=1-5 / db1 primary refused;+ db3 stopped gtid=1-6
            false | true  | db2 primary read-only gtid=1-6 / db1 primary refused;+ db3 stopped gtid=1-6
            false | false | db2 primary read-only gtid=1-5 / db1 primary read-only gtid=1-6
            """)
    void anotherServerShowsWhatARestartHasLost(boolean isLoss, boolean hasRestarted, String servers) {
        assertThat(((PrimaryChoice.Promoted) promotion(RecoveryKind.PRIMARY, servers, !PUBLISHED, hasRestarted)
                                .choice())
                        .restartLoss()
                        .isPresent())
                .isEqualTo(isLoss);
    }
}
