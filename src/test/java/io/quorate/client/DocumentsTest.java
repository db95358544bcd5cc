package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of response documents and server keys, and the encoding of paths. */
class DocumentsTest {

    private static final String FORECAST_JSON = """
            {"instance":"db1:3306","code":"dead_primary","isSupposed":false,"isRepaired":false,"obstacle":"cluster_filter",
             "checks":[{"gate":"evidence","result":"pass","seen":"3 replicas lost the primary","setBy":null,"remedy":null},
              {"gate":"cluster_filter","result":"fail","seen":"no filter matches","setBy":"RecoverMasterClusterFilters","remedy":"add a filter"}],
             "successor":null,"losses":[]}
            """;

    private static JsonNode json(String text) {
        try {
            return JsonTree.parse(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void parsesAServerAndToleratesUnknownFields() {
        Server server = Server.of(json("""
            {"Key":{"Hostname":"db2","Port":3306},"MasterKey":{"Hostname":"db1","Port":3306},
             "ReplicationIOThreadState":1,"ReplicationSQLThreadState":1,"IsLastCheckValid":true,
             "ReplicationLagSeconds":{"Int64":3,"Valid":true},"GtidErrant":"","Problems":["errant_gtid"],
             "LastSeenTimestamp":"2026-03-01 10:20:30","SomethingNew":{"a":[1,2.5,null,true]}}
            """));
        assertThat(server.key()).hasToString("db2:3306");
        assertThat(server.source()).contains(new ServerKey("db1", 3306));
        assertThat(server.isReplicating()).isTrue();
        assertThat(server.lagSeconds()).contains(3L);
        assertThat(server.errantGtids()).isEmpty();
        assertThat(server.lastSeen()).contains(Instant.parse("2026-03-01T10:20:30Z"));
        assertThat(JsonTree.text(server.document().path("SomethingNew"))).isEqualTo("{\"a\":[1,2.5,null,true]}");
    }

    @Test
    void lagAndSourceAreEmptyForAPrimary() {
        Server server = Server.of(json("{\"MasterKey\":{\"Hostname\":\"\",\"Port\":0},"
                + "\"ReplicationLagSeconds\":{\"Int64\":0,\"Valid\":false}}"));
        assertThat(server.lagSeconds()).isEmpty();
        assertThat(server.source()).isEmpty();
        assertThat(server.isReplicating()).isFalse();
    }

    @Test
    void parsesARecoveryWithoutASuccessor() {
        Recovery recovery = Recovery.of(json("{\"Id\":7,\"UID\":\"u\",\"AnalysisEntry\":{\"Analysis\":\"DeadMaster\"},"
                + "\"SuccessorKey\":null,\"AllErrors\":[\"\"],\"RecoveryEndTimestamp\":\"\",\"Acknowledged\":false}"));
        assertThat(recovery.successor()).isEmpty();
        assertThat(recovery.errors()).isEmpty();
        assertThat(recovery.ended()).isEmpty();
        assertThat(recovery.acknowledgedBy()).isEmpty();
    }

    /**
     * The readiness list contains only summaries. The document for a single cluster wraps the summary and adds a
     * failover forecast ({@link Outlook}) for the primary and for each intermediate source.
     */
    @Test
    void parsesClusterReadiness() {
        String summary = """
            {"cluster":"db1:3306","alias":"shop","state":"not_ready","sentence":"No recovery filter matches","obstacle":"cluster_filter",
             "remedy":"quorate-client policy shop set recoverPrimary=true","primary":"db1:3306","successor":"db2:3306",
             "risk":"nothing","warnings":[{"kind":"lag","sentence":"db3:3306 lags"}]}
            """;
        Readiness summaryReadiness = Readiness.of(json(summary));
        assertThat(summaryReadiness.isFine()).isFalse();
        assertThat(summaryReadiness.primary()).contains(new ServerKey("db1", 3306));
        assertThat(summaryReadiness.warnings()).containsExactly("db3:3306 lags");
        assertThat(summaryReadiness.outlooks()).isEmpty();
        Readiness detailedReadiness = Readiness.of(json("{\"summary\":" + summary + ",\"primary\":" + FORECAST_JSON
                + ",\"intermediates\":[{\"instance\":\"db3:3306\",\"obstacle\":null}]}"));
        assertThat(detailedReadiness.remedy()).isEqualTo(summaryReadiness.remedy());
        assertThat(detailedReadiness.outlooks())
                .extracting(Outlook::server)
                .map(ServerKey::host)
                .containsExactly("db1", "db3");
    }

    @Test
    void parsesTheReportOnWhyAClusterIsNotRecovered() {
        Why whyReport = Why.of(json("{\"cluster\":\"db1:3306\",\"alias\":\"shop\",\"remarks\":[],\"failures\":["
                + FORECAST_JSON + "],\"primary\":null,\"lastRecovery\":null,\"steps\":[]}"));
        assertThat(whyReport.primary()).isEmpty();
        assertThat(whyReport.failures()).singleElement().satisfies(failure -> {
            assertThat(failure.gates()).extracting(Outlook.Gate::result).containsExactly("pass", "fail");
            assertThat(failure.obstacle()).contains(failure.gates().get(1));
            assertThat(failure.obstacle().orElseThrow().setBy()).contains("RecoverMasterClusterFilters");
            assertThat(failure.successor()).isEmpty();
        });
    }

    @Test
    void preservesNumbersThatExceedTheRangeOfLong() {
        assertThat(JsonTree.text(json("{\"t\":18446744073709551615}"))).isEqualTo("{\"t\":18446744073709551615}");
    }

    @Test
    void refusesTextThatIsNotASingleJsonValue() {
        for (String text : new String[] {"", "{", "[1] [2]", "<html>"}) {
            assertThatThrownBy(() -> JsonTree.parse(text)).as(text).isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "db1,db1,3306",
        "db1:3307,db1,3307",
        "'[2001:db8::1]:3307',2001:db8::1,3307",
        "'[2001:db8::1]',2001:db8::1,3306",
        "2001:db8::1,2001:db8::1,3306"
    })
    void parsesServerKeysWithOptionalPortAndIpv6(String text, String host, int port) {
        assertThat(ServerKey.parse(text)).isEqualTo(new ServerKey(host, port));
    }

    @Test
    void errorMessageQuotesAnInvalidPort() {
        assertThatThrownBy(() -> ServerKey.parse("db1:x"))
                .hasMessageContaining("'db1:x'")
                .hasMessageContaining("'x'");
    }

    @Test
    void encodesPathSegmentsAndQueryValues() {
        assertThat(ApiPath.of("begin-downtime", new ServerKey("2001:db8::1", 3306), "me", "50% a/b?c#d\n"))
                .isEqualTo("begin-downtime/2001:db8::1/3306/me/50%25%20a%2Fb%3Fc%23d%0A");
        assertThat(ApiPath.of("tag", "..")).isEqualTo("tag/%2E%2E");
        assertThat(ApiPath.query("a=b&c+d é")).isEqualTo("a%3Db%26c%2Bd%20%C3%A9");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:3000,http://127.0.0.1:3000/api",
        "LocalHost:3000,http://LocalHost:3000/api",
        "[::1]:3000/prefix,http://[::1]:3000/prefix/api",
        "db1:3000,https://db1:3000/api",
        "me:secret@10.0.0.1:3000,https://10.0.0.1:3000/api",
        "127.0.0.1.example.com,https://127.0.0.1.example.com/api",
        "http://db1:3000/,http://db1:3000/api",
        "https://db1/prefix/api/,https://db1/prefix/api"
    })
    void normalizesEndpointAddresses(String text, String address) {
        assertThat(ClientSettings.of(text).endpoints()).hasToString("[" + address + "]");
    }

    @ParameterizedTest
    @CsvSource({
        "https://me:secret@db1, http://db2/api, 0",
        "https://me:secret@db1, https://db2/api, 1",
        "http://me:secret@db1, http://db2/api, 1"
    })
    void aPasswordGoesToAnAdvertisedHttpAddressOnlyIfTheUserChoseHttp(String given, URI advertised, int credentials) {
        assertThat(ClientSettings.of(given).forNode(advertised).credentials()).hasSize(credentials);
    }

    @Test
    void refusesAnAddressWithoutShowingItsPassword() {
        assertThatThrownBy(() -> ClientSettings.of("ftp://me:secret@db1"))
                .hasMessageContaining("ftp://db1")
                .hasMessageNotContaining("secret");
    }
}
