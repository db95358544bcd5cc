package io.quorate.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.InstanceKey;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReplicatedStateMachineTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);

    private final ReplicatedStateMachine machine = new ReplicatedStateMachine();

    @Test
    void reusesADecodedChangeOnlyUntilItsProposalEnds() {
        ValidatedChange proposed = validatedTag("east");
        String decodedValue = ((MetadataChange.PutTag) proposed.change()).value();
        CompletableFuture<Boolean> proposal = new CompletableFuture<>();
        machine.keepDecoded(proposed, proposal);

        assertThat(appliedValue(validatedTag("east"))).isSameAs(decodedValue);
        assertThat(appliedValue(validatedTag("west"))).isEqualTo("west");

        proposal.completeExceptionally(new LogUnavailable("no leader"));
        assertThat(appliedValue(proposed)).isEqualTo("east").isNotSameAs(decodedValue);
    }

    private static ValidatedChange validatedTag(String value) {
        return ValidatedChange.of(new MetadataChange.PutTag(DB1, "site", value), ReplicatedState.EMPTY);
    }

    private String appliedValue(ValidatedChange change) {
        return machine.apply(ReplicatedState.EMPTY, change.encoded(), 1, 0)
                .state()
                .tagsOf(DB1)
                .getOrDefault("site", "");
    }
}
