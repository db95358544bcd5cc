package io.quorate.adapters.mysql.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.model.InstanceKey;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that a replica's source is identified regardless of the host name that the replica uses for it. */
class KnownPeersTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final InstanceKey VIP = new InstanceKey("vip", 3306);

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final Map<InstanceKey, String> registeredNames = new TreeMap<>();
    /** The key that the server behind the virtual name reports for itself. */
    private InstanceKey serverBehindVip = VIP;

    private final KnownPeers peers = new KnownPeers(
            new HostnameResolver(
                    MySqlSettings.NameResolution.DEFAULT, new NoOpNameService(), (InstantSource) () -> now),
            () -> registeredNames,
            new SourceIdentifier(
                    address -> address.equals(VIP) ? serverBehindVip : address, (InstantSource) () -> now));

    private static final class NoOpNameService implements NameService {

        @Override
        public String canonicalName(String host, Duration timeout) {
            return host;
        }

        @Override
        public List<InetAddress> addresses(String host, Duration timeout) {
            return List.of();
        }
    }

    @Test
    void anAliasStillIdentifiesItsServerAfterTheCacheExpires() {
        peers.recordOwnName(VIP, DB1);
        peers.recordProbe(DB1, "uuid-1");
        assertThat(peers.resolveSource(VIP, "uuid-1", true)).isEqualTo(DB1);
        now = now.plus(Duration.ofHours(2));
        assertThat(peers.resolveSource(VIP, "uuid-1", true)).isEqualTo(DB1);
        now = now.plus(Duration.ofHours(2));
        assertThat(peers.resolveSource(VIP, "uuid-1", false))
                .as("the source is now unreachable")
                .isEqualTo(DB1);
    }

    @Test
    void anAliasIdentifiesTheSourceOfAReplicaThatNeverConnected() {
        peers.recordProbe(DB1, "uuid-1");
        peers.recordOwnName(new InstanceKey("vip", 3310), new InstanceKey("db1", 3310));
        assertThat(peers.resolveSource(VIP, "", false)).isEqualTo(DB1);
        now = now.plus(Duration.ofHours(2));
        assertThat(peers.resolveSource(VIP, "", false)).isEqualTo(DB1);
    }

    @Test
    void aMovedVirtualNameIdentifiesItsNewServer() {
        peers.recordProbe(DB1, "uuid-1");
        peers.recordProbe(DB2, "uuid-2");
        peers.recordOwnName(VIP, DB1);
        assertThat(peers.resolveSource(VIP, "uuid-2", true)).isEqualTo(DB2);
        assertThat(peers.resolve("vip")).isEqualTo("db2");
    }

    @Test
    void aDisconnectedReplicaUsesItsConfiguredSourceNotTheStaleUuid() {
        peers.recordProbe(DB1, "uuid-1");
        peers.recordProbe(DB2, "uuid-2");
        assertThat(peers.resolveSource(DB2, "uuid-1", false)).isEqualTo(DB2);
        assertThat(peers.resolveSource(DB2, "", false)).isEqualTo(DB2);
    }

    @Test
    void aDuplicateUuidIdentifiesNoServer() {
        peers.recordProbe(DB1, "uuid-1");
        peers.recordProbe(DB2, "uuid-1");
        assertThat(peers.resolveSource(VIP, "uuid-1", true)).isEqualTo(VIP);
        peers.recordProbe(DB2, "uuid-2");
        assertThat(peers.resolveSource(VIP, "uuid-1", true)).isEqualTo(DB1);
    }

    @Test
    void theSameHostAtAnotherPortIsAnotherServer() {
        peers.recordProbe(DB1, "uuid-1");
        InstanceKey vipOnAnotherPort = new InstanceKey("vip", 3307);
        assertThat(peers.resolveSource(vipOnAnotherPort, "uuid-1", true)).isEqualTo(vipOnAnotherPort);
    }

    @Test
    void queriesTheSourceForItsNameIfTheReplicaReportsNoUuid() {
        serverBehindVip = DB1;
        assertThat(peers.resolveSource(VIP, "", false)).isEqualTo(VIP);
        assertThat(peers.resolveSource(VIP, "", true)).isEqualTo(DB1);
        peers.recordProbe(DB1, "");
        now = now.plus(Duration.ofHours(2));
        assertThat(peers.resolveSource(VIP, "", false))
                .as("the source is now unreachable")
                .isEqualTo(DB1);
    }

    @Test
    void aUniqueRegisteredNameIdentifiesItsServerWithoutAUuid() {
        peers.recordProbe(DB1, "");
        registeredNames.put(DB1, "VIP");
        registeredNames.put(DB2, "vip");
        assertThat(peers.resolveSource(VIP, "", false))
                .as("the name is ambiguous because two servers registered it")
                .isEqualTo(VIP);
        registeredNames.remove(DB2);
        assertThat(peers.resolveSource(VIP, "", false)).isEqualTo(DB1);
        peers.recordProbe(VIP, "");
        assertThat(peers.resolveSource(VIP, "", false))
                .as("a server's own name takes precedence over a registered name")
                .isEqualTo(VIP);
    }

    @Test
    void aStoredAliasIdentifiesADeadSourceUntilItPointsToAnotherServer() {
        peers.restore(DB1, "", List.of(VIP));
        assertThat(peers.resolveSource(VIP, "", false)).isEqualTo(DB1);
        now = now.plus(Duration.ofHours(2));
        serverBehindVip = DB2;
        assertThat(peers.resolveSource(VIP, "", true)).isEqualTo(DB2);
        assertThat(peers.aliasesOf(DB1)).isEmpty();
        assertThat(peers.aliasesOf(DB2)).containsExactly(VIP);
    }
}
