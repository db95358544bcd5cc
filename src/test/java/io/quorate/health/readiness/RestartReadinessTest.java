package io.quorate.health.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.ServiceHealth;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartReadinessTest {

    @ParameterizedTest
    @CsvSource({
        "RELOAD_FAILED, '', true",
        "CERTIFICATE_EXPIRED, the certificate node.crt expired at 2026-01-01T00:00:00Z, true",
        "CERTIFICATE_CRITICAL, the certificate node.crt expires at 2036-01-01T00:00:00Z, false",
        "CLOCK_SKEW, '', false"
    })
    void aFollowerThatCouldNotStartAgainIsADefect(HealthProblem.Code code, String message, boolean isDefect) {
        MemberHealth leader = new MemberHealth("n1", true, true, true, true, Optional.of(List.of()));
        MemberHealth follower = new MemberHealth(
                "n2", false, false, true, true, Optional.of(List.of(new HealthProblem(code, message))));

        assertThat(LeaderHealth.defect(new ServiceHealth(List.of(leader, follower), true))
                        .isPresent())
                .isEqualTo(isDefect);
    }
}
