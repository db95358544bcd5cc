package io.quorate.http;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.jobs.Job;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Not even an administrator's request creates or alters the state that Quorate keeps for itself. */
class ReservedStateTest {

    private static final Set<String> REMOVABLE = Set.of(
            "incomplete-data",
            "data-error",
            "reused-gtids",
            "copy-pending",
            "role-before-restart",
            "writable-before-restart",
            "lost-commits",
            "intact-restart",
            "lossless-until",
            "relaxed-syncing",
            "gtids-off",
            "uncompared-gtids",
            "semi-sync-pending",
            "replaced-source",
            "undo-pending");

    private final TestNode node = new TestNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private Map<String, String> tags() {
        return node.log.state().tagsOf(key("db2"));
    }

    private static HttpRequest put(String path, String body) {
        return HttpRequest.PUT("/api/v2/" + path).withEntity(body.replace('\'', '"'));
    }

    private static List<HttpRequest> settingRequests(String name) {
        return List.of(
                HttpRequest.GET("/api/tag/db2/3306/" + name + "/v"),
                HttpRequest.GET("/api/tag/db2/3306?tag=%20" + name + "%20%3Dv"),
                put("instances/db2:3306/tags/" + name, "{'value':'v'}"),
                put("instances/db2:3306/tags/" + name + "?dryRun=true", "{'value':'v'}"));
    }

    private void assertRefused(HttpRequest request) {
        int proposals = node.log.proposedChanges().size();
        assertThat(node.send(request).status()).as("%s", request.getUri()).isGreaterThanOrEqualTo(400);
        assertThat(node.log.proposedChanges()).hasSize(proposals);
    }

    @Test
    void onlyIncompleteDataCanBeSet() {
        for (ReservedTags.Row row : ReservedTags.rows()) {
            settingRequests(row.name().toUpperCase(Locale.ROOT)).forEach(this::assertRefused);
            if (!row.name().equals("incomplete-data")) {
                settingRequests(row.name()).forEach(this::assertRefused);
            }
        }
        assertThat(settingRequests("incomplete-data"))
                .allSatisfy(request -> assertThat(node.send(request).status()).isEqualTo(200));
        assertThat(tags()).isEqualTo(Map.of("incomplete-data", "v"));
    }

    @Test
    void aRecordedGapCannotBeOverwritten() {
        node.log.propose(new MetadataChange.PutTag(key("db2"), "incomplete-data", "diverged"));

        settingRequests("incomplete-data").forEach(this::assertRefused);
    }

    @Test
    void onlyTheDocumentedTagsCanBeRemoved() {
        Job job = SampleJobs.takeover("c1", "shop", key("db1")).withId(1);
        node.log.propose(new JobChange.CreateJob(job));
        for (ReservedTags.Row row : ReservedTags.rows()) {
            String name = row.name();
            String value = row.type() == PendingRestart.class
                    ? job.label() + " on shop"
                    : TestTags.releasedTags(key("db2"))
                            .filter(tag -> tag.name().equals(name))
                            .findFirst()
                            .orElseThrow()
                            .value();
            for (HttpRequest request : List.of(
                    HttpRequest.GET("/api/untag/db2/3306/" + name),
                    HttpRequest.GET("/api/untag-all/" + name + "/"
                            + value.replace(" ", "%20").replace("/", "%2F")),
                    HttpRequest.DELETE("/api/v2/instances/db2:3306/tags/" + name),
                    HttpRequest.DELETE("/api/v2/tags/" + name))) {
                node.log.propose(new MetadataChange.PutTag(key("db2"), name, value));
                int status = node.send(request).status();

                assertThat(status < 400).as("%s", request.getUri()).isEqualTo(REMOVABLE.contains(name));
                assertThat(tags().containsKey(name)).isEqualTo(!REMOVABLE.contains(name));
            }
        }
    }

    @Test
    void aRestartTagWithoutAJobCanBeRemoved() {
        node.log.propose(new MetadataChange.PutTag(key("db2"), "restart-pending", "job 7 (rolling-restart) on shop"));

        node.get("/api/untag/db2/3306/restart-pending");

        assertThat(tags()).isEmpty();
    }

    @Test
    void aDowntimeCannotPoseAsThatOfARecoveryOrAJob() {
        node.log.propose(new ClusterChange.RegisterCluster("db1:3306", "c1", "shop", new TreeSet<>()));
        for (String path : List.of("instances/db2:3306/downtime", "clusters/shop/downtime")) {
            assertRefused(put(path, "{'reason':' lost-in-recovery '}"));
            assertRefused(put(path, "{'owner':'quorate','reason':'job 7 (rolling-restart) on shop'}"));
            assertThat(node.send(put(path, "{'owner':'dba','reason':'job 7 (rolling-restart) on shop'}"))
                            .status())
                    .isEqualTo(200);
        }
        assertRefused(HttpRequest.GET("/api/begin-downtime/db2/3306/dba/lost-in-recovery"));
    }

    @Test
    void aMaintenanceCannotPoseAsTheLockOfAnOperation() {
        assertRefused(put("instances/db2:3306/maintenance", "{'reason':'move (operation lock)'}"));
    }

    @Test
    void theProgressOfTheFirstImportCannotBeSet() {
        assertRefused(put("hosts/*/attributes/quorate-import", "{'value':'v'}"));
        assertThat(node.send(put("hosts/db2/attributes/quorate-import", "{'value':'v'}"))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void theIdOfTheKeyValueStoreCannotBeWritten() {
        assertRefused(HttpRequest.POST("/hraftd/key").withEntity("{\"a\":\"b\",\"quorate/series\":\"1\"}"));
        assertRefused(HttpRequest.DELETE("/hraftd/key/quorate/series"));
        assertThat(node.send(HttpRequest.POST("/hraftd/key").withEntity("{\"quorate/other\":\"1\"}"))
                        .status())
                .isEqualTo(200);
    }
}
