package io.quorate.http;

import static io.quorate.control.observe.readmodel.SampleServers.key;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.WorkState;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every response is also checked against the OpenAPI document. */
class JobsOverHttpTest {

    private static final String ON_SHOP = "{'kind':'takeover','clusters':['shop']}";

    private final TestNode node = TestNode.audited(HttpSettingsFixtures.onLoopback(0));
    private final OpenApiValidator validator =
            new OpenApiValidator(node.get("/api/v2/openapi.json").json());

    @BeforeEach
    void registerClusters() {
        node.log.propose(new ClusterChange.RegisterCluster("db1:3306", "c1", "shop", new TreeSet<>()));
        node.log.propose(new ClusterChange.RegisterCluster("pay1:3306", "c2", "pay1:3306", new TreeSet<>()));
        node.log.propose(new MetadataChange.PutTag(key("db2"), "env", "staging"));
        node.log.propose(new MetadataChange.PutTag(key("pay1"), "env", "live"));
        node.log.propose(new MetadataChange.PutTag(key("pay2"), "frozen", ""));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private TestNode.Response send(HttpRequest request) {
        TestNode.Response response = node.send(request);
        validator.check(
                request.method().value(),
                request.getUri().getPathString(),
                response.status(),
                response.contentType(),
                response.body());
        return response;
    }

    private static HttpRequest postRequest(String path, String body) {
        return HttpRequest.POST("/api/v2/" + path).withEntity(body.replace('\'', '"'));
    }

    private TestNode.Response post(String path, String body) {
        return send(postRequest(path, body));
    }

    private JsonNode get(String path) {
        return send(HttpRequest.GET("/api/v2/" + path)).json();
    }

    private List<Job> storedJobs() {
        return node.log.state().jobRegistry().jobs();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'clusters':['shop']                     | c1
            'clusters':['pay2','db2:3306','shop']   | c2 c1
            'clusters':['sh*']                      | c1
            'clusters':['*']                        | c2 c1
            'clusters':['alias~=^s.op$']            | c1
            'tag':'env=staging'                     | c1
            'tag':'env'                             | c2 c1
            'tag':'~frozen'                         | c1
            'tag':'~env=staging'                    | c2
            'clusters':['*'],'tag':'env,frozen'     | c2
            """)
    void selectsClusters(String selection, String ids) {
        assertThat(post("jobs", "{'kind':'drill'," + selection + "}").status()).isEqualTo(201);

        assertThat(storedJobs().get(0).request().clusterIds()).containsExactly(ids.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'kind':'drill'                                         | 400
            'kind':'reboot','clusters':['shop']                    | 400
            'kind':'evacuate','clusters':[]                        | 400
            'kind':'evacuate','clusters':['']                      | 400
            'kind':'evacuate','tag':''                             | 400
            'kind':'drill','clusters':['alias~=(']                 | 400
            'kind':'drill','clusters':['alias~=']                  | 400
            'kind':'drill','clusters':['shop'],'windowSeconds':60  | 400
            'kind':'drill','clusters':['shop','shpo']              | 404
            'kind':'drill','clusters':['shop','hop*']              | 404
            'kind':'drill','clusters':['s.o*']                     | 404
            'kind':'drill','clusters':['shop'],'tag':'frozen'      | 404
            'kind':'drill','clusters':['shop'],'planId':'other'    | 409
            """)
    void refusesARequestWithoutStoringAJob(String fields, int status) {
        assertThat(post("jobs", "{" + fields + "}").status()).isEqualTo(status);
        assertThat(storedJobs()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "2026-03-02 03:00 Europe/Berlin, 2026-03-02T02:00:00Z",
        "2026-07-01T03:00 Europe/Berlin, 2026-07-01T01:00:00Z",
        "2026-10-25T02:30+02:00, 2026-10-25T00:30:00Z",
        "2026-03-15 12:00:01 UTC, 2026-03-15T12:00:01Z",
        "2026-03-15T07:01-05:00, 2026-03-15T12:01:00Z"
    })
    void schedulesAJob(String at, String instant) {
        JsonNode job = post("jobs", "{'kind':'takeover','clusters':['shop'],'at':'" + at + "'}")
                .json();

        assertThat(job.path("state").asText()).isEqualTo("scheduled");
        assertThat(Instant.parse(job.at("/schedule/at").asText())).isEqualTo(instant);
    }

    @ParameterizedTest
    @CsvSource({
        "2026-03-02 03:00, no time zone",
        "03:00, not a date",
        "2026-02-30 03:00 UTC, not a valid date",
        "2026-03-02 03:00 Berlin, unknown time zone",
        "2026-03-01T10:00Z, has passed",
        "2027-04-01T10:00Z, more than a year",
        "2026-03-29 02:30 Europe/Berlin, does not exist",
        "2026-10-25 02:30 Europe/Berlin, 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00"
    })
    void refusesAnUnclearTime(String at, String cause) {
        TestNode.Response response = post("jobs", "{'kind':'takeover','clusters':['shop'],'at':'" + at + "'}");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("detail").asText()).contains(cause);
        assertThat(storedJobs()).isEmpty();
    }

