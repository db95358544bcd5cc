package io.quorate.http;

import static io.quorate.http.SampleUsers.basic;
import static io.quorate.http.SampleUsers.bearer;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.UserChange;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.http.auth.CurrentRights;
import io.quorate.http.auth.UnixGroups;
import io.quorate.model.jobs.Job;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who is recorded with jobs and operations, which rights that record has later, and how many jobs a user may store. */
class WorkRightsTest {

    private static final SampleUsers USERS = SampleUsers.DEFAULT;

    private final TestNode node = new TestNode(USERS.settings());

    @TempDir
    private Path etc;

    @BeforeEach
    void registerClusters() {
        node.log.propose(new ClusterChange.RegisterCluster("db1:3306", "c1", "shop", new TreeSet<>()));
        node.log.propose(new ClusterChange.RegisterCluster("pay1:3306", "c2", "pay1:3306", new TreeSet<>()));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private boolean mayOperate(Authentication authentication, String principal, String host) {
        return new CurrentRights(() -> authentication, new UnixGroups(etc), node.readModel, node.ports.clock())
                .mayOperateOnClusterOf(principal, key(host))
                .isAllowed();
    }

    private boolean mayOperate(SampleUsers users, String principal, String host) {
        return mayOperate(users.authentication(/* isReadOnly= */ false), principal, host);
    }

    private int schedule(HttpHeader credentials, String primary, Duration delay) {
        String body = "{\"kind\":\"takeover\",\"clusters\":[\"" + primary + ":3306\"],\"at\":\""
                + TestNode.NOW.plus(delay) + "\"}";
        return node.send(HttpRequest.POST("/api/v2/jobs").withEntity(body).addHeader(credentials))
                .status();
    }

    private String principalOfNewJob(HttpHeader credentials) {
        assertThat(schedule(credentials, "db1", Duration.ofMinutes(1))).isLessThan(300);
        List<Job> jobs = node.log.state().jobRegistry().jobs();
        return jobs.get(jobs.size() - 1).principal();
    }

    @Test
    void aLocalUserHasOnlyTheCurrentRoles() {
        String principal = principalOfNewJob(basic("shop-operator"));

        assertThat(mayOperate(USERS, principal, "db2")).isTrue();
        assertThat(mayOperate(USERS, principal, "pay1")).isFalse();
        assertThat(mayOperate(USERS, principal, "unknown")).isFalse();
        assertThat(mayOperate(USERS.withRole("shop-operator", "viewer"), principal, "db2"))
                .isFalse();
        assertThat(mayOperate(USERS.without("shop-operator"), principal, "db2")).isFalse();
    }

    @Test
    void aTokenEndsWithItsOwnersRoleItsRevocationOrItsExpiry() {
        String revoked = SampleUsers.createToken(node, basic("admin"), "operator");
        String ofRevoked = principalOfNewJob(bearer(revoked));
        String principal = principalOfNewJob(bearer(SampleUsers.createToken(node, basic("admin"), "operator")));
        node.log.propose(new UserChange.RevokeApiToken(SampleUsers.idOf(revoked)));

        assertThat(mayOperate(USERS, ofRevoked, "db1")).isFalse();
        assertThat(mayOperate(USERS, principal, "db1")).isTrue();
        assertThat(mayOperate(USERS.without("admin"), principal, "db1")).isFalse();
        node.advanceClock(Duration.ofDays(1));
        assertThat(mayOperate(USERS, principal, "db1")).isFalse();
    }

    @Test
    void aJobThatWouldStartAfterItsTokenExpiresIsRefused() {
        HttpHeader token = bearer(SampleUsers.createToken(node, basic("admin"), "operator"));

        assertThat(schedule(token, "db1", Duration.ofDays(1))).isEqualTo(403);
    }

    @Test
    void theNodesAccountKeepsItsRights() {
        assertThat(mayOperate(USERS, principalOfNewJob(basic(SampleUsers.NODE_ACCOUNT)), "pay1"))
                .isTrue();
    }

    @Test
    void aProvidersUserNeverGetsTheRolesOfALocalNamesake() {
        Principal user = new Principal.User(new NamedUser(SampleUsers.ISSUER, "7, é;", "admin", List.of("a b", "")));
        assertThat(Principal.parse(user.toText())).contains(user);

        assertThat(mayOperate(USERS, user.toText(), "db1")).isFalse();
        assertThat(mayOperate(USERS.withRole("oidc:7, é;", "operator"), user.toText(), "db1"))
                .isTrue();
    }

    @Test
    void operationsCarryTheirSenderInBothApis() {
        String token = SampleUsers.createToken(node, basic("admin"), "operator");
        node.send(HttpRequest.GET("/api/stop-replica/db2/3306").addHeader(bearer(token)));
        node.send(HttpRequest.POST("/api/v2/operations")
                .withEntity("{\"operation\":\"relocate\",\"instance\":\"db2:3306\",\"target\":\"db3:3306\"}")
                .addHeader(bearer(token)));

        String expected = new Principal.Token(SampleUsers.idOf(token)).toText();
        assertThat(node.operations.requests)
                .extracting(OperationRequest::principal)
                .containsExactly(expected, expected);
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, name:, true",
        "NONE, token:0123, true",
        "TOKEN, name:eva, true",
        "BASIC, name:account, true",
        "BASIC, name:eva, false",
        "MULTI, name:readonly, false",
        "PROXY, name:eva, true",
        "PROXY, name:member, true",
        "PROXY, name:other, false",
        "PROXY, name:, false",
        "READ_ONLY, name:eva, false",
        "READ_ONLY, '', true",
        "BASIC, name:%zz, false",
        "BASIC, user:a, false"
    })
    void methodsWithoutRolesAskWhetherTheNameMayStillWrite(
            Authentication.Method method, String principal, boolean expected) throws IOException {
        Files.writeString(etc.resolve("group"), "dba:x:7:member\n");
        Authentication authentication =
                new Authentication(method, false, "account", "password", "X-User", List.of("eva"), List.of("dba"));

        assertThat(mayOperate(authentication, principal, "db1")).isEqualTo(expected);
    }

    @Test
    void anOperatorOfOneClusterCannotUseUpTheJobsOfOthers() {
        IntStream.range(0, 200).forEach(i -> schedule(basic("shop-operator"), "db1", Duration.ofMinutes(1)));

        assertThat(node.log.state().jobRegistry().open()).hasSize(20);
        assertThat(schedule(basic("shop-admin"), "db1", Duration.ofMinutes(1))).isEqualTo(409);
        assertThat(schedule(basic("operator"), "pay1", Duration.ofMinutes(1))).isLessThan(300);
        assertThat(schedule(basic("operator"), "db1", Duration.ofMinutes(1))).isLessThan(300);
    }
}
