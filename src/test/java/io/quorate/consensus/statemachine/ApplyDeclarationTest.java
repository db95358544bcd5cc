package io.quorate.consensus.statemachine;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.quorate.consensus.statemachine.ClusterChange.ApplyDeclaration;
import io.quorate.consensus.statemachine.ClusterChange.ApplyDeclaration.ClusterEdit;
import io.quorate.model.PromotionRule;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Covers changes that are committed between the check of a file and the commit of its change. */
class ApplyDeclarationTest {

    private static final ReplicatedState TWO_CLUSTERS = after(
            ReplicatedState.EMPTY,
            new ClusterChange.RegisterCluster("db1:3306", "c-1", "", new TreeSet<>()),
            new ClusterChange.RegisterCluster("pay1:3306", "c-2", "", new TreeSet<>()));

    private static final Change DECLARATION =
            new ApplyDeclaration(List.of(edit("c-1", "shop", "db2"), edit("c-2", "payments", "pay2")));

    private static ClusterEdit edit(String id, String alias, String preferredHost) {
        return new ClusterEdit(
                id,
                Optional.of(alias),
                new TreeMap<>(),
                List.of(new MetadataChange.SetPermanentRule(key(preferredHost), Optional.of(PromotionRule.PREFER))),
                List.of(),
                List.of(),
                List.of());
    }

    private static ReplicatedState after(ReplicatedState initial, Change... changes) {
        ReplicatedState state = initial;
        for (Change change : changes) {
            state = change.applyTo(state).state();
        }
        return state;
    }

    @Test
    void followsAClusterThatFailedOver() {
        ReplicatedState state =
                after(TWO_CLUSTERS, new ClusterChange.RenameCluster("db1:3306", "db2:3306", ""), DECLARATION);

        assertThat(state.metadata().aliasOverrides()).isEqualTo(Map.of("db2:3306", "shop", "pay1:3306", "payments"));
    }

    @Test
    void changesNothingIfALaterClusterIsGoneOrItsAliasIsTaken() {
        for (ReplicatedState state : List.of(
                after(TWO_CLUSTERS, new ClusterChange.RemoveCluster("pay1:3306")),
                after(
                        TWO_CLUSTERS,
                        new ClusterChange.RegisterCluster("new1:3306", "c-3", "", new TreeSet<>()),
                        new MetadataChange.SetAliasOverride("new1:3306", "payments")))) {
            Transition result = DECLARATION.applyTo(state);

            assertThat(result.outcome().isDone()).isFalse();
            assertThat(result.state()).isEqualTo(state);
        }
    }

    @Test
    void aSnapshotWithoutPermanentRulesHasNoFieldOfFormat5() throws IOException {
        CBORMapper cbor = new CBORMapper();

        assertThat(cbor.readTree(StateCodec.encode(TWO_CLUSTERS)).findValues("permanentRules"))
                .isEmpty();
        assertThat(cbor.readTree(StateCodec.encode(after(TWO_CLUSTERS, DECLARATION)))
                        .findValues("permanentRules"))
                .hasSize(1);
    }
}
