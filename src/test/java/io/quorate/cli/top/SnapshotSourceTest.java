package io.quorate.cli.top;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.output.Style;
import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateException;
import io.quorate.client.ScriptedNode;
import io.quorate.client.ScriptedNode.Reply;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SnapshotSourceTest {

    private final ScriptedNode first = new ScriptedNode();
    private final ScriptedNode second = new ScriptedNode();

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    private void answer(ScriptedNode node, String group, boolean isLeader) {
        node.answer("leader-check", Reply.json(isLeader ? 200 : 404, "\"\""))
                .answer("v2/fleet", "{\"node\": {\"isLeader\": " + isLeader + "}}")
                .answer(
                        "v2/raft",
                        "{\"group\": \"" + group + "\", \"members\": [{\"httpUri\": \"" + second.address() + "\"}]}");
    }

    private static SnapshotSource source(String... addresses) {
        return new SnapshotSource(
                ClientSettings.of(addresses).withLeaderTimeout(Duration.ofSeconds(30)),
                InstantSource.fixed(Instant.EPOCH));
    }

    @Test
    void followsALeadershipTransferAndKeepsReadingWithoutALeader() {
        answer(first, "g", false);
        answer(second, "g", true);
        SnapshotSource source = source(first.address(), second.address());
        assertThat(second.address()).endsWith(source.read().address());

        answer(first, "g", true);
        answer(second, "g", false);
        assertThat(source.read().isFromLeader()).isFalse();
        assertThat(first.address()).endsWith(source.read().address());

        answer(first, "g", false);
        first.answer("v2/fleet", Reply.broken());
        assertThat(second.address())
                .endsWith(source.read().address())
                .endsWith(source.read().address());
    }

    @Test
    void fallsBackToAnAdvertisedMemberOfTheSameRaftClusterOnly() {
        answer(first, "g", true);
        answer(second, "other", true);
        SnapshotSource source = source(first.address());
        source.read();
        first.answer("v2/fleet", Reply.broken());
        assertThatThrownBy(source::read).isInstanceOf(QuorateException.class);

        answer(second, "g", true);
        assertThat(second.address()).endsWith(source.read().address());
    }

    @Test
    void listsNodesThatRunWithoutRaft() {
        first.answer("v2/fleet", "{}").answer("v2/nodes", """
                {"leader": "a", "nodes": [{"id": "b", "voter": true, "active": true, "dataCenter": "west", "logLag": 4}]}""");

        assertThat(new FleetText(new Style(false))
                        .nodes(source(first.address()).read())
                        .get(1))
                .matches("b +follower +up +west +4 .*");
    }

    @Test
    void marksDataStaleWhileAPollIsLateOrFails() {
        first.answer("v2/fleet", "{}");
        SnapshotSource source = source(first.address());
        Poller poller = new Poller(source.read(), source::read, Duration.ofSeconds(1));
        assertThat(poller.staleness(Instant.EPOCH.plusSeconds(2))).isEmpty();
        assertThat(poller.staleness(Instant.EPOCH.plusSeconds(5))).isPresent();

        first.answer("v2/fleet", Reply.broken());
        poller.poll();
        assertThat(poller.staleness(Instant.EPOCH)).isPresent();

        first.answer("v2/fleet", "{}");
        poller.poll();
        assertThat(poller.staleness(Instant.EPOCH)).isEmpty();
    }
}
