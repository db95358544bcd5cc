package io.quorate.cli.top;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.output.Style;
import io.quorate.client.ClientSettings;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateException;
import io.quorate.client.ScriptedNode;
import io.quorate.client.ScriptedNode.Reply;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SnapshotSourceTest {

    private final ScriptedNode firstNode = new ScriptedNode();
    private final ScriptedNode secondNode = new ScriptedNode();

    @AfterEach
    void close() {
        firstNode.close();
        secondNode.close();
    }

    private void stubNode(ScriptedNode node, String raftClusterId, boolean isLeader) {
        node.answer("leader-check", Reply.json(isLeader ? 200 : 404, "\"\""))
                .answer("v2/fleet", "{\"node\": {\"isLeader\": " + isLeader + "}}")
                .answer(
                        "v2/raft",
                        "{\"group\": \"" + raftClusterId + "\", \"members\": [{\"httpUri\": \"" + secondNode.address()
                                + "\"}]}");
    }

    private static SnapshotSource source(String... addresses) {
        return new SnapshotSource(
                ClientSettings.of(addresses).withLeaderTimeout(Duration.ofSeconds(30)),
                InstantSource.fixed(Instant.EPOCH));
    }

    @Test
    void followsALeadershipTransferAndKeepsReadingWithoutALeader() {
        stubNode(firstNode, "raft-1", false);
        stubNode(secondNode, "raft-1", true);
        SnapshotSource source = source(firstNode.address(), secondNode.address());
        assertThat(secondNode.address()).endsWith(source.read().address());

        stubNode(firstNode, "raft-1", true);
        stubNode(secondNode, "raft-1", false);
        assertThat(source.read().isFromLeader()).isFalse();
        assertThat(firstNode.address()).endsWith(source.read().address());

        stubNode(firstNode, "raft-1", false);
        firstNode.answer("v2/fleet", Reply.droppedConnection());
        assertThat(secondNode.address())
                .endsWith(source.read().address())
                .endsWith(source.read().address());
    }

    @Test
    void fallsBackToAnotherNodeOnlyWithinTheSameRaftCluster() {
        stubNode(firstNode, "raft-1", true);
        stubNode(secondNode, "raft-2", true);
        SnapshotSource source = source(firstNode.address());
        source.read();
        firstNode.answer("v2/fleet", Reply.droppedConnection());
        assertThatThrownBy(source::read).isInstanceOf(QuorateException.class);

        stubNode(secondNode, "raft-1", true);
        assertThat(secondNode.address()).endsWith(source.read().address());
    }

    @Test
    void sendsNoTokenToAnAddressThatANodeAdvertised() {
        stubNode(firstNode, "raft-1", true);
        stubNode(secondNode, "raft-1", true);
        SnapshotSource source = new SnapshotSource(
                ClientSettings.of(firstNode.address())
                        .with(Credentials.apiToken("secret"))
                        .with(Credentials.token("public:secret")),
                InstantSource.fixed(Instant.EPOCH));
        source.read();
        firstNode.answer("v2/fleet", Reply.droppedConnection());
        source.read();

        assertThat(firstNode.requests())
                .allMatch(request -> request.header("Authorization").isPresent());
        assertThat(secondNode.requests())
                .isNotEmpty()
                .noneMatch(request -> request.headers().toString().contains("secret"));
    }

    @Test
    void listsNodesThatRunWithoutRaft() {
        firstNode.answer("v2/fleet", "{}").answer("v2/nodes", """
                {"leader": "a", "nodes": [{"id": "b", "voter": true, "active": true, "dataCenter": "west", "logLag": 4}]}""");

        assertThat(new FleetText(new Style(false))
                        .nodeTable(source(firstNode.address()).read())
                        .get(1))
                .matches("b +follower +up +west +4 .*");
    }

    @Test
    void marksDataStaleWhileAPollIsLateOrFails() {
        firstNode.answer("v2/fleet", "{}");
        SnapshotSource source = source(firstNode.address());
        Poller poller = new Poller(source.read(), source::read, Duration.ofSeconds(1));
        assertThat(poller.stalenessWarning(Instant.EPOCH.plusSeconds(2))).isEmpty();
        assertThat(poller.stalenessWarning(Instant.EPOCH.plusSeconds(5))).isPresent();

        firstNode.answer("v2/fleet", Reply.droppedConnection());
        poller.poll();
        assertThat(poller.stalenessWarning(Instant.EPOCH)).isPresent();

        firstNode.answer("v2/fleet", "{}");
        poller.poll();
        assertThat(poller.stalenessWarning(Instant.EPOCH)).isEmpty();
    }
}
