package io.quorate.app.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import io.quorate.consensus.statemachine.UserChange;
import io.quorate.health.findings.TestFleet;
import io.quorate.http.SampleUsers;
import io.quorate.http.TestNode;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.users.Grant;
import io.quorate.model.users.Identity;
import io.quorate.model.users.NamedUser;
import io.quorate.model.users.Role;
import io.quorate.service.users.ApiTokens;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenCheckTest {

    private final TestFleet fleet = new TestFleet();
    private final ApiTokens tokens = ApiTokens.of(fleet.ports, SampleUsers.DEFAULT.directory());
    private final TokenCheck check = new TokenCheck(fleet.ports);

    private String create(int days) {
        Identity admin = SampleUsers.DEFAULT
                .directory()
                .identityOf(NamedUser.local("admin"))
                .orElseThrow();
        return tokens.create(
                        admin,
                        "prometheus",
                        new Grant(Role.VIEWER, Optional.empty()),
                        Duration.ofDays(days).toSeconds())
                .toCompletableFuture()
                .join()
                .secret()
                .reveal();
    }

    private String createAndUseAfter(int lifetimeDays, int ageDays) {
        String secret = create(lifetimeDays);
        fleet.advance(Duration.ofDays(ageDays));
        assertThat(tokens.authenticate(secret)).isPresent();
        return secret;
    }

    @ParameterizedTest
    @CsvSource({"30, 0, false", "30, 22, false", "30, 23, true", "365, 334, false", "365, 336, true", "6, 5, false"})
    void warnsInTheLast30DaysAndTheLastQuarter(int lifetimeDays, int ageDays, boolean isReported) {
        createAndUseAfter(lifetimeDays, ageDays);

        assertThat(check.tick().isPresent()).isEqualTo(isReported);
    }

    @Test
    void namesTheTokenButNotItsSecretUntilItIsRevoked() {
        String secret = createAndUseAfter(30, 25);
        assertThat(check.tick().map(HealthProblem::message).orElseThrow())
                .contains("prometheus", SampleUsers.idOf(secret))
                .doesNotContain(secret.substring(secret.lastIndexOf('_')));

        fleet.apply(new UserChange.RevokeApiToken(SampleUsers.idOf(secret)));

        assertThat(tokens.authenticate(secret)).isEmpty();
        assertThat(check.tick()).isEmpty();
    }

    @Test
    void aTokenIsNotInUseAfterEightDaysOrThroughAWrongSecret() {
        String secret = createAndUseAfter(365, 340);
        fleet.advance(Duration.ofDays(7));
        assertThat(check.tick()).isPresent();

        fleet.advance(Duration.ofDays(1));
        assertThat(tokens.authenticate("qrt_" + SampleUsers.idOf(secret) + "_" + "0".repeat(64)))
                .isEmpty();

        assertThat(check.tick()).isEmpty();
    }

    @Test
    void anExpiredTokenIsRefusedButReportedWhileAClientSendsIt() {
        String secret = createAndUseAfter(30, 29);
        fleet.advance(Duration.ofDays(2));
        fleet.apply(new UserChange.RevokeApiToken(SampleUsers.idOf(secret)));

        assertThat(tokens.authenticate(secret)).isEmpty();
        assertThat(check.tick()).isPresent();

        fleet.advance(Duration.ofHours(1));
        assertThat(check.tick()).isEmpty();
    }

    @Test
    void aRequestWithATokenCountsAsItsUse() {
        try (TestNode node = TestNode.audited(SampleUsers.DEFAULT.settings())) {
            String secret = SampleUsers.createToken(node, SampleUsers.basic("admin"), "viewer");
            assertThat(node.ports.tokenUses().token(SampleUsers.idOf(secret))).isEmpty();

            node.send(HttpRequest.GET("/api/v2/clusters").addHeader(SampleUsers.bearer(secret)));

            assertThat(node.ports.tokenUses().token(SampleUsers.idOf(secret))).isPresent();
        }
    }
}
