package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.AnalyzerFixtures;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.observe.readmodel.ProbeSample;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the order of the API v2 lists that are paged by time. */
class ApiV2TimeOrderTest {

    private static final Instant WHOLE_SECOND =
            TestNode.NOW.truncatedTo(ChronoUnit.SECONDS).minusSeconds(2);

    /** {@link Instant#toString} prints these with 0, 3 and 6 fractional digits, which sort in reverse as text. */
    private static final List<Instant> TIMES =
            List.of(WHOLE_SECOND, WHOLE_SECOND.plusMillis(100), WHOLE_SECOND.plusNanos(100_500_000));

    private final TestNode node = new TestNode();

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void probesWithinTheSameSecondAreListedOldestFirst() {
        for (int i = 0; i < TIMES.size(); i++) {
            node.readModel
                    .probes()
                    .add(new ProbeSample(
                            TIMES.get(i),
                            SampleServers.key("host" + i),
                            Duration.ZERO,
                            Duration.ZERO,
                            Duration.ZERO,
                            Optional.empty()));
        }

        assertThat(instancesOnAllPages("probes?seconds=60&limit=1"))
                .containsExactly("host0:3306", "host1:3306", "host2:3306");
    }

    @Test
    void diagnosisChangesWithinTheSameSecondAreListedOldestFirst() {
        for (int i = 0; i < TIMES.size(); i++) {
            publishPrimaryFailure("host" + i, TIMES.get(i));
        }

        assertThat(instancesOnAllPages("analysis/changes?limit=1"))
                .containsExactly("host0:3306", "host1:3306", "host2:3306");
    }

    private void publishPrimaryFailure(String host, Instant failedAt) {
        String replica = host + "-replica";
        Topology topology = SampleServers.topology(
                host + ":3306",
                SampleServers.failedProbe(SampleServers.primary(host, host, replica)),
                SampleServers.successfulProbe(SampleServers.brokenReplica(replica, host)));
        List<Diagnosis> diagnoses = AnalyzerFixtures.analyze(topology, AnalysisSettings.DEFAULT, TestNode.NOW);
        AnalysisChangelog changelog = AnalysisChangelog.EMPTY
                .updatedWith(topology, List.of(), failedAt.minusSeconds(5))
                .updatedWith(topology, diagnoses, failedAt);
        node.readModel.publish(topology, diagnoses, changelog, Map.of());
    }

    private List<String> instancesOnAllPages(String firstPage) {
        List<String> instances = new ArrayList<>();
        String link = "/api/v2/" + firstPage;
        while (link != null) {
            JsonNode page = node.get(link).json();
            page.path("items")
                    .forEach(item -> instances.add(item.path("instance").asText()));
            link = page.path("next").textValue();
        }
        return instances;
    }
}
