package io.quorate.http;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.plan.provision.Rebuild;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A change must not take {@code app1} for {@code app10.lan}. */
class ExactNamesTest {

    private static final String PRIMARY = "main10.lan";
    private static final String REPLICA = "app10.lan";

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = startNode();
    }

    private static TestNode startNode() {
        TestNode newNode = new TestNode();
        publishUnanalyzed(
                newNode.readModel,
                SampleServers.topology(
                        PRIMARY + ":3306",
                        SampleServers.successfulProbe(SampleServers.primary(PRIMARY, "blog", REPLICA)),
                        SampleServers.successfulProbe(SampleServers.replica(REPLICA, PRIMARY))));
        return newNode;
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void forgetRequests() {
        node.operations.requests.clear();
    }

    private static List<String> hostsOperatedOn(TestNode testNode) {
        return testNode.operations.requests.stream()
                .flatMap(request -> request.operation().namedServers().stream())
                .map(InstanceKey::host)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rebuild/app1/3306?erase=true",
                "rebuild/app10/3306?erase=true",
                "rebuild/app1/3306?erase=true&dryRun=true",
                "rebuild/app10.lan/3306/main1/3306?erase=true",
                "add-replica/app1/3306/main10.lan/3306?erase=true",
                "add-replica/app10.lan/3306/main1/3306?erase=true",
                "add-replica/main1/app10.lan/3306?erase=true",
                "add-replica/blog/app1/3306?erase=true&dryRun=true",
                "rejoin/app1/3306/main10.lan/3306?clone=true",
                "rejoin/app10.lan/3306/main1/3306?clone=true",
                "gtid-errant-reset-master/app1/3306",
                "gtid-errant-reset-master/app1/3306?keep=00000000-0000-0000-0000-000000000001:1",
                "purge-binary-logs/app1/3306/latest",
                "reset-replica/app1/3306",
                "reset-slave/pp10/3306",
                "stop-replica/app1/3306",
                "stop-replica/p10.lan/3306",
                "relocate/app10/3306/main1/3306",
                "rejoin/app1/3306/main10/3306",
                "recover/main1/3306",
                "recover/main10/3306/app1/3306",
                "graceful-master-takeover/main1",
                "graceful-master-takeover/blog/app1/3306",
                "force-master-failover/main1",
                "begin-downtime/app1/3306/me/why",
                "begin-cluster-downtime/main1/me/why",
                "begin-maintenance/app1/3306/me/why",
                "register-candidate/app1/3306/prefer",
                "tag/app1/3306?tag=a",
                "forget/app1/3306",
                "forget-cluster/main1",
                "set-cluster-alias/main1?alias=x",
                "ack-recovery/cluster/main1?comment=x",
                "submit-pool-instances/web?instances=app1"
            })
    void apiV1RefusesAPartialNameAndNamesTheSimilarServer(String path) {
        ReplicatedState before = node.log.state();

        TestNode.Response response = node.get("/api/" + path);

        assertThat(node.log.state()).isEqualTo(before);
        assertThat(hostsOperatedOn(node)).isEmpty();
        assertThat(response.json().path("Code").asText()).isEqualTo("ERROR");
        assertThat(response.json().path("Message").asText()).contains("10.lan:3306");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rebuild         | app1      | "main10.lan" | "erase":"true"
            rebuild         | app10.lan | "main1"      | "erase":"true"
            add-replica     | app1      | "main10.lan" | "erase":"true"
            rejoin          | app1      | "main10.lan" | "isCloned":"true"
            forget-errant   | app10     | null         | ''
            restore-history | app1      | null         | "kept":""
            purge-logs      | app1      | null         | ''
            reset-replica   | app1      | null         | ''
            stop-replica    | app1      | null         | ''
            relocate        | app10     | "main1"      | ''
            """)
    void apiV2RefusesAPartialName(String operation, String instance, String target, String options) {
        TestNode.Response response = node.send(
                HttpRequest.POST("/api/v2/operations").withEntity("""
                        {"operation":"%s","instance":"%s","target":%s,"options":{%s}}""".formatted(operation, instance, target, options)));

        assertThat(hostsOperatedOn(node)).isEmpty();
        assertThat(response.status()).as(response.body()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({
        "rebuild/app10.lan/3306?erase=true, app10.lan main10.lan",
        "rebuild/APP10.lan/3306/shop-vip/3306?erase=true, app10.lan db1",
        "add-replica/main10.lan/app10.lan/3306, app10.lan main10.lan",
        "purge-binary-logs/app10/3306/latest, app10.lan",
        "reset-replica/app10/3306, app10.lan",
        "rejoin/app10/3306/main10/3306, app10.lan main10.lan",
        "stop-replica/app10/3306, app10.lan"
    })
    void otherNamesStillResolve(String path, String hosts) {
        node.get("/api/" + path);

        assertThat(hostsOperatedOn(node)).containsExactly(hosts.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PUT    | instances/app1/downtime | {"reason":"why"}
            PUT    | instances/app1/tags/a   | {"value":"b"}
            PATCH  | clusters/main1/policy   | {"settings":{"onReturn":"attach"}}
            POST   | clusters/main1/takeover | {}
            DELETE | clusters/main1          | ''
            """)
    void apiV2ChangesNothingUnderAPartialName(String method, String path, String body) {
        ReplicatedState before = node.log.state();

        TestNode.Response response = node.send(HttpRequest.create("/api/v2/" + path)
                .withMethod(HttpMethods.lookup(method).orElseThrow())
                .withEntity(body));

        assertThat(response.status()).as(response.body()).isEqualTo(404);
        assertThat(response.body()).contains("10.lan:3306");
        assertThat(node.log.state()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "instance/app1/3306",
                "cluster/main1",
                "tags/app1/3306",
                "v2/instances/app1",
                "v2/instances/app1/tags",
                "v2/clusters/main1",
                "v2/clusters/main1/policy",
                "v2/cluster/main1"
            })
    void aReadAcceptsAnyPartOfAName(String path) {
        assertThat(node.get("/api/" + path).status()).isEqualTo(200);
    }

    @Test
    void leadingLabelsSelectAHostButNotAnAddress() {
        try (TestNode ownNode = new TestNode()) {
            publishUnanalyzed(
                    ownNode.readModel,
                    SampleServers.topology(
                            "10.1.2.3:3306",
                            SampleServers.successfulProbe(
                                    SampleServers.primary("10.1.2.3", "blog", "app1.lan", REPLICA)),
                            SampleServers.successfulProbe(SampleServers.replica("app1.lan", "10.1.2.3")),
                            SampleServers.successfulProbe(SampleServers.replica(REPLICA, "10.1.2.3"))));

            ownNode.get("/api/set-read-only/10.1.2/3306");
            ownNode.get("/api/stop-replica/app1/3306");

            assertThat(hostsOperatedOn(ownNode)).containsExactly("app1.lan");
            assertThat(ownNode.get("/api/v2/instances/app1").body()).contains("app1.lan:3306");
        }
    }

    @Test
    void aDiscoveryTakesPartOfAKnownNameForANewServer() {
        try (TestNode ownNode = startNode()) {
            ownNode.get("/api/discover/app1/3306");
            ownNode.send(HttpRequest.POST("/api/v2/instances").withEntity("{\"instance\":\"main1\"}"));

            assertThat(ownNode.log.state().fleet().known())
                    .contains(SampleServers.key("app1"), SampleServers.key("main1"));
        }
    }

    @Test
    void aDonorIsTakenAsWritten() {
        node.get("/api/rebuild/app10.lan/3306?erase=true&donor=main1:3306");

        assertThat(((Rebuild) node.operations.requests.get(0).operation())
                        .options()
                        .donor())
                .contains(SampleServers.key("main1"));
    }

    @Test
    void addReplicaAddsTheNewServer() {
        try (TestNode ownNode = startNode()) {
            ownNode.get("/api/add-replica/blog/app1/3306?erase=true");

            assertThat(hostsOperatedOn(ownNode)).containsExactly("app1", PRIMARY);
        }
    }

    /** API v1 shows no remedy, and the name of the similar server alone would point the user at the wrong server. */
    @Test
    void aDryRunForANewServerExplainsHowToDiscoverIt() {
        assertThat(node.get("/api/add-replica/blog/app1/3306?dryRun=true").body())
                .contains("discover --exact app1:3306");
    }

    @Test
    void exactReadsAndDiscoveriesIgnoreASimilarServer() {
        try (TestNode ownNode = startNode()) {
            assertThat(ownNode.get("/api/instance/app1/3306?exact=true").status())
                    .isNotEqualTo(200);
            assertThat(ownNode.get("/api/v2/instances/app1?exact=true").status())
                    .isEqualTo(404);

            ownNode.get("/api/discover/app1/3306?exact=true");
            ownNode.send(HttpRequest.POST("/api/v2/instances?exact=true").withEntity("{\"instance\":\"main1\"}"));

            assertThat(ownNode.log.state().fleet().known())
                    .contains(SampleServers.key("app1"), SampleServers.key("main1"));
        }
    }

    /** The client reads the copy while it waits for a new leader, which may not have probed the server yet. */
    @Test
    void aMonitoredNameIsNotExpandedBeforeItsFirstProbe() {
        try (TestNode ownNode = startNode()) {
            ownNode.log.propose(new FleetChange.Discover(new TreeSet<>(List.of(SampleServers.key("app1")))));

            assertThat(ownNode.get("/api/v2/instances/app1/copy").body()).contains("app1:3306");
        }
    }
}
