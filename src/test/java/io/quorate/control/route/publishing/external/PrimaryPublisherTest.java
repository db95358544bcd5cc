package io.quorate.control.route.publishing.external;

import static io.quorate.control.observe.readmodel.SampleServers.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.app.settings.Features;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.LeasedLog;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.SampleServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrimaryPublisherTest {

    private final FakeLog log = new FakeLog();
    private final LiveReadModel readModel = SampleServers.readModel(log);

    @TempDir
    Path folder;

    private Configuration configuration() throws IOException {
        Path file = Files.writeString(folder.resolve("quorate.conf.json"), "{}");
        return new ConfigurationLoader(Features.configEnvironment())
                .load(file)
                .configuration()
                .orElseThrow();
    }

    /**
     * The previous leader may have died just after a failover. Without immediate publication, external stores would
     * learn of that failover a minute late.
     */
    @Test
    void aNewLeaderPublishesAsSoonAsItIsConfirmed() throws IOException {
        log.setLeadership(Leadership.NONE);
        try (PrimaryPublisher publisher = PrimaryPublisher.start(
                configuration(), log, readModel, new FakeHostResolver(), InstantSource.fixed(NOW))) {
            log.announceUnconfirmedLeadership(2);
            assertThat(publisher.status()).isEmpty();
            assertThat(log.proposedChanges()).isEmpty();
            log.confirmLeadership();
            await().atMost(Duration.ofSeconds(10))
                    .until(() -> log.state()
                            .keyValues()
                            .get(StoredPrimaries.STORE_ID_KEY)
                            .isPresent());
        }
    }

    @Test
    void aLeaderElectedBeforeThePublisherStartsPublishesOnceItHasALease() throws IOException {
        FakeNodeCluster raftCluster = FakeNodeCluster.ofThree().ledBy("n1");
        raftCluster.loseLease();
        try (PrimaryPublisher publisher = PrimaryPublisher.start(
                configuration(),
                new LeasedLog(log, raftCluster),
                readModel,
                new FakeHostResolver(),
                InstantSource.fixed(NOW))) {
            assertThat(publisher.status()).isEmpty();
            assertThat(log.proposedChanges()).isEmpty();
            raftCluster.ledBy("n1");
            await().atMost(Duration.ofSeconds(10))
                    .until(() -> log.state()
                            .keyValues()
                            .get(StoredPrimaries.STORE_ID_KEY)
                            .isPresent());
        }
    }
}
