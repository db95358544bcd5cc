package io.quorate.journal;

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

    private ActorRef startRegister() {
        ActorRef register = system.actorOf(ClassicRegister.props("register", probe.getRef()));
        assertThat(nextMessage()).isEqualTo("ready");
        return register;
    }

    private void add(ActorRef register, boolean async, String... texts) {
        register.tell(new ClassicRegister.Add(List.of(texts), async), probe.getRef());
        for (String text : texts) {
            assertThat(nextMessage()).isEqualTo(text);
        }
    }

    private Object list(ActorRef register) {
        register.tell("list", probe.getRef());
        return nextMessage();
    }

    @Test
    void aClassicActorRecoversItsEvents() {
        add(startRegister(), false, "a", "b", "c");
        restart();
        assertThat(list(startRegister())).isEqualTo(List.of("a", "b", "c"));
    }

    @Test
    void aClassicActorRecoversItsSnapshotAndLaterEvents() {
        ActorRef register = startRegister();
        add(register, false, "a", "b");
        register.tell("snapshot", probe.getRef());
        assertThat(nextMessage()).isEqualTo("done");
        register.tell("forget", probe.getRef());
        assertThat(nextMessage()).isEqualTo("done");
        add(register, false, "c");
        restart();
        ActorRef recovered = startRegister();
        assertThat(list(recovered)).isEqualTo(List.of("a", "b", "c"));
        add(recovered, false, "d");
        restart();
        assertThat(list(startRegister())).isEqualTo(List.of("a", "b", "c", "d"));
    }

    @Test
    void aClassicActorRecoversManyAsynchronousEventsInOrder() {
        ActorRef register = startRegister();
        List<String> texts = IntStream.range(0, 5000).mapToObj(i -> "t" + i).toList();
        texts.forEach(text -> register.tell(new ClassicRegister.Add(List.of(text), true), probe.getRef()));
        texts.forEach(text -> assertThat(nextMessage()).isEqualTo(text));
        restart();
        assertThat(list(startRegister())).isEqualTo(texts);
    }

    @Test
    void aClassicActorContinuesAfterARejectedEvent() {
        ActorRef register = startRegister();
        add(register, false, "a");
        register.tell(new ClassicRegister.Reject(new JournalContract.Unserializable(1)), probe.getRef());
        assertThat((String) nextMessage()).startsWith("rejected: ");
        add(register, false, "b");
        restart();
        ActorRef recovered = startRegister();
        assertThat(list(recovered)).isEqualTo(List.of("a", "b"));
        add(recovered, false, "c");
    }

    @Test
    void anActorDoesNotStartOnADamagedJournal() {
        add(startRegister(), false, "a", "b", "c");
        stop();
        store.sql("UPDATE journal_event SET payload = 'x' WHERE sequence_nr = 2");
        startActorSystem();
        system.actorOf(ClassicRegister.props("register", probe.getRef()));
        assertThat((String) nextMessage()).startsWith("not recovered: ").contains("'register', sequence number 2");
    }

    @Test
    void aSecondWriterOfAPersistenceIdFails() {
        ActorRef first = startRegister();
        ActorRef second = startRegister();
        add(first, false, "a");
        second.tell(new ClassicRegister.Add(List.of("b"), false), probe.getRef());
        assertThat((String) nextMessage())
                .startsWith("failed: ")
                .contains("refuses sequence number 1 of persistence id 'register'");
        add(first, false, "c");
    }

    @Test
    void anEventSourcedBehaviorRecoversItsState() throws Exception {
        var register = Adapter.spawn(system, TypedRegister.create("typed"), "typed");
        for (int i = 0; i < 12; i++) {
            append(register, Integer.toString(i % 10), 3);
        }
        String before = read(register);
        assertThat(before).startsWith("000111").hasSize(36);
        restart();
        var recovered = Adapter.spawn(system, TypedRegister.create("typed"), "typed");
        assertThat(read(recovered)).isEqualTo(before);
        append(recovered, "x", 1);
        restart();
        assertThat(read(Adapter.spawn(system, TypedRegister.create("typed"), "typed")))
                .isEqualTo(before + "x");
    }

    private void append(akka.actor.typed.ActorRef<TypedRegister.Command> register, String text, int times)
            throws Exception {
        var scheduler = Adapter.toTyped(system).scheduler();
        AskPattern.<TypedRegister.Command, StatusReply<Done>>ask(
                        register,
                        replyTo -> new TypedRegister.Append(text, times, replyTo),
                        JournalClient.TIMEOUT,
                        scheduler)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }

    private String read(akka.actor.typed.ActorRef<TypedRegister.Command> register) throws Exception {
        var scheduler = Adapter.toTyped(system).scheduler();
        return AskPattern.<TypedRegister.Command, String>ask(
                        register, TypedRegister.Read::new, JournalClient.TIMEOUT, scheduler)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }
}
