package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.model.AuditRecord;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the client address in audit records. No socket is used: each address is only a request attribute. */
class AuditOriginTest {

    private final FakeNodeCluster raftCluster = FakeNodeCluster.ofThree();
    private final TestNode node = TestNode.audited(raftCluster);

    @AfterEach
    void stop() {
        node.close();
    }

    private void send(String remoteAddress, HttpRequest request) throws UnknownHostException {
        node.send(request.addAttribute(
                AttributeKeys.remoteAddress, RemoteAddress.create(InetAddress.getByName(remoteAddress))));
    }

    private List<AuditRecord> records() {
        return node.log.state().audits().records();
    }

    /** A follower of any version adds only these two headers when it forwards a request. */
    @ParameterizedTest
    @CsvSource({
        "10.0.0.2, n2, 10.0.0.7, 10.0.0.7 via 10.0.0.2",
        "127.0.0.1, named, 10.0.0.7, 10.0.0.7 via 127.0.0.1",
        "10.0.0.9, n2, 10.0.0.7, 10.0.0.9",
        "10.0.0.2, n9, 10.0.0.7, 10.0.0.2",
        "10.0.0.1, n1, 10.0.0.7, 10.0.0.1",
        "10.0.0.2, n2, not an address, 10.0.0.2"
    })
    void trustsXForwardedForOnlyFromARaftPeer(
            String remoteAddress, String forwardingMember, String forwardedFor, String expectedOrigin)
            throws UnknownHostException {
        raftCluster.putMember("named", "localhost:10008", "http://localhost:3000", true);
        send(
                remoteAddress,
                HttpRequest.GET("/api/tag/db1/3306/a/b")
                        .addHeader(RawHeader.create("X-Quorate-Forwarded", forwardingMember))
                        .addHeader(RawHeader.create("X-Forwarded-For", "10.9.9.9, " + forwardedFor)));
        assertThat(records()).extracting(AuditRecord::requestedBy).containsExactly(expectedOrigin);
    }

    @Test
    void keyWritesMembershipChangesAndSignInsAreAudited() throws UnknownHostException {
        String token = node.get("/api/generate-access-token/ann").details().asText();
        send("10.0.0.9", HttpRequest.GET("/web/access-token?publicToken=" + token));
        send("10.0.0.9", HttpRequest.POST("/hraftd/key").withEntity("{\"mysql/master/shop\":\"hunter2\"}"));
        send("10.0.0.9", HttpRequest.DELETE("/hraftd/key/other"));
        send("10.0.0.9", HttpRequest.DELETE("/hraftd/raft/remove").withEntity("{\"id\":\"n3\"}"));
        assertThat(records())
                .filteredOn(record -> record.requestedBy().equals("10.0.0.9"))
                .extracting(AuditRecord::type)
                .containsExactlyInAnyOrder("acquire-access-token", "put-key", "delete-key", "raft-remove");
        assertThat(records().toString())
                .contains("mysql/master/shop", "other", "n3")
                .doesNotContain("hunter2", token);
    }
}
