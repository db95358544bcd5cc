package io.quorate.consensus.journal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import akka.pattern.StatusReply;
import akka.testkit.javadsl.TestKit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests recovery of classic and typed persistent actors across restarts of the actor system. */
abstract class ActorRecoveryContract {

    private TestStore store;
    private ActorSystem system;
    private TestKit probe;

    /** A new, empty database. */
    abstract TestStore newStore() throws Exception;

    @BeforeEach
    void start() throws Exception {
        store = newStore();
        startActorSystem();
    }

    @AfterEach
    void stop() {
        TestKit.shutdownActorSystem(system);
    }

    private void startActorSystem() {
        system = store.start();
        probe = new TestKit(system);
    }

    private void restart() {
        stop();
        startActorSystem();
    }

    private Object nextMessage() {
        return probe.receiveOne(JournalClient.TIMEOUT);
    }

    private ActorRef startClassicActor() {
        ActorRef actor = system.actorOf(ClassicTextCollector.props("collector", probe.getRef()));
        assertThat(nextMessage()).isEqualTo("ready");
        return actor;
    }

    private void addTexts(ActorRef actor, boolean async, String... texts) {
        actor.tell(new ClassicTextCollector.Add(List.of(texts), async), probe.getRef());
        for (String text : texts) {
            assertThat(nextMessage()).isEqualTo(text);
        }
    }

    private Object storedTexts(ActorRef actor) {
        actor.tell("list", probe.getRef());
        return nextMessage();
    }

    @Test
    void aClassicActorRecoversItsEvents() {
        addTexts(startClassicActor(), /* async= */ false, "a", "b", "c");
        restart();
        assertThat(storedTexts(startClassicActor())).isEqualTo(List.of("a", "b", "c"));
    }

    @Test
    void aClassicActorRecoversItsSnapshotAndLaterEvents() {
        ActorRef actor = startClassicActor();
        addTexts(actor, /* async= */ false, "a", "b");
        actor.tell("snapshot", probe.getRef());
        assertThat(nextMessage()).isEqualTo("done");
        actor.tell("delete-events", probe.getRef());
        assertThat(nextMessage()).isEqualTo("done");
        addTexts(actor, /* async= */ false, "c");
        restart();
        ActorRef recoveredActor = startClassicActor();
        assertThat(storedTexts(recoveredActor)).isEqualTo(List.of("a", "b", "c"));
        addTexts(recoveredActor, /* async= */ false, "d");
        restart();
        assertThat(storedTexts(startClassicActor())).isEqualTo(List.of("a", "b", "c", "d"));
    }

    @Test
    void aClassicActorRecoversManyAsynchronousEventsInOrder() {
        ActorRef actor = startClassicActor();
        List<String> texts = IntStream.range(0, 5000).mapToObj(i -> "t" + i).toList();
        texts.forEach(text -> actor.tell(new ClassicTextCollector.Add(List.of(text), true), probe.getRef()));
        texts.forEach(text -> assertThat(nextMessage()).isEqualTo(text));
        restart();
        assertThat(storedTexts(startClassicActor())).isEqualTo(texts);
    }

    @Test
    void aClassicActorContinuesAfterARejectedEvent() {
        ActorRef actor = startClassicActor();
        addTexts(actor, /* async= */ false, "a");
        actor.tell(
                new ClassicTextCollector.PersistUnserializable(new JournalContract.Unserializable(1)), probe.getRef());
        assertThat((String) nextMessage()).startsWith("rejected: ");
        addTexts(actor, /* async= */ false, "b");
        restart();
        ActorRef recoveredActor = startClassicActor();
        assertThat(storedTexts(recoveredActor)).isEqualTo(List.of("a", "b"));
        addTexts(recoveredActor, /* async= */ false, "c");
    }

    @Test
    void anActorDoesNotStartOnADamagedJournal() {
        addTexts(startClassicActor(), /* async= */ false, "a", "b", "c");
        stop();
        store.executeUpdate("UPDATE journal_event SET payload = 'x' WHERE sequence_nr = 2");
        startActorSystem();
        system.actorOf(ClassicTextCollector.props("collector", probe.getRef()));
        assertThat((String) nextMessage()).startsWith("not recovered: ").contains("'collector', sequence number 2");
    }

    @Test
    void aSecondWriterOfAPersistenceIdFails() {
        ActorRef firstWriter = startClassicActor();
        ActorRef secondWriter = startClassicActor();
        addTexts(firstWriter, /* async= */ false, "a");
        secondWriter.tell(new ClassicTextCollector.Add(List.of("b"), false), probe.getRef());
        assertThat((String) nextMessage())
                .startsWith("failed: ")
                .contains("refuses sequence number 1 of persistence id 'collector'");
        addTexts(firstWriter, /* async= */ false, "c");
    }

    @Test
    void anEventSourcedBehaviorRecoversItsState() throws Exception {
        var actor = Adapter.spawn(system, TypedTextCollector.create("typed"), "typed");
        for (int i = 0; i < 12; i++) {
            append(actor, Integer.toString(i % 10), 3);
        }
        String stateBeforeRestart = read(actor);
        assertThat(stateBeforeRestart).startsWith("000111").hasSize(36);
        restart();
        var recoveredActor = Adapter.spawn(system, TypedTextCollector.create("typed"), "typed");
        assertThat(read(recoveredActor)).isEqualTo(stateBeforeRestart);
        append(recoveredActor, "x", 1);
        restart();
        assertThat(read(Adapter.spawn(system, TypedTextCollector.create("typed"), "typed")))
                .isEqualTo(stateBeforeRestart + "x");
    }

    private void append(akka.actor.typed.ActorRef<TypedTextCollector.Command> actor, String text, int times)
            throws Exception {
        var scheduler = Adapter.toTyped(system).scheduler();
        AskPattern.<TypedTextCollector.Command, StatusReply<Done>>ask(
                        actor,
                        replyTo -> new TypedTextCollector.Append(text, times, replyTo),
                        JournalClient.TIMEOUT,
                        scheduler)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }

    private String read(akka.actor.typed.ActorRef<TypedTextCollector.Command> actor) throws Exception {
        var scheduler = Adapter.toTyped(system).scheduler();
        return AskPattern.<TypedTextCollector.Command, String>ask(
                        actor, TypedTextCollector.Read::new, JournalClient.TIMEOUT, scheduler)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }
}
