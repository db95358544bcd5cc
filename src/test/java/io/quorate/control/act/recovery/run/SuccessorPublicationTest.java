package io.quorate.control.act.recovery.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class SuccessorPublicationTest {

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    private final Incident incident = new Incident(EXECUTOR, """
            db1 refused gtid=1-905
            + db2 io-error gtid=1-905
            """);

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    @Test
    void publishesTheOtherKeysIfOneKeyIsTooLong() {
        incident.alias = "a".repeat(495);

        incident.recover();

        assertThat(incident.log.state().keyValues().get("mysql/master/" + incident.alias))
                .contains(Topologies.key("db2").toString());
    }

    @Test
    void aKeyThatCannotBePublishedIsNamedInTheTimeline() {
        incident.alias = "a".repeat(600);

        assertThat(Incident.result(incident.recover()).successor()).contains(Topologies.key("db2"));

        assertThat(incident.timeline()).anyMatch(step -> step.contains("mysql/master/aaa"));
    }
}
