package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Downtime;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.TopologySnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class StateCodecTest {

    private static final Instant NOW = Instant.parse("2026-03-01T10:15:30.123456789Z");
    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey IPV6_SERVER = new InstanceKey("2001:db8::1", 3307);
    private static final FailureSummary FAILURE = new FailureSummary(
            DB1,
            "DeadMaster",
            "does not answer",
            List.of("db2 lost it"),
            "db1:3306",
            "orders",
            "",
            true,
            false,
            List.of(IPV6_SERVER),
            "");

    /**
     * An example of each kind of change in storage format 1. The golden files hold their encodings, so the values,
     * which are arbitrary, must not be edited.
     */
    static List<Change> examples() {
        return List.of(
                new FleetChange.Discover(new TreeSet<>(List.of(DB1, IPV6_SERVER))),
                new FleetChange.Forget(List.of(IPV6_SERVER), NOW),
                new MetadataChange.BeginDowntime(
                        new Downtime(IPV6_SERVER, "me", "why \u00e9", NOW, NOW.plusSeconds(60))),
                new MetadataChange.EndDowntime(DB1),
                new MetadataChange.BeginMaintenance(DB1, "me", "move", NOW, Optional.of(NOW.plusSeconds(5))),
                new MetadataChange.LockServers(
                        new TreeSet<>(List.of(DB1, IPV6_SERVER)), "me", "move", NOW, NOW.plusSeconds(30)),
                new MetadataChange.RenewLocks(new TreeSet<>(List.of(1L)), NOW, NOW.plusSeconds(60)),
                new MetadataChange.EndMaintenance(1),
                new MetadataChange.UnlockServers(new TreeSet<>(List.of(2L, 3L))),
                new MetadataChange.RegisterCandidate(IPV6_SERVER, PromotionRule.PREFER_NOT, NOW),
                new MetadataChange.WithdrawCandidate(IPV6_SERVER),
                new MetadataChange.PutTag(IPV6_SERVER, "role", ""),
                new MetadataChange.DeleteTag(DB1, "role"),
                new MetadataChange.SetHostnameOverride(DB1, "vip"),
                new MetadataChange.SetAliasOverride("db1:3306", "orders"),
                new RecoveryChange.RegisterDetection(FAILURE, true, "n1", NOW, Duration.ofMinutes(60)),
                new RecoveryChange.RegisterRecovery(
                        "u1", RecoveryKind.PRIMARY, FAILURE, "n1", 7, 1, false, NOW, Duration.ofHours(1)),
                new RecoveryChange.RecordIntent(
                        "u1", 7, new RecoveryRecord.RecoveryIntent(List.of(IPV6_SERVER), Optional.of(IPV6_SERVER))),
                new RecoveryChange.RecordSteps("u1", List.of(new RecoveryChange.RecordSteps.Step(NOW, "stopped"))),
                new RecoveryChange.ResolveRecovery(
                        "u1",
                        new RecoveryRecord.Result(
                                true,
                                Optional.of(IPV6_SERVER),
                                "",
                                "MasterRecoveryGTID",
                                BinlogCoordinates.binary("bin.000002", 4),
                                List.of(IPV6_SERVER),
                                List.of(),
                                List.of()),
                        NOW.plusSeconds(1)),
                new RecoveryChange.AbandonRecovery("u1", "the node ended", NOW),
                new RecoveryChange.ReplaceRecovery(
                        new RecoveryChange.AbandonRecovery("u1", "the node ended", NOW),
                        new RecoveryChange.RegisterRecovery(
                                "u2", RecoveryKind.PRIMARY, FAILURE, "n2", 8, 1, false, NOW, Duration.ofHours(1))),
                new RecoveryChange.Acknowledge(
                        new RecoveryChange.Acknowledge.Scope(RecoveryChange.Acknowledge.Scope.Kind.CLUSTER, "orders"),
                        "me",
                        "seen",
                        NOW),
                new RecoveryChange.SetRecoveriesDisabled(true),
                new HousekeepingChange.RemoveExpired(NOW, NOW.minusSeconds(60), NOW.minusSeconds(600)),
                new KeyValueChange.PutKeyValues(new TreeMap<>(java.util.Map.of("mysql/master/orders", "db2:3306"))),
                new KeyValueChange.WriteKeyValues(
                        List.of(
                                KeyValueChange.Condition.version("mysql/master/orders", 1),
                                new KeyValueChange.Condition(
                                        "mysql/master/orders", Optional.empty(), Optional.of("db2:3306")),
                                KeyValueChange.Condition.absent("lock")),
                        new TreeMap<>(java.util.Map.of("lock", "n1 \u20ac", "empty", "")),
                        new TreeSet<>(List.of("mysql/master/orders", "nothing"))),
                new RegistrationChange.SubmitPool(
                        "readers", new TreeSet<>(List.of(DB1, IPV6_SERVER)), NOW, NOW.plusSeconds(3600)),
                new RegistrationChange.PutHostAttribute("*", "orders.domain", "db1:3306", NOW),
                new RegistrationChange.RecordInjectedPseudoGtid("db1:3306", NOW),
                new RegistrationChange.GenerateAccessToken(
                        "ab12", "me", NOW, NOW.plusSeconds(60), NOW.plusSeconds(86_400), false),
                new RegistrationChange.AcquireAccessToken("ab12", "0f".repeat(32), NOW.plusSeconds(5)),
                new RecoveryChange.MarkHooksPending("u1"),
                new RecoveryChange.CompleteHooks("u1"),
                new AuditChange.RecordAudits(List.of(
                        new AuditChange.Entry(
                                NOW, "begin-downtime", Optional.of(IPV6_SERVER), "me@10.0.0.9", "Downtime begun"),
                        new AuditChange.Entry(NOW, "ack-all-recoveries", Optional.empty(), "", "seen"))),
                new TopologyChange.RecordTopologies(new TopologySnapshot(
                        NOW,
                        List.of(
                                new TopologySnapshot.Placement(DB1, Optional.empty(), "db1:3306"),
                                new TopologySnapshot.Placement(IPV6_SERVER, Optional.of(DB1), "db1:3306")))),
                new OperationChange.BeginOperation("r1", "relocate db2:3306", "ab12", "n1", NOW),
                new OperationChange.EndOperation(
                        "r1",
                        new OperationRegistry.OperationResult(
                                List.of(DB1),
                                new TreeMap<>(Map.of(IPV6_SERVER, "it lags")),
                                new TreeMap<>(Map.of(IPV6_SERVER, "not begun")),
                                Optional.of(DB1),
                                Optional.empty()),
                        NOW),
                new OperationChange.BeginOperation("r2", "relocate db3:3306", "cd34", "n1", NOW),
                new OperationChange.BeginOperation("r3", "relocate db4:3306", "ef56", "n1", NOW),
                new OperationChange.WithdrawOperation("r3", "n1"),
                new RecoveryChange.PublishSuccessor(
                        "u1",
                        new TreeMap<>(Map.of("mysql/master/orders", "db3:3306")),
                        new TreeSet<>(List.of("mysql/master/orders/ipv4"))),
                new ClusterChange.RegisterCluster(
                        "db1:3306", "c-7f3a", "orders", new TreeSet<>(List.of(DB1, IPV6_SERVER))),
                new ClusterChange.RegisterCluster("db9:3306", "c-19ce", "db9:3306", new TreeSet<>()),
                new ClusterChange.UpdateCluster("db1:3306", "shop", new TreeSet<>(List.of(DB1))),
                new ClusterChange.SetPolicy("c-7f3a", false, new TreeMap<>(Map.of("recoverPrimary", "false"))),
                new ClusterChange.RenameCluster("db1:3306", "db3:3306", "shop"),
                new ClusterChange.RemoveCluster("db9:3306"),
                new ClusterChange.SetDowntime(
                        "c-7f3a", Optional.of(new ClusterDowntime("me", "why \u00e9", NOW, NOW.plusSeconds(60)))));
    }

    @Test
    void everyChangeTypeHasAStoredNameAndEveryTypeOfStorageFormat1HasAnExample() {
        Set<Class<?>> kinds = new HashSet<>();
        for (Class<?> category : Change.class.getPermittedSubclasses()) {
            kinds.addAll(List.of(category.getPermittedSubclasses()));
        }
        Set<Class<?>> kindsWithExample = new HashSet<>();
        examples().forEach(change -> kindsWithExample.add(change.getClass()));
        assertThat(kinds)
                .filteredOn(kind -> !kindsWithExample.contains(kind))
                .allSatisfy(kind ->
                        assertThat(kind.getMethod("format").getDeclaringClass()).isNotEqualTo(Change.class));
        assertThat(new HashSet<>(StateCodec.NAMES.values())).isEqualTo(kinds);
    }

    @Test
    void everyChangeRoundTrips() {
        for (Change change : examples()) {
            assertThat(StateCodec.decodeChange(StateCodec.encode(change))).isEqualTo(change);
        }
    }

    @Test
    void theStateRoundTripsAfterEveryChange() {
        ReplicatedState state = ReplicatedState.EMPTY;
        for (Change change : examples()) {
            state = change.applyTo(state).state();
            assertThat(StateCodec.decodeState(StateCodec.encode(state)))
                    .as("after %s", change)
                    .isEqualTo(state);
        }
    }

    @Test
    void applyingTheSameChangesGivesTheSameBytes() {
        List<byte[]> encodedStates = new ArrayList<>();
        for (int run = 0; run < 2; run++) {
            ReplicatedState state = ReplicatedState.EMPTY;
            for (Change change : examples()) {
                state = change.applyTo(state).state();
            }
            encodedStates.add(StateCodec.encode(state));
        }
        assertThat(encodedStates.get(0)).isEqualTo(encodedStates.get(1));
    }

    @Test
    void anOperationResultStoredByAnOlderVersionHasNoRecoveryUid() throws IOException {
        Change change = new OperationChange.EndOperation("r1", OperationRegistry.OperationResult.ofRecovery("u1"), NOW);
        CBORMapper cborMapper = new CBORMapper();
        ObjectNode olderEncoding = (ObjectNode) cborMapper.readTree(StateCodec.encode(change));
        ((ObjectNode) olderEncoding.get("ending")).remove("recovery");
        OperationChange.EndOperation decodedChange =
                (OperationChange.EndOperation) StateCodec.decodeChange(cborMapper.writeValueAsBytes(olderEncoding));
        assertThat(decodedChange.result().recoveryUid()).isEmpty();
    }

    @Test
    void aChangeFromANewerVersionIsRefusedWithAdviceToUpgrade() throws IOException {
        CBORMapper cborMapper = new CBORMapper();
        byte[] newerEncoding = cborMapper.writeValueAsBytes(
                cborMapper.createObjectNode().put("op", "future-change").put("by", "me"));
        assertThatThrownBy(() -> StateCodec.decodeChange(newerEncoding))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("cannot decode a change of unknown kind 'future-change': upgrade this node");
    }

    @Test
    void invalidBytesAreRefusedWithAClearMessage() {
        assertThatThrownBy(() -> StateCodec.decodeChange("nonsense".getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("cannot decode 8 bytes as a Change");
    }
}
