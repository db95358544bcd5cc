package io.quorate.adapters.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PublisherTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** An in-memory store whose writes can be made to fail or block. */
    private static final class FakeStore implements KeyValueStore {
        private final String name;
        private final Map<String, Publication> writtenByBaseKey = new ConcurrentHashMap<>();
        private final AtomicInteger remainingFailures = new AtomicInteger();
        private final CountDownLatch writesAllowed;
        private final BlockingQueue<Publication> startedWrites = new LinkedBlockingQueue<>();

        FakeStore(String name, int remainingFailures, boolean allowsWrites) {
            this.name = name;
            this.remainingFailures.set(remainingFailures);
            this.writesAllowed = new CountDownLatch(allowsWrites ? 0 : 1);
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public WriteOutcome write(Publication publication) throws StoreException {
            startedWrites.add(publication);
            try {
                writesAllowed.await();
            } catch (InterruptedException e) {
                throw new StoreException("interrupted", e);
            }
            if (remainingFailures.getAndDecrement() > 0) {
                throw new StoreException(name + " is down");
            }
            writtenByBaseKey.put(publication.baseKey(), publication);
            return new WriteOutcome.Done();
        }

        @Override
        public void close() {}
    }

    private final List<String> events = new ArrayList<>();

    private final Publisher.Listener listener = new Publisher.Listener() {
        @Override
        public void onWritten(String store, Publication publication, WriteOutcome writeOutcome, Duration duration) {
            recordEvent(store + " stored " + publication.primary() + " at revision "
                    + publication.stamp().revision());
        }

        @Override
        public void onFailed(String store, Publication publication, String reason, boolean isFirstFailure) {
            recordEvent((isFirstFailure ? "first failure: " : "repeated failure: ") + reason);
        }
    };

    private void recordEvent(String event) {
        synchronized (events) {
            events.add(event);
        }
    }

    @Test
    void aNewPrimaryIsWrittenBeforeABacklogOfOlderKeys() throws InterruptedException {
        FakeStore slowStore = new FakeStore("slow", 0, /* allowsWrites= */ false);
        try (Publisher publisher = start(slowStore)) {
            publisher.publish(List.of(publication("a", 1), publication("b", 2), publication("c", 3)));
            slowStore.startedWrites.take();
            publisher.publish(List.of(publication("failed-over", 4)));
            slowStore.writesAllowed.countDown();

            assertThat(slowStore.startedWrites.take().baseKey()).isEqualTo("failed-over");
        }
    }

    @Test
    void writesIntoEveryStore() throws InterruptedException {
        FakeStore firstStore = new FakeStore("one", 0, /* allowsWrites= */ true);
        FakeStore secondStore = new FakeStore("two", 0, /* allowsWrites= */ true);
        try (Publisher publisher = start(firstStore, secondStore)) {
            publisher.publish(List.of(publication("a", 1), publication("b", 2)));

            assertThat(publisher.awaitWritten(TIMEOUT)).isTrue();
            assertThat(firstStore.writtenByBaseKey).containsOnlyKeys("a", "b");
            assertThat(secondStore.writtenByBaseKey).containsOnlyKeys("a", "b");
            assertThat(publisher.health())
                    .allSatisfy(health -> assertThat(health.lastWritten()).isPresent())
                    .allSatisfy(health -> assertThat(health.failingSince()).isEmpty());
        }
    }

    @Test
    void failingStoreIsRetriedAndDoesNotBlockOthers() throws InterruptedException {
        FakeStore failingStore = new FakeStore("failing store", 2, /* allowsWrites= */ true);
        FakeStore healthyStore = new FakeStore("healthy store", 0, /* allowsWrites= */ true);
        try (Publisher publisher = start(failingStore, healthyStore)) {
            publisher.publish(List.of(publication("a", 1)));

            assertThat(publisher.awaitWritten(TIMEOUT)).isTrue();
        }
        assertThat(failingStore.writtenByBaseKey).containsOnlyKeys("a");
        synchronized (events) {
            assertThat(events)
                    .contains(
                            "first failure: failing store is down",
                            "repeated failure: failing store is down",
                            "healthy store stored host:3306 at revision 1");
        }
    }

    @Test
    void writesOnlyTheNewestRevision() throws InterruptedException {
        FakeStore slowStore = new FakeStore("slow", 0, /* allowsWrites= */ false);
        try (Publisher publisher = start(slowStore)) {
            publisher.publish(List.of(publication("a", 1)));
            assertThat(slowStore.startedWrites.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isNotNull();
            publisher.publish(List.of(publication("a", 4)));
            publisher.publish(List.of(publication("a", 3)));
            slowStore.writesAllowed.countDown();

            assertThat(publisher.awaitWritten(TIMEOUT)).isTrue();
        }
        assertThat(slowStore.startedWrites)
                .extracting(p -> p.stamp().revision())
                .containsExactly(4L);
    }

    @Test
    void waitsForAHungStoreOnlyOnce() throws InterruptedException {
        FakeStore slowStore = new FakeStore("slow", 0, /* allowsWrites= */ false);
        try (Publisher publisher = start(slowStore)) {
            publisher.publish(List.of(publication("a", 1)));
            assertThat(publisher.awaitHealthyStores(Duration.ofMillis(10))).isFalse();
            assertThat(assertTimeoutPreemptively(TIMEOUT, () -> publisher.awaitHealthyStores(Duration.ofDays(1))))
                    .as("a second wait returns immediately")
                    .isFalse();
            slowStore.writesAllowed.countDown();
            assertThat(publisher.awaitWritten(TIMEOUT)).isTrue();
        }
    }

    @Test
    void discardedPublicationsAreNotWritten() throws InterruptedException {
        FakeStore slowStore = new FakeStore("slow", 0, /* allowsWrites= */ false);
        try (Publisher publisher = start(slowStore)) {
            publisher.publish(List.of(publication("a", 1)));
            assertThat(slowStore.startedWrites.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isNotNull();
            publisher.publish(List.of(publication("b", 2)));
            publisher.discardPending();
            slowStore.writesAllowed.countDown();

            assertThat(publisher.awaitWritten(TIMEOUT)).isTrue();
        }
        assertThat(slowStore.writtenByBaseKey).containsOnlyKeys("a");
    }

    @Test
    void waitingForAFailingStoreTimesOut() throws InterruptedException {
        FakeStore failingStore = new FakeStore("failing store", 1_000, /* allowsWrites= */ true);
        try (Publisher publisher = start(failingStore)) {
            publisher.publish(List.of(publication("a", 1)));

            assertThat(publisher.awaitWritten(Duration.ofMillis(100))).isFalse();
            assertThat(publisher.awaitHealthyStores(TIMEOUT))
                    .as("returns immediately because no store is healthy")
                    .isFalse();
            StoreHealth health = publisher.health().get(0);
            assertThat(health.pending()).isEqualTo(1);
        }
    }

    private Publisher start(KeyValueStore... stores) {
        return Publisher.start(List.of(stores), listener, InstantSource.system());
    }

    private static Publication publication(String baseKey, long revision) {
        return new Publication(baseKey, new TreeMap<>(Map.of(baseKey, "host:3306")), new Stamp("s", revision));
    }
}