    @Test
    void acceptsTheJavaClientsTimeInTheHourThatOccursTwice() {
        ZonedDateTime time = Instant.parse("2026-10-25T01:30:00Z").atZone(ZoneId.of("Europe/Berlin"));

        post("jobs", io.quorate.client.JobRequest.drill().on("shop").at(time).toString());

        assertThat(storedJobs().get(0).request().schedule().orElseThrow().at()).isEqualTo(time.toInstant());
    }

    @Test
    void aDryRunStoresNothingAndItsPlanCanRun() {
        JsonNode plan = post("jobs?dryRun=true", ON_SHOP).json();
        assertThat(plan.path("canStart").asBoolean()).isTrue();
        assertThat(plan.at("/clusters/0/steps")).hasSize(1);
        assertThat(storedJobs()).isEmpty();

        String planId = plan.path("planId").asText();
        assertThat(post("jobs", ON_SHOP.replace("}", ",'planId':'" + planId + "'}"))
                        .status())
                .isEqualTo(201);
    }

    @Test
    void aRetryStartsNoSecondJob() {
        HttpRequest request = postRequest("jobs", ON_SHOP).addHeader(RawHeader.create("X-Request-Id", "once"));

        assertThat(send(request).json()).isEqualTo(send(request).json());
        assertThat(storedJobs()).hasSize(1);
    }

    @Test
    void resolvesTheTarget() {
        post("jobs", "{'kind':'takeover','clusters':['shop'],'parameters':{'target':'db2'}}");

        assertThat(storedJobs().get(0).request().parameter("target")).contains("db2:3306");
    }

    @Test
    void showsWhyAJobStoppedAndControlsIt() {
        post("jobs", ON_SHOP);
        assertThat(post("jobs/1/pause", "").json().path("state").asText()).isEqualTo("paused");
        assertThat(post("jobs/1/resume", "").json().path("state").asText()).isEqualTo("running");
        node.log.propose(new JobChange.BeginJobStep(1, "c1", 0, 1, TestNode.NOW));
        node.log.propose(new JobChange.RecordJobStep(
                1, "c1", 0, 1, WorkState.STOPPED, "db2 lags", new TreeMap<>(), TestNode.NOW));

        JsonNode job = get("jobs/1");
        assertThat(job.path("state").asText()).isEqualTo("stopped");
        assertThat(job.path("message").asText()).contains("db2 lags");
        assertThat(job.path("work").at("/0/steps/0/state").asText()).isEqualTo("stopped");
        assertThat(post("jobs/1/pause", "").status()).isEqualTo(409);
        assertThat(post("jobs/1/cancel", "").json().path("state").asText()).isEqualTo("cancelling");
        assertThat(post("jobs/2/cancel", "").status()).isEqualTo(404);
        assertThat(post("jobs/last/cancel", "").status()).isEqualTo(400);
        assertThat(get("clusters/shop/timeline").findValuesAsText("summary"))
                .contains("Started job 1 (takeover)", "Paused job 1 (takeover)", "Cancelled job 1 (takeover)");
    }

    @Test
    void listsJobsByClusterAndState() {
        post("jobs", ON_SHOP);
        post("jobs", "{'kind':'drill','clusters':['pay1']}");
        post("jobs/1/cancel", "");

        assertThat(get("jobs").findValuesAsText("id")).containsExactly("2", "1");
        assertThat(get("jobs?cluster=db2:3306").findValuesAsText("id")).containsExactly("1");
        assertThat(get("jobs?state=open").findValuesAsText("id")).containsExactly("2");
        assertThat(get("jobs?state=cancelled").findValuesAsText("id")).containsExactly("1");
    }
}
