package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.users.Permissions;
import io.quorate.service.Downtimes;
import io.quorate.service.Rejected;
import io.quorate.service.Services;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Services that are called directly, without HTTP, share their state and audit log with the APIs. */
class ServicesTest {

    @Test
    void directCallAppliesDefaultsValidatesInputAndIsAudited() {
        HttpSettings settings = HttpSettingsFixtures.onLoopback(0);
        InstanceKey key = new InstanceKey("db2", 3306);
        try (TestNode node = TestNode.audited(settings)) {
            Services services = new Services(node.ports, settings.serviceOptions());
            Downtimes downtimes = services.downtimes();
            Function<Duration, Downtime> beginDowntime = duration -> TestNode.await(services.runAudited(
                    "begin-downtime",
                    Optional.of(key),
                    "ann",
                    Permissions.ADMIN,
                    "begun",
                    origin -> downtimes.begin(origin, key, downtimes.period("ann", "upgrade", duration))));

            assertThat(beginDowntime.apply(Duration.ZERO).ends()).isEqualTo(TestNode.NOW.plusSeconds(600));
            assertThatThrownBy(() -> beginDowntime.apply(Duration.ofSeconds(-1)))
                    .hasRootCauseInstanceOf(Rejected.class);

            assertThat(node.get("/api/v2/instances/db2/downtime")
                            .json()
                            .path("owner")
                            .asText())
                    .isEqualTo("ann");
            JsonNode audit = node.get("/api/v2/audit").json();
            assertThat(audit.findValuesAsText("by")).containsExactly("ann", "ann");
            assertThat(audit.findValuesAsText("message")).contains("begun").anyMatch(text -> text.startsWith("failed"));
        }
    }
}
