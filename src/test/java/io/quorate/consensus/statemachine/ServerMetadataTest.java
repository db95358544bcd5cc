package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ServerMetadataTest {

    private static final Instant NOW = Instant.parse("2026-12-01T10:00:00Z");

    private static InstanceKey db(int number) {
        return new InstanceKey("db" + number, 3306);
    }

    private static ServerMetadata apply(ServerMetadata serverMetadata, MetadataChange change) {
        return change.applyTo(ReplicatedState.EMPTY.with(serverMetadata))
                .state()
                .metadata();
    }

    private static MetadataChange downtime(int server) {
        return new MetadataChange.BeginDowntime(new Downtime(db(server), "me", "upgrade", NOW, NOW.plusSeconds(60)));
    }

    @Test
    void changedSinceListsOnlyTheAffectedServer() {
        ServerMetadata before = apply(apply(ServerMetadata.EMPTY, downtime(1)), downtime(3));
        assertThat(before.changedSince(before)).isEmpty();
        assertThat(apply(before, downtime(2)).changedSince(before)).containsExactly(db(2));
        assertThat(apply(before, new MetadataChange.EndDowntime(db(3))).changedSince(before))
                .containsExactly(db(3));
        assertThat(apply(before, new MetadataChange.PutTag(db(1), "role", "reports"))
                        .changedSince(before))
                .containsExactly(db(1));
    }

    @Test
    void settingAClusterAliasMarksNoServerAsChanged() {
        ServerMetadata withAlias = apply(ServerMetadata.EMPTY, new MetadataChange.SetAliasOverride("db1:3306", "shop"));
        assertThat(withAlias.changedSince(ServerMetadata.EMPTY)).isEmpty();
    }

    @Test
    void changedSinceListsExactlyTheServersAffectedByRandomChanges() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        ServerMetadata serverMetadata = ServerMetadata.EMPTY;
        for (int round = 0; round < 200; round++) {
            ServerMetadata before = serverMetadata;
            Set<InstanceKey> changedServers = new HashSet<>();
            for (int i = random.nextInt(6); i > 0; i--) {
                int server = random.nextInt(12);
                changedServers.add(db(server));
                serverMetadata = apply(
                        serverMetadata,
                        random.nextBoolean()
                                ? new MetadataChange.PutTag(db(server), "t", Integer.toString(random.nextInt()))
                                : new MetadataChange.DeleteTag(db(server), "t"));
            }
            ServerMetadata current = serverMetadata;
            changedServers.removeIf(key -> current.annotationsOf(key, current.storedTagsOf(key), Optional.empty())
                    .equals(before.annotationsOf(key, before.storedTagsOf(key), Optional.empty())));
            assertThat(current.changedSince(before)).as("seed %d", seed).isEqualTo(changedServers);
        }
    }
}
