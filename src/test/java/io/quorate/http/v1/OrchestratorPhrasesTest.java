package io.quorate.http.v1;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.http.TestNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients match on orchestrator's error phrases, so these tests assert the message text. */
class OrchestratorPhrasesTest {

    private static final TestNode NODE = new TestNode();

    @AfterAll
    static void stop() {
        NODE.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            discover/down1/3306                  | dial tcp down1:3306: connect: connection refused
            discover/slow1/3306                  | dial tcp slow1:3306: i/o timeout
            refresh/nameless1/3306               | dial tcp nameless1:3306: no such host
            forget/db/3306                       | ForgetInstance(): instance db:3306 not found
            cluster/absent                       | Unable to determine cluster name. clusterHint=absent
            cluster/alias/absent                 | No cluster found for alias absent
            instance/db1/x                       | Invalid port: x
            can-replicate-from/db2/3306/db2/3306 | instance cannot replicate from itself: db2:3306
            can-replicate-from/db9/3306/db2/3306 | Cannot read instance: db9:3306
            register-candidate/db2/3306/%25s     | Invalid CandidatePromotionRule: %s
            register-candidate/db2/3306/must     | CandidatePromotionRule: must not supported yet
            delay-replication/db2/3306/x         | Invalid value provided for seconds
            begin-downtime/db2/3306/a/b/soon     | Cannot parse simple time
            untag/db2/3306?tag=~a                | Untag: does not support negation
            """)
    void errorMessageStartsWithOrchestratorsPhrase(String path, String phrase) {
        TestNode.Response response = NODE.get("/api/" + path);
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.json().path("Message").asText()).startsWith(phrase);
    }
}
