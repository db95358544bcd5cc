package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.FakeNodeCluster;
import org.junit.jupiter.api.Test;

class SessionEndpointTest {

    @Test
    void sessionReportsHasRaftTrueOnARaftNode() {
        try (TestNode node = new TestNode(FakeNodeCluster.ofThree().ledBy("n1"))) {
            assertThat(node.get("/api/v2/raft").status()).isEqualTo(200);
            assertThat(hasRaft(node)).isTrue();
        }
    }

    @Test
    void sessionReportsHasRaftFalseOnASharedBackend() {
        try (TestNode node = new TestNode(FakeNodeCluster.ofThree().ledBy("n1").onSharedBackend())) {
            assertThat(node.get("/api/v2/raft").status()).isEqualTo(404);
            assertThat(hasRaft(node)).isFalse();
        }
    }

    private static boolean hasRaft(TestNode node) {
        return node.get("/api/v2/session").json().get("hasRaft").asBoolean();
    }
}
